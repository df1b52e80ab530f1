/** The three parts of Slipway that can be installed in a cluster: where each goes, and its objects. */
import { ApiObject, type ApiObjectProps, App, Chart } from "@slipway/core";
import {
  controllerObjects,
  controllerSet,
  installedFormat,
  noProtectionWarning,
  protectionObjects,
  servesProtectionPolicy,
} from "@slipway/kinds/definitions";
import {
  type Compiled,
  formatReference,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  objectsAt,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { mergeValues } from "@slipway/objects/internal";
import { charts, type Part } from "./manifests/charts.ts";
import { protectionStays } from "./manifests/controller-chart.ts";
import { dashboardName, hasOwnSecret, withSecrets } from "./manifests/login-secret.ts";
import { kept } from "./manifests/part-chart.ts";
import { fillIn } from "./manifests/template.ts";
import { prepareCleanUp, readServerSettings } from "./prepare-server.ts";
import { deploymentKind } from "./read-installation.ts";
import {
  checkLoginStays,
  completeValues,
  formatStoredValues,
  givenValues,
  type PartSettings,
  storedValues,
  valuesAnnotation,
} from "./settings.ts";
import { formerUserOf } from "./values/former-user.ts";

/** The set that tracks each part's objects by default. Other parts of Cozystack look for the server in `cozy-system`. */
export const defaultSets: Readonly<Record<Part, { readonly name: string; readonly namespace: string }>> = {
  server: { name: "slipway", namespace: "cozy-system" },
  controller: controllerSet,
  dashboard: { name: dashboardName, namespace: dashboardName },
};

export interface PreparedPart {
  readonly compiled: readonly Compiled[];
  /** The values that were given, now or earlier. */
  readonly values?: JsonObject;
  /** Removes what would harm the cluster if it stayed after a failed installation. */
  cleanUp(): Promise<void>;
}

/** The manifests of a part as YAML, for a cluster of which nothing is known. */
export function exportPart(part: Part, settings: PartSettings, warn?: (text: string) => void): string {
  const values = completeValues(part, givenValues(part, settings));
  if (hasOwnSecret(values) && textAt(values, "oidc", "sessionKey") === "") {
    warn?.(
      "each export has a new session key, which signs everybody out. Set oidc.existingSecret or SLIPWAY_SESSION_KEY.",
    );
  }
  return appOf(part, settings.namespace, withSecrets(values)).synthYaml();
}

/**
 * Fits a part to a cluster and to what is already installed there. It writes nothing.
 *
 * @throws {SlipwayError} `USAGE` if the part cannot work in this cluster; `DATA_FORMAT_TOO_NEW` if a newer controller is installed
 */
export async function preparePart(
  part: Part,
  settings: PartSettings,
  client: KubeClient,
  warn: (text: string) => void,
): Promise<PreparedPart> {
  if (part === "controller") await refuseDowngrade(client);
  const { namespace } = settings;
  const place = { namespace, name: charts[part].workload };
  const installed = await client.get({ ...deploymentKind, ...place });
  const asked = givenValues(part, settings, installed);
  if (part === "dashboard") checkLoginStays(asked, installed);
  const server = part === "server" ? await readServerSettings({ client, namespace }, asked, warn) : undefined;
  const given = { ...asked, ...server?.values };
  const withUser = mergeValues(formerUserOf(installed, [given, storedValues(installed)]), given);
  let values = completeValues(part, withUser);
  const kinds = await client.kinds();
  for (const name of ["serviceMonitor", "prometheusRule"]) {
    if (!memberAt(values, name, "enabled") || kinds.some(({ group }) => group === "monitoring.coreos.com")) continue;
    const message = `${name}.enabled: the Prometheus Operator is not installed. Install it first, or remove the value.`;
    throw new SlipwayError(message, { code: "USAGE" });
  }
  if (memberAt(values, "protection", "enabled") && !servesProtectionPolicy(kinds)) {
    warn(noProtectionWarning);
    values = { ...values, protection: { enabled: false } };
  }
  if (part === "controller" && !memberAt(values, "protection", "enabled") && servesProtectionPolicy(kinds)) {
    // The value may be off because the installer has no rights on policies, so a failed read stops nothing.
    const left = await Promise.all(protectionObjects.map((each) => client.get(refOf(each)).catch(() => undefined)));
    if (left.some(Boolean)) warn(protectionStays);
  }
  if (hasOwnSecret(values))
    values = withSecrets(values, await client.get({ group: "", version: "v1", kind: "Secret", ...place }));
  return {
    compiled: appOf(part, namespace, values, server?.crds, formatStoredValues(given)).compile(),
    values: withUser,
    cleanUp: part === "server" ? await prepareCleanUp(client, warn) : async () => {},
  };
}

/** With an older CRD, the API server would prune the newer fields of every stored definition. */
async function refuseDowngrade(client: KubeClient): Promise<void> {
  for (const wanted of controllerObjects.filter(({ kind }) => kind === "CustomResourceDefinition")) {
    const live = await client.get(refOf(wanted));
    if (live === undefined || installedFormat(live) <= installedFormat(wanted)) continue;
    throw new SlipwayError(
      `${formatReference(refOf(wanted))}: it holds format ${installedFormat(live)}, and this version of Slipway knows up to ` +
        `${installedFormat(wanted)}, so installing would drop fields of the stored kinds. Use the Slipway that installed it, or a newer one.`,
      { code: "DATA_FORMAT_TOO_NEW" },
    );
  }
}

function appOf(
  part: Part,
  namespace: string,
  values: JsonObject,
  crds: readonly KubernetesObject[] = [],
  stored?: string,
): App {
  const { workload, objects } = charts[part];
  // Any other namespace of the dashboard is the user's own.
  const hasNamespace = part !== "dashboard" || namespace === dashboardName;
  const home: KubernetesObject[] = hasNamespace
    ? [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }]
    : [];
  // Uninstalling these would delete what users have put in them.
  const holders = [...home, ...crds].map(({ apiVersion, kind, metadata: { name, annotations }, spec }) => {
    const labels = part === "server" ? { app: workload } : undefined;
    return { apiVersion, kind, metadata: { name, labels, annotations: { ...annotations, ...kept } }, spec };
  });
  const app = new App();
  const chart = new Chart(app, part);
  const all = [...holders, ...objectsAt(fillIn(objects(), { ...values, namespace }))] as ApiObjectProps[];
  const created = all.map((object) => new ApiObject(chart, `${object.kind}-${object.metadata?.name}`, object));
  for (const deployment of created.filter(({ kind }) => kind === "Deployment")) {
    if (stored !== undefined) deployment.metadata.addAnnotation(valuesAnnotation, stored);
    // An APIService without a ready server blocks the deletion of every namespace.
    for (const object of created) if (object.kind === "APIService") object.addDependency(deployment);
  }
  return app;
}
