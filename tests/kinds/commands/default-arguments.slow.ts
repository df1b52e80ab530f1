import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { startServing, streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();

async function run(line: string, cwd = folder.path) {
  const { host, stdout, stderr } = streams(cwd);
  const env = { KUBECONFIG: join(folder.path, ".slipway/kubeconfig") };
  const code = await main(line.split(" "), { ...host, env, interrupted: new AbortController().signal });
  return { code, text: stdout() + stderr() };
}

const saying = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

test("a project's only kind needs no argument, and a kind answers to its module and to its name", async () => {
  expect(await run("plan")).toEqual(saying(2, "no input given. Pass a kind module"));
  expect(await run("init --kind")).toEqual(saying(0, "node_modules/.bin/slipway dev"));
  await using dev = await startServing(folder.path, ["dev", "--port", "0"], "kubectl get");
  expect(dev.stdout()).toContain("Written in TypeScript: WebApp.\n");
  expect(dev.stdout()).toContain("  kubectl apply -f shop.yaml\n");

  expect(await run("delete --yes")).toEqual(saying(2, "WebApp was not published by slipway apply"));
  expect(await run("apply --yes")).toEqual(saying(0, "webapps-acme-example"));
  expect(await run("apply shop.yaml --yes")).toMatchObject({ code: 0 });
  for (const line of ["check", "plan --exit-code", "plan WebApp --exit-code", "diff webapps.acme.example", "status"])
    expect(await run(line), line).toMatchObject({ code: 0 });
  expect(await run("kinds render WebApp shop.yaml")).toEqual(saying(0, "kind: Deployment"));
  expect(await run("explain web-app.ts shop")).toEqual(saying(0, "Deployment/shop"));

  const elsewhere = join(folder.path, "on-call");
  await mkdir(elsewhere);
  expect(await run("history WebApp", elsewhere)).toEqual(saying(0, "(clean)  apply"));
  expect(await run("status webapps", elsewhere)).toEqual(saying(0, "KindDefinition/webapps.acme.example"));
  expect(await run("status Unknown", elsewhere)).toEqual(saying(1, "Unknown: no such file or folder"));

  const worker = (await readFile(join(folder.path, "web-app.ts"), "utf8")).replace('"WebApp"', '"Worker"');
  folder.write("more/worker.ts", worker.replaceAll("./imports", "../imports"));
  expect(await run("apply more/worker.ts --set platform --yes")).toEqual(saying(0, "workers.acme.example"));
  expect(await run("delete Worker --yes", elsewhere)).toEqual(saying(2, "is part of the set platform"));
  folder.write("worker.ts", worker);
  expect(await run("apply")).toEqual(saying(2, "several kind modules. Pass one of them: web-app.ts, worker.ts."));
});

test("dev takes a module as its argument, but not together with --definitions", async () => {
  await run("init --kind");
  expect(await run("dev web-app.ts --definitions .")).toEqual(saying(2, "web-app.ts already says what to load"));
  await using dev = await startServing(folder.path, ["dev", "web-app.ts", "--port", "0", "--data", "b"], "kubectl get");
  expect(dev.stdout()).toContain("Written in TypeScript: WebApp.\n");
});
