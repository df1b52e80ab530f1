/** 058bfac0 rolled out each kind alone. It leaves staged releases of nested kinds half done, and this checkout takes over. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { startRelease } from "./upgrade.ts";

type Kind = "Shop" | "Store";

/** A Shop nests a Store. One tree is in the first stage, and one in the last, which needs an approval. */
interface Scene {
  readonly name: string;
  /** The approvals that 058bfac0 is given. */
  readonly approved: readonly Kind[];
  /** The approvals that the last tree still needs after the upgrade. */
  readonly owed: readonly Kind[];
  /** Whether the last tree's window is closed until after the upgrade. */
  readonly hasWindow?: true;
  /** Whether 058bfac0 moves the last tree's Store. */
  readonly isStoreAhead?: true;
  readonly storeLacksStages?: true;
}

const scenes: readonly Scene[] = [
  { name: "both", approved: ["Store", "Shop"], owed: [], hasWindow: true },
  { name: "inner", approved: ["Store"], owed: ["Shop"], hasWindow: true },
  { name: "inner-ahead", approved: ["Store"], owed: ["Shop"], isStoreAhead: true },
  { name: "outer", approved: ["Shop"], owed: ["Store"] },
  { name: "none", approved: [], owed: ["Shop", "Store"] },
  { name: "unstaged", approved: [], owed: ["Shop"], isStoreAhead: true, storeLacksStages: true },
];

const stages = [{ namespaceSelector: "tier=internal" }, { approval: true }];

const moduleOf = (kind: Kind, { name, storeLacksStages }: Scene, release: string) => `
import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

const apiVersion = "${name}.example/v1";
export default defineKind({
  apiVersion,
  kind: "${kind}",
  spec: { type: "object" },
  creates: ["configmaps", ${kind === "Shop" ? `"stores.${name}.example"` : ""}],
  rollout: ${JSON.stringify(kind === "Store" && storeLacksStages ? {} : { stages })},
  render(chart, { name }) {
    const metadata = { name: "${kind.toLowerCase()}" };
    new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata, data: { release: "${release}" } });
    ${kind === "Shop" ? 'new ApiObject(chart, "store", { apiVersion, kind: "Store", metadata: { name }, spec: {} });' : ""}
  },
});
`;

const definitionOf = (kind: Kind, { name }: Scene) => `${kind.toLowerCase()}s.${name}.example`;
const inEachScene = (play: (scene: Scene) => Promise<unknown>) => Promise.all(scenes.map(play));

/** Outlasts the five seconds for which the controller gathers a release, so that a wrong move has happened. */
const settle = () => sleep(8_000);

test("an upgrade in the middle of a staged release of nested kinds keeps its approvals, and moves nobody early", async () => {
  const { cwd, kubectl, each, slipway, upgrade } = await startRelease("058bfac0");
  const publish = (scene: Scene, release: string) => {
    mkdirSync(join(cwd, scene.name), { recursive: true });
    for (const kind of ["Shop", "Store"] as const)
      writeFileSync(join(cwd, scene.name, `${kind}.ts`), moduleOf(kind, scene, release));
    return slipway("apply", scene.name, "--set", scene.name, "--yes");
  };
  const approve = (kind: Kind, scene: Scene) => slipway("kinds", "approve", definitionOf(kind, scene), "--no-wait");
  const tree = (namespace: string) =>
    each(`configmaps -n ${namespace} -l slipway/kind`, "{.metadata.name} {.data.release}");
  const moved = "shop new\nstore new\n";
  const waiting = ({ isStoreAhead }: Scene) => `shop old\nstore ${isStoreAhead ? "new" : "old"}\n`;
  const expectWaiting = async (isWaiting: (scene: Scene) => boolean) => {
    await settle();
    for (const scene of scenes.filter(isWaiting))
      expect(await tree(`${scene.name}-last`), scene.name).toBe(waiting(scene));
  };
  const farDay = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);

  await inEachScene(async (scene) => {
    const [first, last] = [`${scene.name}-first`, `${scene.name}-last`];
    await publish(scene, "old");
    const order = { apiVersion: `${scene.name}.example/v1`, kind: "Shop", metadata: { name: "a" }, spec: {} };
    writeFileSync(join(cwd, `${scene.name}.json`), JSON.stringify(order));
    for (const namespace of [first, last]) {
      await kubectl(`create namespace ${namespace}`);
      await kubectl(`apply -n ${namespace} -f ${scene.name}.json`);
      await kubectl(`wait -n ${namespace} --for=condition=Ready --timeout 120s -f ${scene.name}.json`);
    }
    await kubectl(`label namespace ${first} tier=internal`);
    if (scene.hasWindow)
      await kubectl(`annotate namespace ${last}`, `slipway/maintenance-window=${farDay} 02:00-04:00 UTC`);
    await publish(scene, "new");
    for (const kind of scene.approved) await approve(kind, scene);
    await expect.poll(() => tree(first), { message: scene.name }).toBe(moved);
    await expect.poll(() => tree(last), { message: scene.name }).toBe(waiting(scene));
  });
  await expectWaiting(() => true);

  await upgrade();
  // Only the new controller writes this field.
  const noted = "--for=jsonpath={.status.rollout.release} --timeout 60s";
  await inEachScene((scene) => kubectl(`wait kinddefinition ${definitionOf("Shop", scene)} ${noted}`));
  await expectWaiting(() => true);

  await inEachScene(({ name }) => kubectl(`annotate namespace ${name}-last slipway/maintenance-window-`));
  for (const given of [0, 1]) {
    await expectWaiting(({ owed }) => owed.length > given);
    await inEachScene(async (scene) => scene.owed[given] && approve(scene.owed[given], scene));
  }
  await inEachScene(async (scene) => {
    await expect.poll(() => tree(`${scene.name}-last`), { message: scene.name }).toBe(moved);
    for (const kind of ["Shop", "Store"] as const) {
      const status = `get kinddefinition ${definitionOf(kind, scene)} -o jsonpath={.status}`;
      const read = async () => JSON.parse(await kubectl(status));
      const { revision } = (await read()).rollout;
      await expect
        .poll(read, { message: scene.name })
        .toMatchObject({ completedRevisions: [expect.any(String), revision] });
    }
  });
}, 600_000);
