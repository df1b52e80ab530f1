import { hasReason } from "@slipway/controller";
import { fieldManagerOf } from "@slipway/deploy/set";
import {
  conditionOf,
  formatReference,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  objectsAt,
  SlipwayError,
} from "@slipway/objects";
import { pause, refOf } from "@slipway/objects/cluster";
import { controllerObjects, controllerSet } from "../definition/controller-objects.ts";
import { installedFormat, latestFormat } from "../definition/format.ts";
import { kindDefinitionCrd, kindDefinitionCrdRef } from "../definition/kind-definition-crd.ts";
import {
  noProtectionWarning,
  protectionBinding,
  protectionObjects,
  servesProtectionPolicy,
} from "../definition/protection-policy.ts";

/** Creates what `slipway install --kinds` would, except the pods, so that a kubeconfig is all that a controller needs. */
export async function setUpController(
  client: KubeClient,
  onProgress: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let isTerminating = false;
  for (const object of controllerObjects) {
    const title = formatReference(refOf(object));
    // The controller's own account may not read most of them, and has them.
    const present = await client
      .get(refOf(object), { signal })
      .catch((error: unknown) => (hasReason(error, "Forbidden") ? object : Promise.reject(error)));
    isTerminating ||= present?.kind === "Namespace" && present.metadata.deletionTimestamp !== undefined;
    if (present !== undefined) continue;
    await client.apply(object, { fieldManager: fieldManagerOf(controllerSet), signal }).catch((cause: unknown) => {
      const remedy = isTerminating
        ? "Its namespace is being deleted. Let that finish with slipway uninstall --kinds, and then start again."
        : "Run this once with an administrator's kubeconfig, or have one run slipway install --kinds.";
      throw new SlipwayError(`the cluster lacks ${title}, and it cannot be created. ${remedy}`, {
        code: "NO_CONTROLLER",
        cause,
      });
    });
    onProgress(`${title}: created`);
  }
  await upgrade(client, onProgress, signal);
  await protect(client, onProgress, signal);
  while (conditionOf(await client.get(kindDefinitionCrdRef, { signal }), "Established")?.status !== "True")
    await pause(100, signal);
}

/** Creates the policy for protected objects, and the controller's rights to report on it. The controller also runs without them. */
async function protect(client: KubeClient, onProgress: (line: string) => void, signal: AbortSignal): Promise<void> {
  if (!servesProtectionPolicy(await client.kinds({ signal }))) return onProgress(noProtectionWarning);
  try {
    if ((await client.get(protectionBinding, { signal })) !== undefined) return;
    // The binding goes last, because it marks this as done.
    for (const object of [...controllerObjects.filter(({ kind }) => kind === "ClusterRole"), ...protectionObjects]) {
      await client.apply(object, { fieldManager: fieldManagerOf(controllerSet), force: true, signal });
      if (protectionObjects.includes(object)) onProgress(`${formatReference(refOf(object))}: created`);
    }
  } catch (error) {
    if (!hasReason(error, "Forbidden")) throw error;
    onProgress(
      `the policy ${protectionBinding.name} is missing or cannot be read. To install it: slipway install --kinds`,
    );
  }
}

/** Brings the objects of an earlier version up to date. Without the rights for that, the controller runs with them as they are. */
async function upgrade(client: KubeClient, onProgress: (line: string) => void, signal: AbortSignal): Promise<void> {
  const crd = await client.get(kindDefinitionCrdRef, { signal });
  if (crd === undefined) return;
  const roles = controllerObjects.filter(({ kind }) => kind === "ClusterRole" || kind === "Role");
  const policy = servesProtectionPolicy(await client.kinds({ signal })) ? protectionObjects.slice(0, 1) : [];
  // The CRD goes last, because it marks the upgrade as done.
  const outdated =
    installedFormat(crd) < latestFormat
      ? [...roles, ...policy, kindDefinitionCrd]
      : [...(await withFewerRules(roles, client, signal)), ...(dropsStatusFields(crd) ? [kindDefinitionCrd] : [])];
  try {
    for (const object of outdated) {
      await client.apply(object, { fieldManager: fieldManagerOf(controllerSet), force: true, signal });
      onProgress(`${formatReference(refOf(object))}: upgraded`);
    }
  } catch (error) {
    if (!hasReason(error, "Forbidden")) throw error;
    onProgress(
      "the controller's CRD and roles are those of an earlier release. Upgrade them with: slipway install --kinds",
    );
  }
}

/** Whether the CRD knows only some of the fields that the controller writes into a status. A newer one is left alone. */
function dropsStatusFields(crd: KubernetesObject): boolean {
  const [present = [], wanted = []] = [crd, kindDefinitionCrd].map((each) => {
    const fields = objectAt(
      objectsAt(each, "spec", "versions")[0],
      "schema",
      "openAPIV3Schema",
      "properties",
      "status",
      "properties",
    );
    return [...Object.keys(fields), ...Object.keys(objectAt(fields, "rollout", "properties"))];
  });
  return (
    installedFormat(crd) === latestFormat &&
    present.length < wanted.length &&
    present.every((name) => wanted.includes(name))
  );
}

/** The roles of which the cluster has only some rules, and no others. One that cannot be read is left alone. */
async function withFewerRules(
  roles: readonly KubernetesObject[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<KubernetesObject[]> {
  const found: KubernetesObject[] = [];
  for (const role of roles) {
    const live = await client
      .get(refOf(role), { signal })
      .catch((error: unknown) => (hasReason(error, "Forbidden") ? role : Promise.reject(error)));
    const [present, wanted] = [objectsAt(live, "rules"), objectsAt(role, "rules")];
    if (present.length < wanted.length && present.every((rule) => wanted.some((each) => jsonEquals(each, rule))))
      found.push(role);
  }
  return found;
}
