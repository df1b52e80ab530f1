import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, type TestContext } from "vitest";
import { images, ProgramFailedError, runProgram } from "../../testbed/src/index.ts";
import { type KindFolder, kindFolder } from "../support/kind-folder.ts";
import { namedContext, openCluster, type PodCluster } from "./cluster.ts";

const bin = resolve(import.meta.dirname, "../../packages/cli/dist/bin.js");
const WAIT = "--timeout=300s";

interface Outcome {
  readonly code: number | null;
  readonly output: string;
}

export function expectSuccess({ code, output }: Outcome): void {
  expect(code, output).toBe(0);
}

/**
 * Gives a file a cluster with the packed controller in pods. The result opens a scene for one test, whose module is a file
 * in `kinds/` that defines the kind `App` in `pods.example/v1`, or a folder that also has the kinds that `App` nests.
 * Scenes share nothing, so their tests may be concurrent.
 */
export function usePods(open = openCluster): (test: TestContext, module: string) => Promise<Scene> {
  const folder = kindFolder();
  let cluster: PodCluster;
  beforeAll(async () => {
    cluster = await open();
    if (open === openCluster) await runSlipway(cluster, ["install", "--kinds", "--image", images.slipway, "--yes"]);
  });
  afterAll(async () => {
    await using opened = cluster;
    if (opened !== undefined && open === openCluster && namedContext !== undefined)
      await runSlipway(opened, ["uninstall", "--kinds", "--yes"]);
  });
  return async ({ onTestFinished, task }, module) => {
    const scene = new Scene(cluster, folder, module);
    await scene.kubectl("create", "namespace", scene.namespace);
    onTestFinished(async () => {
      if (task.result?.state === "fail") process.stderr.write(await scene.describe());
      await scene.remove();
    });
    return scene;
  };
}

function runSlipway({ kubeconfig }: PodCluster, args: readonly string[]): Promise<string> {
  return runProgram(process.execPath, [bin, ...args], { env: { KUBECONFIG: kubeconfig, NO_COLOR: "1" } });
}

/** One kind, with those that it nests, in an API group of its own, and a namespace for its instances. */
class Scene {
  readonly namespace = `pods-${randomUUID().slice(0, 8)}`;
  readonly #group = `${this.namespace}.example`;
  /** The kind's name for kubectl and for `slipway kinds`. */
  readonly kind = `apps.${this.#group}`;
  readonly #cluster: PodCluster;
  readonly #folder: KindFolder;
  readonly #module: string;

  constructor(cluster: PodCluster, folder: KindFolder, module: string) {
    this.#cluster = cluster;
    this.#folder = folder;
    const kinds = resolve(import.meta.dirname, "kinds");
    const files = module.endsWith(".ts")
      ? [module]
      : readdirSync(join(kinds, module)).map((file) => join(module, file));
    for (const file of files) {
      const source = readFileSync(join(kinds, file), "utf8");
      folder.write(join(this.namespace, file), source.replaceAll("pods.example", this.#group));
    }
    this.#module = join(folder.path, this.namespace, module);
  }

  /** Runs kubectl in the scene's namespace, and rejects if it fails. */
  kubectl(...args: string[]): Promise<string> {
    return this.#cluster.run(["--namespace", this.namespace, ...args]);
  }

  /** Runs the command and resolves even if it fails. Only then does the output include standard error. */
  async slipway(...args: string[]): Promise<Outcome> {
    try {
      return { code: 0, output: await runSlipway(this.#cluster, args) };
    } catch (error) {
      if (!(error instanceof ProgramFailedError)) throw error;
      return { code: error.exitCode, output: error.stdout + error.stderr };
    }
  }

  /** Publishes a revision of the kind with this configuration, and follows its rollout. */
  publish(config: object, ...flags: string[]): Promise<Outcome> {
    const file = this.#folder.write(`${this.namespace}/config.json`, JSON.stringify(config));
    return this.slipway("apply", this.#module, "--config", file, "--set", this.namespace, "--yes", ...flags);
  }

  /** Creates instances and waits until they are ready. */
  async order(names: readonly string[], spec: object = {}): Promise<void> {
    const items = names.map((name) => ({ apiVersion: `${this.#group}/v1`, kind: "App", metadata: { name }, spec }));
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    const file = this.#folder.write(`${this.namespace}/instances.json`, list);
    await this.kubectl("apply", "-f", file);
    await this.kubectl("wait", "--for=condition=Ready", WAIT, "-f", file);
  }

  /**
   * Starts a pod that calls port 80 of each Service twice a second, from its first answer on. Both functions of the result
   * give the answers by Service, with "down" for a request that has failed.
   */
  async call(services: readonly string[]) {
    const script = `ask() { timeout 5 wget -q -O - "http://$1/" 2>/dev/null; }
      for name; do until ask "$name" >/dev/null; do sleep 0.5; done; done
      for name; do while :; do echo "$name $(ask "$name" || echo down)"; touch "/tmp/$name"; sleep 0.5; done & done
      trap exit TERM; wait`;
    const probe = { exec: { command: ["ls", ...services.map((name) => `/tmp/${name}`)] }, periodSeconds: 2 };
    const patch = JSON.stringify([{ op: "add", path: "/spec/containers/0/startupProbe", value: probe }]);
    const options = [`--image=${images.web}`, "--override-type=json", `--overrides=${patch}`];
    await this.kubectl("run", "client", ...options, "--", "sh", "-c", script, "sh", ...services);
    await this.kubectl("wait", "--for=condition=Ready", WAIT, "pod/client");
    const read = async <Summary>(summarize: (answers: string[]) => Summary) => {
      const lines = (await this.kubectl("logs", "client")).split("\n");
      const answersOf = (name: string) =>
        lines.filter((line) => line.startsWith(`${name} `)).map((line) => line.slice(name.length + 1));
      return Object.fromEntries(services.map((name) => [name, summarize(answersOf(name))]));
    };
    return {
      latest: () => read((answers) => answers.at(-1)),
      /** Every different answer, in the order of first appearance. */
      seen: () => read((answers) => [...new Set(answers)]),
    };
  }

  /** What explains a failed test. */
  async describe(): Promise<string> {
    const log = ["logs", "-n", "slipway-kinds", "-l", "app=slipway-controller", "--tail=30"];
    const parts = [this.kubectl("get", "pods,events"), this.kubectl("get", this.kind), this.#cluster.run(log)];
    return (await Promise.all(parts.map((part) => part.catch(String)))).join("\n");
  }

  /** A cluster that outlives the test is left clean. The testbed's only needs the room, so nothing waits for it. */
  async remove(): Promise<void> {
    const flags = ["--ignore-not-found", namedContext === undefined ? "--wait=false" : WAIT];
    await this.kubectl("delete", "namespace", this.namespace, ...flags);
    if (namedContext === undefined) return;
    expectSuccess(await this.slipway("delete", "--set", this.namespace, "--yes"));
    const crds = (await this.kubectl("get", "crds", "-o=name")).split("\n");
    for (const crd of crds.filter((name) => name.endsWith(`.${this.#group}`)))
      await this.kubectl("delete", crd, ...flags);
  }
}
