import type { KubeClient, KubernetesObject, ObjectRef } from "@slipway/objects";
import { isCompleteJob } from "@slipway/objects/facts";
import { instanceLabel, parseInstanceKey } from "../definition/names.ts";
import type { Harm } from "../definition/release-record.ts";
import { isOfVerification } from "../record/hook-run.ts";
import { instanceIdOf } from "../record/parent.ts";
import { lastResultSinceMove, verificationsIn } from "../release/decide/verification-results.ts";
import { isUnproven } from "../release/stored/revisions.ts";
import { findRelease } from "./find-definition.ts";
import { readMembers } from "./read-linked.ts";

export interface FailedVerification {
  readonly instance: ObjectRef;
  /** The name of the verification's action, such as `verify.request`. */
  readonly name: string;
  readonly message: string;
  readonly hadFailedBefore: boolean;
}

/** The verifications that fail with the revisions that their trees run now, in the trees that have a kind's latest revision or an abandoned one. */
export async function readFailedVerifications(
  kind: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly FailedVerification[]> {
  const { definition, linked } = await findRelease(kind, {}, client, signal);
  const members = await readMembers(linked, client, signal);
  const moved = members.filter(
    ({ kind, instance: { revision } }) =>
      kind.definition === definition && (revision === kind.latest || isUnproven(revision, kind)),
  );
  const trees = new Set(moved.map(({ tree }) => tree));
  return [...trees].flatMap(verificationsIn).flatMap((verification) => {
    const [{ member, name, before }, message] = [verification, lastResultSinceMove(verification)?.failure];
    const { group, version, kind } = member.kind.definition.spec;
    const instance = { group, version, kind, ...parseInstanceKey(member.instance.key) };
    return message === undefined ? [] : { instance, name, message, hadFailedBefore: before?.failure !== undefined };
  });
}

/** The Jobs of an instance's verifications that have failed, whichever revision has made them. */
export async function readFailedVerificationJobs(
  { kind, key }: Harm,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly KubernetesObject[]> {
  const place = parseInstanceKey(key);
  const selection = {
    namespace: place.namespace || undefined,
    labelSelector: `${instanceLabel}=${instanceIdOf(place, kind)}`,
    signal,
  };
  const { items } = await client.list({ group: "batch", version: "v1", kind: "Job" }, selection);
  return items.filter((job) => isOfVerification(job) && !isCompleteJob(job));
}
