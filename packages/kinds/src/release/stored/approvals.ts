/**
 * An approval is stored on the kind that declares the stage. The stage's id alone covers that kind's own revision, and
 * `ID for REVISION` covers a revision of a linked kind. `--now` is stored in the same way.
 */

import type { RolloutStatus } from "../../definition/definition-status.ts";

/** Stands for `--now` in place of a stage's id. No label selector begins with a dash. */
export const haste = "--now";

export function covers(
  { approved = [], isHurried, revision: own }: RolloutStatus,
  stage: string,
  revision: string,
): boolean {
  if (revision !== own) return approved.includes(`${stage} for ${revision}`);
  return stage === haste ? isHurried === true : approved.includes(stage);
}

/** @param revisions those of linked kinds. For a kind that is linked to no other, there are none. */
export function withApproval(status: RolloutStatus, stage: string, revisions: readonly string[]): RolloutStatus {
  const isOwn = revisions.length === 0 || revisions.includes(status.revision);
  const added = [...(isOwn && stage !== haste ? [stage] : []), ...revisions.map((each) => `${stage} for ${each}`)];
  return {
    ...status,
    ...(added.length > 0 && { approved: [...new Set([...(status.approved ?? []), ...added])] }),
    ...(isOwn && stage === haste && { isHurried: true }),
  };
}

/** The entries that cover other revisions than the status's own. They outlast that revision. */
export function approvalsOfOthers({ approved = [], revision }: RolloutStatus): readonly string[] | undefined {
  const others = approved.filter((entry) => ![undefined, revision].includes(revisionIn(entry)));
  return others.length > 0 ? others : undefined;
}

/** Keeps only what was approved for these revisions. The names of the others may return, and need new approvals then. */
export function approvalsKept(
  status: RolloutStatus,
  revisions: readonly string[],
): Pick<RolloutStatus, "approved" | "isHurried"> {
  const approved = status.approved?.filter((entry) => revisions.includes(revisionIn(entry) ?? status.revision));
  return {
    approved: approved?.length ? approved : undefined,
    isHurried: revisions.includes(status.revision) ? status.isHurried : undefined,
  };
}

/** A stage that an earlier release of Slipway has approved names no revision, and covers those that went out `together` with its own. */
export function approvalsForRelease(status: RolloutStatus, together: readonly string[]): RolloutStatus["approved"] {
  const { approved = [], revision } = status;
  return approved
    .filter((entry) => revisionIn(entry) === undefined && !approved.includes(`${entry} for ${revision}`))
    .reduce((next, stage) => withApproval(next, stage, [revision, ...together]), status).approved;
}

function revisionIn(entry: string): string | undefined {
  return / for (\S+)$/.exec(entry)?.[1];
}
