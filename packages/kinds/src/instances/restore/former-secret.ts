/** The name of an instance's generated Secret depends on its namespace, so a restore into another one has to move the Secret. */

import { isLostRace } from "@slipway/controller";
import type { Parent } from "@slipway/deploy/engine";
import { jsonEquals, type KubernetesObject, memberAt, textMapAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { controllerFieldManager, generatedSecretLabel } from "../../definition/names.ts";
import { withInstanceId } from "../../record/parent.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import {
  generatedSecretRefOf,
  generatedSecretWith,
  isGeneratedSecretOf,
  maxSecretStemLength,
  notedSecretNameOf,
  secretNameStemOf,
} from "../secrets/generated-secret.ts";

/**
 * The Secret that the instance had in the namespace from which it was restored. The Secret's own name and labels must show
 * that it was generated for an instance of this kind and name. The annotation only chooses among such Secrets.
 */
export function findFormerSecret(parent: Parent, kind: RunningKind): KubernetesObject | undefined {
  const { object: instance } = parent;
  const { namespace } = instance.metadata;
  const [own, noted] = [generatedSecretRefOf(parent).name, notedSecretNameOf(parent)];
  const isNew = memberAt(instance, "status", "children") === undefined;
  // A name that is cut short could be that of another instance's Secret.
  if (namespace === undefined || secretNameStemOf(instance).length >= maxSecretStemLength - 1) return undefined;
  if (noted === own || (noted === undefined && !isNew)) return undefined;
  const found = kind.children.secretsIn(namespace, secretNameStemOf(instance)).filter((secret) => {
    const { name, labels } = secret.metadata;
    const former = withInstanceId(parent, labels?.[generatedSecretLabel] ?? "");
    return name !== own && name === (noted ?? name) && isGeneratedSecretOf(former, secret);
  });
  return found.length === 1 ? found[0] : undefined;
}

/** Copies the Secret from before a restore to the name that it has in this namespace. Returns the copy, if it makes one. */
export async function inheritSecret(parent: Parent, kind: RunningKind): Promise<KubernetesObject | undefined> {
  const former = findFormerSecret(parent, kind);
  const { childClient, signal } = kind.options;
  if (former === undefined || (await kind.readChild(generatedSecretRefOf(parent))) !== undefined) return undefined;
  const copy = { ...generatedSecretWith(parent, {}), data: textMapAt(former, "data") };
  const created = await childClient.create(copy, { fieldManager: controllerFieldManager, signal });
  kind.children.wrote(created);
  return created;
}

/** Deletes the Secret from before a restore, if the instance's own has the same values. */
export async function dropFormerSecret(parent: Parent, former: KubernetesObject, kind: RunningKind): Promise<void> {
  const { childClient, signal } = kind.options;
  const own = kind.children.of(parent).find((object) => isGeneratedSecretOf(parent, object));
  if (own === undefined || !jsonEquals(own.data, former.data)) return;
  await childClient
    .delete(refOf(former), { preconditions: { uid: former.metadata.uid }, signal })
    .catch((error: unknown) => (isLostRace(error) ? undefined : Promise.reject(error)));
}
