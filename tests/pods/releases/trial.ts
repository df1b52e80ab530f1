import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { vi } from "vitest";
import { images, ProgramFailedError, runProgram } from "../../../testbed/src/index.ts";
import type { PodCluster } from "../cluster.ts";
import { isServed, LedgerSite, migrate } from "../ledger-site.ts";
import type { Change, Edit } from "./changes.ts";

const repository = resolve(import.meta.dirname, "../../..");
export const bin = join(repository, "packages/cli/dist/bin.js");
const pauseSeconds = 3;

interface TrialOptions {
  readonly cluster: PodCluster;
  /** Where the project is written. It must find the repository's packages. */
  readonly folder: string;
  /** Whether each Site has a `verifyPath` that uses its database, and the first stage is watched. */
  readonly hasSettings: boolean;
  readonly deadlineSeconds: number;
}

export interface Outcome {
  /** Of `slipway apply`. */
  readonly code: number | null;
  readonly output: string;
  readonly tenants: readonly {
    readonly sent: number;
    readonly failed: number;
    readonly lost: number;
    readonly isHarmed: boolean;
    readonly hasMoved: boolean;
  }[];
}

/** A copy of the starter, set up for its first change, with three Sites in three stages. Each trial has its own API group and namespaces. */
export class Trial {
  readonly #id: string;
  readonly #change: Change;
  readonly #options: TrialOptions;
  readonly #project: string;
  readonly #sites: readonly LedgerSite[];

  constructor(id: string, change: Change, options: TrialOptions) {
    this.#id = id;
    this.#change = change;
    this.#options = options;
    this.#project = join(options.folder, id, "platform");
    this.#sites = ["a", "b", "c"].map((tenant) => new LedgerSite(options.cluster, `${id}-${tenant}`));
  }

  async setUp(): Promise<void> {
    const { settings } = this.#change;
    await this.#writeProject();
    if (settings) await this.#setSettings(settings[0]);
    await this.#publish();
    await Promise.all(this.#sites.map((site) => this.#order(site)));
  }

  /** Each change is made on top of the earlier ones. */
  async release({ edits = [], removes, flags = [], settings }: Change): Promise<Outcome> {
    const judges = await Promise.all(this.#sites.map((site) => this.#watch(site)));

    for (const edit of edits) this.#edit(edit);
    if (removes) rmSync(join(this.#project, removes));
    if (settings) await this.#setSettings(settings[1]);
    const applied = await this.#publish(...flags).then((output) => ({ code: 0, output }), asRefusal);
    return { ...applied, tenants: await Promise.all(judges.map((judge) => judge())) };
  }

  /** Publishes the first code again. Returns whether all tenants are served after that, so that they can try another change. */
  async revert(): Promise<boolean> {
    await this.#writeProject();
    const isReverted = await this.#publish().then(
      () => true,
      (error) => !asRefusal(error),
    );
    if (!isReverted) return false;
    const judges = await Promise.all(this.#sites.map((site) => this.#watch(site)));
    return (await Promise.all(judges.map((judge) => judge()))).every(({ isHarmed }) => !isHarmed);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const objects = this.#sites.flatMap(({ id, namespace }) => [`pod/${id}`, `namespace/${namespace}`]);
    await this.#options.cluster.run(["delete", "--ignore-not-found", "--wait=false", ...objects]);
  }

  async #writeProject(): Promise<void> {
    const { cluster, hasSettings, deadlineSeconds } = this.#options;
    const { isSlow, before = [], spec = {} } = this.#change;
    for (const part of ["platform/kinds", "platform/environments", "charts/memcached"])
      cpSync(join(repository, "packages/cli/examples", part), join(this.#project, "..", part), { recursive: true });
    const kinds = join(this.#project, "kinds");
    rmSync(join(kinds, "cloudnative-pg.ts"));
    for (const unused of ["database-cluster", ...("cache" in spec ? [] : ["cache"])]) {
      rmSync(join(kinds, `${unused}.ts`));
      // The controller would keep asking whether the cluster serves it.
      this.#edit(["kinds/site.ts", `"${unused.replace("-", "")}s.platform.example",`, ""]);
    }
    const times = `minReadySeconds: ${isSlow ? 30 : 3}, progressDeadlineSeconds: ${deadlineSeconds}`;
    for (const file of readdirSync(kinds, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith(".ts"),
    )) {
      const source = readFileSync(join(kinds, file), "utf8")
        .replaceAll("platform.example", `${this.#id}.example`)
        .replace("minReadySeconds: 30", times)
        .replaceAll(/cpu: "(?:20|50|100)m"/g, 'cpu: "10m"'); // so that all trials fit on a small node
      writeFileSync(join(kinds, file), source);
    }
    const stages = this.#sites.map(({ namespace }, index) => ({
      namespaceSelector: `kubernetes.io/metadata.name=${namespace}`,
      ...(hasSettings && index === 0 && { waitSeconds: isSlow ? 180 : 5 }),
    }));
    this.#edit(["kinds/site.ts", "rollout: {", `rollout: { stages: ${JSON.stringify(stages)},`]);
    const config = "environments/production.yaml";
    this.#edit([config, "databaseMemory: 1Gi", "databaseMemory: 320Mi"]);
    for (const edit of before) this.#edit(edit);
    const context = (await cluster.run(["config", "current-context"])).trim();
    const environments = { production: { context, set: this.#id, namespace: "default", config } };
    writeFileSync(join(this.#project, "package.json"), JSON.stringify({ type: "module", slipway: { environments } }));
  }

  #edit([file, from, to]: Edit): void {
    const source = readFileSync(join(this.#project, file), "utf8");
    if (!source.includes(from)) throw new Error(`${this.#id}: ${file} does not contain ${from}`);
    writeFileSync(
      join(this.#project, file),
      source.replace(from, () => to),
    );
  }

  #publish(...flags: string[]): Promise<string> {
    const args = [bin, "apply", "kinds", "--env=production", "--yes", "--timeout=1200", ...flags];
    return runProgram(process.execPath, args, {
      cwd: this.#project,
      env: { KUBECONFIG: this.#options.cluster.kubeconfig, NO_COLOR: "1" },
    });
  }

  #apply(...items: object[]): Promise<string> {
    const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    return this.#options.cluster.run(["apply", "--server-side", "--validate=false", "-f", "-"], { input });
  }

  #setSettings(data: object): Promise<string> {
    return this.#apply({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace: "default", name: "settings" },
      data,
    });
  }

  async #order(site: LedgerSite): Promise<void> {
    const { namespace, name } = site;
    const spec = {
      image: images.ledger,
      migrate,
      host: `${site.id}.example.com`,
      restricted: true,
      replicas: site === this.#sites.at(-1) ? 2 : 1,
      ...(this.#options.hasSettings && { verifyPath: "/cgi-bin/count" }),
      ...this.#change.spec,
    };
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    await this.#apply(
      { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
      { apiVersion: `${this.#id}.example/v1`, kind: "Site", metadata: { namespace, name }, spec },
    );
    await site.kubectl("wait", "--for=condition=Ready", "--timeout=600s", `sites.${this.#id}.example/${name}`);
    await site.startClient(spec.host, pauseSeconds);
    await until(async () => (await site.acknowledged()).length > 0);
  }

  /**
   * Returns a function that judges a tenant once the release has ended. A lost row is harm, and so is a failed request. A Database
   * is down while it restarts, so after a restart only the requests count that follow the release.
   */
  async #watch(site: LedgerSite): Promise<() => Promise<Outcome["tenants"][number]>> {
    const server = `pod/${site.name}-db-0`;
    const [start, uid] = [(await site.requests()).length, await site.field(server, ".metadata.uid")];
    const tree = ["sites", "webapps", "databases"].map((plural) => `${plural}.${this.#id}.example`).join();
    const readRevisions = () => site.field(tree, ".items[*].status.revision");
    const revisions = await readRevisions();
    return async () => {
      const end = (await site.requests()).length;
      await until(async () => (await site.requests()).length >= end + (this.#change.isSlow ? 30 : 4));
      const requests = await site.requests();
      const failedFrom = (index: number): number =>
        requests.slice(index).filter(({ answer }) => !isServed(answer)).length;
      // Rows that cannot be read count as lost.
      const table = await site
        .kubectl("exec", server, "--", "psql", "-U", "app", "-XAtc", "table public.rows")
        .catch(() => "");
      const rows = new Set(table.split("\n"));
      const lost = requests.filter(({ row, answer }) => isServed(answer) && !rows.has(row)).length;
      const hasRestarted = (await site.field(server, ".metadata.uid").catch(() => "")) !== uid;
      return {
        sent: requests.length - start,
        failed: failedFrom(start),
        lost,
        isHarmed: lost + failedFrom(hasRestarted ? end : start) > 0,
        hasMoved: (await readRevisions()) !== revisions,
      };
    };
  }
}

function until(isDone: () => Promise<boolean>): Promise<boolean> {
  return vi.waitUntil(isDone, { interval: 5_000, timeout: 600_000 });
}

function asRefusal(error: unknown): Omit<Outcome, "tenants"> {
  if (!(error instanceof ProgramFailedError)) throw error;
  return { code: error.exitCode, output: error.stdout + error.stderr };
}
