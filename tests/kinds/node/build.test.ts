import { createCipheriv } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { buildKind } from "@slipway/kinds/build";
import { expect, test } from "vitest";
import { revisionOf } from "../../../packages/kinds/src/operations/read-revisions.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();

test("the same files give the same objects in any folder, and the source map has only the author's", async () => {
  const members = `spec: z.object({ size: z.int().default(size) }), reads: ["ingressclasses.networking.k8s.io"],
    rules: [{ apiGroups: ["rbac.authorization.k8s.io"], resources: ["clusterroles"], verbs: ["bind"], resourceNames: ["edit"] }],
    kind: "Policy", columns: { Size: ".spec.size" }, render: () => more()`;
  const build = (place: string) => {
    folder.write(
      `${place}/lib/size.ts`,
      "export const size: number = 3; export function more() { throw new Error(); }",
    );
    return buildKind(
      folder.kind(
        `${place}/thing.ts`,
        members,
        'import * as z from "zod"; import { size, more } from "./lib/size.js";',
      ),
    );
  };
  const [one, other] = await Promise.all([build("one"), build("other/deeper")]);
  expect(other.objects).toEqual(one.objects);
  expect(one.files).toEqual([`${folder.path}/one/lib/size.ts`, `${folder.path}/one/thing.ts`]);
  const { sourceMap = "", columns } = one.definition.spec;
  expect(JSON.parse(gunzipSync(Buffer.from(sourceMap, "base64")).toString()).sources).toEqual([
    "lib/size.ts",
    "thing.ts",
  ]);
  expect(columns).toEqual([{ name: "Size", jsonPath: ".spec.size", type: "integer" }]);
  const rights = one.objects.map(({ kind, metadata, rules = [] }) => [
    `${kind} ${metadata.name}`,
    ...(rules as { resources: string[]; verbs: string[] }[]).map(({ resources, verbs }) => `${resources}: ${verbs}`),
  ]);
  const name = "slipway:kind:policies.acme.example";
  expect(rights).toEqual([
    ["ServiceAccount policies.acme.example"],
    [
      `ClusterRole ${name}`,
      "configmaps: get,list,watch,create,update,patch,delete",
      "ingressclasses: get,list,watch",
      "policies/finalizers: update",
      "clusterroles: bind",
    ],
    [`ClusterRoleBinding ${name}`],
    [`ClusterRole ${name}:controller`, "policies: get,list,watch,patch", "policies/status: get,patch,update"],
    [`ClusterRoleBinding ${name}:controller`],
    [`ClusterRole ${name}:edit`, "policies: get,list,watch,create,update,patch,delete,deletecollection"],
    [`ClusterRole ${name}:view`, "policies: get,list,watch", "policies/status: get"],
    ["KindDefinition policies.acme.example"],
  ]);
});

test("the rollout setting is no part of the revision, wherever its values come from", async () => {
  const build = async (members: string, head?: string) =>
    (await buildKind(folder.kind("held.ts", members, head))).definition;
  const plain = await build("render() {}");
  const held = await build("rollout: {\n hold },\nrender() {}", '/* é😀 */ const hold = ["bank"];');
  expect(held.spec.rollout).toEqual({ hold: ["bank"] });
  expect((await revisionOf(held, undefined)).name).toBe((await revisionOf(plain, undefined)).name);
});

test("without tenantRoles, no role joins edit or view", async () => {
  const { objects } = await buildKind(folder.kind("private.ts", "tenantRoles: false"));
  expect(objects.filter(({ metadata }) => metadata.labels !== undefined)).toEqual([]);
});

test("an oversized bundle fails the build and lists its largest packages", async () => {
  const noise = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(750_000));
  folder.write("node_modules/@acme/heavy/index.js", `module.exports = "${noise.toString("base64")}";`);
  const module = folder.kind("heavy.ts", "render: () => ({ heavy })", 'import heavy from "@acme/heavy";');
  await expect(buildKind(module)).rejects.toThrow(/the limit is 700 KiB.*\n {2}@acme\/heavy: 97\d KiB\n {2}slipway: /);
});

test.for([
  ["", "const a = ;", /^bad\.ts:3: Unexpected token/],
  ["render: () => a", 'import { a } from "./missing.ts";', /^bad\.ts:3: "\.\/missing\.ts" cannot be found/],
  ["render: () => a", 'import { a } from "left-out";', /^bad\.ts:3: "left-out" cannot be found\. Install it/],
  ["", 'throw new Error("early");', /^bad\.ts:3:\d+: early$/],
  ["catalog: { icon: String(Math.random()) }", "", /^bad\.ts:5:\d+: Math\.random is not available/],
  ["", "for (;;);", /loading the module exceeded its limit/],
  ["render: 1", "", /^bad\.ts: this module defines no kind/],
  ['creates: ["deployments"], apiVersion: "v1"', "", /apiVersion: "v1" must be.*\n.*Did you mean "deployments\.apps"/],
  ['columns: { A: ".status.a" }', "", /^bad\.ts:5: columns\.A: the schemas have no field/],
  ["colums: {}", "", /^bad\.ts:5: colums: unknown field$/],
  [
    'status: { type: "object", properties: { revision: { type: "string" } } }',
    "",
    /^bad\.ts:5: status\.revision: the controller/,
  ],
  ['config: { type: "object", required: ["domain"] }', "", /config\.domain: Required value.*--config/],
] as const)("refused: %s %s", async ([members, head, message]) => {
  const module = folder.kind("bad.ts", members, head);
  await expect(buildKind(module)).rejects.toMatchObject({
    code: "INVALID_KIND",
    message: expect.stringMatching(message),
    files: [module],
  });
});

test.for([
  ['name: "shop"', "name: expected a schema, such as z.string()"],
  ['name: { type: "integer" }', "name: must be a string"],
  ['protectedBy: "spec.guard"', "protectedBy: the spec has no boolean at spec.guard"],
] as const)("the setting %s is refused", async ([setting, problem]) => {
  await expect(buildKind(folder.kind("settings.ts", setting))).rejects.toThrow(problem);
});
