import { type KindDefinition, kindsNamespace, previewKind } from "@slipway/kinds/controller";
import type { ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { grantNameOf } from "../../../packages/kinds/src/record/grant.ts";
import { backUp, restore } from "../../support/restore.ts";
import { kinds, type Live, messageOf, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const holdOf = (host: string) => ({ ...kinds.revision, namespace: kindsNamespace, name: grantNameOf(`host=${host}`) });
const waits = (kind: PublishedKind, ref: ObjectRef, message = "already taken") =>
  kind.reach(ref, "False ApplyFailed, stalled", message);
const refused = async (kind: PublishedKind, hosts: string[], name: string) =>
  waits(kind, await kind.order({ hosts }, name));
const routesOf = async (kind: PublishedKind) =>
  (await kind.list(kinds.configMap)).flatMap(({ metadata, data }) =>
    data.hosts ? `${metadata.name} ${data.hosts}` : [],
  );
const unmarked = { edit: (text: string) => text.replace('"marks":true', '"marks":false') };

export function holdCases(platform: () => Platform): void {
  test("a value has one holder among all kinds, until that neither renders it nor has it live", async () => {
    const [one, two] = [await platform().publish("routed"), await platform().publish("routed")];
    await one.ready({ hosts: ["a"] }, "first");
    await two.ready({ hosts: ["b"] }, "other");
    const second = await refused(two, ["A.", "c"], "second");
    expect(messageOf(second)).toContain('the host "a" is already taken');
    expect(JSON.stringify([second, await two.list(kinds.event)])).not.toMatch(
      new RegExp(`first\\b|${one.namespace}\\b`),
    );
    expect(await one.get(holdOf("c"))).toBeUndefined();

    await refused(one, ["b"], "first");
    await platform().admin.patch(one.at(kinds.configMap, "first"), [{ op: "remove", path: "/metadata/annotations" }]);
    await platform().restart();
    await refused(one, ["b", "d"], "first");
    await refused(two, ["a"], "second");
    expect([await routesOf(one), await routesOf(two)]).toEqual([["first a"], ["other b"]]);

    await two.reach(await two.republish({ config: { suffix: "-2" } }), "True Ready");
    await two.ready({ hosts: ["e"] }, "other");
    await two.reach(refOf(second), "True Ready");
    expect([await routesOf(one), await routesOf(two)]).toEqual([["first b,d"], ["other-2 e", "second-2 a"]]);
  });

  test("a revision that adds the mark lists duplicates, warns them and leaves them running", async () => {
    const { admin, renderer } = platform();
    const kind = await platform().publish("routed", unmarked);
    const annotations = { "slipway/unique": '{"format":1,"values":["host=forged"]}' };
    await kind.ready({ hosts: ["f"], annotations }, "early");
    const late = refOf(await kind.ready({ hosts: ["f"] }, "late"));
    expect(await kind.get(holdOf("forged"))).toBeUndefined();
    const next = { config: { marks: true } };
    const { moving } = await previewKind(kind.with(next) as KindDefinition, admin, renderer, {});
    expect(moving[1]?.warnings?.join()).toContain(`used by ${kind.namespace}/early, ${kind.namespace}/late`);
    expect(await kind.get(holdOf("f"))).toBeUndefined();
    await kind.reach(await kind.republish(next), "True Ready");
    await kind.reach(late, "True Ready", "keeps running as a duplicate");
    await refused(kind, ["f"], "new");
    await kind.ready({ hosts: ["g"] }, "early");
    await kind.reach(late, "True Ready", /^All children are ready$/);
    expect(await routesOf(kind)).toEqual(["early g", "late f"]);
  });
}

export function slowHoldCases(platform: () => Platform): void {
  test("paused and held instances get their holds, follow edits and lose them with an undo", async () => {
    const [kind, rival] = [await platform().publish("routed", unmarked), await platform().publish("routed")];
    await kind.ready({ hosts: ["h"] }, "held");
    await kind.ready({ hosts: ["p"] }, "paused");
    await kind.reach(await kind.order({ hosts: ["p"] }, "paused", { "slipway/paused": "true" }), "Unknown Paused");
    await kind.republish({ config: { marks: true }, rollout: { hold: [kind.namespace] } });
    const { status } = await kind.reach(kind.ref, "True Ready");
    await refused(rival, ["p"], "shop");
    const shop = refOf(await refused(rival, ["h"], "shop"));
    await kind.ready({ hosts: ["i"] }, "held");
    await rival.reach(shop, "True Ready");
    await refused(kind, ["h"], "held");
    expect(await routesOf(kind)).toEqual(["held i", "paused p"]);
    await kind.ready({ hosts: ["i"] }, "held");
    const { apiVersion, kind: type } = kind.definition;
    const metadata = { name: kind.ref.name, annotations: { "slipway/withdrawn": status.revision } };
    await platform().admin.apply({ apiVersion, kind: type, metadata }, { fieldManager: "undo" });
    await kind.gone(holdOf("i"));
  });

  test("a tenant cannot get past the mark by making the child a hook or an action", async () => {
    const kind = await platform().publish("routed");
    const order = (annotations: Record<string, string>) => kind.order({ hosts: ["m"], annotations });
    await kind.reach(await order({ "helm.sh/hook": "pre-install" }), "False RenderFailed, stalled", "Mark a child");
    await kind.reach(await order({ "slipway/action": "route" }), "False ApplyFailed, stalled", "Mark a child");
    await kind.reach(await kind.order({ hosts: [""] }), "False RenderFailed, stalled", "unique: the host must be");
  });

  test("an orphan keeps its value, and a deletion frees it even while the controller is down", async () => {
    const { admin } = platform();
    const kind = await platform().publish("routed");
    const first = refOf(await kind.ready({ hosts: ["j"] }, "first"));
    await admin.delete(first, { propagationPolicy: "Orphan" });
    await kind.gone(first);
    const second = refOf(await refused(kind, ["j"], "second"));
    await platform().controller[Symbol.asyncDispose]();
    await admin.delete(kind.at(kinds.configMap, "first"));
    await platform().restart();
    await kind.reach(second, "True Ready");
    await admin.delete({ group: "", version: "v1", kind: "Namespace", namespace: "", name: kind.namespace });
    await admin.delete(kind.ref);
    await kind.gone(holdOf("j"));
  });

  test.for([false, true])("a restored copy loses even a kept child, unless that holds data: %s", async (holdsData) => {
    const [{ admin }, host] = [platform(), `k-${holdsData}`];
    const [kind, namespace] = [await platform().publish("routed"), await platform().namespace()];
    if (holdsData) await kind.reach(await kind.republish({ holdsData: ["configmaps"] }), "True Ready");
    const shop = refOf(await kind.ready({ hosts: [host], annotations: { "helm.sh/resource-policy": "keep" } }));
    const [copy, route] = [
      { ...shop, namespace },
      { ...kind.at(kinds.configMap, "shop"), namespace },
    ];
    const backup = await backUp(admin, [kinds.configMap, kind.kind], { namespace: kind.namespace });
    const options = { namespaces: { [kind.namespace]: namespace } };
    await restore(admin, backup.slice(0, 1), options);
    if (!holdsData) await kind.gone(route);
    await restore(admin, backup, options);
    await waits(kind, copy, holdsData ? "because it may hold data" : "already taken");
    await expect.poll(async () => (await kind.get(route)) !== undefined, patience).toBe(holdsData);
    expect(await routesOf(kind)).toEqual([`shop ${host}`]);
    await admin.patch(copy, [{ op: "add", path: "/spec/hosts", value: [`own-${host}`] }]);
    await kind.reach(copy, "True Ready");
  });

  test.for(["first", "last"])(
    "the holder keeps its value if a waiter is restored before it, and the hold %s",
    async (when) => {
      const [{ admin }, kind, hosts] = [platform(), await platform().publish("routed"), [when]];
      const holder = refOf(await kind.ready({ hosts }, "holder"));
      const waiter = refOf(await refused(kind, hosts, "waiter"));
      await platform().controller[Symbol.asyncDispose]();
      const refs = [holdOf(when), waiter, kind.at(kinds.configMap, "holder"), holder];
      const backup = (await Promise.all(refs.map((ref) => kind.get(ref)))) as Live[];
      for (const ref of refs) await admin.delete(ref);
      await platform().restart();
      await restore(admin, backup.slice(when === "first" ? 0 : 1, 2));
      await waits(kind, waiter);
      if (when === "first") await refused(kind, hosts, "new").then((each) => admin.delete(refOf(each)));
      await restore(admin, backup.slice(2));
      await kind.reach(holder, "True Ready");
      await restore(admin, backup);
      expect(await routesOf(kind)).toEqual([`holder ${when}`]);
      await kind.ready({ hosts: [] }, "holder");
      await kind.reach(waiter, "True Ready");
    },
  );

  test.for(["", "-2"])("a value moves down to a nested kind, whose child is shop%s", async (suffix) => {
    const [inner, hosts] = [await platform().publish("routed"), [`n${suffix}`]];
    await inner.reach(await inner.republish({ config: { suffix } }), "True Ready");
    const edit = (text: string) =>
      text
        .replace('"creates":[', `$&"${inner.ref.name}",`)
        .replace('"rules":[', `$&{"apiGroups":["${inner.kind.group}"],"resources":["apps"],"verbs":["*"]},`);
    const outer = await platform().publish("routed", { edit });
    await outer.ready({ hosts });
    await refused(inner, hosts, "rival");
    await outer.reach(await outer.republish({ config: { inner: inner.kind.group } }), "True Ready");
    const holders = async () => (await outer.get(holdOf(`n${suffix}`)))?.metadata.annotations?.["slipway/holders"];
    await expect.poll(holders, patience).not.toContain(outer.ref.name);
    expect([await routesOf(outer), await routesOf(inner)]).toEqual([[`shop${suffix} ${hosts}`], []]);
  });
}
