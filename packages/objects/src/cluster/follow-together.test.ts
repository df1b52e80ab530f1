import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { KubernetesObject } from "../meta/object.ts";
import { badRequest, expired } from "../meta/status.ts";
import { followTogether } from "./follow-together.ts";
import type { KubeClient, ObjectList, WatchEvent } from "./kube-client.ts";

const kinds = ["Release", "Monitor", "Service"].map((kind) => ({ group: "test", version: "v1", kind }));

interface Write {
  readonly kind: string;
  readonly name: string;
  readonly isDeletion: boolean;
}

/** One counter of versions, and a network on which every answer and every event comes when it likes. */
class FarCluster {
  readonly #arrive: <T>(value: T) => Promise<T>;
  readonly history: { readonly write: Write; readonly version: number; readonly event: WatchEvent }[] = [];
  readonly #news = new Set<() => void>();

  constructor(arrive: <T>(value: T) => Promise<T>) {
    this.#arrive = arrive;
  }

  get version(): number {
    return this.history.length + 1;
  }

  write(write: Write): void {
    const isThere = this.at(this.version).has(`${write.kind}/${write.name}`);
    if (write.isDeletion && !isThere) return;
    const version = this.version + 1;
    const metadata = { name: write.name, resourceVersion: String(version) };
    const object = { apiVersion: "test/v1", kind: write.kind, metadata };
    const type = write.isDeletion ? "DELETED" : isThere ? "MODIFIED" : "ADDED";
    this.history.push({ write, version, event: { type, object } });
    for (const wake of [...this.#news]) wake();
  }

  /** What there is at a version: its own version by kind and name. */
  at(version: number): Map<string, string | undefined> {
    const present = new Map<string, string | undefined>();
    for (const { write, version: at } of this.history) {
      if (at > version) break;
      const key = `${write.kind}/${write.name}`;
      if (write.isDeletion) present.delete(key);
      else present.set(key, String(at));
    }
    return present;
  }

  /** Whether the object that was written at a version has been deleted since. */
  isGoneAfter(key: string, version: string | undefined): boolean {
    return this.history.some(
      ({ write, version: at }) => write.isDeletion && `${write.kind}/${write.name}` === key && at > Number(version),
    );
  }

  client(): KubeClient {
    const list = (kind: string): Promise<ObjectList> => {
      const items = [...this.at(this.version)].flatMap(([key, resourceVersion]): KubernetesObject[] => {
        const [of = "", name = ""] = key.split("/");
        return of === kind ? [{ apiVersion: "test/v1", kind, metadata: { name, resourceVersion } }] : [];
      });
      return this.#arrive({ items, resourceVersion: String(this.version) });
    };
    const watch = async function* (this: FarCluster, kind: string, after: number, signal?: AbortSignal) {
      const isOver = (): boolean => signal?.aborted ?? false;
      for (let index = after - 1; !isOver(); index++) {
        while (index >= this.history.length && !isOver()) {
          const { promise, resolve } = promiseWithResolver();
          this.#news.add(resolve);
          signal?.addEventListener("abort", resolve, { once: true });
          await promise;
          this.#news.delete(resolve);
          signal?.removeEventListener("abort", resolve);
        }
        const next = this.history[index];
        if (next?.write.kind === kind) yield await this.#arrive(next.event);
      }
    };
    return {
      list: ({ kind }: { kind: string }) => list(kind),
      listMetadata: ({ kind }: { kind: string }) => list(kind),
      watch: ({ kind }: { kind: string }, options: { resourceVersion: string; signal?: AbortSignal }) =>
        watch.call(this, kind, Number(options.resourceVersion), options.signal),
    } as unknown as KubeClient;
  }
}

function promiseWithResolver(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((done) => {
    resolve = done;
  });
  return { promise, resolve };
}

const noErrors = {
  onError: (error: unknown) => {
    throw error;
  },
};

test("however late each watch is, changes are told in the order of the cluster, and what is known was so", async () => {
  const write = fc.record({
    kind: fc.constantFrom(...kinds.map(({ kind }) => kind)),
    name: fc.constantFrom("a", "b"),
    isDeletion: fc.boolean(),
  });
  await fc.assert(
    fc.asyncProperty(
      fc.array(write, { maxLength: 4 }),
      fc.array(write, { maxLength: 12 }),
      fc.scheduler(),
      async (before, during, scheduler) => {
        const cluster = new FarCluster((value) => scheduler.schedule(Promise.resolve(value)));
        for (const each of before) cluster.write(each);
        const versions: number[] = [];
        const check = (): void => {
          const known = new Map<string, string | undefined>();
          for (const [index, objects] of followed?.selections.entries() ?? []) {
            if ("refused" in objects) throw new Error(objects.refused);
            for (const { metadata } of objects)
              known.set(`${kinds[index]?.kind}/${metadata.name}`, metadata.resourceVersion);
          }
          const truth = cluster.at(followed?.version ?? 0);
          for (const [key, version] of known) expect(truth.get(key), key).toBe(version);
          for (const [key, version] of truth)
            if (!known.has(key)) expect(cluster.isGoneAfter(key, version), key).toBe(true);
        };
        let followed: Awaited<ReturnType<typeof followTogether>> | undefined;
        const following = followTogether(
          cluster.client(),
          kinds.map((kind) => ({ kind })),
          (_, { object, before: last }) => {
            if (followed === undefined) return;
            versions.push(Number((object ?? last)?.metadata.resourceVersion));
            check();
          },
          noErrors,
        );
        const writing = scheduler.scheduleSequence(
          during.map((each) => ({ label: "write", builder: async () => cluster.write(each) })),
        );
        followed = await scheduler.waitFor(following);
        if (followed.lost.aborted) return;
        check();
        const { done } = await scheduler.waitFor(writing.task);
        expect(done).toBe(true);
        await scheduler.waitFor(followed.reached(cluster.version));
        check();
        // Only an object that came and went between two lists can be reported late.
        if (followed.lost.aborted) expect(during.some(({ isDeletion }) => isDeletion)).toBe(true);
        else expect(followed.version).toBe(cluster.version);
        expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
        followed.end();
      },
    ),
    { numRuns: 60 },
  );
});

test("who has missed changes is told so", async () => {
  const cluster = new FarCluster(async (value) => value);
  const client: KubeClient = {
    ...cluster.client(),
    // biome-ignore lint/correctness/useYield: it only refuses
    async *watch() {
      throw expired("too old resource version: 1 (100)");
    },
  };
  const followed = await followTogether(client, [{ kind: kinds[0] ?? fail() }], () => {}, { ...noErrors, retryMs: 0 });
  if (!followed.lost.aborted) await new Promise((resolve) => followed.lost.addEventListener("abort", resolve));
});

/** Releases and `monitors` monitors. The first watch of the monitors delivers nothing until `resume` is called. */
async function withStalledWatch(monitors: number) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cluster = new FarCluster(async (value) => value);
  const write = (kind: string, name: string): void => cluster.write({ kind, name, isDeletion: false });
  for (let index = 0; index < monitors; index++) write("Monitor", `m${index}`);
  const far = cluster.client();
  const { promise, resolve: resume } = promiseWithResolver();
  const listMetadata = vi.fn(far.listMetadata);
  const client: KubeClient = {
    ...far,
    listMetadata,
    async *watch(kind, options) {
      if (kind.kind === "Monitor") {
        options?.signal?.addEventListener("abort", resume);
        await promise;
      }
      yield* far.watch(kind, options);
    },
  };
  const told: unknown[] = [];
  const selections = kinds.slice(0, 2).map((kind) => ({ kind }));
  const followed = await followTogether(
    client,
    selections,
    (_, { object }) => told.push(object?.metadata.name),
    noErrors,
  );
  onTestFinished(() => followed.end());
  return { write, resume, told, followed, listMetadata };
}

test("a watch that owes events is reopened", async () => {
  const { write, told } = await withStalledWatch(1);
  write("Monitor", "first");
  write("Release", "second");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(told).toEqual(["first", "second"]);
});

test("changes that follow each other without a gap are told without a request", async () => {
  const { write, told, listMetadata } = await withStalledWatch(201);
  write("Release", "first");
  write("Release", "second");
  await vi.advanceTimersByTimeAsync(0);
  expect(told).toEqual(["first", "second"]);
  expect(listMetadata).not.toHaveBeenCalled();
});

test("a large selection is not listed for each change of another, and its late events are not skipped silently", async () => {
  const { write, resume, told, followed, listMetadata } = await withStalledWatch(201);
  write("Monitor", "late");
  write("Release", "early");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(told).toEqual(["early"]);
  expect(listMetadata.mock.calls.map(([, options]) => options?.fieldSelector)).toEqual(["metadata.name=-"]);
  expect(followed.lost.aborted).toBe(false);
  resume();
  await vi.advanceTimersByTimeAsync(0);
  expect(followed.lost.aborted).toBe(true);
});

test("a late event is told in its turn if nothing has overtaken it", async () => {
  const { write, resume, told, followed } = await withStalledWatch(201);
  write("Service", "unrelated");
  write("Release", "first");
  write("Monitor", "second");
  await vi.advanceTimersByTimeAsync(1_000);
  resume();
  await vi.advanceTimersByTimeAsync(1_000);
  expect([told, followed.lost.aborted]).toEqual([["first", "second"], false]);
});

test("a cluster that is behind a version it has shown is reported, and is not asked without a pause", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cluster = new FarCluster((value) => new Promise((resolve) => setTimeout(resolve, 1, value)));
  const onError = vi.fn();
  const following = followTogether(cluster.client(), [{ kind: kinds[0] ?? fail() }], () => {}, { onError });
  await vi.advanceTimersByTimeAsync(1);
  const followed = await following;
  onTestFinished(() => followed.end());
  void followed.reached(100);
  await vi.advanceTimersByTimeAsync(1_500);
  expect(onError.mock.calls.map(String)).toEqual(Array(2).fill(expect.stringContaining("is at version 1, although")));
});

test("an optional selection does without a field selector that the cluster does not know", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cluster = new FarCluster(async (value) => value);
  const far = cluster.client();
  const list: KubeClient["list"] = async (kind, options) => {
    if (options?.fieldSelector?.startsWith("spec.")) throw badRequest('"spec.type" is not a known field selector');
    return far.list(kind, options);
  };
  const told: unknown[] = [];
  const followed = await followTogether(
    { ...far, list, listMetadata: list },
    [{ kind: kinds[0] ?? fail() }, { kind: kinds[2] ?? fail(), fieldSelector: "spec.type=A", optional: true }],
    (_, { object }) => told.push(object?.metadata.name),
    noErrors,
  );
  onTestFinished(() => followed.end());
  cluster.write({ kind: "Service", name: "first", isDeletion: false });
  cluster.write({ kind: "Release", name: "second", isDeletion: false });
  await vi.advanceTimersByTimeAsync(5_000);
  expect([told, followed.lost.aborted]).toEqual([["first", "second"], false]);
});

function fail(): never {
  throw new Error("no kind");
}
