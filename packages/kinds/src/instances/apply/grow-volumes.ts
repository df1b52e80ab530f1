import { describeUngrown, growClaims, isResized, notesOn } from "@slipway/deploy/engine";
import type { Finding, Findings } from "../../record/findings.ts";
import { listWithEitherClient } from "../cluster/faults.ts";
import { claimRightsAdvice } from "../plan/examine-child.ts";
import { unwatchedFinding } from "../timing.ts";
import type { WrittenChildren } from "./write-children.ts";

/** Grows the claims of the applied children, and finds what stays different from the render: sizes, and fields that others manage. */
export async function growVolumes({ plan, live, entries, context }: WrittenChildren): Promise<Findings> {
  const { client, reader, signal } = context;
  const findings: Finding[] = [];
  const access = { client: { ...client, list: listWithEitherClient(reader, client) }, signal, claimRightsAdvice };
  for (const { target, claims, sizeNotes, keptNotes } of plan.changes) {
    const [entry, child] = [entries.get(target.key), target.ref];
    if (entry === undefined) continue;
    const grown = claims?.grows ? await growClaims(claims.wanted, access) : undefined;
    const { isPending, isForbidden } = grown ?? claims ?? {};
    if (isPending || grown !== undefined) findings.push(unwatchedFinding);
    if (isForbidden && claims && isResized(claims.wanted))
      findings.push({ reason: "GrowthForbidden", child, fault: "authorization" });
    const notes = notesOn({ sizeNotes: grown?.notes ?? sizeNotes, keptNotes, sharedFields: entry.sharedFields });
    const object = live.get(target.key);
    for (const message of notes.concat((object && describeUngrown(object)) ?? []))
      findings.push({ reason: "ChildDiffers", child, message });
  }
  return findings;
}
