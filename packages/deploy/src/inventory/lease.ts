import {
  ApiStatusError,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import { type DeployHost, withRetries } from "../live/timing.ts";
import type { DeploySet } from "../model/set.ts";
import { recordName } from "./record.ts";

/** In milliseconds: how long a lease lasts without a renewal, and how often it is renewed. */
const durations = { lease: 15_000, renewal: 5_000, poll: 1_000 } as const;

export interface LeaseOptions {
  readonly host: DeployHost;
  readonly fieldManager: string;
  /** `<user>@<host>/<pid>/<random>`: who holds the set, for the people who have to wait. */
  readonly holder: string;
  readonly signal?: AbortSignal | undefined;
  /** Ends the wait for another holder. */
  readonly stop?: AbortSignal | undefined;
  /** Called when the lease has to be waited for, or the user may not write it. */
  readonly onWarning: (text: string) => void;
}

/** Excludes other runs on the same set. */
export interface Lease {
  /** Aborts when the lease was lost: no further write may start. */
  readonly lost: AbortSignal;
  /** Gives the set back. */
  release(): Promise<void>;
}

/**
 * Acquires a set's lease, taking it over if it goes unrenewed for 15 seconds on our clock.
 *
 * @throws {SlipwayError} `SET_LOCKED` if another run holds it.
 */
export async function takeLease(client: KubeClient, set: DeploySet, options: LeaseOptions): Promise<Lease> {
  const ref: ObjectRef = {
    group: "coordination.k8s.io",
    version: "v1",
    kind: "Lease",
    namespace: set.namespace,
    name: recordName(set),
  };
  const lost = new AbortController();
  let held: KubernetesObject;
  try {
    held = await withRetries(() => acquire(client, ref, options), options);
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 403) throw error;
    options.onWarning(
      `Lease/${ref.namespace}/${ref.name}: you are not allowed to write this Lease, so the set is not locked against other runs`,
    );
    return { lost: lost.signal, release: async () => {} };
  }
  const over = new AbortController();
  const renewing = renew(client, ref, held, options, over.signal, (next) => {
    held = next;
  }).catch((error: unknown) => {
    if (!over.signal.aborted) lost.abort(error);
  });
  return {
    lost: lost.signal,
    async release() {
      over.abort();
      await renewing;
      // A lease that cannot be released expires. The resourceVersion protects one that another run has taken over.
      const { uid, resourceVersion } = held.metadata;
      const vacant = { ...held, spec: { ...specOf(held), holderIdentity: "" } };
      await client
        .delete(ref, { preconditions: { uid, resourceVersion }, signal: AbortSignal.timeout(durations.lease) })
        .catch(() => client.update(vacant, { fieldManager: options.fieldManager }))
        .catch(() => {});
    },
  };
}

async function acquire(client: KubeClient, ref: ObjectRef, options: LeaseOptions): Promise<KubernetesObject> {
  const { fieldManager, signal } = options;
  const present = await client.get(ref, { signal });
  if (present === undefined) {
    const { kind, namespace, name } = ref;
    const lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind,
      metadata: { name, namespace },
      spec: newSpec(options, 0),
    };
    try {
      return await client.create(lease, { fieldManager, signal });
    } catch (error) {
      if (isConflict(error)) return acquire(client, ref, options);
      throw error;
    }
  }
  const { holderIdentity = "", leaseTransitions = 0 } = specOf(present);
  if (holderIdentity === options.holder) return present; // only the answer was lost
  if (holderIdentity !== "" && (await watchHolder(client, ref, present, options)) === "released") {
    return acquire(client, ref, options);
  }
  const transitions = typeof leaseTransitions === "number" ? leaseTransitions + 1 : 1;
  try {
    return await client.update({ ...present, spec: newSpec(options, transitions) }, { fieldManager, signal });
  } catch (error) {
    if (isConflict(error)) return acquire(client, ref, options);
    throw error;
  }
}

/** Clocks differ between machines, so a lease has only expired once its `renewTime` has stood still by our clock. */
async function watchHolder(
  client: KubeClient,
  ref: ObjectRef,
  present: KubernetesObject,
  { host, signal, stop, onWarning }: LeaseOptions,
): Promise<"released" | "expired"> {
  const first = specOf(present);
  onWarning(`set ${nameOf(ref)} is locked by ${first.holderIdentity}; waiting up to 15 s for the lock to expire`);
  for (let waitedMs = 0; waitedMs < durations.lease; waitedMs += durations.poll) {
    await host.sleep(durations.poll, signal);
    const later = await client.get(ref, { signal });
    const { holderIdentity = "", renewTime, acquireTime } = later === undefined ? {} : specOf(later);
    if (holderIdentity === "") return "released";
    if (renewTime === first.renewTime && holderIdentity === first.holderIdentity && stop?.aborted !== true) continue;
    throw new SlipwayError(
      `set ${nameOf(ref)}: ${holderIdentity} has been working on it since ${acquireTime}. ` +
        "Wait for that run to finish, or stop it.",
      { code: "SET_LOCKED" },
    );
  }
  return "expired";
}

async function renew(
  client: KubeClient,
  ref: ObjectRef,
  first: KubernetesObject,
  { host, fieldManager, holder }: LeaseOptions,
  over: AbortSignal,
  onRenewal: (held: KubernetesObject) => void,
): Promise<void> {
  let held = first;
  let renewedMs = host.now().getTime();
  for (;;) {
    await host.sleep(durations.renewal, over);
    const next = { ...held, spec: { ...specOf(held), renewTime: microTime(host.now()) } };
    try {
      held = await client.update(next, { fieldManager });
      renewedMs = host.now().getTime();
      onRenewal(held);
    } catch (cause) {
      const current = await client.get(ref).catch(() => held);
      const isOurs = current !== undefined && specOf(current).holderIdentity === holder;
      if (isOurs && host.now().getTime() - renewedMs < durations.lease) {
        held = current; // an answer was lost, or all of it was
        continue;
      }
      const fact = isOurs ? "its lease could not be renewed for 15 seconds" : "another run has taken it over";
      throw new SlipwayError(
        `set ${nameOf(ref)}: ${fact}. No further changes were started. Run the command again to continue.`,
        {
          code: "SET_LOCKED",
          cause,
        },
      );
    }
  }
}

function nameOf({ namespace, name }: ObjectRef): string {
  return `${namespace}/${name.replace(/^slipway-/, "")}`;
}

function newSpec({ host, holder }: LeaseOptions, leaseTransitions: number): Readonly<Record<string, string | number>> {
  const now = microTime(host.now());
  const leaseDurationSeconds = durations.lease / 1000;
  return { holderIdentity: holder, leaseDurationSeconds, acquireTime: now, renewTime: now, leaseTransitions };
}

function specOf({ spec }: KubernetesObject): Readonly<Record<string, string | number | undefined>> {
  return isJsonObject(spec) ? (spec as Record<string, string | number>) : {}; // a Lease has nothing else in it
}

/** Lease timestamps require exactly six fractional digits. */
function microTime(date: Date): string {
  return date.toISOString().replace("Z", "000Z");
}

function isConflict(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && error.status.code === 409;
}
