/** Commands that depend on the controller say so when there is none, instead of running into their time limit. */
import { leases } from "@slipway/controller/kinds";
import { type KubeClient, type KubernetesObject, numberAt, SlipwayError, textAt } from "@slipway/objects";
import { abortScope, pause } from "@slipway/objects/cluster";
import { controllerLease } from "../definition/controller-objects.ts";
import { findOutdatedCrd } from "../definition/format.ts";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { kindDefinitionCrdRef } from "../definition/kind-definition-crd.ts";

const remedy = "Install it with: slipway install --kinds --image IMAGE, or run one here with: slipway controller";

/**
 * Checks that the cluster serves KindDefinitions.
 * @throws {SlipwayError} `NO_CONTROLLER` if it has never had a controller.
 */
export async function assertKindsServed(client: KubeClient, signal: AbortSignal): Promise<void> {
  if ((await client.kinds({ signal })).some(({ group }) => group === kindDefinitionKind.group)) return;
  throw new SlipwayError(`this cluster cannot run kinds, because it lacks Slipway's controller. ${remedy}`, {
    code: "NO_CONTROLLER",
  });
}

/**
 * Checks that the cluster can store the formats of some definitions.
 * @throws {SlipwayError} `NO_CONTROLLER` if the installation is too old for one of the definitions.
 */
export async function assertFormatsServed(
  definitions: readonly KindDefinition[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  const newer = definitions.filter(({ spec }) => spec.format > 1);
  const crd = newer.length === 0 ? undefined : await client.get(kindDefinitionCrdRef, { signal });
  for (const { spec } of newer) {
    const fact = findOutdatedCrd(spec.format, crd);
    if (fact !== undefined)
      throw new SlipwayError(`${spec.kind} cannot be published: ${fact}`, { code: "NO_CONTROLLER" });
  }
}

export interface WaitOptions {
  readonly client: KubeClient;
  readonly signal: AbortSignal;
  readonly now: () => Date;
  /** Who decides, for the kind's history. @default unknown */
  readonly user?: string | undefined;
  /** Receives a sentence about each step. It may contain text from the cluster. */
  readonly onProgress: (line: string) => void;
  readonly timeoutMs: number;
  /** What the error says if no controller runs. @default that the change is stored, but not carried out */
  readonly withoutController?: string;
}

/** The time between two looks for a controller: more than two renewals of the Lease, and enough for a standby to take an expired one. */
const LOOK_MS = 5_000;

/** How long a controller that goes away during a wait may take to come back, for example with a new image. */
const RESTART_MS = 180_000;

/**
 * Runs `wait` for as long as a controller runs. Resolves to `undefined` at the time limit.
 *
 * @throws {SlipwayError} `NO_CONTROLLER`; or the signal's reason, once it aborts.
 */
export async function whileControllerRuns<Result>(
  { client, signal: interrupted, now, timeoutMs, withoutController }: WaitOptions,
  wait: (signal: AbortSignal) => Promise<Result>,
): Promise<Result | undefined> {
  const { signal, end } = abortScope(interrupted, Math.min(Math.max(timeoutMs, 0), 2 ** 31 - 1));
  let isAbsent = false;
  const looking = (async () => {
    let [idleLooks, hasRun] = [0, false];
    for (let idleVersion: string | undefined; !signal.aborted; await pause(LOOK_MS, signal)) {
      // A user who may not read the Lease gets only the time limit.
      const lease = await client.get({ ...leases, ...controllerLease }, { signal }).catch(() => "unknown" as const);
      const version =
        lease === "unknown" || hasLeader(lease, now()) ? undefined : (lease?.metadata.resourceVersion ?? "");
      idleLooks = version !== undefined && version === idleVersion ? idleLooks + 1 : 0;
      hasRun ||= version === undefined && lease !== "unknown";
      // At least two looks, because clocks may differ.
      isAbsent = idleLooks * LOOK_MS >= (hasRun ? RESTART_MS : LOOK_MS);
      if (isAbsent) end();
      idleVersion = version;
    }
  })();
  try {
    return await wait(signal);
  } catch (error) {
    interrupted.throwIfAborted();
    if (!signal.aborted) throw error;
    if (!isAbsent) return undefined;
    const fact = withoutController ?? "the change is stored, but no controller is running to carry it out";
    // biome-ignore lint/style/useErrorCause: the cause is only that the wait was ended
    throw new SlipwayError(`${fact}. ${remedy}`, { code: "NO_CONTROLLER" });
  } finally {
    end();
    await looking;
  }
}

/**
 * Whether a controller holds the Lease. One that seems to have expired is watched for a renewal, because this machine's clock may be
 * ahead. For a user who may not read the Lease, the answer is yes.
 */
export async function isControllerRunning(client: KubeClient, now: Date, signal: AbortSignal): Promise<boolean> {
  const pollMs = 500;
  let firstRenewal: string | undefined;
  for (let waitedMs = 0; ; waitedMs += pollMs) {
    const lease = await client.get({ ...leases, ...controllerLease }, { signal }).catch(() => "unknown" as const);
    if (lease === "unknown" || hasLeader(lease, now)) return true;
    if (textAt(lease, "spec", "holderIdentity") === "") return false;
    firstRenewal ??= textAt(lease, "spec", "renewTime");
    if (textAt(lease, "spec", "renewTime") !== firstRenewal) return true;
    if (waitedMs >= LOOK_MS) return false;
    await pause(pollMs, signal);
  }
}

/** Whether a controller holds the Lease. */
export function hasLeader(lease: KubernetesObject | undefined, now: Date): boolean {
  const renewedMs = Date.parse(textAt(lease, "spec", "renewTime")) || now.getTime();
  const lastsMs = (numberAt(lease, "spec", "leaseDurationSeconds") ?? 0) * 1000;
  return textAt(lease, "spec", "holderIdentity") !== "" && now.getTime() < renewedMs + lastsMs;
}
