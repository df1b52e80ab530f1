/** Finds the secrets to mask in live values, which the running code may have copied from Secrets that the new code no longer reads. */
import { controllerRevisions } from "@slipway/controller/kinds";
import { type KubernetesObject, numberAt, textAt } from "@slipway/objects";
import { type KindDefinition, kindsNamespace } from "../../definition/kind-definition.ts";
import type { Revision } from "../../definition/revision.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import { collectSecrets } from "../../instances/render/render-instance.ts";
import type { RenderRequest } from "../../instances/render/render-request.ts";
import { readRevision } from "../../operations/read-revisions.ts";
import { rolloutInstanceOf } from "../../release/stored/instance.ts";
import { lastCompletedRevision } from "../../release/stored/revisions.ts";
import { RenderFailure } from "../../render/render-failure.ts";

/** Adds the secret values that an instance's running code reads to the request's. Resolves to whether it has found all. */
export type AddRunningSecrets = (request: RenderRequest) => Promise<boolean>;

/**
 * Returns the function that finds an instance's secrets by rendering it with the code that it runs.
 * @param published the definition that the cluster has
 * @param latest the revision of its code
 */
export function runningSecretsAdder(published: KindDefinition, latest: Revision, kind: RunningKind): AddRunningSecrets {
  const { client, signal } = kind.options;
  const { reads = [], fixedReads } = published.spec;
  const readsSecrets = [...reads, ...(fixedReads ?? []).map(({ resource }) => resource)].includes("secrets");
  // Code that is older than the definition may read Secrets although `reads` no longer has them.
  const allowed = { ...published.spec, reads: readsSecrets ? reads : [...reads, "secrets"] };
  const revisions = new Map<string, Promise<Revision | undefined>>([[latest.name, Promise.resolve(latest)]]);
  const read = async (name: string): Promise<Revision | undefined> => {
    const stored = await client.get({ ...controllerRevisions, namespace: kindsNamespace, name }, { signal });
    return stored && readRevision(stored);
  };
  return async (request) => {
    const { object: instance } = request.parent;
    const isEdited = numberAt(instance, "status", "reconciled", "generation") !== instance.metadata.generation;
    if (readsSecrets && isEdited) return false; // the spec that has made the children is gone
    try {
      for (const name of revisionsOfChildren(instance, published)) {
        if (name === latest.name && !readsSecrets) continue;
        if (!revisions.has(name)) revisions.set(name, read(name));
        const revision = await revisions.get(name);
        if (revision === undefined) return false;
        await collectSecrets({ ...request, revision }, allowed, kind);
      }
      return true;
    } catch (error) {
      return !readsSecrets && error instanceof RenderFailure && error.reason !== "NotAllowed";
    }
  };
}

/**
 * The revisions that may have made an instance's children. An instance that is not ready may still have children from
 * before the rollout.
 */
function revisionsOfChildren(instance: KubernetesObject, published: KindDefinition): ReadonlySet<string> {
  const { revision, isReady } = rolloutInstanceOf(instance);
  const earlier = isReady
    ? []
    : [textAt(instance, "status", "reconciled", "revision"), lastCompletedRevision(published) ?? ""];
  return new Set([revision, ...earlier].filter(Boolean));
}
