import { expect, test } from "vitest";
import { type Platform, patience } from "../../support/platform.ts";

const core = (kind: string) => ({ group: "", version: "v1", kind });

export function nameCases(platform: () => Platform): void {
  test("a name that a child cannot take gets no children, and a schema for names refuses only new instances", async () => {
    const kind = await platform().publish();
    const refused = await kind.order({ public: true, password: true }, "my.shop");
    await kind.reach(refused, "False ApplyFailed, stalled", /Service.*metadata\.name.*under another name/s);
    expect([await kind.names(core("ConfigMap")), await kind.names(core("Secret"))]).toEqual([[], []]);
    await kind.ready({ hasPods: false }, "my.shop");

    const schema = { ...kind.definition.spec.schema, name: { type: "string", pattern: "^[a-z]+$" } };
    await kind.republish({ format: 4, schema });
    const metadata = { name: "2048", namespace: kind.namespace };
    const order = () =>
      platform().admin.create({ apiVersion: `${kind.kind.group}/v1`, kind: "App", metadata }, { dryRun: true });
    await expect.poll(() => order().then(String, String), patience).toContain('metadata.name: Invalid value: "2048"');
    await kind.ready({ hasPods: false, note: "edited" }, "my.shop");
  });

  test("the instances of a namespace share an account that a kind of its own makes", async () => {
    const [accounts, workers] = [await platform().publish("shared-account"), await platform().publish("account-user")];
    const [first, second] = [await workers.order({}, "first"), await workers.order({}, "second")];
    await workers.reach(first, "False Waiting", "a WorkerAccount in this namespace");
    const order = (name: string) =>
      platform().admin.create({
        apiVersion: `${accounts.kind.group}/v1`,
        kind: accounts.kind.kind,
        metadata: { name, namespace: workers.namespace },
      });
    await expect(order("other")).rejects.toThrow('"worker"');
    await order("worker");
    for (const each of [first, second]) await workers.reach(each, "True Ready");
    await platform().admin.delete(first);
    await workers.gone(first);
    expect(await workers.names(core("ServiceAccount"))).toContain("worker");
    await workers.reach(await workers.order({}, "a".repeat(53)), "False ApplyFailed, stalled", "at most 52 characters");
  });
}
