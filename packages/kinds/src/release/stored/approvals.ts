/**
 * An approval is stored on the kind that declares the stage. The stage's id alone covers that kind's own revision, and
 * `ID for REVISION` covers a revision of a linked kind. `--now` is stored in the same way.
 */

import type { RolloutStatus } from "../../definition/definition-status.ts";

/** Stands for `--now` in place of a stage's id. No label selector begins with a dash. */
export const approveNowFlag = "--now";

type Approvals = Pick<RolloutStatus, "revision" | "approved" | "isHurried">;

export function isApproved(
  { approved = [], isHurried, revision: own }: Approvals,
  stage: string,
  revision: string,
): boolean {
  if (revision !== own) return approved.includes(`${stage} for ${revision}`);
  return stage === approveNowFlag ? isHurried === true : approved.includes(stage);
}

/** Adds the approval of a stage for these revisions of linked kinds. An empty list stands for the kind's own revision. */
export function withApproval(status: RolloutStatus, stage: string, revisions: readonly string[]): RolloutStatus {
  const isOwn = revisions.length === 0 || revisions.includes(status.revision);
  const added = [
    ...(isOwn && stage !== approveNowFlag ? [stage] : []),
    ...revisions.map((each) => `${stage} for ${each}`),
  ];
  return {
    ...status,
    ...(added.length > 0 && { approved: [...new Set([...(status.approved ?? []), ...added])] }),
    ...(isOwn && stage === approveNowFlag && { isHurried: true }),
  };
}

/** The entries that cover other revisions than the status's own. They outlast that revision. */
export function approvalsOfOtherRevisions({ approved = [], revision }: RolloutStatus): readonly string[] | undefined {
  const others = approved.filter((entry) => ![undefined, revision].includes(revisionOfApproval(entry)));
  return others.length > 0 ? others : undefined;
}

/** Keeps only what was approved for these revisions. The names of the others may return, and need new approvals then. */
export function approvalsLimitedToRevisions(
  status: Approvals,
  revisions: readonly string[],
): Pick<RolloutStatus, "approved" | "isHurried"> {
  const approved = status.approved?.filter((entry) => revisions.includes(revisionOfApproval(entry) ?? status.revision));
  return {
    approved: approved?.length ? approved : undefined,
    isHurried: revisions.includes(status.revision) ? status.isHurried : undefined,
  };
}

/** The revision that an entry of `approved` names. An entry for the kind's own revision names none. */
export function revisionOfApproval(entry: string): string | undefined {
  return / for (\S+)$/.exec(entry)?.[1];
}
