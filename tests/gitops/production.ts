import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { conditionOf, textAt } from "@slipway/objects";
import { expect } from "vitest";
import { type RealCluster, runProgram, serveGit, startRealCluster } from "../../testbed/src/index.ts";
import type { Live } from "../kinds/support/live.ts";
import { attachSlipway } from "../support/attach-slipway.ts";
import { Repository } from "./repository.ts";
import type { Folder, Tool, Verdict } from "./tool.ts";

export const patience = { timeout: 600_000, interval: 2_000 };

/** A real control plane with simulated pods, Slipway's controller under its own account, a GitOps tool and a Git server. */
export class Production {
  readonly cluster: RealCluster;
  readonly repository: Repository;
  readonly #tool: Tool;
  readonly #home: string;

  private constructor(cluster: RealCluster, repository: Repository, tool: Tool, home: string) {
    this.cluster = cluster;
    this.repository = repository;
    this.#tool = tool;
    this.#home = home;
  }

  /** @param toClose Gets all that is started, to be disposed of from its end. */
  static async start(tool: Tool, toClose: AsyncDisposable[]): Promise<Production> {
    const home = await mkdtemp(join(tmpdir(), "slipway-gitops-"));
    toClose.push({ [Symbol.asyncDispose]: () => rm(home, { recursive: true }) });
    const cluster = await startRealCluster();
    toClose.push(cluster);
    const { kubeconfig } = cluster;
    await cluster.run([
      "config",
      "rename-context",
      (await cluster.run(["config", "current-context"])).trim(),
      "production",
    ]);

    await attachSlipway(cluster, toClose);
    await runProgram("git", ["init", "--bare", "--initial-branch=main", join(home, "platform.git")]);
    const git = await serveGit(home);
    toClose.push(git, await tool.attach(cluster));
    return new Production(cluster, new Repository(home, git.url, kubeconfig, tool.otherSection), tool, home);
  }

  notify(): Promise<unknown> {
    return this.#tool.notify(this.cluster, this.repository);
  }

  async list(resources: string, ...flags: string[]): Promise<Live[]> {
    return JSON.parse(await this.cluster.run(["get", resources, "--all-namespaces", "-o=json", ...flags])).items;
  }

  async get(object: string, namespace = "default"): Promise<Live | undefined> {
    const text = await this.cluster.run(["get", object, "--namespace", namespace, "--ignore-not-found", "-o=json"]);
    return text === "" ? undefined : JSON.parse(text);
  }

  definition(plural: string): Promise<Live | undefined> {
    return this.get(`kinddefinition/${plural}.platform.example`);
  }

  /** Waits for a definition's reason, or for that of the gate at which it is Ready. */
  async reach(plural: string, reason: string): Promise<string> {
    let message = "";
    const look = async () => {
      const found = await this.definition(plural);
      const ready = conditionOf(found, "Ready");
      message = textAt(ready, "message");
      const isCurrent = found?.status?.observedGeneration === found?.metadata.generation;
      const gate = ready?.status === "True" ? found?.status?.rollout?.gate : undefined;
      return { reason: isCurrent && (gate ?? ready)?.reason, message };
    };
    await expect.poll(look, patience).toEqual({ reason, message: expect.any(String) });
    return message;
  }

  /** Waits until the tool says this of a folder at the last commit, and returns its message. */
  async shows(folder: Folder, state: Verdict["state"], says = /^/): Promise<string> {
    const commit = await this.repository.head();
    let message = "";
    const look = async () => {
      const verdict = await this.#tool.verdict(this.cluster, folder);
      message = verdict.message;
      return verdict;
    };
    await this.notify();
    await expect.poll(look, patience).toEqual({ commit, state, message: expect.stringMatching(says) });
    return message;
  }

  /** Waits until the tool has applied the last commit's definitions, whatever it says of their health. */
  async hasKinds(): Promise<void> {
    const digestsIn = (text: string) => (text.match(/"digest":"\w+"/g) ?? []).sort();
    const wanted = digestsIn(await this.repository.run("grep -rh 'slipway/release:' clusters/production/kinds"));
    const look = async () =>
      digestsIn(await this.cluster.run(["get", "kinddefinitions", "-o=jsonpath={..annotations.slipway/release}"]));
    await this.notify();
    await expect.poll(look, patience).toEqual(wanted);
  }

  /** Changes a field that Git has, and waits until the tool has applied the object again. */
  async heal(folder: Folder, object: string, namespace: string, drift: object): Promise<void> {
    const before = await this.get(object, namespace);
    await this.cluster.run(["patch", object, "-n", namespace, "--type=merge", "-p", JSON.stringify({ spec: drift })]);
    await this.#tool.resync(this.cluster, folder);
    await expect
      .poll(() => this.get(object, namespace), patience)
      .toMatchObject({
        metadata: { generation: (before?.metadata.generation ?? 0) + 2 },
        spec: before?.spec,
      });
  }

  /** Writes the guide's kubeconfig for pull requests, and resolves to the environment of a terminal that has only that. */
  async logInForPullRequests(): Promise<Record<string, string>> {
    await this.repository.follow("~/pull-requests.kubeconfig");
    return { KUBECONFIG: join(this.#home, "pull-requests.kubeconfig") };
  }
}
