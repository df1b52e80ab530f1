/** Says which code the trial renders of a kind have not reached. */
import { groupBy } from "@slipway/objects/facts";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { specValuesIn } from "../../schema/sample-edits.ts";
import { describeLookup } from "../lookup-rules.ts";
import { remedyForStop } from "../offline-stop.ts";
import type { TrialResult } from "./trial-result.ts";

export interface UncheckedCode {
  /** Where the renders have ended, as `file:line:column` from the module's folder, if that is known. */
  readonly place?: string | undefined;
  readonly message: string;
  /** What the renders have lacked. Stand-ins can make up for a `cluster`. */
  readonly lacks: "cluster" | "input" | "helm";
}

/** Names each `need` at which renders have stopped, unless it only waits for an optional field of the spec. */
export function describeStops(kind: KindSpec, orders: readonly TrialResult[]): readonly UncheckedCode[] {
  const idOf = ({ stop }: TrialResult): string | undefined => stop?.place ?? stop?.needs;
  const fieldsOf = ({ spec }: TrialResult): readonly string[] =>
    specValuesIn(kind.schema.spec, spec).map(({ steps }) => steps.join("."));
  const isPassedBy = (stopped: TrialResult, other: TrialResult): boolean => {
    if (idOf(other) === idOf(stopped) || !stopped.asked.every((each) => other.asked.includes(each))) return false;
    const [fewer, more] = [fieldsOf(stopped), fieldsOf(other)];
    return fewer.length < more.length && fewer.every((field) => more.includes(field));
  };
  const stopped = orders.filter((order) => order.stop && !orders.some((other) => isPassedBy(order, other)));
  return [...groupBy(stopped, idOf).values()].flatMap(([{ stop }]): UncheckedCode[] => {
    if (stop === undefined) return [];
    const message = `${kind.kind} is not checked beyond this need, which is ${stop.needs}. ${remedyForStop(kind.kind, stop)}`;
    return [{ place: stop.place, message, lacks: stop.hasAsked ? "cluster" : "input" }];
  });
}

/** Describes a failed render whose code need not be at fault. Without an `order`, no valid spec could be made up. */
export function describeFailure({ kind }: KindSpec, order: TrialResult | undefined): UncheckedCode {
  const giveDefaults = "To go on, give the spec's fields defaults that work.";
  if (order?.failure === undefined)
    return {
      message: `${kind} is not checked, because its schema accepts no made-up spec. To go on, give the schema of the spec a valid example, with .meta({ example: { … } }) in zod.`,
      lacks: "input",
    };
  const [, place, cause = order.failure] = /^(\S+:\d+:\d+): (.*)/s.exec(order.failure) ?? [];
  const emptyReads = order.emptyReads.map(describeLookup);
  const hasAsked = emptyReads.length > 0 || order.isPlayed;
  const remedy = hasAsked ? remedyForStop(kind, { hasAsked, absentKinds: [], emptyReads }) : giveDefaults;
  const message = `${kind} is not checked beyond this line, where it fails without a cluster: ${cause.replace(/\.?$/, ".")} ${remedy}`;
  return { place, message, lacks: hasAsked ? "cluster" : "input" };
}
