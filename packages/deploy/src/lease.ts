import {
  ApiStatusError,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import { recordName } from "./record.ts";
import type { DeploySet } from "./set.ts";
import { type DeployHost, withRetries } from "./timing.ts";

/** In milliseconds: how long a lease lasts without a renewal, and how often it is renewed. */
const durations = { lease: 15_000, renewal: 5_000 } as const;

export interface LeaseOptions {
  readonly host: DeployHost;
  readonly fieldManager: string;
  /** `<user>@<host>/<pid>/<random>`: who holds the set, for the people who have to wait. */
  readonly holder: string;
  readonly signal?: AbortSignal | undefined;
  /** Called if the set cannot be locked because the user may not write Leases. */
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
      `Lease/${ref.namespace}/${ref.name}: you may not write this Lease, so a second run on the set is noticed only at the end`,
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
      const spec = { ...specOf(held), holderIdentity: "" };
      await client.update({ ...held, spec }, { fieldManager: options.fieldManager }).catch(() => {}); // it runs out by itself
    },
  };
}

async function acquire(client: KubeClient, ref: ObjectRef, options: LeaseOptions): Promise<KubernetesObject> {
  const { host, fieldManager, signal } = options;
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
  const { holderIdentity = "", leaseTransitions = 0, renewTime } = specOf(present);
  if (holderIdentity === options.holder) return present; // only the answer was lost
  if (holderIdentity !== "") {
    // Clocks may differ between machines, so wait and see whether the renewal time changes.
    await host.sleep(durations.lease, signal);
    const later = await client.get(ref, { signal });
    if (later === undefined) return acquire(client, ref, options);
    if (specOf(later).renewTime !== renewTime || specOf(later).holderIdentity !== holderIdentity) {
      throw new SlipwayError(
        `set ${nameOf(ref)}: ${holderIdentity} has been working on it since ` +
          `${specOf(later).acquireTime}. Wait until that run has ended, or stop it.`,
        { code: "SET_LOCKED" },
      );
    }
  }
  const transitions = typeof leaseTransitions === "number" ? leaseTransitions + 1 : 1;
  try {
    return await client.update({ ...present, spec: newSpec(options, transitions) }, { fieldManager, signal });
  } catch (error) {
    if (isConflict(error)) return acquire(client, ref, options);
    throw error;
  }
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
      throw new SlipwayError(`set ${nameOf(ref)}: ${fact}. Nothing new was started since; run again to go on.`, {
        code: "SET_LOCKED",
        cause,
      });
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
