import { formatDerivedName } from "@slipway/applications";
import type { Explanation, ObjectTree } from "@slipway/applications/explain";
import { formatObjectKey, formatReference, type ObjectRef } from "@slipway/objects";
import { type ActionRun, formatFailure, groupBy, hasEnded, splitOrigin } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import { failureOfInstance } from "../output/instance-failure.ts";
import { formatTerminations } from "../output/terminations.ts";

interface Row {
  readonly branch: string;
  readonly node: ObjectTree;
}

/** The nodes of a tree from top to bottom, each with the lines that connect it to its parent. */
export function rowsOf(node: ObjectTree, branch = "", indent = ""): Row[] {
  const below = node.children.flatMap((child, index) =>
    index === node.children.length - 1
      ? rowsOf(child, `${indent}└─ `, `${indent}   `)
      : rowsOf(child, `${indent}├─ `, `${indent}│  `),
  );
  return [{ branch, node }, ...below];
}

/** @param reason that of the condition `Ready`, if the object is an instance of a kind. Its failure then comes first. */
export function formatExplanation(explanation: Explanation, actions: readonly string[] = [], reason?: string): string {
  const { tree, causes, derivedNames, unlisted, waitingForHooks = [], simulated = [], unconfirmed = [] } = explanation;
  const qualified = [...simulated, ...unconfirmed];
  const title = (ref: ObjectRef): string =>
    formatReference(ref.namespace === tree.namespace ? { ...ref, namespace: "" } : ref);
  const rows = rowsOf(tree).map(({ branch, node }) => ({ label: branch + title(node), ...node }));
  const width = Math.max(...rows.map(({ label }) => label.length));
  // A hook is not in the tree, and holds up its release even while other children are not ready either.
  const hooks = rows.filter((row) => waitingForHooks.includes(formatObjectKey(row)));
  const reasons = [...hooks, ...causes].map((cause) => `${title(cause)}: ${oneLine(cause.message)}`);
  const failure =
    reason === undefined || tree.state === "ready"
      ? undefined
      : failureOfInstance(tree, reason, causesOfInstance(explanation, title));
  const said = failure ? [oneLine(tree.message), ...failure.causes] : reasons;
  const isSaid = (node: Omit<ObjectTree, "state" | "message">): boolean =>
    failure !== undefined && [tree, ...causes].some((each) => formatObjectKey(each) === formatObjectKey(node));
  const moves = (explanation.newRevisions ?? []).map(({ instance, revision, movedAt }) =>
    oneLine(`${title(instance)} took the revision ${revision} at ${movedAt}`),
  );
  // The tree marks what is simulated, and new revisions have their own section.
  const notes = (explanation.findings ?? [])
    .filter(({ effect, reason }) => effect === "informs" && reason !== "Simulated" && reason !== "NewRevision")
    .filter(({ message }) => !said.some((text) => text.includes(oneLine(message))))
    .filter((each) => failure === undefined || each.reason !== "PodTrouble")
    .map(({ from, message }) => oneLine(from ? `${title(from)}: ${message}` : message));
  const sections = [
    failure ? formatFailure(failure).split("\n") : [],
    rows.map(
      ({ label, state, message, ...ref }) =>
        `${label.padEnd(width)}  ${state.padEnd(7)}  ${isSaid(ref) || (state === "ready" && !qualified.includes(formatObjectKey(ref))) ? "" : brief(message)}`,
    ),
    section("Derived names:", derivedNames.map(formatDerivedName)),
    section("Not ready because:", failure ? [] : [...new Set(reasons)]),
    section("New revisions:", moves),
    section("Notes:", notes),
    section("Actions:", actions.map(oneLine)),
    formatTerminations(explanation.terminations, ""),
    unlisted.length === 0 ? [] : [`The list may be incomplete: you cannot list ${summarize(unlisted)}.`],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => `${line.trimEnd()}\n`).join(""))
    .join("\n");
}

/** The instance's own message, and then each cause that it has only counted or does not know of. */
function causesOfInstance(
  { tree, causes, findings = [] }: Explanation,
  title: (ref: ObjectRef) => string,
): readonly string[] {
  const counted = findings.filter(({ reason }) => reason === "ApplyFailed" || reason === "PodTrouble");
  const lines = [tree.message];
  const isNamed = (ref: ObjectRef): boolean =>
    lines.some((line) => line.split(/[:,;.]?(?: |$)/).includes(formatReference(ref)));
  for (const { child, message } of counted) if (child !== undefined && !isNamed(child)) lines.push(message);
  const wordsOf = (text: string): string => text.replace(/[,;]/g, "");
  const isQuoted = (cause: Explanation["causes"][number]): boolean =>
    lines.some((line) =>
      wordsOf(line).includes(cause.kind === "Pod" ? `${cause.name}: ` : wordsOf(splitOrigin(cause.message).text)),
    );
  // Replicas fail in the same words, but for their names.
  const further = [...groupBy(causes, ({ name, message }) => message.replaceAll(name, "")).values()]
    .filter((alike) => !alike.some(isQuoted))
    .map((alike) => `${listFirst(alike.map(title), 3)}: ${alike[0].message}`);
  return [...lines, ...further].map(oneLine);
}

/** For each action, its last result and its open runs. */
export function describeActions(offered: readonly string[], runs: readonly ActionRun[]): readonly string[] {
  return [...new Set([...offered, ...runs.map(({ action }) => action)])].flatMap((name) => {
    const own = runs.filter(({ action }) => action === name);
    if (own.length === 0) return `${name}: not run yet`;
    return own
      .filter((run) => !hasEnded(run) || run === own.findLast(hasEnded))
      .map(
        ({ state, completionTime: time, message }) =>
          `${name}: ${state.toLowerCase()}${time ? ` at ${time}` : ""}${message ? `: ${message}` : ""}`,
      );
  });
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
}

function summarize(resources: readonly string[]): string {
  if (resources.length <= 3) return resources.join(", ");
  return `${resources.includes("helmreleases") ? "helmreleases" : resources[0]} and ${resources.length - 1} other resources`;
}

/** Messages come from the cluster, and must not be able to control the terminal. */
function oneLine(message: string): string {
  return message.replace(/[\s\p{Cc}]+/gu, " ");
}

const maxBriefLength = 60;

function brief(message: string): string {
  const line = oneLine(message);
  return line.length <= maxBriefLength ? line : `${line.slice(0, maxBriefLength).replace(/ \S*$/, "")} …`;
}
