/** The copy of the starter that a trial publishes, and what its plan warns of. It needs no cluster. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Change } from "./changes.ts";
import { config, type Edit, postgres, site } from "./edits.ts";
import type { Tenant } from "./tenants.ts";

const examples = resolve(import.meta.dirname, "../../../packages/cli/examples");

export interface ProjectOptions {
  /** Where the project is written. It must find the repository's packages. */
  readonly folder: string;
  /** If they name stages, those replace the starter's own. */
  readonly tenants: readonly Tenant[];
  readonly prometheusUrl?: string | undefined;
  /** They replace the starter's own. `waitSeconds` is that of the first stage. */
  readonly timings?: Readonly<Record<"minReadySeconds" | "deadlineSeconds" | "waitSeconds", number>>;
}

/** Its kinds are in the API group `ID.example`, and its environment is `production`. */
export class Project {
  readonly path: string;
  readonly #id: string;
  readonly #options: ProjectOptions;

  constructor(id: string, options: ProjectOptions) {
    this.#id = id;
    this.#options = options;
    this.path = join(options.folder, id, "platform");
  }

  /** Writes the code as it is before a change. */
  write({ before = [], spec }: Change, context: string): void {
    const { tenants, prometheusUrl, timings } = this.#options;
    const hasCache = tenants.some((tenant) => "cache" in { ...tenant.spec, ...spec });
    for (const part of ["platform/kinds", "platform/environments", "charts/memcached"])
      cpSync(join(examples, part), join(this.path, "..", part), { recursive: true });
    const kinds = join(this.path, "kinds");
    rmSync(join(kinds, "cloudnative-pg.ts"));
    for (const unused of ["database-cluster", ...(hasCache ? [] : ["cache"])]) rmSync(join(kinds, `${unused}.ts`));
    // The controller would keep asking whether the cluster serves them.
    this.#edit([site, "creates: [Cache, DatabaseCluster,", hasCache ? "creates: [Cache," : "creates: ["]);
    const times =
      timings && `minReadySeconds: ${timings.minReadySeconds}, progressDeadlineSeconds: ${timings.deadlineSeconds}`;
    const files = readdirSync(kinds, { recursive: true, encoding: "utf8" });
    for (const file of files.filter((name) => name.endsWith(".ts"))) {
      const source = readFileSync(join(kinds, file), "utf8")
        .replaceAll("platform.example", `${this.#id}.example`)
        .replace("minReadySeconds: 30", (own) => times ?? own)
        .replaceAll(/cpu: "(?:20|50|100)m"/g, 'cpu: "5m"'); // so that all trials fit on a small node
      writeFileSync(join(kinds, file), source);
    }
    // A probe that starts a process in each container would take more CPU than all the rest.
    this.#edit([postgres, 'exec: { command: isUp.split(" ") }', "tcpSocket: { port: 5432 }"]);
    if (tenants.some(({ stage }) => stage !== undefined)) {
      const stages = [1, 2, 3].map((stage) => ({
        namespaceSelector: `stage=${stage}`,
        waitSeconds: (stage === 1 && timings?.waitSeconds) || undefined,
      }));
      writeFileSync(join(kinds, "lib/stages.ts"), `export const stages = ${JSON.stringify(stages)};\n`);
    }
    if (prometheusUrl) this.#edit([config, "# prometheus:", `prometheus: { url: "${prometheusUrl}" } #`]);
    this.#edit([config, "databaseMemory: 1Gi", "databaseMemory: 128Mi"]);
    for (const edit of before) this.#edit(edit);
    const environments = { production: { context, set: this.#id, namespace: "default", config } };
    writeFileSync(join(this.path, "package.json"), JSON.stringify({ type: "module", slipway: { environments } }));
  }

  /** Each change is made on top of the earlier ones. */
  change({ edits = [], removes }: Change): void {
    for (const edit of edits) this.#edit(edit);
    if (removes) rmSync(join(this.path, removes));
  }

  #edit([file, from, to]: Edit): void {
    const source = readFileSync(join(this.path, file), "utf8");
    if (!source.includes(from)) throw new Error(`${this.#id}: ${file} does not contain ${from}`);
    writeFileSync(
      join(this.path, file),
      source.replace(from, () => to),
    );
  }
}

/**
 * The lines of a plan's summary under Data, Credentials and Interruptions. The restart of a single server is left out, because every
 * change to its pod has that warning, whether it is good or bad.
 */
export function warningsIn(output: string): readonly string[] {
  const topics = output.matchAll(/^ {2}(?:Data|Credentials|Interruptions): +(.*(?:\n {6,}\S.*)*)/gm);
  const lines = [...topics].flatMap(([, rows = ""]) => rows.split(/\n +/));
  return [...new Set(lines)].filter((line) => !/StatefulSet\/\S+ stops its only pod/.test(line));
}
