/** A change to any setting of `defineKind` moves in waves, is refused, or is said. A setting without a row is a type error. */
import type { defineKind } from "@slipway/kinds";
import { textAt } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { configMap, isReady, kindCluster } from "./kind-cluster.ts";

type Kind = Parameters<typeof defineKind>[0];
type Setting = Exclude<keyof Kind, "rollout"> | `rollout.${keyof NonNullable<Kind["rollout"]>}`;

/** `to` is the setting's new value. What moves in `waves` gives the first stage that state, and leaves the last one alone. */
type Claim = { readonly to: unknown; readonly with?: object } & (
  | { readonly waves: string }
  | { readonly refused: RegExp }
  | { readonly said: RegExp }
);

const object = (properties: object) => ({ type: "object", properties });
const [text, integer] = [{ type: "string" }, { type: "integer" }];
const fields = { replicas: { ...integer, default: 1 }, locked: { type: "boolean" }, title: text };
const stages = [{ namespaceSelector: "kubernetes.io/metadata.name=default" }, { approval: true }];
const published = {
  kind: "App",
  plural: "apps",
  formerVersions: ["v1beta1"],
  spec: object(fields),
  status: object({ replicas: integer, address: text }),
  config: object({ value: { ...text, default: "old" } }),
  creates: ["configmaps"],
  reads: [{ resource: "configmaps", namespace: "platform" }],
  rules: [{ apiGroups: [""], resources: ["services"], verbs: ["get"] }],
  protectedBy: "spec.locked",
  scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" },
  rollout: { stages, hold: ["frozen"] },
  render: `lookup("configmaps", "common"); ${configMap("name", "config.value")}`,
};

const atOnce = (words: string) => new RegExp(`^At once, without waves\n(?:  .*\n)*  App: .*${words}`, "m");
const { title: _, ...untitled } = fields;

const table: Record<Setting, readonly [Claim, ...Claim[]]> = {
  apiVersion: [
    { to: "acme.example/v2", refused: /version cannot change/ },
    { to: "acme.example/v2", with: { formerVersions: ["v1"] }, said: atOnce('version goes from "v1" to "v2"') },
  ],
  kind: [{ to: "Other", refused: /name and scope cannot change/ }],
  plural: [{ to: "applets", refused: /KindDefinition\/apps.acme.example +not deleted/ }],
  scope: [{ to: "Cluster", with: { rollout: {} }, refused: /name and scope cannot change/ }],
  formerVersions: [{ to: undefined, said: atOnce("formerVersions is no longer set") }],
  shortNames: [{ to: ["ap"], said: atOnce("shortNames") }],
  categories: [{ to: ["acme"], said: atOnce("categories") }],
  columns: [{ to: { Title: ".spec.title" }, said: atOnce("columns") }],
  catalog: [{ to: { category: "Web" }, said: atOnce("catalog") }],
  credentials: [{ to: ["login"], said: atOnce("credentials") }],
  spec: [
    { to: object(untitled), refused: /spec.title would be removed/ },
    {
      to: object({ ...fields, replicas: { ...integer, default: 2 } }),
      said: atOnce("default of spec.replicas goes from 1 to 2, only for new instances"),
    },
    {
      to: object({ ...fields, title: { ...text, "x-kubernetes-validations": [{ rule: "self == oldSelf" }] } }),
      said: atOnce("spec.title gets the rule self == oldSelf"),
    },
  ],
  name: [{ to: { ...text, maxLength: 9 }, said: atOnce("maxLength of name is now 9") }],
  renamed: [{ to: { caption: "title" }, said: atOnce("renamed") }],
  status: [
    {
      to: object({ replicas: integer, address: { ...text, maxLength: 9 } }),
      said: atOnce("maxLength of status.address"),
    },
  ],
  scale: [{ to: undefined, said: atOnce("autoscalers no longer work") }],
  protectedBy: [{ to: undefined, said: atOnce("spec.locked no longer protects") }],
  tenantRoles: [{ to: false, said: atOnce("lose access") }],
  holdsData: [{ to: ["configmaps"], said: atOnce("holdsData") }],
  creates: [
    { to: ["secrets"], with: { render: "" }, refused: /is refused: .*configmaps.*creates/ },
    { to: ["configmaps", "services"], said: /Rights: +the kind may now .*services/ },
  ],
  reads: [{ to: [], with: { render: configMap("name", "config.value") }, refused: /is refused: .*configmaps.*reads/ }],
  rules: [{ to: [], said: /Warning: .*services/ }],
  "rollout.stages": [{ to: stages.slice(0, 1), said: atOnce("approval of the last stage is lifted") }],
  "rollout.hold": [{ to: [], said: atOnce("hold on the namespace frozen is lifted") }],
  "rollout.returnOnFailure": [{ to: true, said: atOnce("returnOnFailure is now true") }],
  "rollout.maxWave": [{ to: 99, said: atOnce("maxWave is now 99") }],
  "rollout.pruneLimit": [{ to: 1, said: atOnce("pruneLimit is now 1") }],
  "rollout.minReadySeconds": [{ to: 1, said: atOnce("minReadySeconds is now 1") }],
  "rollout.progressDeadlineSeconds": [{ to: 9, said: atOnce("progressDeadlineSeconds is now 9") }],
  render: [{ to: configMap("name", '"coded"'), waves: "coded, ready" }],
  config: [{ to: object({ value: { ...text, default: "configured" } }), waves: "configured, ready" }],
  readiness: [{ to: [{ apiVersion: "v1", kind: "ConfigMap", current: "false", failed: "true" }], waves: "old, down" }],
};

const { folder, client, run, order, valueIn } = await kindCluster();
let count = 0;

function command(expected: number, verb: "plan" | "apply", changes: object = {}): Promise<string> {
  const { render, ...settings } = { ...published, ...changes };
  const members = `...${JSON.stringify(settings)}, render(chart, { name, config, lookup }) { ${render} return {}; }`;
  return run(
    expected,
    verb,
    folder.kind(`app-${count++}.ts`, members),
    "--set",
    "app",
    ...(verb === "apply" ? ["--yes"] : []),
  );
}

const appIn = (namespace: string) =>
  client.get({ group: "acme.example", version: "v1", kind: "App", namespace, name: "a" });
const stateIn = async (namespace: string) =>
  `${await valueIn("a", namespace)}, ${isReady(await appIn(namespace)) ? "ready" : "down"}`;

beforeAll(async () => {
  for (const name of ["platform", "bank"])
    await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  await command(0, "apply");
  for (const namespace of ["default", "bank"]) await order("App", "a", { title: "A" }, namespace);
});

const rows = Object.entries(table).flatMap(([setting, claims]) =>
  claims.map(
    (claim) =>
      [setting, "waves" in claim ? "moves in waves" : "said" in claim ? "is said" : "is refused", claim] as const,
  ),
);

test.for(rows)("a change of %s %s", async ([setting, , claim]) => {
  const [, ofRollout] = setting.split(".");
  const change = ofRollout ? { rollout: { ...published.rollout, [ofRollout]: claim.to } } : { [setting]: claim.to };
  const changes = { ...change, ...claim.with };
  if ("said" in claim) expect(await command(0, "plan", changes)).toMatch(claim.said);
  else if ("refused" in claim) expect(await command(1, "apply", changes)).toMatch(claim.refused);
  else {
    const before = textAt(await appIn("bank"), "status", "revision");
    expect(await command(claim.waves.endsWith("down") ? 1 : 0, "apply", changes)).not.toContain("without waves");
    expect([await stateIn("default"), await stateIn("bank")]).toEqual([claim.waves, "old, ready"]);
    expect(textAt(await appIn("bank"), "status", "revision")).toBe(before);
  }
});

test("the plan of another set names the kinds that read its objects", async () => {
  const file = folder.write("common.yaml", "{ apiVersion: v1, kind: ConfigMap, metadata: { name: common } }");
  expect(await run(0, "plan", file, "-n", "bank")).not.toContain("App");
  await expect
    .poll(() => run(0, "plan", file, "-n", "platform"))
    .toMatch(atOnce("2 instances may read ConfigMap/platform/common"));
  await run(0, "apply", file, "-n", "platform", "--yes");
  expect(await run(0, "plan", file, "-n", "platform")).not.toContain("App");
  expect(await run(0, "delete", file, "-n", "platform", "--yes")).toContain("App: 2 instances may read");
});
