import type { KubeClient, ObjectRef } from "@slipway/objects";
import { parseKey } from "../definition/names.ts";
import { verifiersOf } from "../scheduler/verifiers.ts";
import { findRelease } from "./find-definition.ts";
import { readMembers } from "./read-linked.ts";

export interface FailedVerification {
  readonly instance: ObjectRef;
  /** That of its action. */
  readonly name: string;
  readonly message: string;
  readonly hadFailedBefore: boolean;
}

/** The verifications that have failed after their last move, in all trees that have an instance of the named kind. */
export async function readFailedVerifications(
  kind: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly FailedVerification[]> {
  const { definition, linked } = await findRelease(kind, {}, client, signal);
  const members = await readMembers(linked, client, signal);
  const trees = new Set(members.flatMap((each) => (each.kind.definition === definition ? [each.tree] : [])));
  return [...trees].flatMap(verifiersOf).flatMap(({ member, name, before, after }) => {
    const { group, version, kind } = member.kind.definition.spec;
    const instance = { group, version, kind, ...parseKey(member.instance.key) };
    return after?.failure === undefined
      ? []
      : { instance, name, message: after.failure, hadFailedBefore: before?.failure !== undefined };
  });
}
