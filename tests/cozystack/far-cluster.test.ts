import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { applicationPath, monitorKind, type Platform, startPlatform } from "./platform.ts";

const namespace = "tenant-a";
let platform: Platform;
/** How many turns of the event loop the next answers and events take, again and again. */
let delays: readonly number[] = [0];
let taken = 0;

beforeAll(async () => {
  platform = await startPlatform({ namespaces: [namespace], throughClient: behindNetwork });
});
afterAll(() => platform[Symbol.asyncDispose]());

async function arrive<T>(value: T): Promise<T> {
  for (let turns = delays[taken++ % delays.length] ?? 0; turns > 0; turns--) await new Promise(setImmediate);
  return value;
}

/** The same cluster for somebody who is not in its process: each watch comes as late as it likes. */
function behindNetwork({ follow: _, ...client }: KubeClient): KubeClient {
  return {
    ...client,
    list: async (kind, options) => arrive(await client.list(kind, options)),
    listMetadata: async (kind, options) => arrive(await client.listMetadata(kind, options)),
    async *watch(kind, options) {
      for await (const event of client.watch(kind, options)) yield arrive(event);
    },
  };
}

interface Event {
  readonly type: string;
  readonly object: KubernetesObject;
}

const address = (name?: string) => applicationPath("redises", namespace, name);
const merge = (path: string, body: JsonObject) =>
  platform.request("PATCH", path, { headers: { "content-type": "application/merge-patch+json" }, body });
const monitorPath = (name: string) =>
  `/apis/cozystack.io/v1alpha1/namespaces/${namespace}/workloadmonitors/${name}/status`;
const releasePath = (name: string) =>
  `/apis/helm.toolkit.fluxcd.io/v2/namespaces/${namespace}/helmreleases/redis-${name}/status`;

async function monitor(name: string): Promise<void> {
  const labels = {
    "apps.cozystack.io/application.kind": "Redis",
    "apps.cozystack.io/application.group": "apps.cozystack.io",
    "apps.cozystack.io/application.name": name,
  };
  const spec = { selector: { app: name } };
  await platform.client.create({
    apiVersion: "cozystack.io/v1alpha1",
    kind: "WorkloadMonitor",
    metadata: { name, namespace, labels },
    spec,
  });
}

/** What can happen to an application or around it; whatever is refused changes nothing. */
const changes: Readonly<Record<string, (name: string, turn: number) => Promise<unknown>>> = {
  create: (name) => platform.request("POST", address(), { body: { metadata: { name }, spec: {} } }),
  change: (name, turn) => merge(address(name), { spec: { replicas: 1 + (turn % 7) } }),
  // A release that is gone before its watch has delivered it ends all watches, by design. So only listed ones are removed.
  async remove(name) {
    const listed = await platform.request("GET", `${address()}?fieldSelector=metadata.name=${name}`);
    if (listed.text.includes(`"name":"${name}"`)) await platform.request("DELETE", address(name));
  },
  reconcile: (name, turn) => merge(releasePath(name), { status: { observedGeneration: turn } }),
  monitor: (name) => monitor(name).catch(() => {}),
  report: (name, turn) => merge(monitorPath(name), { status: { operational: turn % 2 === 0 } }),
  unmonitor: (name) => platform.client.delete({ ...monitorKind, namespace, name }).catch(() => {}),
};

async function read(stream: AsyncIterator<unknown>, until: string): Promise<Event[]> {
  const events: Event[] = [];
  for (;;) {
    const { value } = await stream.next();
    events.push(value as Event);
    if ((value as Event).object.metadata.name === until) return events;
  }
}

test("with sources that are late, versions rise, and a watch goes on where any event was", async () => {
  const step = fc.tuple(fc.constantFrom(...Object.keys(changes)), fc.constantFrom("a", "b"));
  let run = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { minLength: 5, maxLength: 15 }),
      fc.array(fc.nat(3), { minLength: 1 }),
      fc.nat(),
      async (steps, late, chosen) => {
        delays = late;
        run += 1;
        const start = (await platform.request("GET", address())).json() as { metadata: { resourceVersion: string } };
        const watch = (version: string | undefined) =>
          platform.stream(`${address()}?watch=true&resourceVersion=${version}`)[Symbol.asyncIterator]();
        const stream = watch(start.metadata.resourceVersion);
        const reading = read(stream, `end-${run}`);
        const started: (Promise<unknown> | undefined)[] = [];
        for (const [turn, [change, name]] of steps.entries()) {
          started.push(changes[change]?.(name, turn));
          if (turn % 3 !== 0) await Promise.all(started); // some happen at once
        }
        await Promise.all(started);
        await changes.create?.(`end-${run}`, 0);
        const events = await reading;
        const versions = events.map(({ object }) => Number(object.metadata.resourceVersion));
        expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
        const from = chosen % events.length;
        const resumed = watch(events[from]?.object.metadata.resourceVersion);
        if (from < events.length - 1) expect(await read(resumed, `end-${run}`)).toEqual(events.slice(from + 1));
        await Promise.all([stream.return?.(), resumed.return?.()]);
        const last = new Map(events.map((event) => [event.object.metadata.name, event]));
        for (const [name = "", { type, object }] of last) {
          const response = await platform.request("GET", address(name));
          if (type === "DELETED") expect(response.status).toBe(404);
          else expect(response.json()).toEqual(object);
        }
      },
    ),
    { numRuns: 15 },
  );
});
