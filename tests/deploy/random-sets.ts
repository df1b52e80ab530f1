import { type DeployEvent, deploy, type Plan } from "@slipway/deploy";
import { diffObjects, type JsonObject, type KubeClient, type KubernetesObject } from "@slipway/objects";
import fc from "fast-check";
import { expect, test } from "vitest";
import { compiled } from "./deploy-contract.ts";

const names = ["a", "b", "c"] as const;
const keys = ["x", "y", "z"] as const;
const kind = { group: "", version: "v1", kind: "ConfigMap" } as const;

type Data = Readonly<Partial<Record<(typeof keys)[number], string>>>;

const data = fc.dictionary(fc.constantFrom(...keys), fc.constantFrom("1", "2"), { maxKeys: 3 }) as fc.Arbitrary<Data>;
const name = fc.constantFrom(...names);

/** A run with this input, or what somebody else does in between. */
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ run: fc.dictionary(name, data, { maxKeys: 3 }) }) },
  { weight: 2, arbitrary: fc.record({ set: name, to: data }) },
  { weight: 1, arbitrary: fc.record({ remove: name }) },
);

/**
 * Random sets, with random edits of somebody else between the runs: what a plan says is what happens, nothing else does, and
 * fields that somebody else has set keep their values.
 */
export function randomSets(where: string, open: () => Promise<KubeClient>, runs: number): void {
  test(`random sets on ${where}: what the plan says is what happens, and others lose nothing`, {
    timeout: 60_000 + runs * 10_000,
  }, async () => {
    const client = await open();
    let count = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 2, maxLength: 8 }), async (steps) => {
        count += 1;
        const world = new World(client, `random-${count}`);
        await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: world.namespace } });
        for (const each of steps) {
          if ("run" in each) await world.run(each.run);
          else if ("set" in each) await world.setByOthers(each.set, each.to);
          else await world.removeByOthers(each.remove);
        }
      }),
      { numRuns: runs },
    );
  });
}

/** One namespace, and what somebody else has set in it last. */
class World {
  readonly namespace: string;
  readonly #client: KubeClient;
  readonly #theirs = new Map<string, Data>();

  constructor(client: KubeClient, namespace: string) {
    this.#client = client;
    this.namespace = namespace;
  }

  async setByOthers(object: string, to: Data): Promise<void> {
    await this.#client.apply(this.#configMap(object, to), { fieldManager: "somebody", force: true });
    this.#theirs.set(object, to);
  }

  async removeByOthers(object: string): Promise<void> {
    await this.#client.delete({ ...kind, namespace: this.namespace, name: object }).catch(() => {});
    this.#theirs.delete(object);
  }

  async run(input: Readonly<Record<string, Data>>): Promise<void> {
    const before = await this.#look();
    const objects = Object.entries(input).map(([object, wanted]) => this.#configMap(object, wanted));
    const { plan, failed } = await this.#apply(objects);
    const after = await this.#look();
    const changes = plan.stages.flatMap(({ items }) => items);
    const isBlocked = changes.some(({ action }) => action === "blocked");
    const told = new Set<string>();
    for (const change of isBlocked ? [] : changes) {
      const { name: object = "" } = change.target.body.metadata;
      const [was, is] = [before.get(object), after.get(object)];
      for (const [key, value] of Object.entries(input[object] ?? {})) expect(dataOf(is)).toHaveProperty(key, value);
      if (change.action === "unchanged") continue;
      told.add(object);
      if (was === undefined || !("differences" in change)) continue;
      expect((change.differences ?? []).filter(isAboutData)).toEqual(diffObjects(was, is ?? {}).filter(isAboutData));
    }
    for (const { action, ref } of isBlocked ? [] : plan.removals) {
      if (action !== "delete") continue;
      told.add(ref.name);
      expect(after.has(ref.name)).toBe(false);
      this.#theirs.delete(ref.name);
    }
    for (const object of names) {
      if (!told.has(object)) expect(dataOf(after.get(object))).toEqual(dataOf(before.get(object)));
      expect(dataOf(after.get(object))).toMatchObject(this.#theirs.get(object) ?? {});
    }
    if (!isBlocked && failed === 0) expect((await this.#apply(objects)).writes, "a second run").toBe(0);
  }

  #configMap(object: string, wanted: Data): KubernetesObject {
    const metadata = { name: object, namespace: this.namespace };
    return { apiVersion: "v1", kind: "ConfigMap", metadata, data: wanted as JsonObject };
  }

  async #look(): Promise<ReadonlyMap<string, KubernetesObject>> {
    const { items } = await this.#client.list(kind, { namespace: this.namespace });
    return new Map(items.map((object) => [object.metadata.name ?? "", object]));
  }

  async #apply(objects: readonly KubernetesObject[]): Promise<{ plan: Plan; failed: number; writes: number }> {
    const events: DeployEvent[] = [];
    const options = { set: { name: "shop", namespace: this.namespace }, waits: false, allowEmpty: true };
    for await (const event of deploy(objects.map(compiled), this.#client, options)) events.push(event);
    const planned = events.findLast((event) => event.type === "planned");
    const finished = events.findLast((event) => event.type === "finished");
    if (planned === undefined || finished === undefined) throw new Error("the run has not ended");
    const writes = events.filter(({ type }) => type === "applied" || type === "removed").length;
    return { plan: planned.plan, failed: finished.summary.failed, writes };
  }
}

function dataOf(object: KubernetesObject | undefined): JsonObject {
  return (object?.data ?? {}) as JsonObject; // a ConfigMap has texts there, or nothing
}

function isAboutData({ path }: { readonly path: string }): boolean {
  return path.startsWith("data");
}
