/** What `plan --adopt` and `adopt` say and do when a kind's CRD is another controller's. */
import type { PlanOptions } from "@slipway/deploy";
import type { TakeOver } from "@slipway/kinds/controller";
import { printable } from "@slipway/kinds/operations";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { Failure } from "@slipway/objects/facts";
import type { CliHost } from "../host.ts";
import { alignColumns } from "../plan/print-plan.ts";
import { usage } from "../usage.ts";
import { printingProgress } from "./progress.ts";

export interface Adoption {
  /** The values of `--remove-finalizer`. */
  readonly namedFinalizers: readonly string[];
  /** Whether the command only shows its plan, which then ends with the next steps. */
  readonly isPlan: boolean;
  /** Whether the command also publishes a kind that takes nothing over. */
  readonly mayCreate: boolean;
}

export function adoptionOf(
  { adopts, onlyAdopts, isRollback }: Omit<PlanOptions, "set">,
  { removeFinalizer = [] }: { readonly removeFinalizer?: readonly string[] },
  isPlan: boolean,
): Adoption | undefined {
  return (adopts || onlyAdopts) && !isRollback
    ? { namedFinalizers: removeFinalizer, isPlan, mayCreate: !onlyAdopts }
    : undefined;
}

/** `slipway adopt` creates nothing, except what publishes a kind that it takes over. */
export function withPublishing(
  options: Omit<PlanOptions, "set">,
  takeOvers: readonly TakeOver[] = [],
): Omit<PlanOptions, "set"> {
  return options.onlyAdopts && takeOvers.length > 0
    ? { ...options, onlyAdopts: false, adopts: true, prunes: false }
    : options;
}

export function formatTakeOver({ definition, facts }: TakeOver): string {
  const rows = Object.entries(facts).flatMap(([topic, lines]) =>
    lines.map((line, index) => [index === 0 ? `  ${headingOf(topic)}:` : "", printable(line)]),
  );
  return rows.length === 0 ? "" : ["", `Take-over of ${definition.spec.kind}`, ...alignColumns(rows), ""].join("\n");
}

/** `leftAlone` is printed as `Left alone`. */
function headingOf(topic: string): string {
  return topic.charAt(0).toUpperCase() + topic.slice(1).replace(/[A-Z]/g, " $&").toLowerCase();
}

/** The end of a plan. While the kind is refused it has no other step, so that nobody stops the old controller too early. */
export function formatNextSteps(takeOvers: readonly TakeOver[], isRefused: boolean, { isPlan }: Adoption): string {
  const required = takeOvers.flatMap(({ requiredSteps }) => requiredSteps);
  const advised = takeOvers.flatMap(({ advisedSteps }) => advisedSteps);
  if (takeOvers.length === 0 || (!isPlan && isRefused)) return "";
  if (!isPlan && required.length === 0)
    return ["", "No command takes a take-over back.", ...new Set(advised.map(({ text }) => printable(text))), ""].join(
      "\n",
    );
  if (isRefused)
    return "\nNext step: correct the kind, and plan again. Leave the old controller running until the plan passes.\n";
  const steps: TakeOver["requiredSteps"] = [
    ...required,
    ...advised,
    { text: 'Run "slipway adopt" with the same input.' },
  ];
  const distinct = steps.filter(
    (step) => step === steps.find(({ text, command }) => text === step.text && command === step.command),
  );
  const lines = distinct.flatMap(({ text, command }, index) => [
    `  ${index + 1}. ${printable(text)}`,
    ...(command ? [`     ${printable(command)}`] : []),
  ]);
  return ["", "Next steps, in this order. No command takes them back.", ...lines, ""].join("\n");
}

export function refuseOwnedKinds(takeOvers: readonly TakeOver[]): Failure | undefined {
  const owned = takeOvers.filter(({ requiredSteps }) => requiredSteps.length > 0);
  if (owned.length === 0) return undefined;
  return {
    what: "nothing was changed because the take-over is refused",
    causes: owned.map(
      ({ crd }) => `Something else still owns the CRD ${crd.metadata.name} or its instances, and could delete them.`,
    ),
    steps: [{ label: "To fix it", text: "follow the next steps of the plan" }],
  };
}

/** Carries the take-overs out. Resolves to their failures, in the form of `-o json`. */
export async function runTakeOvers(
  takeOvers: readonly TakeOver[],
  client: KubeClient,
  host: CliHost,
): Promise<readonly JsonObject[]> {
  const { takeOverKinds } = await import("@slipway/kinds/controller");
  const remedy = "The take-over is not complete. The children keep running. Run the command again to finish it.";
  try {
    await takeOverKinds(takeOvers, printingProgress(client, host));
    return [];
  } catch (error) {
    const message = host.interrupted.aborted ? "interrupted" : error instanceof Error ? error.message : String(error);
    host.stderr.write(`error: ${printable(message)}\n${remedy}\n`);
    return takeOvers.map(({ crd }) => ({ object: { ...refOf(crd) }, message }));
  }
}

/** Waits for the instances of the kinds that were taken over. Resolves to the failures, in the form of `-o json`. */
export async function followTakeOvers(
  takeOvers: readonly TakeOver[],
  deadlineMs: number,
  client: KubeClient,
  host: CliHost,
): Promise<JsonObject[]> {
  const { awaitTakenInstances } = await import("@slipway/kinds/controller");
  const failures: JsonObject[] = [];
  for (const takeOver of takeOvers) {
    const message = await awaitTakenInstances(takeOver, {
      ...printingProgress(client, host),
      timeoutMs: deadlineMs - performance.now(),
    });
    if (message === undefined) continue;
    host.stderr.write(`error: ${takeOver.definition.spec.kind}: ${printable(message)}\n`);
    failures.push({ object: { ...refOf(takeOver.definition) }, message });
  }
  return failures;
}

/** Says so if an adoption has found neither a CRD nor a definition, so that nobody takes its plan for a proof. */
export function checkNewKinds(
  given: readonly KubernetesObject[],
  published: readonly KubernetesObject[],
  { mayCreate }: Adoption,
  host: CliHost,
): void {
  const names = given.map(({ metadata }) => metadata.name);
  if (published.some(({ metadata }) => names.includes(metadata.name))) return;
  const fact = `there is nothing to take over, because no other controller has the CRD ${printable(names.join(" or "))}. Check the kind's group and name.`;
  if (!mayCreate) throw usage(fact);
  host.stderr.write(`note: ${fact}\n`);
}
