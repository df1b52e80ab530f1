import { controllerRef } from "@slipway/controller";
import type { Parent } from "@slipway/deploy/engine";
import {
  type ApiResource,
  builtInScope,
  formatReference,
  jsonEquals,
  type KubernetesObject,
  type ObjectRef,
  textMapAt,
} from "@slipway/objects";
import { remedy } from "@slipway/objects/facts";
import { encodeBase64 } from "@slipway/objects/secrets";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { controllerFieldManager, generatedSecretLabel, instanceLabel, kindLabel } from "../../definition/names.ts";
import { type ReconcileOutcome, stalled } from "../../definition/outcome.ts";
import { kubectlArgumentsFor } from "../../record/kubectl-arguments.ts";
import { isSecondOwner } from "../../record/second-owner.ts";
import { secretsNotAllowed } from "../../render/forbidden-child.ts";
import { resourceName } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { confirmInstanceUndeleted } from "../cluster/spare-orphans.ts";

/** On an instance: the name of its generated Secret. It outlasts a restore, so that a lost Secret is noticed. */
export const generatedSecretAnnotation = "slipway/generated-secret";

/** Where the values of `secret(key)` are saved: `webapp-shop-3f9c0a17`. */
export function generatedSecretRefOf({ object, labels }: Parent): ObjectRef {
  const stem = secretNameStemOf(object)
    .slice(0, maxSecretStemLength)
    .replace(/[^a-z0-9]+$/, "");
  const name = `${stem}-${labels[instanceLabel]?.slice(0, 8)}`;
  return { group: "", version: "v1", kind: "Secret", namespace: object.metadata.namespace ?? kindsNamespace, name };
}

export const maxSecretStemLength = 200;

export function secretNameStemOf({ kind, metadata }: KubernetesObject): string {
  return `${kind.toLowerCase()}-${metadata.name}`;
}

export function isGeneratedSecretOf(parent: Parent, { kind, metadata }: KubernetesObject): boolean {
  if (kind !== "Secret" || metadata.labels?.[generatedSecretLabel] !== parent.labels[instanceLabel]) return false;
  const { namespace, name } = generatedSecretRefOf(parent);
  return metadata.namespace === namespace && metadata.name === name;
}

/** Reads the instance's Secret from the cluster. Without one, new values may be made only if it has never had any. */
export async function readGeneratedSecret(
  parent: Parent,
  kind: RunningKind,
): Promise<{ readonly secret: KubernetesObject | undefined } | ReconcileOutcome> {
  if (!kind.state.definition.spec.creates.includes("secrets")) {
    return stalled("NotAllowed", secretsNotAllowed);
  }
  const ref = generatedSecretRefOf(parent);
  const secret = await kind.readChild(ref);
  if (secret !== undefined && !isGeneratedSecretOf(parent, secret)) {
    return stalled("NotOwned", `${formatReference(ref)} already exists, and was not generated for this instance.`);
  }
  const name = notedSecretNameOf(parent);
  if (secret !== undefined || name === undefined) return { secret };
  const fact = `${formatReference({ ...ref, name })} held this instance's generated values, and is gone.`;
  const forget = remedy("ForgetSecrets", kubectlArgumentsFor(parent.object));
  return stalled(
    "SecretLost",
    `${fact} Restore it. Only if you can do without what they protect, have new values generated: ${forget}`,
  );
}

/** The name of the generated Secret in the instance's annotation, if an instance of this name can have such a Secret in some namespace. */
export function notedSecretNameOf(parent: Parent): string | undefined {
  const noted = parent.object.metadata.annotations?.[generatedSecretAnnotation];
  return noted?.slice(0, -8) === generatedSecretRefOf(parent).name.slice(0, -8) ? noted : undefined;
}

/** The instance's Secret as it would be with these values. */
export function generatedSecretWith(parent: Parent, values: Readonly<Record<string, string>>): KubernetesObject {
  const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, encodeBase64(value)]));
  const { namespace, name } = generatedSecretRefOf(parent);
  const labels = {
    [kindLabel]: parent.labels[kindLabel] ?? "",
    [generatedSecretLabel]: parent.labels[instanceLabel] ?? "",
  };
  return { apiVersion: "v1", kind: "Secret", metadata: { namespace, name, labels }, data };
}

/**
 * Whether a kind's instances may leave data behind that their passwords protect. A resource that is not served counts,
 * because it is a custom one.
 */
export function mayHoldData(creates: readonly string[], kinds: readonly ApiResource[]): boolean {
  return creates.some((name) => {
    const resource = kinds.find((each) => resourceName(each) === name);
    return resource === undefined || builtInScope(resource) === undefined || holdsData.has(name);
  });
}

const holdsData: ReadonlySet<string> = new Set(["persistentvolumeclaims", "persistentvolumes", "statefulsets.apps"]);

/**
 * Adds new values to the instance's Secret, and keeps its owner right. It never overwrites a value that it has not seen:
 * a concurrent write makes it reject with a conflict. The Secret outlives an instance that may leave data behind.
 */
export async function saveGeneratedSecret(
  parent: Parent,
  present: KubernetesObject | undefined,
  generated: Readonly<Record<string, string>>,
  kind: RunningKind,
): Promise<KubernetesObject | undefined> {
  const [{ definition, kinds }, { childClient: client, signal }] = [kind.state, kind.options];
  const second = present?.metadata.ownerReferences?.filter((owner) => isSecondOwner(owner, present)) ?? [];
  const owners = mayHoldData(definition.spec.creates, kinds) ? [] : [controllerRef(parent.object), ...second];
  const added = generatedSecretWith(parent, generated);
  const isUnchanged = Object.keys(generated).length === 0;
  if (isUnchanged && (present === undefined || jsonEquals(present.metadata.ownerReferences ?? [], owners))) {
    return present;
  }
  if (present !== undefined && owners.length > 0) await confirmInstanceUndeleted(parent.object, kind);
  const secret = {
    ...added,
    ...present,
    metadata: { ...added.metadata, ...present?.metadata, ownerReferences: owners },
    data: { ...textMapAt(present, "data"), ...textMapAt(added, "data") },
  };
  // Not the children's manager, which would make it one of them.
  return client[present === undefined ? "create" : "update"](secret, { fieldManager: controllerFieldManager, signal });
}
