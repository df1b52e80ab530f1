/** Reads the values that must be masked in what a pod has written. */
import { groupOf, type KubernetesObject, objectsAt, type RequestOptions, textAt, textsAt } from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { SecretValues } from "@slipway/objects/secrets";
import { secretsOf } from "./container-output.ts";
import type { Reader } from "./reasons.ts";

const secrets = { group: "", version: "v1", kind: "Secret" } as const;
const kindDefinitions = { group: "kinds.slipway", version: "v1alpha1", kind: "KindDefinition" } as const;

/** The values of the pod's Secrets that the user may read. It rejects if reading one fails for another reason. */
export async function readSecretValues(
  pod: KubernetesObject,
  reader: Reader,
  options: RequestOptions,
): Promise<SecretValues> {
  const unlessForbidden = (error: unknown): undefined => {
    if (!hasStatusCode(error, 403)) throw error;
  };
  const values = new SecretValues();
  for (const secret of await Promise.all(
    secretsOf(pod).map((ref) => reader.get(ref, options).catch(unlessForbidden)),
  )) {
    const sources = secret && (await readSources(secret, reader, options).catch(() => undefined));
    values.addObjects(sources ?? [secret]);
    if (sources !== undefined) values.addRendered([secret]);
  }
  return values;
}

/**
 * For a Secret that a kind has rendered, all Secrets from which its code can have taken a value. It is `undefined` for any other
 * Secret, and if they cannot be told, so that even its hosts stay masked.
 */
async function readSources(
  { metadata: { namespace, labels, ownerReferences } }: KubernetesObject,
  reader: Reader,
  { signal }: RequestOptions,
): Promise<readonly KubernetesObject[] | undefined> {
  const [id, owner] = [labels?.["slipway/instance"], ownerReferences?.find(({ controller }) => controller)];
  if (id === undefined || owner === undefined) return undefined;
  const definition = (await reader.list(kindDefinitions, { signal })).items.find(
    (each) =>
      textAt(each, "spec", "kind") === owner.kind && textAt(each, "spec", "group") === groupOf(owner.apiVersion),
  );
  if (definition === undefined) return undefined;
  const isClusterWide = textAt(definition, "spec", "scope") === "Cluster";
  const readsSecrets = textsAt(definition, "spec", "reads").includes("secrets");
  if (isClusterWide && readsSecrets) return undefined;
  const selections = [
    { namespace: isClusterWide ? undefined : namespace, labelSelector: `slipway/secrets-of=${id}` },
    ...(readsSecrets ? [{ namespace, labelSelector: `slipway/instance!=${id},owner!=helm` }] : []),
    ...objectsAt(definition, "spec", "fixedReads")
      .filter(({ resource }) => resource === "secrets")
      .map((each) => ({ namespace: textAt(each, "namespace") })),
  ];
  const lists = await Promise.all(selections.map((each) => reader.list(secrets, { ...each, signal })));
  return lists.flatMap(({ items }) => items);
}
