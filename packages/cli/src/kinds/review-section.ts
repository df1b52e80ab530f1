/** What a plan says in addition if another account will apply it: what was not checked, and who applies it. */
import { changesOf, type Plan } from "@slipway/deploy";
import type { InstancePreview, KindSync } from "@slipway/kinds/controller";
import { countInstances, printable } from "@slipway/kinds/operations";
import { byCodeUnit } from "@slipway/objects";
import type { Reviewer } from "./reviewer.ts";
import { type KindSection, type Subject, sectionOf } from "./subjects.ts";

interface Review {
  readonly reviewer: Reviewer;
  readonly sync: KindSync | undefined;
  readonly isBlocked: boolean;
}

export function withReview(section: KindSection, plan: Plan, { reviewer, sync, isBlocked }: Review): KindSection {
  const tools = [...new Set([...(sync?.syncers.values() ?? [])].map(({ name }) => name))];
  const unread = [...reviewer.unread].sort(byCodeUnit);
  const gaps = section.subjects.flatMap(describeGaps);
  const unchecked = [
    ...(unread.length === 0 ? [] : [`You may not read ${unread.join(", ")}, so what depends on them was not checked.`]),
    ...gaps.map((gap) => `Warning: ${gap}`),
    ...describeUnasked(reviewer.unasked.size),
  ];
  const others = changesOf(plan).filter(({ target }) => !sync?.syncers.has(target.key));
  const closing = sync === undefined ? [] : [describeSync(tools.join(" and "), plan, sync, isBlocked)];
  const subject: Subject = {
    ...{ title: "the review", heading: "", instances: [], total: 0 },
    after: () =>
      [unchecked, closing].map((lines) => (lines.length === 0 ? "" : `\n${lines.map(printable).join("\n")}\n`)),
  };
  const data = {
    ...section.data,
    ...(sync && { syncedBy: tools }),
    ...(unchecked.length > 0 && { unchecked: { unreadable: unread, validatedLocally: reviewer.unasked.size } }),
  };
  const heading = sync && others.length === 0 ? printable(`Plan for a sync by ${tools.join(" and ")}`) : undefined;
  return { ...sectionOf([...section.subjects, subject], data, section.show), heading };
}

function describeGaps({ title, instances, total }: Subject): readonly string[] {
  if (total === undefined) return []; // an edit says for itself what it could not render
  const count = (isWanted: (preview: InstancePreview) => boolean): number => instances.filter(isWanted).length;
  const unrendered = count(({ unrendered }) => unrendered !== undefined);
  const partial = count(({ consequences = [] }) => consequences.some(({ reason }) => reason === "NotPreviewed"));
  const all = countInstances(total);
  return [
    ...(unrendered === 0
      ? []
      : [`${title}: ${unrendered} of ${all} could not be rendered, so only the stored specs were checked.`]),
    ...(partial === 0 ? [] : [`${title}: for ${partial} of ${all}, a nested instance could not be rendered.`]),
  ];
}

function describeUnasked(count: number): readonly string[] {
  if (count === 0) return [];
  const objects =
    count === 1 ? "1 object that you may not write. It was" : `${count} objects that you may not write. They were`;
  return [`The server was not asked about ${objects} validated locally, without admission policies and quotas.`];
}

function describeSync(tools: string, plan: Plan, { syncers, removals, absent }: KindSync, isBlocked: boolean): string {
  const isSame =
    removals.length === 0 &&
    changesOf(plan).every(({ action, target }) => action === "unchanged" || !syncers.has(target.key));
  if (isBlocked) return `Do not commit this yet: ${tools} would apply the kinds although the plan is refused.`;
  if (isSame && absent.some(({ isWarning }) => isWarning))
    return `The kinds of the input are unchanged, but a sync by ${tools} may delete those that it lacks.`;
  return isSame
    ? `A sync by ${tools} would change nothing in these kinds.`
    : `If you commit the output of slipway synth, ${tools} will apply the kinds regardless of any warning.`;
}
