import { mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { images, startRealCluster } from "../../testbed/src/index.ts";
import { startServing } from "../support/dev-run.ts";
import { firstBlockOf, isPrinted, runBlock } from "../support/guide-blocks.ts";
import { namedContext } from "./cluster.ts";

const repository = resolve(import.meta.dirname, "../..");
const tenants = { marketing: "blog", sales: "shop", support: "wiki" };

/** The names of revisions and pods follow from the build and from chance. */
const withoutHashes = (text: string) =>
  text.replaceAll(/\bwebapps-[0-9a-f]{10}\b/g, "REVISION").replaceAll(/\bblog-\w+-\w{5}\b/g, "POD");

// The run uses fixed names, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)("the README's run is what its module does on real pods", { timeout: 900_000 }, async () => {
  const readme = await readFile(join(repository, "README.md"), "utf8");
  const folder = await mkdtemp(join(tmpdir(), "slipway-readme-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await symlink(join(repository, "node_modules"), join(folder, "node_modules"));
  await using cluster = await startRealCluster({ pods: true });
  const flags = ["--port", "0", "--kubeconfig", cluster.kubeconfig];
  await using _controller = await startServing(folder, ["controller", ...flags], "Slipway controller");
  const slipway = `slipway() { KUBECONFIG='${cluster.kubeconfig}' node '${repository}/packages/cli/dist/bin.js' "$@"; }`;
  const run = (command: string) => runBlock(`${slipway}\n${command}`, folder);

  const module = firstBlockOf(readme, "ts");
  await writeFile(join(folder, "web-app.ts"), module);
  expect(await run("slipway apply web-app.ts --yes")).toMatchObject({ isRefused: false });
  for (const [namespace, name] of Object.entries(tenants)) {
    const [metadata, spec] = [{ namespace, name }, { image: images.web }];
    const input = JSON.stringify({ apiVersion: "acme.example/v1", kind: "WebApp", metadata, spec });
    await cluster.run(["create", "namespace", namespace]);
    await cluster.run(["create", "-f", "-"], { input });
  }
  await cluster.run(["wait", "--for=condition=Ready", "--timeout=300s", "-A", "--all", "webapps"]);
  const running = () => cluster.run(["get", "pods", "-A", "-lapp", "--field-selector=status.phase=Running", "-oname"]);
  const pods = await running();

  const mistake = 'name: "web", image, envFrom: [{ secretRef: { name: "tracing" } }]';
  await writeFile(join(folder, "web-app.ts"), module.replace('name: "web", image', mistake));
  const refusals: boolean[] = [];
  for (const step of firstBlockOf(readme, "console").split(/^\$ /m).slice(1)) {
    const [command = "", ...printed] = step.replaceAll("\\\n", "").split("\n");
    const { isRefused, output } = await run(command);
    expect.soft(isPrinted(withoutHashes(printed.join("\n")), withoutHashes(output)), output).toBe(true);
    refusals.push(isRefused);
  }
  expect(refusals).toEqual([false, true, false]);
  expect(await running()).toBe(pods);
  const changed = await cluster.run([
    "get",
    "deployments",
    "-A",
    "-ojsonpath={.items[?(@.metadata.generation>1)].metadata.name}",
  ]);
  expect(changed).toBe("blog");
});
