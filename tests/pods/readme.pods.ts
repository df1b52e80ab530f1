import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { images, startRealCluster } from "../../testbed/src/index.ts";
import { startServing } from "../support/dev-run.ts";
import { firstBlockOf, isPrinted, runBlock } from "../support/guide-blocks.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext } from "./cluster.ts";

const repository = resolve(import.meta.dirname, "../..");
const readme = readFileSync(join(repository, "README.md"), "utf8");
const tenants = { marketing: "blog", sales: "shop", support: "wiki" };
const folder = kindFolder();

function revise(file: string, from: string, to: string): void {
  const source = readFileSync(join(folder.path, file), "utf8");
  expect(source).toContain(from);
  folder.write(file, source.replace(from, to));
}

/** A line of the README that ends in ` ...` goes on in the output. */
function isShown(printed: string, output: string): boolean {
  const tidy = (text: string) => text.replaceAll(/ +/g, " ");
  const starts = tidy(printed).match(/^.+ (?=\.\.\.$)/gm) ?? [];
  const shorten = (line: string) => {
    const start = starts.find((each) => line.startsWith(each));
    return start === undefined ? line : `${start}...`;
  };
  return isPrinted(tidy(printed), tidy(output).replaceAll(/^.+$/gm, shorten));
}

// The run uses fixed names, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)("the README's run and its module work on real pods", { timeout: 900_000 }, async () => {
  await using cluster = await startRealCluster({ pods: true });
  const flags = ["--port", "0", "--kubeconfig", cluster.kubeconfig];
  await using _controller = await startServing(folder.path, ["controller", ...flags], "Slipway controller");
  const slipway = `slipway() { KUBECONFIG='${cluster.kubeconfig}' node '${repository}/packages/cli/dist/bin.js' "$@"; }`;
  const run = (command: string) => runBlock(`${slipway}\n${command}`, folder.path);
  const pass = async (command: string) => {
    const { isRefused, output } = await run(command);
    expect(isRefused, output).toBe(false);
  };
  const create = (object: object) => cluster.run(["create", "-f", "-"], { input: JSON.stringify(object) });
  const awaitReady = (kind: string) =>
    cluster.run(["wait", "--for=condition=Ready", "--timeout=300s", "-A", "--all", kind]);

  await pass("slipway init --platform");
  const context = (await cluster.run(["config", "current-context"])).trim();
  revise("package.json", '"context": "production"', `"context": "${context}"`);
  // Shorter waits change nothing that the README shows.
  revise("kinds/database.ts", "minReadySeconds: 30", "minReadySeconds: 5");
  revise("kinds/web-app.ts", "minReadySeconds: 30", "minReadySeconds: 5, progressDeadlineSeconds: 60");
  await pass("slipway apply kinds --env production --yes");
  for (const [namespace, name] of Object.entries(tenants)) {
    const migrate = ["sh", "-c", 'psql "$DATABASE_URL" -c "create table if not exists rows (row text)"'];
    const spec = { image: images.ledger, migrate, verifyPath: "/cgi-bin/count", restricted: true };
    await cluster.run(["create", "namespace", namespace]);
    await create({ apiVersion: "platform.example/v1", kind: "Site", metadata: { namespace, name }, spec });
  }
  await awaitReady("sites");
  const answering = async () => {
    const names: string[] = [];
    for (const [namespace, name] of Object.entries(tenants)) {
      const address = await cluster.run(["get", "service", name, "-n", namespace, "-ojsonpath={.spec.clusterIP}"]);
      const request = ["busybox", "wget", "-Y", "off", "-qO-", `http://${address}/cgi-bin/count`];
      const answer = await cluster.node.run(request).catch(String);
      if (answer === "0\n") names.push(name);
    }
    return names;
  };
  await expect.poll(answering).toEqual(["blog", "shop", "wiki"]);

  revise("kinds/web-app.ts", "ports: [{", 'env: withVariable("PGSSLMODE", "require", spec.env), ports: [{');
  const refusals: boolean[] = [];
  for (const step of firstBlockOf(readme, "console").split(/^\$ /m).slice(1)) {
    const [command = "", ...printed] = step.replaceAll("\\\n", "").split("\n");
    const { isRefused, output } = await run(command);
    expect.soft(isShown(printed.join("\n"), output), output).toBe(true);
    refusals.push(isRefused);
    if (!isRefused) continue;
    const status = async () => (await run("slipway kinds status WebApp --env production")).output;
    await expect.poll(status, { interval: 5_000 }).toContain("works again");
  }
  expect(refusals).toEqual([true, false]);
  await expect.poll(answering).toEqual(["blog", "shop", "wiki"]);
  const changed = "-ojsonpath={.items[?(@.metadata.generation>1)].metadata.name}";
  expect(await cluster.run(["get", "cronjobs,deployments,statefulsets", "-A", changed])).toBe("blog");

  folder.write("web-app.ts", firstBlockOf(readme, "ts"));
  await pass(`slipway apply web-app.ts --context ${context} --set readme --yes`);
  const metadata = { namespace: "sales", name: "prices" };
  await create({ apiVersion: "acme.example/v1", kind: "WebApp", metadata, spec: { image: images.web } });
  await awaitReady("webapps.acme.example");
});
