/** The plans of several clusters as one. What is the same in several is shown once. */
import { changesOf, isEmptyPlan } from "@slipway/deploy";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import type { JsonObject } from "@slipway/objects";
import type { Destination, OutputFormat } from "../flags/set-flags.ts";
import { detailsOf, type Style, summariesOf } from "../kinds/subjects.ts";
import type { Planned } from "../launch/make-plan.ts";
import { formatData } from "../output/data.ts";
import { formatComment } from "../plan/format-markdown.ts";
import {
  closingLinesOf,
  formatDestination,
  formatEachRow,
  formatHeading,
  formatNote,
  planToJson,
  printPlan,
  rowsOf,
} from "../plan/format-plan.ts";
import { clustersOf, foldParts, foldTextsOf, type Line } from "../plan/lines.ts";
import type { Outcome } from "./cluster-list.ts";
import { labelLines } from "./labels.ts";

export interface ClusterPlan extends Planned {
  readonly destination: Destination;
}

export function printPlans(
  outcomes: readonly Outcome<ClusterPlan>[],
  format: OutputFormat | "markdown",
  style: Style,
): string {
  const names = outcomes.map(({ name }) => name);
  const textOf = (lines: readonly Line[]): string =>
    labelLines(lines, names)
      .map((line) => `${line}\n`)
      .join("");
  if (format === "json" || format === "yaml") return formatData({ environments: outcomes.map(outcomeToJson) }, format);
  if (format === "name") {
    const namesOf = ({ plan, destination }: ClusterPlan): readonly string[] =>
      printPlan(plan, format, { ...style, destination }).split("\n");
    return textOf(foldTextsOf(outcomes.map(({ name, value }) => ({ of: name, value: value ? namesOf(value) : [] }))));
  }
  const { lines, important } =
    // A terminal has shown the errors already, whereas a comment stands alone.
    format === "text"
      ? linesOf(
          outcomes.map((each) => (each.value ? each : { ...each, error: "see the error above." })),
          style,
        )
      : linesOf(outcomes, { ...style, hasColors: false });
  if (format === "text") return textOf(lines);
  const labels = labelLines(lines, names);
  const refused = outcomes.filter(({ value }) => value?.isBlocked !== false).length;
  const changing = outcomes.filter(({ value }) => value && !isEmptyPlan(value.plan)).length;
  const sums = refused > 0 ? `Refused in ${refused} of them, so none would change` : `${changing} of them would change`;
  const shown = lines.map((line, index) => ({ ...line, shown: labels[index] ?? "", isImportant: important.has(line) }));
  return formatComment(`Plan for ${names.length} environments`, sums, shown);
}

export function outcomeToJson({ name, value, error }: Outcome<ClusterPlan>): JsonObject {
  if (value === undefined) return { name, error };
  const { plan, destination, section, isBlocked } = value;
  return {
    name,
    isBlocked,
    ...(provesNothing(value) && { provesNothing: true }),
    ...planToJson(plan, destination, section),
  };
}

/** Whether a release of kinds changes no instance of the cluster. */
function provesNothing({ plan, kinds, isBlocked }: ClusterPlan): boolean {
  const publishes = changesOf(plan).some(
    ({ action, target }) => action !== "unchanged" && target.ref.group === kindDefinitionKind.group,
  );
  const isIdle = kinds?.section.subjects.every(
    ({ instances, total }) =>
      instances.length === total &&
      instances.every(
        ({ changes, hooks, waits, failure, unrendered }) =>
          changes.length === 0 && !hooks && !waits && !failure && !unrendered,
      ),
  );
  return publishes && !isBlocked && isIdle === true;
}

function linesOf(
  outcomes: readonly Outcome<ClusterPlan>[],
  style: Style,
): { readonly lines: readonly Line[]; readonly important: ReadonlySet<Line> } {
  const plans = outcomes.flatMap(({ name: of, value }) =>
    value ? { of, ...value, plan: value.section?.show(value.plan) ?? value.plan } : [],
  );
  const fold = (textsOf: (each: (typeof plans)[number]) => readonly string[]): readonly Line[] =>
    foldTextsOf(plans.map((each) => ({ of: each.of, value: textsOf(each) })));
  const subjects = plans.map(({ of, section }) => ({ of, value: section?.subjects ?? [] }));
  const blank = { text: "", of: clustersOf(plans) };
  const summary = summariesOf(subjects);
  const rows = foldParts(plans.map(({ of, plan }) => ({ of, value: rowsOf(plan, style) })));
  const formatted = formatEachRow(
    rows.map(({ value }) => value),
    style.hasColors,
  );
  const head = [
    ...fold(({ plan, section }) => [formatHeading(plan, section)]),
    ...outcomes.flatMap(({ name, value, error = "" }) =>
      (value ? [formatDestination(value.destination)] : `There is no plan: ${error}`.split("\n")).map((text) => ({
        text,
        of: [name],
      })),
    ),
  ];
  const idle = fold((each) =>
    provesNothing(each) && each.of !== outcomes.at(-1)?.name
      ? ["\nThe release changes no instance here, so this cluster is no test for those after it."]
      : [],
  );
  const lines = [
    ...head,
    ...(summary.length === 0 ? [] : [blank, ...summary, blank]),
    ...fold(({ plan }) => plan.notes.map(formatNote)),
    ...rows.flatMap(({ of }, index) => (formatted[index] ?? []).map((text) => ({ text, of }))),
    ...fold(({ plan }) => closingLinesOf(plan)),
    ...detailsOf(subjects, style),
    ...idle,
  ];
  return { lines, important: new Set([...head, ...summary, ...idle]) };
}
