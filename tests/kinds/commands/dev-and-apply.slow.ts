import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestCluster } from "@slipway/apiserver/testing";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { conditionOf, type KubeClient, textAt } from "@slipway/objects";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { startServing, streams } from "../../support/dev-run.ts";

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-kinds-"));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const write = (name: string, text: string) => writeFile(join(folder, name), text);

function start(line: string, interrupted = new AbortController().signal) {
  const { host, stdout, stderr } = streams(folder);
  const env = { KUBECONFIG: join(folder, ".slipway/kubeconfig") };
  const ended = main(line.split(" "), { ...host, env, interrupted });
  return {
    stdout,
    stderr,
    result: ended.then((code) => ({ code, stdout: stdout(), stderr: stderr(), all: stdout() + stderr() })),
  };
}

const slipway = (line: string) => start(line).result;

const startDev = (...args: string[]) => startServing(folder, ["dev", "--port", "0", ...args], "kubectl get");
const open = () => connect({ kubeconfig: join(folder, ".slipway/kubeconfig") });

/** A Note has a ConfigMap, and is stalled while that says "broken". */
function noteModule({ text = '"one"', sizes = '["s", "m"]', prelude = "" } = {}): string {
  return `import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
${prelude}
export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Note",
  spec: { type: "object", properties: { size: { type: "string", enum: ${sizes} } } },
  creates: ["configmaps"],
  readiness: [{ apiVersion: "v1", kind: "ConfigMap", current: "true", failed: "data.text == 'broken'" }],
  render(chart, { name, spec }) {
    new ApiObject(chart, "map", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { text: ${text} } });
  },
});
`;
}

const place = (name: string) => ({ namespace: "default", name });
const noteRef = (name: string) => ({ group: "acme.example", version: "v1", kind: "Note", ...place(name) });
const definitionRef = { ...kindDefinitionKind, namespace: "", name: "notes.acme.example" };
const accountRef = { ...definitionRef, group: "", version: "v1", kind: "ServiceAccount", namespace: "slipway-kinds" };
const textOf = async (client: KubeClient, name: string) =>
  textAt(await client.get({ group: "", version: "v1", kind: "ConfigMap", ...place(name) }), "data", "text");

async function order(client: KubeClient, name: string, size = "s") {
  await client.create({ apiVersion: "acme.example/v1", kind: "Note", metadata: place(name), spec: { size } });
  await expect.poll(async () => conditionOf(await client.get(noteRef(name)), "Ready")?.status).toBe("True");
}

test("a save in dev waits for neither minReadySeconds, an approval nor a window", async () => {
  const rollout = "rollout: { minReadySeconds: 3600, stages: [{ approval: true }] },";
  const save = (text: string) => write("note.ts", noteModule({ text }).replace("creates:", `${rollout} creates:`));
  await save('"one"');
  await using dev = await startDev("note.ts");
  await using client = await open();
  for (const name of "ab") await order(client, name);
  const metadata = { name: "default", annotations: { "slipway/maintenance-window": "never" } };
  await client.apply({ apiVersion: "v1", kind: "Namespace", metadata }, { fieldManager: "test" });
  await save('"two"');
  await expect.poll(() => textOf(client, "b")).toBe("two");
  expect(dev.stderr()).toBe("");
});

test("dev reloads a kind when any of its files is saved, and keeps the last good code", async () => {
  await mkdir(join(folder, "kinds/lib"), { recursive: true });
  const module = { prelude: 'import { text } from "./lib/text.ts";', text: "text" };
  await write("kinds/note.ts", noteModule(module));
  await write("kinds/lib/text.ts", 'export const text = "one";');
  await write("kinds/note.test.ts", noteModule());
  await write("kinds/helper.ts", "export const unused = 1;");
  await write("kinds/a.yaml", "apiVersion: acme.example/v1\nkind: Note\nmetadata: {name: a}\n");
  await using dev = await startDev("--definitions", "kinds");
  expect(dev.stderr()).toBe("");
  expect(dev.stdout()).toContain("Written in TypeScript: Note.");
  await using client = await open();
  await order(client, "a");

  await write("kinds/lib/text.ts", 'export const text = "two";');
  await expect.poll(() => textOf(client, "a")).toBe("two");
  await expect.poll(dev.stdout).toContain("Note: 1 of 1 instances run revision notes-");

  await write("kinds/lib/text.ts", '\nexport const text = "three;');
  await expect.poll(dev.stderr).toMatch(/not reloaded: kinds\/lib\/text\.ts:2: .*\n.*last good code/s);
  await order(client, "b");
  expect(await textOf(client, "b")).toBe("two");

  await write("kinds/lib/text.ts", 'export const text = "broken";');
  await expect.poll(dev.stderr).toContain("Note: RolloutStopped: default/a");
  await write("kinds/lib/text.ts", 'export const text = "four";');
  await expect.poll(() => textOf(client, "b")).toBe("four");
  // What dev has published is the module's set, so apply meets no conflict.
  await write("other.ts", noteModule({ text: '"five"' }));
  const applied = await slipway("apply other.ts");
  expect(applied.code, applied.all).toBe(0);
  await write("kinds/note.ts", noteModule({ ...module, sizes: '["m"]' }));
  await expect.poll(dev.stderr).toMatch(/Note: IncompatibleSchema: .*default\/a/);
});

test("a rollback takes the instances of a kind back", async () => {
  await using _dev = await startDev("--no-definitions");
  await using client = await open();
  const texts = () => Promise.all(["a", "b"].map((name) => textOf(client, name)));
  await write("note.ts", noteModule());
  expect(await slipway("apply note.ts")).toMatchObject({ code: 0 });
  for (const name of ["a", "b"]) await order(client, name);

  await write("note.ts", noteModule({ text: 'name === "b" ? "broken" : "two"' }));
  const failed = await slipway("apply note.ts --rollback-on-failure");
  expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining("rolled back to revision 1") });
  expect(await texts()).toEqual(["one", "one"]);

  await write("note.ts", noteModule({ text: '"three"' }));
  expect(await slipway("apply note.ts")).toMatchObject({ code: 0 });
  expect(await slipway("rollback note.ts")).toMatchObject({ code: 0, stderr: expect.stringContaining("2 instances") });
  expect(await texts()).toEqual(["one", "one"]);
});

test("a kind is planned, rolled out, undone, resumed and deleted", async () => {
  await using dev = await startDev("--no-definitions");
  await using client = await open();
  await write("note.ts", noteModule());
  expect((await slipway("diff note.ts")).stdout).toMatch(/bundle: "?code \w{7}, \d+ KiB/);
  expect(await slipway("apply note.ts")).toMatchObject({ code: 0 });
  for (const name of ["a", "b", "c"]) await order(client, name);
  await order(client, "d", "m");

  await write("note.ts", noteModule({ text: 'spec.size === "s" ? "for " + name : "one"' }));
  const plan = await slipway("plan note.ts");
  expect(plan.code, plan.all).toBe(0);
  expect(plan.stdout).toContain(
    'default/a, default/b, default/c\n  ~ ConfigMap/<name>  data.text: "one" → "for <name>"\n4 instances: 3 to change, 1 unchanged\n',
  );
  const json = await slipway("plan note.ts -o json");
  expect(JSON.parse(json.stdout).kinds[0]).toMatchObject({ definition: "notes.acme.example", total: 4, refusals: [] });
  expect(plan.stdout + json.stdout).not.toContain("H4sI");

  await write("note.ts", noteModule({ text: 'spec.size === "m" ? spec.absent.text : "one"' }));
  const failing = await slipway("apply note.ts");
  expect(failing.code).toBe(1);
  expect(failing.stdout).toMatch(/default\/d\n {2}! RenderFailed {2}.*note\.ts:11/);
  expect(failing.stderr).toContain("nothing was changed");
  await write("note.ts", noteModule({ sizes: '["s"]' }));
  expect(await slipway("plan note.ts")).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/refused: .*default\/d/),
  });

  await write("note.ts", noteModule({ text: 'name === "b" ? "broken" : "two"' }));
  const stalled = await slipway("apply note.ts");
  expect(stalled.code, stalled.all).toBe(1);
  expect(stalled.stderr).toMatch(/error: .* stopped at default\/b \(RolloutStopped\).*slipway kinds undo Note/s);
  expect(await textOf(client, "d")).toBe("one");
  expect((await slipway("explain note/b")).stdout).toContain("└─ ConfigMap/b");

  const undone = await slipway("kinds undo note.ts");
  expect(undone.code, undone.all).toBe(0);
  expect(undone.stderr).not.toContain("warning");
  expect((await slipway("kinds undo Note")).stderr).toContain("already withdrawn. Undo goes back only one step");
  expect(await Promise.all(["a", "b", "c"].map((name) => textOf(client, name)))).toEqual(["one", "one", "one"]);
  expect(await slipway("apply note.ts")).toMatchObject({ code: 1, all: expect.stringContaining("kinds resume Note") });
  expect(await slipway("kinds resume notes --skip b")).toMatchObject({
    code: 2,
    all: expect.stringContaining("default/b"),
  });
  const resumed = await slipway("kinds resume note --skip default/b");
  expect(resumed.code, resumed.all).toBe(0);
  expect((await slipway("history Note")).stdout).toMatch(/\(current\) +failed .* resumed .* completed /s);
  expect(await Promise.all(["a", "b", "d"].map((name) => textOf(client, name)))).toEqual(["two", "one", "two"]);

  const role = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole", namespace: "" };
  const rights = () => client.get({ ...role, name: "slipway:kind:notes.acme.example" });
  const held = await slipway("delete note.ts --timeout 1");
  expect(held).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("default/a, default/b, default/c, default/d"),
  });
  expect(await rights()).toBeDefined();
  const ctrlC = new AbortController();
  const stopped = start("delete note.ts", ctrlC.signal);
  await expect.poll(stopped.stderr).toContain("has 4 instances");
  ctrlC.abort();
  expect((await stopped.result).code).toBe(130);
  const kept = await client.get(definitionRef);
  expect(kept?.metadata).toMatchObject({ name: "notes.acme.example" });
  expect(kept?.metadata.deletionTimestamp).toBeUndefined();
  const deleting = start("delete note.ts");
  await expect.poll(deleting.stderr).toContain("has 4 instances");
  for (const name of ["a", "b", "c", "d"]) await client.delete(noteRef(name));
  const deleted = await deleting.result;
  expect(deleted.code, deleted.all).toBe(0);
  expect(deleted.stderr).toContain(`${deleted.stderr.match(/: deleted$/gm)?.length} deleted`);
  expect(await rights()).toBeUndefined();
  expect(dev.stderr()).not.toContain("Error");
});

test("plan, apply and undo work on a kind that was pruned with its rights, if the controller holds those", async () => {
  await using _dev = await startDev("--no-definitions");
  const succeeds = async (line: string) => {
    const { code, all } = await slipway(line);
    expect(code, all).toBe(0);
  };
  await write("note.ts", noteModule());
  await succeeds("apply note.ts --set notes");
  await using client = await open();
  await order(client, "a");
  const role = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole", namespace: "" };
  for (const ref of [definitionRef, accountRef, { ...role, name: "slipway:kind:notes.acme.example" }]) {
    await expect.poll(async () => (await client.get(ref))?.metadata.finalizers).toHaveLength(1);
    await client.delete(ref, { propagationPolicy: "Foreground" });
  }
  await expect.poll(async () => conditionOf(await client.get(definitionRef), "Ready")?.reason).toBe("Deleting");
  await write("note.ts", noteModule({ text: '"two"' }).replace('["configmaps"]', '["configmaps", "services"]'));
  await succeeds("plan note.ts --set notes");
  await succeeds("apply note.ts --set notes --timeout 60");
  expect(await textOf(client, "a")).toBe("two");
  await succeeds("kinds undo Note");
  expect(await textOf(client, "a")).toBe("one");

  // With another object in the set, the engine waits for the definition too.
  await write("note.ts", noteModule({ text: '"three"' }));
  await write("other.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: other}}");
  await succeeds("apply -f note.ts -f other.yaml --set notes --timeout 60");
  expect(await textOf(client, "a")).toBe("three");

  await client.patch(accountRef, [{ op: "remove", path: "/metadata/finalizers" }]);
  expect(await slipway("plan note.ts --set notes")).toMatchObject({
    code: 1,
    all: expect.stringContaining("it is being deleted"),
  });
});

test("a plan names the volume that a new name leaves behind, and only once", async () => {
  const withClaim = (suffix: string, text = '"one"') =>
    noteModule({ text })
      .replace('["configmaps"]', '["configmaps", "persistentvolumeclaims"]')
      .replace(
        "    new ApiObject(",
        `    new ApiObject(chart, "data", { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: name + "${suffix}" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } });
$&`,
      );
  await write("note.ts", withClaim("-old"));
  await using _dev = await startDev("--definitions", "note.ts");
  await using client = await open();
  await order(client, "a");

  await write("renamed.ts", withClaim("-new"));
  const { code, all } = await slipway("apply renamed.ts");
  expect(code, all).toBe(0);
  expect(all).toMatch(/o PersistentVolumeClaim\/a-old +is no longer rendered, and stays with its data/);
  expect(all).toContain("1 instance: 1 to change, 1 with objects left behind");
  await write("renamed.ts", withClaim("-new", '"two"'));
  expect((await slipway("plan renamed.ts")).stdout).toContain("1 instance: 1 to change\n");
});

test("a plan says that a renamed key gets a new password", async () => {
  const withKey = (key: string) =>
    noteModule({ text: `secret("${key}")` })
      .replace('["configmaps"]', '["configmaps", "secrets"]')
      .replace("render(chart, { ", "$&secret, ");
  await write("note.ts", withKey("password"));
  await using _dev = await startDev("--definitions", "note.ts");
  await using client = await open();
  await order(client, "a");
  await write("renamed.ts", withKey("jane@example.com"));
  const { stdout } = await slipway("plan renamed.ts");
  expect(stdout).toMatch(/\+ Note\/a +secret\("jane@example.com"\) gets a new value/);
  expect(stdout).toContain("1 with new secret values");
});

test("dev names the --definitions that a later one replaces", async () => {
  await write("note.ts", noteModule());
  await using dev = await startDev("--definitions", "other.ts", "--definitions", "note.ts");
  expect(dev.stderr()).toContain("warning: --definitions other.ts is ignored");
  expect(dev.stdout()).toContain("Written in TypeScript: Note.");
});

test("slipway controller sets a cluster up, and uninstalling keeps definitions and instances", async () => {
  await using cluster = await startTestCluster({ roles: true, controllers: "simulated", startTime: new Date() });
  using _clock = cluster.clock.run();
  await mkdir(join(folder, ".slipway"));
  await write(".slipway/kubeconfig", cluster.kubeconfig);
  await write("note.ts", noteModule());
  const remedy = expect.stringContaining("slipway install --kinds --image IMAGE");
  expect(await slipway("plan note.ts")).toMatchObject({ code: 1, stderr: remedy });
  {
    const args = ["controller", "--port", "0", "--kubeconfig", join(folder, ".slipway/kubeconfig")];
    await using controller = await startServing(folder, args, "/metrics on");
    const applied = await slipway("apply note.ts");
    expect(applied.code, applied.all).toBe(0);
    expect(controller.stderr()).toMatch(/^connecting to https:\S+ \(context \S+\)\n\S+: created/);
    expect((await slipway("doctor")).stdout, "the controller tells its version").not.toContain("Lease");
    await order(cluster.client, "a");
    const url = /http:\/\/127\.0\.0\.1:\d+/.exec(controller.stdout())?.[0];
    expect((await fetch(`${url}/readyz`)).status).toBe(200);
    await expect
      .poll(async () => (await fetch(`${url}/metrics`)).text())
      .toContain('slipway_kinds_instances{definition="notes.acme.example",reason="Ready"} 1');
    expect(controller.stdout() + controller.stderr()).not.toContain("has the user's rights");
    await expect
      .poll(async () => (await fetch(`${url}/metrics`)).text())
      .toContain('slipway_kinds_definition_phase{definition="notes.acme.example",phase="Complete"} 1');
    expect(controller.stderr()).toMatch(/"Definition changed state" definition="notes.acme.example" state="Ready"/);
    const lines = () => controller.stderr().match(/(?<="Instance changed state" ).* reason="\w+"/g);
    await expect
      .poll(lines)
      .toEqual(['definition="notes.acme.example" instance="default/a" state="Ready" reason="Ready"']);
  }
  const installed = await slipway("install --kinds --image registry.example.com/slipway:1");
  expect(installed.code, installed.all).toBe(0);
  expect(await slipway("uninstall --kinds")).toMatchObject({
    code: 0,
    all: expect.stringContaining("Deployment/slipway-kinds/slipway-controller: deleted"),
    stderr: expect.stringMatching(/these kinds stay: notes.acme.example.*run: slipway controller/),
  });
  expect((await cluster.client.get(accountRef))?.metadata).not.toHaveProperty("finalizers");
  expect(await slipway("delete note.ts")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no controller is running to remove the instances, so nothing was deleted"),
  });
  expect((await cluster.client.get(definitionRef))?.metadata).not.toHaveProperty("deletionTimestamp");
  expect(await textOf(cluster.client, "a")).toBe("one");
  await write("note.ts", noteModule({ text: '"two"' }));
  expect(await slipway("apply note.ts")).toMatchObject({ code: 1, stderr: remedy });
});

test("the example platform runs a Site without helm, and never replaces a definition that the user has changed", async () => {
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  const site = { group: "platform.example", version: "v1", kind: "Site", ...place("shop") };
  const webApps = {
    group: "kinds.slipway",
    version: "v1alpha1",
    kind: "KindDefinition",
    namespace: "",
    name: "webapps.platform.example",
  };
  {
    await using dev = await startDev();
    expect(dev.stderr()).toBe("");
    expect(dev.stdout()).toMatch(/KUBECONFIG=.*\n.*Still loading 5 kinds, .*site\.ts/);
    expect(dev.stdout()).toMatch(/Cache is left out, .* helm is not on the PATH/);
    expect(dev.stdout()).toContain("Written in TypeScript: DatabaseCluster, Database, Site, WebApp.");
    await using client = await open();
    const spec = { image: "shop:1", migrate: ["true"] };
    await client.create({ apiVersion: "platform.example/v1", kind: "Site", metadata: place("shop"), spec });
    await expect.poll(async () => conditionOf(await client.get(site), "Ready")).toMatchObject({ status: "True" });
    expect((await slipway("explain site/shop")).stdout).toMatch(
      /Database\/shop-db.*StatefulSet\/shop-db.*Pod\/shop-db-0.*WebApp\/shop.*Pod\/shop-/s,
    );
    await cp(join(import.meta.dirname, "../../../examples/platform/kinds"), join(folder, "kinds"), { recursive: true });
    const source = await readFile(join(folder, "kinds/web-app.ts"), "utf8");
    await write("kinds/web-app.ts", source.replace("A stateless web server", "Mine"));
    const applied = await slipway("apply kinds/web-app.ts");
    expect(applied.code, applied.all).toBe(0);
  }
  await using dev = await startDev();
  expect(dev.stdout()).toContain("run: slipway dev kinds");
  expect(dev.stdout()).not.toMatch(/Still loading.*site\.ts/);
  await using client = await open();
  expect(textAt(await client.get(webApps), "spec", "catalog", "description")).toContain("Mine");
});

test("kinds status, history and doctor say what has gone wrong, and agree", async () => {
  await using _dev = await startDev("--no-definitions");
  await using client = await open();
  const code = (text: string) => noteModule({ text: `spec.size === "m" ? spec.absent.text : ${text}` });
  await write("note.ts", code('"one"'));
  expect(await slipway("apply note.ts")).toMatchObject({ code: 0 });
  for (const name of ["a", "b"]) await order(client, name);
  for (const name of ["c", "d"])
    await client.create({ apiVersion: "acme.example/v1", kind: "Note", metadata: place(name), spec: { size: "m" } });
  await expect
    .poll(async () => (await slipway("kinds status")).stdout)
    .toMatch(/Note +Complete +2\/4 +4\/4 +2 +notes-/);
  const findings = (await slipway("doctor")).stdout;
  expect(findings).toContain("2 of 4 instances stalled, such as default/c (RenderFailed)");
  expect(findings, "slipway dev has the command's version").not.toContain("Lease");

  const ctrlC = new AbortController();
  const watching = start("kinds status Note --watch", ctrlC.signal);
  await write("note.ts", code('name === "a" ? "broken" : "two"'));
  expect(await slipway("apply note.ts --no-wait")).toMatchObject({ code: 0 });
  await expect.poll(watching.stdout).toMatch(/Phase: +Complete.*\n--- .*Phase: +Stopped/s);
  ctrlC.abort();
  expect(await watching.result).toMatchObject({ code: 0, stderr: "" });
  const { stdout } = await slipway("kinds status note.ts");
  expect(stdout).toMatch(/^INSTANCE {2}.*\ndefault\/a +Note +failed$/m);
  expect(stdout).toMatch(/^notes-\w+ +stopped +1\nnotes-\w+ +stable +3$/m);
  expect(stdout).toMatch(
    /^2 instances of Note stalled \(RenderFailed\): default\/c, default\/d\n {2}default\/c: .*\n.*note\.ts:11.*\n {2}To see more: slipway kinds render Note default\/c --live$/m,
  );
  expect(stdout).toMatch(
    /^The release of Note has stopped at default\/a .*To see more: +slipway explain Note\/a -n default$/ms,
  );
  await rename(join(folder, "note.ts"), join(folder, "away"));
  expect(await slipway("kinds render Note default/c --live")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("note.ts:11"),
  });
  expect((await slipway("kinds render Note default/a --live")).stdout).toContain("text: broken");
  expect((await slipway("kinds render Note default/b --live")).stdout).toContain("text: one");
  await rename(join(folder, "away"), join(folder, "note.ts"));
  expect((await slipway("history Note")).stdout).toMatch(/ stopped +controller +notes-\w+: default\/a: /);

  expect(await slipway("kinds undo Note")).toMatchObject({ code: 0 });
  const { phase, revisions } = JSON.parse((await slipway("kinds status Note -o json")).stdout);
  expect([phase, revisions]).toMatchObject(["Withdrawn", [{ state: "stable", instances: 4 }, { state: "withdrawn" }]]);
  expect((await slipway("history")).stdout).toMatch(
    new RegExp(
      `^1 +succeeded .*${revisions[0].name}\n2 \\(current\\) +applied .*${revisions[1].name}\n[^]* undone .*${revisions[1].name}`,
      "m",
    ),
  );
  await write("note.ts", code('"three"'));
  expect(await slipway("apply note.ts")).toMatchObject({ code: 0 });
  expect((await slipway("rollback --dry-run")).stderr).toContain("Going back to revision 1 ");
});
