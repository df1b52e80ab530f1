/** Why children cannot be written, as values, and the words for them. */

import type { Change, Target } from "@slipway/deploy";
import { describeFields, describeProblem, explain, keepDataAdvice } from "@slipway/deploy/engine";
import { ownerOf } from "@slipway/deploy/internal";
import { formatDifference, formatReference, type KubernetesObject } from "@slipway/objects";
import { groupBy, isJob, joinSentences, remedy, splitOrigin } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import { adoptionMarkOf, isAdoptable } from "../../record/adoption-marks.ts";
import type { Finding } from "../../record/findings.ts";
import { kubectlArgumentsFor } from "../../record/kubectl-arguments.ts";
import { describeUniqueValue } from "../../record/unique-values.ts";
import { type TransientFault, transientFaultOf } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { describeSameFault } from "./failure-message.ts";
import { describeRefusedConsequences, type RefusedConsequences } from "./refused-costs.ts";
import { annotateSnippet, pasteSnippetAdvice } from "./remedies.ts";
import { adviseTenant, withNarrowestRight } from "./server-refusals.ts";

/** Why one child cannot be written. */
export type ChildProblem = {
  readonly target: Target;
  readonly error?: unknown;
  /** Whether the `pre-upgrade` hooks wait until the problem is solved. @default false */
  readonly holdsHooks?: boolean;
} & (
  | { readonly is: "foreign"; readonly live: KubernetesObject }
  /** Another instance has the child's unique values. With `isHandover`, that is an instance above this one. */
  | { readonly is: "value taken"; readonly values: readonly string[]; readonly isHandover: boolean }
  /** The server has refused the child. `reason` has the words of `@slipway/deploy`, if that has planned the change. */
  | { readonly is: "refused"; readonly reason?: string }
  | ({ readonly is: "irreplaceable"; readonly change: ChildReplacement } & ReplacementObstacle)
);

export type ChildReplacement = Extract<Change, { action: "recreate" }>;

/** What keeps a child from being replaced. */
export type ReplacementObstacle =
  | { readonly obstacle: "data"; readonly data: string }
  | { readonly obstacle: "adoption" | "its kind" }
  | { readonly obstacle: "no mark"; readonly wanted: readonly KubernetesObject[] };

/** Why nothing of a render may be written. `reason` has the words of `@slipway/deploy`. */
export type RenderRefusal =
  | { readonly is: "invalid" | "too many deletions"; readonly reason: string }
  | RefusedConsequences;

interface Refused {
  readonly refusal?: RenderRefusal | undefined;
  readonly problems: readonly ChildProblem[];
}

type Wording = Pick<PassContext, "parent" | "secrets" | "cause">;

export type RefusalFinding = Finding & {
  readonly reason: "ApplyFailed" | "NotAllowed" | "NotOwned";
  readonly fault?: TransientFault | undefined;
};

/** The objects that have the names of children, and are not the parent's. */
export function foreignObjectsAmong(problems: readonly ChildProblem[]): readonly KubernetesObject[] {
  return problems.flatMap((each) => (each.is === "foreign" ? each.live : []));
}

/** The fault behind some problems, if every one of them has a cause that may pass. */
export function transientFaultAmong(problems: readonly ChildProblem[]): TransientFault | undefined {
  const faults = problems.map(({ error }) => transientFaultOf(error));
  return faults.includes(undefined) ? undefined : (faults.find((each) => each !== "outage") ?? faults[0]);
}

/** The finding for a refused render or refused children, if there are any. A name that is taken hides the other problems. */
export function findingOfRefusal({ refusal, problems }: Refused, context: Wording): RefusalFinding | undefined {
  if (refusal?.is === "costs") {
    const more = findingOfRefusal({ problems }, context)?.message ?? [];
    return { reason: "NotAllowed", message: [describeRefusedConsequences(refusal, context)].concat(more).join(" ") };
  }
  if (refusal) return { reason: refusal.is === "invalid" ? "ApplyFailed" : "NotAllowed", message: refusal.reason };
  if (problems.length === 0) return undefined;
  const [foreign, { parent }] = [foreignObjectsAmong(problems), context];
  const shown = problems.filter(({ is }) => foreign.length === 0 || is === "foreign");
  const message = groupByCause(shown, context)
    .map(([first, ...alike]) =>
      joinSentences([
        describeChildProblem(first, context),
        describeSameFault(alike.map(({ target }) => formatReference(target.ref))),
      ]),
    )
    .join("; ")
    .replaceAll(");; ", "); ");
  if (foreign.length === 0) {
    const wait = problems.some(({ holdsHooks }) => holdsHooks)
      ? "the pre-upgrade hook waits until this is corrected: "
      : "";
    return { reason: "ApplyFailed", message: wait + message, fault: transientFaultAmong(problems) };
  }
  const commands = foreign.map((live) =>
    remedy("AdoptChild", kubectlArgumentsFor(live), adoptionMarkOf(parent.object, live)),
  );
  const advice = foreign.every((live) => isAdoptable(live, parent))
    ? `To take it over, use slipway kinds adopt, or run ${commands.join(", and ")}. Otherwise choose`
    : "Choose";
  return { reason: "NotOwned", message: `${message}. ${advice} another name.` };
}

/** As {@link findingOfRefusal}, but for an instance's status: a finding for each cause, with what its tenant can do. */
export function findingsOfProblems(problems: readonly ChildProblem[], context: Wording): readonly RefusalFinding[] {
  const [foreign, fault] = [problems.find(({ is }) => is === "foreign"), transientFaultAmong(problems)];
  return (foreign ? [problems] : groupByCause(problems, context)).flatMap((alike) => {
    const [finding, first = alike[0]] = [findingOfRefusal({ problems: alike }, context), foreign];
    if (finding === undefined) return [];
    const advice = first?.is === "refused" ? adviseTenant(finding.message, context.parent.object) : "";
    return { ...finding, message: joinSentences([finding.message, advice]), child: first?.target.ref, fault };
  });
}

/** Puts together the children that the server refuses in the same words. */
function groupByCause(
  problems: readonly ChildProblem[],
  context: Wording,
): readonly (readonly [ChildProblem, ...ChildProblem[]])[] {
  const causeOf = (problem: ChildProblem): string => {
    const [{ text }, { ref }] = [splitOrigin(describeChildProblem(problem, context)), problem.target];
    return problem.is === "refused"
      ? text.replace(formatReference(ref), "").replace(`"${ref.name}" is forbidden`, "")
      : text;
  };
  return [...groupBy(problems, causeOf).values()];
}

export function describeChildProblem(problem: ChildProblem, context: Wording): string {
  const { target, error } = problem;
  switch (problem.is) {
    case "foreign": {
      const owner = ownerOf(problem.live, context.parent.fieldManager)?.name;
      return `${formatReference(target.ref)} already exists${owner === undefined ? "" : ` and belongs to ${owner}`}`;
    }
    case "value taken": {
      const values = `${problem.values.map(describeUniqueValue).join(" and ")} ${problem.values.length > 1 ? "are" : "is"}`;
      return `${formatReference(target.ref)}: ${values} already taken. Choose another, or wait until it is free`;
    }
    case "refused":
      return problem.reason === undefined
        ? describeRequestError(target, error)
        : describeProblem(target, target.ref, withNarrowestRight(problem.reason, target.body));
    case "irreplaceable":
      return describeProblem(target, target.ref, describeObstacle(problem, problem.change, context));
  }
}

/** Words the error of a request about one object. */
export function describeRequestError(target: Target, error: unknown): string {
  return describeProblem(target, target.ref, withNarrowestRight(explain(error, target.body), target.body));
}

/**
 * Says why a child cannot be replaced, and what to do. Deleting the child by hand is never the advice, because the instance's old
 * revision could create it again as it was.
 */
function describeObstacle(found: ReplacementObstacle, change: ChildReplacement, context: Wording): string {
  const { ref, body } = change.target;
  if (found.obstacle === "data" && change.consented && isJob(ref)) {
    const consent = remedy("ReleaseChild", kubectlArgumentsFor(change.live));
    return `replacing it would delete data: ${found.data}. Render it as it is. Only if that data may be lost, run ${consent}`;
  }
  const fields = describeFields([describeImmutable(change, context)], change.live, body).join("; ");
  switch (found.obstacle) {
    case "data":
      return `${fields}. ${keepDataAdvice(found.data)}`;
    case "adoption":
      return `${fields}. Render it as it is until it has been taken over.`;
    case "its kind":
      return `${fields}. Keep the present value, or render the object under another name.`;
    case "no mark": {
      const rendering = { wanted: found.wanted, instance: context.parent.object.metadata.name ?? "" };
      const effect = isJob(ref) ? "To run it again" : "To replace it, which interrupts service";
      return `${fields}. ${effect}, the kind's author can ${pasteSnippetAdvice} ${annotateSnippet("AllowReplacement", body, rendering)}`;
    }
  }
}

/** The server's words, with the values that differ in the fields that it names. */
function describeImmutable({ target, fields: all, differences = [] }: ChildReplacement, { secrets }: Wording): string {
  // The server also misses the selector that it has generated for a Job, which is none of the author's doing.
  const isGenerated = (field: string): boolean =>
    isJob(target.ref) && /^spec\.(?:selector|template\.metadata\.labels)\b/.test(field);
  const fields = [...new Set(all.every(isGenerated) ? all : all.filter((field) => !isGenerated(field)))];
  const named = fields.map((field) => field.split(/[: ]/, 1).join());
  const values = differences
    .filter(({ path }) => named.some((name) => path.startsWith(name)))
    // A live variable or argument may hold a secret that the present render no longer knows.
    .map((each) =>
      /\b(?:env|args|command|data)\b/.test(each.path) || each.change === "removed"
        ? each.path
        : formatDifference(secrets.maskDifference(each)),
    );
  return fields.join("; ") + (values.length === 0 ? "" : ` (${listSome(values, ", ", 3)})`);
}
