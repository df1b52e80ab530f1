/** A project whose environments are in several clusters, and the releases that every kind of cluster has to take. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type CliHost, main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { conditionOf, type JsonObject, type KubeClient, objectsAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { streams } from "../support/dev-run.ts";
import type { KindFolder } from "../support/kind-folder.ts";

export const command = resolve(import.meta.dirname, "../../packages/cli/dist/bin.js");

interface Release {
  readonly image: string;
  /** The instance whose pods crash. */
  readonly breaks?: string;
  /** The only instance that gets the image. */
  readonly only?: string;
}

export class Fleet {
  readonly folder: KindFolder;
  /** The kubeconfig of each cluster, by its environment. */
  readonly #kubeconfigs: Readonly<Record<string, string>>;
  readonly names: readonly string[];

  constructor(folder: KindFolder, kubeconfigs: Readonly<Record<string, string>>) {
    this.folder = folder;
    this.#kubeconfigs = kubeconfigs;
    this.names = Object.keys(kubeconfigs);
    const entries = (list: string, name: string) =>
      parse(readFileSync(kubeconfigs[name] ?? "", "utf8"))[list].slice(0, 1);
    const merged = (list: string) =>
      this.names.flatMap((name) => entries(list, name).map((each: JsonObject) => ({ ...each, name })));
    const contexts = [...this.names, "alias"].map((name) => {
      const target = name === "alias" ? this.names[0] : name;
      return { name, context: { cluster: target, user: target } };
    });
    folder.write("kubeconfig", JSON.stringify({ clusters: merged("clusters"), users: merged("users"), contexts }));
  }

  /** Writes a project with an environment for each cluster. Its set has the project's name. */
  project(name: string, environment: (name: string) => JsonObject, more: JsonObject = {}) {
    const environments = Object.fromEntries(
      this.names.map((each) => [each, { context: each, set: name, ...environment(each) }]),
    );
    const write = (path: string, text: string) => this.folder.write(join(name, path), text);
    write("package.json", JSON.stringify({ type: "module", slipway: { environments: { ...environments, ...more } } }));
    const cwd = join(this.folder.path, name);
    /** @param onProgress gets what is written to stderr, and a way to press Ctrl-C */
    const run = async (
      line: string,
      changes: Partial<CliHost> = {},
      onProgress?: (text: string, interrupt: () => void) => void,
    ) => {
      const { host, stdout, stderr, interrupt } = streams(cwd);
      const list = line.includes("--env") ? [] : ["--env", this.names.join(",")];
      const code = await main([...line.split(" "), ...list], {
        ...host,
        env: { ...process.env, KUBECONFIG: join(this.folder.path, "kubeconfig") },
        stderr: {
          write(text) {
            host.stderr.write(text);
            onProgress?.(text, () => interrupt.abort());
          },
        },
        async runSelf(args, env) {
          const child = spawnSync(process.execPath, [command, ...args], { cwd, env: { ...process.env, ...env } });
          return { exitCode: child.status ?? 1, stdout: `${child.stdout}`, stderr: `${child.stderr}` };
        },
        ...changes,
      });
      return { code, stdout: stdout(), output: stdout() + stderr() };
    };
    const expectRun = async (line: string, code: number) => {
      const result = await run(line);
      expect(result.code, result.output).toBe(code);
      return result;
    };
    return { write, run, ok: (line: string) => expectRun(line, 0), fails: (line: string) => expectRun(line, 1) };
  }

  async at<Value>(name: string, work: (client: KubeClient) => Promise<Value>): Promise<Value> {
    await using client = await connect({ kubeconfig: this.#kubeconfigs[name], env: {} });
    return await work(client);
  }

  put(name: string, object: JsonObject) {
    return this.at(name, (client) => client.apply(object as never, { fieldManager: "test", force: true }));
  }

  /** A kind with one Deployment and a stage for important tenants. Each cluster has an instance with its own name. */
  async platform(kind: string) {
    const name = kind.toLowerCase();
    const project = this.project(name, (each) => ({ input: "kind.ts", config: `${each}.yaml` }));
    for (const each of this.names) project.write(`${each}.yaml`, `domain: ${each}.example`);
    const release = ({ image, breaks = "", only = "" }: Release) =>
      this.folder.kind(
        join(name, "kind.ts"),
        `kind: "${kind}", creates: ["deployments.apps"], config: { type: "object", properties: { domain: { type: "string" } } },
        rollout: { minReadySeconds: 0, stages: [{ namespaceSelector: "tier!=vip" }, { approval: true }] },
        render(chart, { name, config }) {
          const labels = { app: "${name}-" + name };
          const annotations = name === "${breaks}" ? { "slipway/failure": "CrashLoopBackOff" } : {};
          const containers = [{ name: "web", image: ["", name].includes("${only}") ? "${image}" : "web:1", args: [config.domain] }];
          const spec = { progressDeadlineSeconds: name === "${breaks}" ? 2 : 600, selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec: { containers } } };
          new ApiObject(chart, "web", { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: labels.app }, spec });
        }`,
      );
    const order = async (cluster: string, instance: string, namespace = "default") => {
      await this.put(cluster, {
        apiVersion: "acme.example/v1",
        kind,
        metadata: { name: instance, namespace },
        spec: {},
      });
      const ref = { group: "acme.example", version: "v1", kind, namespace, name: instance };
      const isReady = async (client: KubeClient) => conditionOf(await client.get(ref), "Ready")?.status;
      await expect.poll(() => this.at(cluster, isReady), { timeout: 120_000, interval: 200 }).toBe("True");
    };
    const container = async (cluster: string, instance = cluster, namespace = "default") => {
      const ref = { group: "apps", version: "v1", kind: "Deployment", namespace, name: `${name}-${instance}` };
      return objectsAt(
        await this.at(cluster, (client) => client.get(ref)),
        "spec",
        "template",
        "spec",
        "containers",
      )[0];
    };
    const images = (names = this.names) =>
      Promise.all(names.map(async (each) => textAt(await container(each), "image")));
    release({ image: "web:1" });
    await project.ok("apply --yes");
    await Promise.all(this.names.map((each) => order(each, each)));
    return { ...project, release, order, container, images };
  }
}

export const vip = { apiVersion: "v1", kind: "Namespace", metadata: { name: "bank", labels: { tier: "vip" } } };

export function describeReleases(fleetOf: () => Fleet): void {
  const states = (stdout: string) => JSON.parse(stdout).environments.map(({ state }: JsonObject) => state);

  test("a good release waits at an approval, goes on after Ctrl-C, and gives each cluster its own config", {
    tags: "release",
  }, async () => {
    const fleet = fleetOf();
    const { names } = fleet;
    const [first = "", second = "", ...rest] = names;
    const { release, order, ok, run, images, container } = await fleet.platform("Shop");
    await fleet.put(first, vip);
    await order(first, "vault", "bank");
    release({ image: "web:2" });

    const plan = (await ok("plan --out plan.json")).stdout;
    expect(plan.match(/image: "web:1" → "web:2"/g)).toHaveLength(1);
    expect(plan.split("\n").filter((line) => line !== "" && !line.startsWith("["))).toEqual([]);

    const waiting = await ok("apply --plan plan.json --yes -o json");
    expect(JSON.parse(waiting.stdout).remaining).toEqual([second, ...rest]);
    expect(states(waiting.stdout)).toEqual(names.map((_, index) => (index === 0 ? "waiting" : "remaining")));
    expect(await images()).toEqual(names.map((each) => (each === first ? "web:2" : "web:1")));
    expect((await ok("status")).stdout).toMatch(new RegExp(`${first} .* Shop waits for approval\n${second} .* lags`));

    await ok("kinds approve Shop");
    const interrupted = await run("apply --plan plan.json --yes", {}, (text, interrupt) => {
      if (text.startsWith(`[${second}] 0 created, 1 changed`)) interrupt();
    });
    expect(interrupted.code, interrupted.output).toBe(130);
    expect(await images(rest)).toEqual(rest.map(() => "web:1"));

    await ok("apply --plan plan.json --yes");
    expect(await images()).toEqual(names.map(() => "web:2"));
    for (const each of names) expect((await container(each))?.args).toEqual([`${each}.example`]);
    expect((await ok("kinds status")).stdout.match(/Shop +Complete .* current/g)).toHaveLength(names.length);
    await ok("apply --plan plan.json --yes");
  });

  test("a bad release stops in the cluster that feels it, and goes no further once it is undone", {
    tags: "ci",
  }, async () => {
    const fleet = fleetOf();
    const { names } = fleet;
    const [first = "", second = "", ...rest] = names;
    const { release, ok, fails, images } = await fleet.platform("Blog");
    release({ image: "web:2", breaks: second });
    const failed = await fails("apply --yes -o json");
    expect(states(failed.stdout)).toEqual(["proved", "failed", ...rest.map(() => "remaining")]);
    expect(await images()).toEqual(["web:2", "web:2", ...rest.map(() => "web:1")]);

    await ok(`kinds undo Blog --env ${first}`);
    expect((await fails("apply --yes")).output).toContain(`the plan is refused in ${first}`);
    await ok("kinds undo Blog");
    expect(await images()).toEqual(names.map(() => "web:1"));
    expect((await ok("kinds undo Blog")).stdout.match(/so nothing changes/g)).toHaveLength(names.length);

    await ok("rollback --yes");
    expect((await ok("rollback --yes")).output.match(/stays as it is/g)).toHaveLength(names.length);
    expect(await images()).toEqual(names.map(() => "web:1"));
  });
}
