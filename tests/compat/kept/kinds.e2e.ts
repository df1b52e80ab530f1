/** Both promises for kinds: what a release has published, begun and saved goes on under this checkout. */

import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, test } from "vitest";
import { isChosen } from "../../support/cases.ts";
import { linkPackages, writeFiles } from "../project.ts";
import { ensureCheckout, releasesWithKinds, thisCheckout } from "../releases.ts";
import { startRelease } from "../upgrade.ts";

const failingJob = `new Probe(chart, "probe", {
  apiVersion: "batch/v1", kind: "Job", metadata: { name: arguments[1].name + "-probe" },
  spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "c", command: ["sh", "-c", "exit 1"] }] } } },
});`;

/** Copies the starter's kinds without their waits, and adds `next.ts`, a WebApp that fails. */
function copyStarter(starter: string, cwd: string): void {
  const read = (path: string): string => readFileSync(join(cwd, path), "utf8");
  cpSync(join(starter, "kinds"), join(cwd, "kinds"), { recursive: true, dereference: true });
  for (const path of globSync("kinds/*.ts", { cwd }))
    writeFiles(cwd, { [path]: read(path).replace(/^.*minReadySeconds.*\n/gm, "") });
  const webApp = read("kinds/web-app.ts").replace(/render\(chart, .*\) \{/, `$&\n${failingJob}`);
  const allowed = /jobs\.batch|^ +Job,$/m.test(webApp) ? webApp : webApp.replace("creates: [", '$&"jobs.batch", ');
  writeFiles(cwd, { "kinds/next.ts": `import { ApiObject as Probe } from "slipway/core";\n${allowed}` });
}

describe.for(releasesWithKinds.filter(isChosen))("%s", { timeout: 900_000 }, (commit) => {
  test("its starter keeps its children and its stop, and is undone, repaired, edited, released and deleted", async () => {
    const starter = join(await ensureCheckout(commit), "examples/platform");
    const { cwd, kubectl, each, slipway, upgrade } = await startRelease(commit);
    const order = async (namespace: string, ...names: string[]) => {
      const site = readFileSync(join(starter, "shop.yaml"), "utf8");
      writeFiles(cwd, { "sites.yaml": names.map((name) => site.replace("name: shop", `name: ${name}`)).join("---\n") });
      await kubectl(`create namespace ${namespace}`);
      await kubectl(`apply -n ${namespace} -f sites.yaml`);
      await kubectl(`wait -n ${namespace} --for=condition=Ready sites --all --timeout=180s`);
    };
    const children = () =>
      each(
        "deployments,statefulsets,jobs,services,secrets,pvc,pods -n shop",
        "{.kind} {.metadata.name} {.metadata.uid} {.metadata.generation} {.data}",
      );
    const revisions = async () => (await each("webapps -n shop", "{.status.revision}")).trim().split("\n");

    copyStarter(starter, cwd);
    for (const module of ["database", "web-app", "cache", "site"].map((name) => `kinds/${name}.ts`))
      if (existsSync(join(cwd, module))) await slipway("apply", module, "--yes");
    await order("shop", "a", "b", "c");
    await expect(slipway("apply", "kinds/next.ts", "--yes", "--timeout=180")).rejects.toThrow();
    const [before, assigned, passwords] = [
      await children(),
      await revisions(),
      await each("secrets -n shop", "{.data}"),
    ];
    expect(new Set(assigned).size).toBe(2);

    await upgrade();
    linkPackages(cwd, thisCheckout);
    // A new Site needs many passes of every kind, and the instances that were there are queued before it.
    await order("later", "d");
    expect(await children()).toBe(before);
    expect(await revisions()).toEqual(assigned);

    await slipway("kinds", "undo", "WebApp", "--timeout=180");
    expect(new Set(await revisions()).size).toBe(1);
    await kubectl("delete -n shop service b");
    await expect.poll(() => kubectl("get -n shop services -oname")).toContain("service/b\n");
    await kubectl("patch -n shop site b --type=merge -p", '{"spec":{"replicas":4}}');
    await expect.poll(() => kubectl("get -n shop deployment/b -ojsonpath={.spec.replicas}")).toBe("4");
    await slipway("apply", "kinds/database.ts", "--yes", "--timeout=180");
    expect(await each("secrets -n shop", "{.data}")).toBe(passwords);
    await kubectl("delete -n shop site c --timeout=120s");
    await expect.poll(() => each("deployments -n shop", "{.metadata.name}")).not.toMatch(/^c$/m);
  });

  test("its saved plan is applied, and its history rolled back", async () => {
    const { cwd, kubectl, slipway, upgrade } = await startRelease(commit);
    const run = (command: string, n: string, ...flags: string[]) => {
      const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { n } };
      // Each run shifts the items of a list without keys, and a saved plan has a digest of how they were compared.
      const resources = ["pods", "secrets", "services"].slice(-Number(n));
      const rules = resources.map((name) => ({ apiGroups: [""], resources: [name], verbs: ["get"] }));
      const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata: { name: "reader" }, rules };
      writeFiles(cwd, { "settings.json": { apiVersion: "v1", kind: "List", items: [settings, role] } });
      return slipway(command, "settings.json", "--set=settings", ...flags);
    };
    const setting = () => kubectl("get configmap settings -ojsonpath={.data.n}");
    for (const n of ["1", "2"]) await run("apply", n, "--yes");
    await run("plan", "3", "--out=saved.json");

    await upgrade();
    await run("apply", "3", "--plan=saved.json", "--yes");
    expect(await setting()).toBe("3");
    await slipway("rollback", "1", "--set=settings", "--yes");
    expect(await setting()).toBe("1");
  });
});
