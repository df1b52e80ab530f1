/** `rollback` for a list of environments. Only a cluster that runs the project's input goes back, so a second run changes nothing. */
import { listRevisions, readRevision } from "@slipway/deploy/internal";
import type { JsonObject } from "@slipway/objects";
import type { EnvironmentList } from "../environment/flags.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { offerUndo } from "../kinds/progress.ts";
import { makePlan, toPlanOptions } from "../launch/make-plan.ts";
import { findWayBack, type RollbackFlags, rollBack } from "../launch/roll-back.ts";
import { formatData } from "../output/data.ts";
import { confirmed } from "../plan/confirm.ts";
import { ClusterList, valuesOf } from "./cluster-list.ts";
import { refuseUnconfirmed } from "./costs.ts";
import { outcomeToJson, printPlans } from "./format-plans.ts";
import { inputToCompare, runsInput } from "./runs-input.ts";
import { refuseTwins } from "./twins.ts";

export async function rollBackClusters(
  paths: readonly string[],
  flags: RollbackFlags & Required<EnvironmentList>,
  host: CliHost,
): Promise<ExitCode> {
  await using list = new ClusterList<RollbackFlags>(inputToCompare(paths, flags, host), flags, host);
  const signal = host.interrupted;
  const found = await list.each(async (member) => {
    const { cluster } = member;
    const history = await listRevisions(cluster.client, cluster.set, { signal });
    if (history === undefined || !(await runsInput(list, member, await list.read(member), history.current)))
      return void member.host.stderr.write("It does not run what the input gives for it, so it stays as it is.\n");
    const revision = await findWayBack(history, undefined, cluster, member.host);
    const options = { ...toPlanOptions(member.flags), isNameImplicit: false };
    const compiled = await readRevision(cluster.client, cluster.set, revision, { signal });
    const planned = await makePlan(compiled, cluster, { ...options, isRollback: true }, member.flags, member.host);
    if (planned.isBlocked) await offerUndo(compiled, cluster.client, member.host);
    return { ...member, ...planned, revision, options, destination: cluster.destination };
  });
  const outcomes = found.flatMap(({ name, value, error }) =>
    value ? { name, value } : error === undefined ? [] : { name, error },
  );
  const due = valuesOf(outcomes).filter(({ isBlocked }) => !isBlocked);
  await refuseTwins(due, signal);
  const dataFormat = flags.output === "json" || flags.output === "yaml" ? flags.output : undefined;
  const style = { hasColors: host.hasColors, now: host.server.now() };
  if (flags.output !== "text" && (host.canAsk ?? host.isInteractive) === true)
    host.stderr.write(printPlans(outcomes, "text", style));
  if (dataFormat === undefined) host.stdout.write(printPlans(outcomes, flags.output, style));

  if (found.every(({ value, error }) => value === undefined && error === undefined))
    list.host.stderr.write(
      "No cluster goes back. If one should, pass its input and arguments, or name it alone with --env.\n",
    );

  const results = new Map<string, JsonObject>();
  const question = `Roll back ${due.map(({ name }) => name).join(", ")}?`;
  const isConfirmed =
    flags.dryRun === true || (await confirmed(question, flags.yes === true || due.length === 0, host));
  // The last cluster has most to lose, so it goes first.
  for (const planned of isConfirmed && flags.dryRun !== true ? due.toReversed() : []) {
    const { name, revision, cluster, options } = planned;
    let outcome: JsonObject = {};
    const { value: exitCode, error } = await list.attempt(planned, () =>
      rollBack(revision, {
        ...{ cluster, options, host: planned.host },
        flags: { ...planned.flags, yes: true, output: "text" },
        turn: {
          admit: (plan, section) => refuseUnconfirmed({ plan, section }, planned),
          report(given) {
            outcome = given;
          },
        },
      }),
    );
    signal.throwIfAborted();
    results.set(name, { ...outcome, state: exitCode === exitCodes.success ? "returned" : "failed", error });
  }
  const failed = outcomes.flatMap(({ name, value }) =>
    value?.isBlocked === false && results.get(name)?.state !== "failed" ? [] : name,
  );
  if (failed.length > 0)
    list.host.stderr.write(
      `error: these clusters ${flags.dryRun ? "cannot go" : "have not gone"} back: ${failed.join(", ")}\n`,
    );
  if (dataFormat !== undefined) {
    const environments = list.names.map((name) => {
      const outcome = outcomes.find((each) => each.name === name);
      return outcome ? { ...outcomeToJson(outcome), ...results.get(name) } : { name, state: "unchanged" };
    });
    host.stdout.write(formatData({ environments }, dataFormat));
  }
  return failed.length === 0 && isConfirmed ? exitCodes.success : exitCodes.failure;
}
