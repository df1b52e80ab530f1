import { definitionKind, releaseKind } from "@slipway/applications";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import { apiServiceKind, serverName } from "@slipway/applications/serve";
import {
  conditionOf,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { defaultPort, lowestPort } from "./manifests/server-chart.ts";
import { flagOf, type InstallationPlace, readApiServices, readPod } from "./read-installation.ts";

const crdKind = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" } as const;

/** The CustomResourceDefinitions that come with the server. Flux and Cilium install their own. */
export async function readOwnCrds(): Promise<KubernetesObject[]> {
  return (await readCustomResourceDefinitions()).filter((crd) => textAt(crd, "spec", "group") === definitionKind.group);
}

/**
 * Checks the cluster before anything is written, and fits the installation to it. A setting that is not given keeps
 * its installed value.
 *
 * @throws {SlipwayError} `USAGE` if the installation cannot work in this cluster
 */
export async function readServerSettings(
  place: InstallationPlace,
  given: JsonObject,
  warn: (text: string) => void,
): Promise<{ readonly values: JsonObject; readonly crds: readonly KubernetesObject[] }> {
  const [kinds, pod, crds] = await Promise.all([place.client.kinds(), readPod(place), crdsToApply(place.client)]);
  const hasCertManager = kinds.some(({ group, kind }) => group === "cert-manager.io" && kind === "Certificate");
  if (given.certManager === true && !hasCertManager) {
    throw new SlipwayError("--cert-manager: cert-manager is not installed. Install it first, or omit the flag.", {
      code: "USAGE",
    });
  }
  const { group, version, kind } = releaseKind;
  if (!kinds.some((each) => each.group === group && each.version === version && each.kind === kind)) {
    warn(
      `the cluster has no ${kind} in ${group}/${version}, so applications cannot be created until you install Flux.`,
    );
  }
  const installedPort = Number(flagOf(pod, "--secure-port"));
  return {
    crds,
    values: {
      port: given.port ?? (installedPort >= lowestPort ? installedPort : defaultPort),
      certManager: given.certManager ?? (hasCertManager && flagOf(pod, "--tls-cert-file") !== undefined),
    },
  };
}

/** The CRDs that are absent or come from an earlier installation. Others belong to whoever created them. */
async function crdsToApply(client: KubeClient): Promise<KubernetesObject[]> {
  const crds: KubernetesObject[] = [];
  for (const crd of await readOwnCrds()) {
    const live = await client.get({ ...crdKind, namespace: "", name: crd.metadata.name ?? "" });
    if (live === undefined || live.metadata.labels?.app === serverName) crds.push(crd);
  }
  return crds;
}

/**
 * Returns the function to call if the installation fails. It deletes the APIServices that are new and not available,
 * because they would block the deletion of every namespace.
 */
export async function prepareCleanUp(client: KubeClient, warn: (text: string) => void): Promise<() => Promise<void>> {
  const before = new Map(await readApiServices(client));
  return async () => {
    try {
      for (const [name, live] of await readApiServices(client)) {
        if (live === undefined || before.get(name) !== undefined) continue;
        if (conditionOf(live, "Available")?.status === "True") continue;
        await client.delete({ ...apiServiceKind, namespace: "", name }, { preconditions: { uid: live.metadata.uid } });
        warn(`APIService/${name} was removed again, because it is not available and would block namespace deletion.`);
      }
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      warn(`APIServices that block namespace deletion may be left: ${error.message}. Run slipway uninstall.`);
    }
  };
}
