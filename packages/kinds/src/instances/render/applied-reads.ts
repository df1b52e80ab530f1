/** What the render that made an instance's present children has read. The next render is compared with it. */
import { type JsonValue, jsonEquals, type KubernetesObject, objectAt } from "@slipway/objects";
import type { Question } from "../../guest/protocol.ts";
import type { ReadRecord } from "../../render/read-record.ts";

/** The sorts of reads that have another answer than before. `undefined` if that is unknown. */
export type ChangedReads = ReadonlySet<Question["sort"]> | undefined;

export interface AppliedReads {
  /** The `status.reconciled` that was stored with the children of the render. */
  readonly reconciled: JsonValue | undefined;
  readonly reads: ReadRecord;
  /** The uids of the dropped children that are put down to `list`. */
  readonly unlisted: ReadonlySet<string | undefined> | undefined;
  /** The changes on which unfinished passes have acted since. They count even if the answer has changed back. */
  readonly changed?: ChangedReads;
}

/** Returns `applied` if the instance's status is still about the same render. */
export function readsIfStillApplied(
  applied: AppliedReads | undefined,
  instance: KubernetesObject,
): AppliedReads | undefined {
  const { findings: _, actions: __, ...reconciled } = objectAt(instance, "status", "reconciled");
  return jsonEquals(applied?.reconciled, reconciled) ? applied : undefined;
}
