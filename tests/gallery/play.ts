/** Plays failures in one cluster, and compares what a user then sees with a file for each. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { publishKind, whenServed } from "@slipway/kinds/publish";
import { conditionOf, formatYamlStream, type JsonObject, textAt } from "@slipway/objects";
import { afterAll, expect, test, vi } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { type Code, moduleOf } from "./modules.ts";
import { excerptOfDescription, excerptOfRun, stable } from "./stable-text.ts";

export interface Scene {
  /** No two scenes may have the same kind. It also names the scene's namespace. */
  readonly kind: string;
  play(stage: Stage): Promise<unknown>;
}

export type Stage = Awaited<ReturnType<typeof openStage>>;

const folder = kindFolder();
const cluster = await startTestCluster({ definitions: [folder.kind("thing.ts", "")] });
const { client } = cluster;
cluster.clock.set(new Date());
cluster.clock.run();
const server = await serve(cluster.server.handle);
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
});

/** Makes a test of each scene, whose file is `NAME.txt` in the folder `entries`. */
export function playScenes(scenes: Readonly<Record<string, Scene>>, entries: string): void {
  test.concurrent.for(Object.entries(scenes))("%s", async ([name, scene], { expect }) => {
    const shown: string[] = [];
    await scene.play(await openStage(scene.kind, shown));
    await expect(stable(shown.join("\n"))).toMatchFileSnapshot(join(entries, `${name}.txt`));
  });
}

async function openStage(kind: string, shown: string[]) {
  const type = kind.toLowerCase();
  const namespace = `${type}-team`;
  const env = { KUBECONFIG: server.kubeconfig };
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const write = (name: string, text: string): string => folder.write(join(type, name), text);
  const instance = (spec: JsonObject, name: string) => ({
    apiVersion: "acme.example/v1",
    kind,
    metadata: { name, namespace },
    spec,
  });
  const slipway = async (line: string, exitCode: number) => {
    const { host, stdout, stderr } = streams(join(folder.path, type));
    expect(await main(line.split(" "), { ...host, env }), stdout() + stderr()).toBe(exitCode);
    return { stdout: stdout(), stderr: stderr() };
  };
  const kubectl = async (line: string): Promise<string> =>
    (await promisify(execFile)("kubectl", line.split(" "), { env: { ...process.env, ...env, HOME: folder.path } }))
      .stdout;
  const describe = async (words: string): Promise<void> => {
    shown.push(`$ kubectl describe ${words}\n${excerptOfDescription(await kubectl(`describe ${words}`))}`);
  };
  /** Returns the name of the file. */
  const writeModule = (code: Code, name = kind): string => {
    write(`${name.toLowerCase()}.ts`, moduleOf(name, code));
    return `${name.toLowerCase()}.ts`;
  };
  return {
    type,
    namespace,
    write,
    writeModule,
    /** Writes `shop.yaml`. */
    writeInstance: (spec: JsonObject = {}, name = "shop") =>
      write("shop.yaml", formatYamlStream([instance(spec, name)])),
    /** Runs kubectl in the scene's namespace, without showing it. */
    kubectl: (line: string) => kubectl(`-n ${namespace} ${line}`),
    /** Publishes a kind without the plan and the trial renders of `slipway apply`, which would take most of the time. */
    async publish(code: Code, name = kind): Promise<void> {
      const built = await buildKind(join(folder.path, type, writeModule(code, name)));
      await publishKind(built, client);
      await whenServed(built.definition.metadata.name ?? "", client, AbortSignal.timeout(120_000));
    },
    order: (spec: JsonObject = {}, name = "shop") => client.apply(instance(spec, name), { fieldManager: "tenant" }),
    /** Waits until the message of an instance has this text. */
    async until(text: string | RegExp = "All children are ready", name = "shop"): Promise<void> {
      const ref = { group: "acme.example", version: "v1", kind, namespace, name };
      await vi.waitFor(
        async () => expect(textAt(conditionOf(await client.get(ref), "Ready"), "message")).toMatch(text),
        { timeout: 60_000, interval: 200 },
      );
    },
    /** Runs a command, and adds its output to the entry. */
    async show(line: string, exitCode = 1): Promise<void> {
      shown.push(`$ slipway ${line}\n${excerptOfRun(await slipway(line, exitCode))}`);
    },
    describeInstance: (name = "shop") => describe(`${type} ${name} -n ${namespace}`),
    describeKind: () => describe(`kinddefinition ${type}s.acme.example`),
  };
}
