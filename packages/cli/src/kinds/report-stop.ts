/** Prints why a release that a command has followed has failed. */

import { printable, readRelease } from "@slipway/kinds/operations";
import type { ReleaseView } from "@slipway/kinds/release";
import type { KubeClient } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import type { CliHost } from "../host.ts";
import { formatStop } from "./format-release.ts";
import { reportFailure } from "./progress.ts";
import { explainFailures, printTerminations } from "./terminations.ts";

type Followed = Readonly<Record<"name" | "kind" | "revision", string>>;

/** How long a command waits for the other verifications of a wave, so that it can name all who are harmed. In milliseconds. */
const restOfWaveMs = 60_000;

/** The kinds of a release fail together, so the returned function prints each stop once. */
export function reportingStops(
  client: KubeClient,
  host: CliHost,
): (followed: Followed, message: string) => Promise<void> {
  const printed = new Set<string>();
  return async ({ name, kind, revision }, message) => {
    if (printed.has(name)) return;
    // A user who may not list the instances still gets the definition's message.
    const view = await readStop(name, client, host).catch(() => undefined);
    const hasStopped = view?.revisions.some((each) => each.name === revision && each.state === "stopped");
    if (view?.failure === undefined || !hasStopped) {
      reportFailure(kind, message, host);
      return printTerminations(name, client, host);
    }
    for (const { definition } of view.kinds) printed.add(definition);
    const failures = await explainFailures(view, client, host.interrupted).catch(() => []);
    host.stderr.write(`error: ${formatStop(view.failure, failures).map(printable).join("\n")}\n`);
  };
}

async function readStop(name: string, client: KubeClient, { server, interrupted }: CliHost): Promise<ReleaseView> {
  let last: ReleaseView | undefined;
  for (const endMs = performance.now() + restOfWaveMs; ; await pause(1_000, interrupted)) {
    const { view } = await readRelease(name, client, server.now(), interrupted);
    const isVerifying = view.trees.some(
      ({ standing, verification }) => standing === "updated" && verification === "due",
    );
    const goesOn = view.trees.some(({ harm, verification }) => harm !== undefined || verification === "failed");
    // The definition is read before the instances, so one reading may miss an instance that has returned in between.
    const isConfirmed = !view.trees.some(({ harm }) => harm) || view.failure?.what === last?.failure?.what;
    if (view.failure === undefined || (isConfirmed && !(isVerifying && goesOn)) || performance.now() > endMs)
      return view;
    last = view;
  }
}
