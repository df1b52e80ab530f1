/** The writes with which a user changes the course of a rollout: undo and resume. */

import {
  type JsonPatchOperation,
  type KubeClient,
  type KubernetesObject,
  type RequestOptions,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { withdrawnAnnotation, withdrawnOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { parseKey } from "../definition/names.ts";
import { rolloutRecordOf } from "../definition/rollout-record.ts";
import { lastCompleted } from "../rollout-model/assignment.ts";
import type { RolloutInstance } from "../rollout-model/instance.ts";
import { kindPhaseOf } from "../rollout-model/kind-status.ts";
import { afterResume } from "../rollout-model/next-step.ts";
import { resumableRollout } from "../rollout-model/phase.ts";
import { withdrawnAfterUndo } from "../rollout-model/return.ts";

const fieldManager = "slipway-kinds";

/**
 * Withdraws the latest revision and the abandoned ones before it, so that their instances return to the last completed one.
 *
 * @param definition as read from the cluster
 * @param instances as read from the cluster. By default, the record on the definition says which revisions they run.
 * @returns the latest revision, and the one that is restored
 * @throws {SlipwayError} `USAGE` if there is nothing to go back to; a conflict if the definition has changed.
 */
export async function undoRollout(
  definition: KubernetesObject,
  client: KubeClient,
  { signal, instances }: RequestOptions & { readonly instances?: readonly RolloutInstance[] | undefined } = {},
): Promise<{ readonly withdrawn: string; readonly restored: string }> {
  const latest = textAt(definition, "status", "revision");
  const recorded = (rolloutRecordOf(definition)?.instances ?? []).flatMap(({ revision, keys }) =>
    keys.map((key) => ({ ...parseKey(key), revision, isActive: true })),
  );
  const withdrawn = withdrawnAfterUndo(definition as KindDefinition, instances ?? recorded); // its schema is in the CRD
  const restored = lastCompleted(definition, withdrawn);
  if (restored === undefined) {
    const fact = "no earlier revision was ever rolled out completely, so there is nothing to go back to";
    throw new SlipwayError(`${describe(definition)}: ${fact}. Apply corrected code instead.`, { code: "USAGE" });
  }
  await client.patch(refOf(definition), setWithdrawn(definition, withdrawn), { fieldManager, signal });
  return { withdrawn: latest, restored };
}

/**
 * Lets a stopped or withdrawn rollout go on.
 *
 * @param skip instances, as `namespace/name`, that stay on or return to the last completed revision
 * @throws {SlipwayError} `USAGE` if no rollout is stopped; a conflict if the definition has changed.
 */
export async function resumeRollout(
  definition: KubernetesObject,
  client: KubeClient,
  { skip = [], signal }: RequestOptions & { readonly skip?: readonly string[] | undefined } = {},
): Promise<void> {
  const withdrawn = withdrawnOf(definition);
  const present = resumableRollout(definition, skip);
  if (present === undefined) {
    throw new SlipwayError(`${describe(definition)}: no rollout is stopped or withdrawn.`, { code: "USAGE" });
  }
  const { revision, waitsFor } = present;
  const inner = waitsFor && (await client.get({ ...refOf(definition), name: waitsFor }, { signal }));
  if (
    inner &&
    !withdrawn.includes(revision) &&
    !["Withdrawn", "Complete"].includes(kindPhaseOf(inner as KindDefinition))
  ) {
    const fact = `its rollout waits for that of the nested kind ${textAt(inner, "spec", "kind")}`;
    throw new SlipwayError(`${describe(definition)}: ${fact}. Fix, resume or undo that first.`, { code: "USAGE" });
  }
  const rollout = afterResume(present, skip);
  const operations = [unchanged(definition), { op: "add", path: "/status/rollout", value: rollout } as const];
  const resumed = await client.patch({ ...refOf(definition), subresource: "status" }, operations, {
    fieldManager,
    signal,
  });
  if (!withdrawn.includes(revision)) return;
  const others = withdrawn.filter((name) => name !== revision);
  // The controller answers the first write with writes of its own, so only this annotation must be unchanged.
  const path = `/metadata/annotations/${withdrawnAnnotation.replace("/", "~1")}`;
  const release: readonly JsonPatchOperation[] = [
    { op: "test", path, value: resumed.metadata.annotations?.[withdrawnAnnotation] ?? "" },
    others.length === 0 ? { op: "remove", path } : { op: "replace", path, value: others.join(",") },
  ];
  await client.patch(refOf(definition), release, { fieldManager, signal });
}

function setWithdrawn(definition: KubernetesObject, names: readonly string[]): readonly JsonPatchOperation[] {
  const { [withdrawnAnnotation]: _, ...others } = definition.metadata.annotations ?? {};
  const value = names.length === 0 ? others : { ...others, [withdrawnAnnotation]: names.join(",") };
  return [unchanged(definition), { op: "add", path: "/metadata/annotations", value }];
}

function unchanged({ metadata }: KubernetesObject): JsonPatchOperation {
  return { op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion ?? "" };
}

function describe(definition: KubernetesObject): string {
  return `KindDefinition/${definition.metadata.name}`;
}
