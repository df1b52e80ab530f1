import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { backUp, restore } from "../../support/restore.ts";
import { kinds, messageOf, type Platform, PublishedKind, patience } from "../support/platform.ts";

const { configMap, job, secret } = kinds;
const statefulSet = { group: "apps", version: "v1", kind: "StatefulSet" };
const claim = { group: "", version: "v1", kind: "PersistentVolumeClaim" };
const children = [claim, secret, configMap, statefulSet];

/** Restores into another namespace while the controller runs. */
export function restoreOrderCases(open: () => Platform): void {
  /** A ready instance of `modules/layered.ts`, and the kinds of its levels, the outermost first. */
  async function layers(depth: number) {
    const inner = await open().publish("layered");
    let [top, levels] = [inner, [inner.kind]];
    while (levels.length <= depth) {
      const { group } = top.kind;
      top = await open().publish("layered", { edit: (text) => text.replaceAll("inner.example", group) });
      levels = [top.kind, ...levels];
    }
    await top.ready({ depth });
    return { top, inner, levels };
  }
  const save = ({ namespace }: PublishedKind, some: readonly GroupVersionKind[]) =>
    backUp(open().admin, some, { namespace });
  async function drill(from: PublishedKind, backup: readonly KubernetesObject[], keepsManagers = false) {
    const to = new PublishedKind(open(), from.definition, await open().namespace());
    await restore(open().admin, backup, { namespaces: { [from.namespace]: to.namespace }, keepsManagers });
    const ref = to.at(to.kind, "shop");
    return { to, ref, message: messageOf(await to.reach(ref, "True Ready")) };
  }
  const podsOf = async (app: PublishedKind) => (await app.child(statefulSet, "server"))?.spec.template;

  describe("a restore into another namespace", () => {
    test.for([
      { order: "the inner instance first", depth: 1, saved: children, hasInner: true },
      { order: "the outer instance first", depth: 1, saved: children },
      { order: "the outermost of three first", depth: 2, saved: children, keepsManagers: true },
      { order: "only claims and Secrets before the outer instance", depth: 1, saved: [claim, secret] },
    ])("with $order restarts no pod and runs no Job", async ({ depth, saved, hasInner, keepsManagers }) => {
      const { top, levels } = await layers(depth);
      const backup = await save(top, [...saved, ...(hasInner ? levels.toReversed() : [top.kind])]);
      const { to, message } = await drill(top, backup, keepsManagers);
      expect(message).toBe("All children are ready");
      expect(await podsOf(to)).toEqual(await podsOf(top));
      expect(await to.names(job)).toEqual([]);
      expect((await to.child(secret, "login"))?.data).toEqual((await top.child(secret, "login"))?.data);
    });

    test("migrates the data of a nested instance that gets a later revision", async () => {
      const { top, inner } = await layers(1);
      const backup = await save(top, [...children, top.kind]);
      await inner.reach(await inner.republish({ config: { release: "2" } }), "True Ready");
      expect(await (await drill(top, backup)).to.names(job)).toEqual(["migrate"]);
    });

    test("keeps the pods through a second restore, until their settings change", async () => {
      const { top } = await layers(0);
      const first = await drill(top, await save(top, [...children, top.kind]));
      const record = async () => (await top.get(first.ref))?.metadata.annotations?.["slipway/record"];
      await expect.poll(record, patience).toContain(`"${first.to.namespace}"`);
      await open().restart();
      const { to } = await drill(first.to, await save(first.to, [...children, top.kind]));
      for (const each of [first.to, to]) expect(await podsOf(each)).toEqual(await podsOf(top));
      await to.ready({ level: "debug" });
      expect(await podsOf(to)).not.toEqual(await podsOf(top));
    });
  });

  describe("a copy of an instance", () => {
    async function copy(depth: number, saved: readonly GroupVersionKind[] = []) {
      const { top } = await layers(depth);
      const backup = await save(top, [secret, ...saved, top.kind]);
      return drill(
        top,
        backup.filter(({ metadata }) => metadata.name !== "login"),
      );
    }

    test("names the install hooks that it has skipped, until it is told to install", async () => {
      const { to, ref, message } = await copy(0);
      expect(message).toMatch(new RegExp(`Job/${to.namespace}/seed.*kubectl annotate .* slipway/hook=install`));
      await open().restart();
      await open().admin.patch(ref, [{ op: "add", path: "/metadata/annotations/slipway~1hook", value: "install" }]);
      await to.reach(ref, "True Ready", /^All children are ready$/);
      expect(await to.names(job)).toEqual(["seed"]);
    });

    test("is a restore if its claim has come with it", async () => {
      expect((await copy(0, [claim])).message).toBe("All children are ready");
    });

    test("installs a nested instance of which nothing has come with it", async () => {
      expect(await (await copy(1)).to.names(job)).toEqual(["prepare", "seed"]);
    });
  });
}
