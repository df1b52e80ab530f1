/** An earlier version leaves releases of linked kinds staged, stopped and half undone, and this checkout takes over. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasesWithLinkedKinds } from "./releases.ts";
import { startRelease } from "./upgrade.ts";

const kinds = ["Shop", "Store"] as const;
type Kind = (typeof kinds)[number];

/** A Shop nests a Store. One tree is in the first stage, and one in the last. Only the release's state holds that one back. */
interface Scene {
  readonly name: string;
  readonly state: keyof typeof firstTrees;
  /** What is run with `--release` after the upgrade. */
  readonly command: "approve" | "resume" | "undo";
}

const running = (shop: string, store = shop) => `shop ${shop}\nstore ${store}\n`;

const firstTrees = { staged: running("new"), stopped: running("old", "new"), undone: running("new", "old") };

const scenes: readonly Scene[] = [
  { name: "staged-approve", state: "staged", command: "approve" },
  { name: "staged-undo", state: "staged", command: "undo" },
  { name: "stopped-resume", state: "stopped", command: "resume" },
  { name: "stopped-undo", state: "stopped", command: "undo" },
  { name: "undone-resume", state: "undone", command: "resume" },
  { name: "undone-undo", state: "undone", command: "undo" },
];

/** The pod of a new Store cannot start while its namespace lacks the ConfigMap `gate`. */
function moduleOf(kind: Kind, group: string, release: string, state?: Scene["state"]): string {
  const stages = [{ namespaceSelector: "tier=internal" }, { approval: state === "staged" }];
  const rollout = { ...(kind === "Shop" && { stages }), ...(state === "stopped" && { progressDeadlineSeconds: 15 }) };
  const container = {
    name: "main",
    image: "store",
    ...(release === "new" && { envFrom: [{ configMapRef: { name: "gate" } }] }),
  };
  const labels = { app: "store" };
  const pods = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
  };
  const [resource, child] =
    kind === "Shop"
      ? [`stores.${group}`, { apiVersion: `${group}/v1`, kind: "Store", spec: {} }]
      : ["deployments.apps", { apiVersion: "apps/v1", kind: "Deployment", spec: pods }];
  return `
import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

export default defineKind({
  apiVersion: "${group}/v1",
  kind: "${kind}",
  spec: { type: "object" },
  creates: ["configmaps", "${resource}"],
  rollout: ${JSON.stringify(rollout)},
  render(chart, { name }) {
    const metadata = { name: "${kind.toLowerCase()}" };
    new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata, data: { release: "${release}" } });
    new ApiObject(chart, "child", { ...${JSON.stringify(child)}, metadata: { name } });
  },
});
`;
}

const definitionOf = (kind: Kind, name: string) => `${kind.toLowerCase()}s.${name}.example`;
const inEachScene = (play: (scene: Scene) => Promise<unknown>) => Promise.all(scenes.map(play));

test.for(releasesWithLinkedKinds)(
  "an upgrade from %s in the middle of a staged, a stopped and an undone release moves nobody until a command says so",
  { timeout: 900_000 },
  async (commit) => {
    const { cwd, kubectl, each, slipway, upgrade } = await startRelease(commit);
    const write = (name: string, release: string, state?: Scene["state"]) => {
      mkdirSync(join(cwd, name), { recursive: true });
      for (const kind of kinds)
        writeFileSync(join(cwd, name, `${kind}.ts`), moduleOf(kind, `${name}.example`, release, state));
    };
    const order = async (name: string, namespace: string) => {
      const shop = { apiVersion: `${name}.example/v1`, kind: "Shop", metadata: { name: "a" }, spec: {} };
      writeFileSync(join(cwd, `${name}.json`), JSON.stringify(shop));
      await kubectl(`create namespace ${namespace}`);
      await kubectl(`apply -n ${namespace} -f ${name}.json`);
      await kubectl(`wait -n ${namespace} --for=condition=Ready --timeout 120s -f ${name}.json`);
    };
    const tree = (namespace: string) =>
      each(`configmaps -n ${namespace} -l slipway/kind`, "{.metadata.name} {.data.release}");
    const trees = (name: string) => Promise.all([tree(`${name}-first`), tree(`${name}-last`)]);
    const statusOf = async (kind: Kind, name: string) =>
      JSON.parse(await kubectl(`get kinddefinition ${definitionOf(kind, name)} -o jsonpath={.status}`));
    /** With their versions, so that a move shows even if it was taken back. */
    const settings = () =>
      inEachScene(({ name }) =>
        Promise.all(
          ["first", "last"].map((stage) =>
            each(
              `configmaps -n ${name}-${stage} -l slipway/kind`,
              "{.metadata.namespace} {.data} {.metadata.resourceVersion}",
            ),
          ),
        ),
      );
    /** Another team's Store arrives alone, waits for its Shop in vain, and goes out. By then, a wrong move has happened too. */
    const letAnotherReleasePass = async (release: string) => {
      write("other", release);
      await slipway("apply", "other/Store.ts", "--set", "other", "--no-prune", "--yes");
      await expect.poll(() => tree("other")).toBe(running("old", release));
    };
    const farDay = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);

    write("other", "old");
    await slipway("apply", "other", "--yes");
    await order("other", "other");
    await inEachScene(async ({ name, state }) => {
      const [first, last] = [`${name}-first`, `${name}-last`];
      write(name, "old", state);
      await slipway("apply", name, "--yes");
      for (const namespace of [first, last]) await order(name, namespace);
      await kubectl(`label namespace ${first} tier=internal`);
      for (const namespace of state === "stopped" ? [last] : [first, last])
        await kubectl(`create configmap gate -n ${namespace}`);
      if (state === "undone")
        await kubectl(`annotate namespace ${last}`, `slipway/maintenance-window=${farDay} 02:00-04:00 UTC`);
      write(name, "new", state);
      await slipway("apply", name, "--yes", ...(state === "stopped" ? ["--no-wait"] : []));
      if (state === "stopped")
        await expect
          .poll(() => statusOf("Store", name), { message: name, timeout: 120_000 })
          .toHaveProperty("rollout.stopped");
      if (state === "undone") {
        await slipway("kinds", "undo", definitionOf("Store", name));
        await kubectl(`annotate namespace ${last} slipway/maintenance-window-`);
      }
    });
    await letAnotherReleasePass("before");
    for (const { name, state } of scenes) expect(await trees(name), name).toEqual([firstTrees[state], running("old")]);
    const before = await settings();

    await upgrade();
    await letAnotherReleasePass("after");
    expect(await settings()).toEqual(before);

    // A stop outlasts its cause.
    await kubectl("create configmap gate -n stopped-resume-first");
    await kubectl("wait -n stopped-resume-first --for=condition=Ready --timeout 120s stores.stopped-resume.example/a");
    await letAnotherReleasePass("mended");
    expect(await tree("stopped-resume-last")).toBe(running("old"));

    await inEachScene(async ({ name, command }) => {
      await slipway("kinds", command, definitionOf(command === "resume" ? "Store" : "Shop", name), "--release");
      const wanted = running(command === "undo" ? "old" : "new");
      await expect.poll(() => trees(name), { message: name }).toEqual([wanted, wanted]);
      for (const kind of kinds) {
        await kubectl(`wait ${definitionOf(kind, name)} -A --all --for=condition=Ready --timeout 120s`);
        await expect
          .poll(async () => (await statusOf(kind, name)).completedRevisions, { message: name })
          .toHaveLength(command === "undo" ? 1 : 2);
      }
    });
  },
);
