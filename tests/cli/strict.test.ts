import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { Fleet } from "./fleet.ts";

const folder = kindFolder();
const [first, second] = [await startTestCluster(), await startTestCluster()];
const [a, b] = [await serve(first.server.handle), await serve(second.server.handle)];
for (const { clock } of [first, second]) clock.run();
afterAll(async () => {
  for (const each of [a, b, first, second]) await each[Symbol.asyncDispose]();
});
const fleet = new Fleet(folder, { a: a.kubeconfig, b: b.kubeconfig });

const apiVersion = "networking.k8s.io/v1";
const ingressClass = (name: string) => ({
  apiVersion,
  kind: "IngressClass",
  metadata: { name },
  spec: { controller: "a.example/b" },
});
const route = (name: string, ingressClassName = name, number = 80) => ({
  ...{ apiVersion, kind: "Ingress", metadata: { name } },
  spec: { ingressClassName, defaultBackend: { service: { name, port: { number } } } },
});
const routeIn = ({ client }: typeof first, name: string) =>
  client.get({ group: "networking.k8s.io", version: "v1", kind: "Ingress", namespace: "default", name });

function project(name: string, ...objects: object[]) {
  const made = fleet.project(name, () => ({ input: "input.json" }));
  const set = (...items: object[]) =>
    made.write("input.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  set(...objects);
  return { ...made, set };
}

test("a warning fails plan and apply, also with a saved plan, and nothing is written", async () => {
  const { ok, fails, run } = project("one", route("one"));
  expect((await ok("plan --env a --out saved.json")).stdout).toMatch(/warning: .*the IngressClass one does not exist/);
  for (const line of [
    "plan --out never.json",
    "apply --dry-run",
    "apply --yes -o json",
    "apply --yes --plan saved.json",
  ])
    expect((await fails(`${line} --strict --env a`)).output).toContain("--strict fails on this warning");
  expect((await run("plan --strict --exit-code --env a")).code).toBe(3);
  expect([await routeIn(first, "one"), existsSync(join(folder.path, "one/never.json"))]).toEqual([undefined, false]);
});

test("a warning in the last environment keeps the first unchanged", async () => {
  const { ok, fails } = project("two", route("two"));
  await first.client.create(ingressClass("two"));
  for (const line of ["plan", "apply --yes"])
    expect((await fails(`${line} --strict`)).output).toContain("[b] Ingress/");
  expect(await routeIn(first, "two")).toBeUndefined();
  await second.client.create(ingressClass("two"));
  await ok("apply --yes --strict");
  expect(await routeIn(second, "two")).toBeDefined();
});

test("a class is missed only by the change that names it, and not if the input has it", async () => {
  const { ok, fails, set } = project("three", route("three"));
  await ok("apply --yes --env a");
  set(route("three", "three", 81));
  await ok("plan --strict --env a");
  set(route("three", "other"));
  await fails("plan --strict --env a");
  set(route("three", "other"), ingressClass("other"));
  await ok("plan --strict --env a");
});

test.for(["priorityClassName", "runtimeClassName"])("a pod template is warned of its %s", async (field) => {
  const template = { spec: { [field]: "absent", restartPolicy: "Never", containers: [{ name: "a", image: "a:1" }] } };
  const { fails } = project("four", {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "a" },
    spec: { template },
  });
  expect((await fails("plan --strict --env a")).stdout).toContain(`${field}: the`);
});

test("the warning of a program's process counts", async () => {
  const { write, run } = fleet.project("five", () => ({ input: "main.mjs" }));
  write("main.mjs", "");
  const stdout = JSON.stringify({ object: ingressClass("five"), instance: "", component: "", transformer: "" });
  const printing = (stderr: string) =>
    run("apply --strict --yes --env a", { runSelf: async () => ({ exitCode: 0, stdout, stderr }) });
  expect(await printing("warning: a patch is lost\n")).toMatchObject({
    code: 1,
    output: expect.stringContaining("\n  a patch is lost\n"),
  });
  expect(await printing("no warning: all is well\n")).toMatchObject({ code: 0 });
});
