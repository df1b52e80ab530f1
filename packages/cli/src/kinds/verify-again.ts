/** An undo that leaves every pod ready has not shown that its tenants are served again, so it repeats the failed verifications. */
import { type FailedVerification, printable, readFailedVerifications } from "@slipway/kinds/operations";
import { conditionOf, formatReference, type KubeClient } from "@slipway/objects";
import { offeredActionsOf } from "@slipway/objects/facts";
import type { ExitCode } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type Patience, type Run, runAll } from "./run-command.ts";

/** Begins to read what fails now, which holds up no undo. Call the result once the trees have returned. */
export function noteFailures(
  kinds: readonly string[],
  client: KubeClient,
  host: CliHost,
): (flags: Patience) => Promise<ExitCode> {
  const signal = host.interrupted;
  const read = async (): Promise<ReadonlyMap<string, FailedVerification>> => {
    const failed = await Promise.all(kinds.map((kind) => readFailedVerifications(kind, client, signal)));
    return new Map(failed.flat().map((each) => [`${formatReference(each.instance)}: ${each.name}`, each]));
  };
  const reading = read().catch(() => undefined);
  return async (flags) => {
    const before = await reading;
    if (before === undefined)
      host.stderr.write("warning: the results of verifications could not be read, so none runs again.\n");
    const stayed = before?.size ? await read() : undefined;
    const runs: Run[] = [];
    for (const [title, { instance: ref, name: action, hadFailedBefore }] of before ?? []) {
      const instance = stayed?.has(title) ? undefined : await client.get(ref, { signal });
      if (instance === undefined || conditionOf(instance, "Stalled")?.status === "True") continue;
      if (offeredActionsOf(instance).includes(action)) runs.push({ instance, action, mayFail: hadFailedBefore });
      else host.stderr.write(`warning: ${printable(title)} cannot run again, because the earlier code lacks it.\n`);
    }
    return runAll(runs, client, flags, host);
  };
}
