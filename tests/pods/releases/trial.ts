import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { vi } from "vitest";
import { ProgramFailedError, prometheusAddress, type RealNode, runProgram } from "../../../testbed/src/index.ts";
import type { PodCluster } from "../cluster.ts";
import { LedgerSite, migrate } from "../ledger-site.ts";
import type { Change } from "./changes.ts";
import { config, type Edit, postgres } from "./edits.ts";
import type { Tenant } from "./tenants.ts";
import { outageSecondsOf, Visitor } from "./visitor.ts";

const repository = resolve(import.meta.dirname, "../../..");
export const bin = join(repository, "packages/cli/dist/bin.js");

/** A Database is down while it restarts. An outage of up to this length is put down to that. */
const restartSeconds = 30;
/** How long after the end of `apply` a tenant is given up. */
const patienceMs = 120_000;

export interface TrialOptions {
  readonly cluster: PodCluster & { readonly node: RealNode };
  /** Where the project is written. It must find the repository's packages. */
  readonly folder: string;
  readonly tenants: readonly Tenant[];
  /** Whether each Site has a `verifyPath` that uses its database. */
  readonly hasVerifyPath: boolean;
  readonly hasPrometheus?: boolean;
  /** They replace the starter's own. `waitSeconds` is that of the first stage. */
  readonly timings?: Readonly<Record<"minReadySeconds" | "deadlineSeconds" | "waitSeconds", number>>;
}

export interface TenantOutcome {
  readonly name: string;
  readonly sent: number;
  readonly failed: number;
  /** Rows that cannot be read count as lost. */
  readonly lost: number;
  readonly isReadable: boolean;
  /** It is infinite if the tenant was not served again. */
  readonly outageSeconds: number;
  readonly isHarmed: boolean;
  readonly hasMoved: boolean;
}

export interface Outcome {
  /** Of `slipway apply`. */
  readonly code: number | null;
  readonly output: string;
  readonly tenants: readonly TenantOutcome[];
}

type VisitedSite = { readonly tenant: Tenant; readonly site: LedgerSite; readonly visitor: Visitor };

/** A copy of the starter, set up for its first change, with Sites in three stages. Each trial has its own API group and namespaces. */
export class Trial {
  readonly #id: string;
  readonly #change: Change;
  readonly #options: TrialOptions;
  readonly #project: string;
  readonly #sites: readonly VisitedSite[];

  constructor(id: string, change: Change, options: TrialOptions) {
    this.#id = id;
    this.#change = change;
    this.#options = options;
    this.#project = join(options.folder, id, "platform");
    this.#sites = options.tenants.map((tenant) => {
      const site = new LedgerSite(options.cluster, `${id}-${tenant.name}`);
      return { tenant, site, visitor: new Visitor(options.cluster.node.ingressSocket, `${site.id}.example.com`) };
    });
  }

  async setUp(): Promise<void> {
    const { settings } = this.#change;
    await this.#writeProject();
    if (settings) await this.#setSettings(settings[0]);
    await this.#publish();
    await Promise.all(this.#sites.map((site) => this.#order(site)));
  }

  /** Each change is made on top of the earlier ones. */
  async release({ edits = [], removes, flags = [], settings, hostPrefix }: Change): Promise<Outcome> {
    const judges = await Promise.all(this.#sites.map((site) => this.#watch(site)));

    for (const { visitor } of this.#sites) visitor.nextHost = hostPrefix && hostPrefix + visitor.host;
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

  /** Runs the undo that a stopped release has offered, and reads the tenants' rows again. */
  async undo({ output }: Outcome): Promise<Outcome> {
    const judges = await Promise.all(this.#sites.map((site) => this.#watch(site)));
    const [, kind = ""] = /slipway kinds undo (\S+)/.exec(output) ?? [];
    const undone = await this.#slipway("kinds", "undo", kind).then((text) => ({ code: 0, output: text }), asRefusal);
    return { ...undone, tenants: await Promise.all(judges.map((judge) => judge())) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { visitor } of this.#sites) visitor.stop();
    const objects = this.#sites.map(({ site }) => `namespace/${site.namespace}`);
    await this.#options.cluster.run(["delete", "--ignore-not-found", "--wait=false", ...objects]);
  }

  async #writeProject(): Promise<void> {
    const { cluster, tenants, hasPrometheus, timings } = this.#options;
    const { before = [], spec } = this.#change;
    const hasCache = tenants.some((tenant) => "cache" in { ...tenant.spec, ...spec });
    for (const part of ["platform/kinds", "platform/environments", "charts/memcached"])
      cpSync(join(repository, "packages/cli/examples", part), join(this.#project, "..", part), { recursive: true });
    const kinds = join(this.#project, "kinds");
    rmSync(join(kinds, "cloudnative-pg.ts"));
    for (const unused of ["database-cluster", ...(hasCache ? [] : ["cache"])]) rmSync(join(kinds, `${unused}.ts`));
    // The controller would keep asking whether the cluster serves them.
    this.#edit(["kinds/site.ts", "creates: [Cache, DatabaseCluster,", hasCache ? "creates: [Cache," : "creates: ["]);
    const times =
      timings && `minReadySeconds: ${timings.minReadySeconds}, progressDeadlineSeconds: ${timings.deadlineSeconds}`;
    for (const file of readdirSync(kinds, { recursive: true, encoding: "utf8" }).filter((name) =>
      name.endsWith(".ts"),
    )) {
      const source = readFileSync(join(kinds, file), "utf8")
        .replaceAll("platform.example", `${this.#id}.example`)
        .replace("minReadySeconds: 30", (own) => times ?? own)
        .replaceAll(/cpu: "(?:20|50|100)m"/g, 'cpu: "5m"'); // so that all trials fit on a small node
      writeFileSync(join(kinds, file), source);
    }
    // A probe that starts a process in each container would take more CPU than all the rest.
    this.#edit([postgres, 'exec: { command: isUp.split(" ") }', "tcpSocket: { port: 5432 }"]);
    const stages = [1, 2, 3].map((stage) => ({
      namespaceSelector: `stage=${stage}`,
      waitSeconds: (stage === 1 && timings?.waitSeconds) || undefined,
    }));
    this.#edit(["kinds/site.ts", "rollout: {", `rollout: { stages: ${JSON.stringify(stages)},`]);
    if (hasPrometheus) this.#edit([config, "# prometheus:", `prometheus: { url: "http://${prometheusAddress}" } #`]);
    this.#edit([config, "databaseMemory: 1Gi", "databaseMemory: 128Mi"]);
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
    return this.#slipway("apply", "kinds", "--yes", ...flags);
  }

  #slipway(...words: string[]): Promise<string> {
    const args = [bin, ...words, "--env=production", "--timeout=1800"];
    // Building the kinds must not take the CPU from the tenants of other trials.
    return runProgram("sh", ["-c", 'exec nice "$@" 2>&1', "sh", process.execPath, ...args], {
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

  async #order({ tenant, site, visitor }: VisitedSite): Promise<void> {
    const { namespace, name } = site;
    const spec = {
      migrate,
      host: visitor.host,
      ...(this.#options.hasVerifyPath && { verifyPath: "/cgi-bin/count" }),
      ...tenant.spec,
      ...this.#change.spec,
    };
    const level = tenant.spec.restricted ? "restricted" : "baseline";
    const labels = { stage: `${tenant.stage}`, "pod-security.kubernetes.io/enforce": level };
    await this.#apply(
      { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
      { apiVersion: `${this.#id}.example/v1`, kind: "Site", metadata: { namespace, name }, spec },
    );
    await site.kubectl("wait", "--for=condition=Ready", "--timeout=600s", `sites.${this.#id}.example/${name}`);
    visitor.start();
    await until(() => visitor.visitsSince(0).some(({ isServed }) => isServed));
  }

  /** Returns a function that judges a tenant once the release has ended. A lost row is harm, and so is a failed request. */
  async #watch({ tenant, site, visitor }: VisitedSite): Promise<() => Promise<TenantOutcome>> {
    const server = `pod/${site.name}-db-0`;
    const [startMs, uid] = [Date.now(), await site.field(server, ".metadata.uid")];
    const tree = ["sites", "webapps", "databases"].map((plural) => `${plural}.${this.#id}.example`).join();
    const readRevisions = () => site.field(tree, ".items[*].status.revision");
    const revisions = await readRevisions();
    return async () => {
      const endMs = Date.now();
      await until(() => visitor.visitsSince(endMs).length >= (this.#change.isSlow ? 30 : 4));
      await until(
        () => Number.isFinite(outageSecondsOf(visitor.visitsSince(startMs))) || Date.now() > endMs + patienceMs,
      );
      const visits = visitor.visitsSince(startMs);
      const written = visitor.visitsSince(0).filter(({ isServed }) => isServed);
      const table = await site
        .kubectl("exec", server, "--", "psql", "-U", "app", "-XAtc", "table public.rows")
        .catch(() => undefined);
      const rows = new Set(table?.split("\n"));
      const lost = written.filter(({ row }) => !rows.has(row)).length;
      const hasRestarted = (await site.field(server, ".metadata.uid").catch(() => "")) !== uid;
      const outageSeconds = outageSecondsOf(visits);
      return {
        name: tenant.name,
        sent: visits.length,
        failed: visits.filter(({ isServed }) => !isServed).length,
        lost,
        isReadable: table !== undefined,
        outageSeconds,
        isHarmed: lost > 0 || outageSeconds > (hasRestarted ? restartSeconds : 0),
        hasMoved: (await readRevisions()) !== revisions,
      };
    };
  }
}

function until(isDone: () => boolean): Promise<boolean> {
  return vi.waitUntil(isDone, { interval: 1_000, timeout: 600_000 });
}

function asRefusal(error: unknown): Omit<Outcome, "tenants"> {
  if (!(error instanceof ProgramFailedError)) throw error;
  return { code: error.exitCode, output: error.stdout };
}
