/** Reads why containers have ended, for the person who asks. The result has logs, so it must never be stored in the cluster. */

import { byCodeUnit, type KubernetesObject, type RequestOptions, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  type ContainerExit,
  describeExit,
  exitsOf,
  hasStatusCode,
  isCustom,
  untilSteadyMs,
} from "@slipway/objects/facts";
import type { Termination } from "@slipway/objects/internal";
import type { LogClient } from "../live/log-client.ts";
import { type DeployHost, deployHost } from "../live/timing.ts";
import { maskedLines } from "./container-output.ts";
import { readSecretValues } from "./pod-secrets.ts";
import { podsBelow } from "./pods-below.ts";
import { findFailedProbe, podsOf, type Reader, readingOnce } from "./reasons.ts";

export type { Termination };

interface TerminationOptions extends RequestOptions {
  /** Has answers that the caller has read already. @default none */
  readonly reader?: Reader | undefined;
  readonly host?: Pick<DeployHost, "now"> | undefined;
}

const maxTerminations = 3;
const logLimits = { tailLines: 30, limitBytes: 256 * 1024 } as const;

/** The containers of these objects that are down or in a crash loop, one for all replicas. What cannot be read is left out. */
export async function readTerminations(
  objects: readonly KubernetesObject[],
  client: LogClient,
  { signal, reader = readingOnce(client), host = deployHost }: TerminationOptions = {},
): Promise<readonly Termination[]> {
  const isPresent = (exit: ContainerExit): boolean =>
    exit.pod.metadata.deletionTimestamp === undefined &&
    (exit.status.ready !== true || untilSteadyMs(exit, host.now()) > 0);
  const hasEnded = (pod: KubernetesObject): boolean => exitsOf(pod).some(isPresent);
  const found = await Promise.all(
    objects.map((object) =>
      (isCustom(object) ? podsBelow(object, hasEnded, reader, { signal }) : podsOf(object, reader, { signal })).catch(
        () => [],
      ),
    ),
  );
  const oldestFirst = found
    .flat()
    .sort((a, b) => byCodeUnit(a.metadata.creationTimestamp ?? "", b.metadata.creationTimestamp ?? ""));
  const distinct = new Map(
    oldestFirst
      .flatMap(exitsOf)
      .filter(isPresent)
      .map((exit) => [keyOf(exit), exit]),
  );
  return Promise.all(
    [...distinct.values()].slice(-maxTerminations).map((exit) => readTermination(exit, client, reader, { signal })),
  );
}

function keyOf(exit: ContainerExit): string {
  const { ownerReferences, uid } = exit.pod.metadata;
  return [ownerReferences?.[0]?.uid ?? uid, exit.container, describeExit(exit)].join();
}

async function readTermination(
  exit: ContainerExit,
  client: LogClient,
  reader: Reader,
  options: RequestOptions,
): Promise<Termination> {
  const { pod, container, terminated } = exit;
  const { namespace, name } = refOf(pod);
  const facts = { namespace, pod: name, container, exit: describeExit(exit) };

  const [secrets, probe = "", { text = "", note = "" }] = await Promise.all([
    readSecretValues(pod, reader, options).catch(() => undefined),
    findFailedProbe(exit, reader, options),
    readLog(exit, client, options),
  ]);
  if (secrets === undefined) {
    return {
      ...facts,
      probe: "",
      message: [],
      log: [],
      note: "Its output is left out, because reading the Secrets to mask has failed.",
    };
  }
  const linesOf = (output: string): readonly string[] => maskedLines(output, pod, secrets);
  const [log, message] = [linesOf(text), linesOf(textAt(terminated, "message"))];
  const isRepeated = message.every((line) => log.some((each) => each.endsWith(line)));
  return { ...facts, probe: linesOf(probe).join(" "), message: isRepeated ? [] : message, log, note };
}

/** An API server may wait much longer for a node that is down. In milliseconds. */
const LOG_MS = 5_000;

async function readLog(
  { pod, container, isPrevious }: ContainerExit,
  client: LogClient,
  options: RequestOptions,
): Promise<{ readonly text?: string; readonly note?: string }> {
  const ref = refOf(pod);
  const signal = AbortSignal.any([AbortSignal.timeout(LOG_MS), ...(options.signal ? [options.signal] : [])]);
  try {
    const text = (await client.readLog?.(ref, { ...logLimits, container, previous: isPrevious, signal })) ?? "";
    // A kubelet answers so, with status 200, once it has removed the container.
    if (text.startsWith("unable to retrieve container logs")) return { note: "Its log is gone." };
    // The limit may cut a value in two, which would then not be masked.
    const isCut = new TextEncoder().encode(text).length >= logLimits.limitBytes;
    return { text: isCut ? text.slice(0, text.lastIndexOf("\n") + 1) : text };
  } catch (error) {
    if (hasStatusCode(error, 403))
      return { note: `To see its log, ask for the right to get pods/log in ${ref.namespace}.` };
    return { note: `Its log could not be read. Try: kubectl logs ${ref.name} -c ${container} -n ${ref.namespace}` };
  }
}
