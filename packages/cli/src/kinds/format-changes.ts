/** The rows of a plan for the children of an instance. */
import { describeReplacement } from "@slipway/deploy/engine";
import type { ChildChange } from "@slipway/kinds/controller";
import { printable } from "@slipway/kinds/operations";
import { type Difference, formatDifference, formatJson, formatReference, objectAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { andMore, listFirst } from "@slipway/objects/internal";
import { chooseDifferences, isEssential } from "../plan/choose-differences.ts";
import { formatLines } from "../plan/format-lines.ts";
import type { Row } from "../plan/format-plan.ts";
import { countLines } from "./repeated-rows.ts";
import { foldDifferences, foldLabels } from "./shared-changes.ts";

/** How much a plan shows of one file, and of the names of children that change alike. `slipway diff` shows everything. */
const shown = { lines: 20, names: 5 } as const;

/** If an instance's rows take more lines than these, most of what is not essential is only counted. */
const maxLines = 30;

type Detail = "complete" | "lines" | "counts";

export function describeChanges(changes: readonly ChildChange[], isComplete: boolean): Row[] {
  if (isComplete) return changes.map((change) => describeChange(change, "complete"));
  const rows = describeFolded(changes, "lines");
  return countLines(rows) > maxLines ? describeFolded(changes, "counts") : rows;
}

function describeFolded(changes: readonly ChildChange[], detail: Detail): Row[] {
  const labels = foldLabels(changes);
  const { shared, rest } = foldDifferences(labels.rest);
  const rows = rest
    .filter(({ action, differences, restarts }) => action !== "change" || differences.length > 0 || restarts)
    .map((change) => describeChange(change, detail));
  for (const { children, differences } of shared) {
    const names = listFirst(children.map(nameOf), differences.some(isEssential) ? children.length : shown.names);
    rows.push({
      sign: "~",
      name: `${children.length} objects alike`,
      facts: [`${names}:`, ...describeDifferences(differences, detail)],
    });
  }
  const { count, texts } = labels.shared;
  const name = `labels of ${count} ${count === 1 ? "object" : "objects"}`;
  return count === 0 ? rows : [...rows, { sign: "~", name, facts: [printable(texts.join(", "))] }];
}

function nameOf({ action, ref, parent }: ChildChange): string {
  return printable(formatReference(ref) + (parent === undefined || action === "generate" ? "" : ` of ${parent}`));
}

function describeNewSecrets({ differences }: ChildChange): string[] {
  return differences.map(({ path }) => printable(`secret(${JSON.stringify(path)}) gets a new value`));
}

function describeChange(change: ChildChange, detail: Detail): Row {
  const { action, ref, differences, restarts } = change;
  const name = nameOf(change);
  if (action === "create") return { sign: "+", name, facts: [] };
  if (action === "generate") return { sign: "+", name, facts: describeNewSecrets(change) };
  if (action === "delete") return { sign: "-", name, facts: ["is deleted"] };
  if (action === "keep") return { sign: "o", name, facts: ["is no longer rendered, and stays with its data"] };
  const facts = describeDifferences(differences, detail);
  if (action === "recreate") return { sign: "±", name, facts: [describeReplacement(ref), ...facts] };
  return { sign: "~", name, facts: restarts ? withRestart(facts, detail) : facts };
}

/** The summary has the restarts too, so a long plan spends no line on them, except after the lines of a script. */
function withRestart(facts: readonly string[], detail: Detail): readonly string[] {
  const last = facts.at(-1);
  if (detail !== "counts" || last === undefined || last.startsWith(" ")) return [...facts, "its pods restart"];
  return facts.with(-1, `${last}; its pods restart`);
}

function describeDifferences(differences: readonly Difference[], detail: Detail): readonly string[] {
  if (detail === "complete") return differences.flatMap((each) => describeDifference(each, detail));
  const some = chooseDifferences(
    differences.toSorted((a, b) => rank(a) - rank(b)),
    detail === "counts" ? 1 : undefined,
  );
  const lines = [...groupBy(some, (each) => listOf(each) ?? `${each.path}: ${each.change}`)].flatMap(([list, items]) =>
    items.length === 1
      ? describeDifference(items[0], detail)
      : printable(`${list} ${items.map(describeItem).join(", ")}`),
  );
  return [...lines, ...andMore(differences.length - some.length, "see slipway diff")];
}

/** The volumes or mounts that one list gains share a line, and so do those that it loses. */
function listOf({ path, change }: Difference): string | undefined {
  const [, list] = /^(.*\.(?:volumes|volumeMounts))\[\w+="[^"]*"\]$/.exec(path) ?? [];
  return list && `${list}: ${change}`;
}

function describeItem(difference: Difference): string {
  const item = "after" in difference ? difference.after : difference.before;
  const { name, mountPath, subPath, ...others } = objectAt(item);
  if (name === undefined) return formatJson(item);
  const place = (subPath ? `/${subPath}` : "") + (mountPath ? ` at ${mountPath}` : "");
  return `${name}${place}${Object.keys(others).length > 0 ? ` ${formatJson(others)}` : ""}`;
}

/** Images, volumes and selectors come first, and labels and checksums last. */
function rank({ path }: Difference): number {
  if (/(?:^|\.)metadata\./.test(path)) return 3;
  return path.endsWith(".image") ? 0 : /\.(?:volume|selector|serviceName|replicas)/.test(path) ? 1 : 2;
}

function describeDifference(difference: Difference, detail: Detail): readonly string[] {
  const [isComplete, hasLines] = [detail === "complete", detail !== "counts" || isEssential(difference)];
  const [head, ...lines] = formatLines(difference, hasLines) ?? [formatDifference(difference)];
  const wanted = isComplete ? lines : lines.filter((line) => /^ {2}[-+]/.test(line));
  const some =
    isComplete || isEssential(difference) || wanted.length === shown.lines + 1 ? wanted : wanted.slice(0, shown.lines);
  const more = andMore(wanted.length - some.length, "see slipway diff").map((line) => `  ${line}`);
  return [printable(head ?? ""), ...some, ...more];
}
