import { vi } from "vitest";
import { images } from "../../testbed/src/index.ts";
import type { PodCluster } from "./cluster.ts";

const WAIT = "--timeout=900s";
export const migrate = ["sh", "-c", 'psql "$DATABASE_URL" -c "create table if not exists rows (id text primary key)"'];

/** A Site of the starter platform that stores a row for each request, and a client that sends numbered ones. */
export class LedgerSite {
  readonly namespace: string;
  readonly name: string;
  /** Every row of this Site's client starts with it. */
  readonly id: string;
  readonly #cluster: PodCluster;

  constructor(cluster: PodCluster, namespace: string, name = "shop") {
    this.#cluster = cluster;
    this.namespace = namespace;
    this.name = name;
    this.id = `${namespace}-${name}`;
  }

  kubectl(...args: string[]): Promise<string> {
    return this.#cluster.run(["--namespace", this.namespace, ...args]);
  }

  field(object: string, path: string): Promise<string> {
    return this.kubectl("get", object, `-ojsonpath={${path}}`);
  }

  async order(spec: object = {}): Promise<void> {
    await this.create(spec);
    await this.settle();
  }

  async create(spec: object): Promise<void> {
    const metadata = { name: this.name, namespace: this.namespace };
    const site = {
      apiVersion: "platform.example/v1",
      kind: "Site",
      metadata,
      spec: { image: images.ledger, migrate, ...spec },
    };
    await this.#cluster.run(["create", "-f", "-"], { input: JSON.stringify(site) });
  }

  async edit(spec: object): Promise<void> {
    await this.patch(spec);
    await this.settle();
  }

  async patch(spec: object): Promise<void> {
    await this.kubectl("patch", "site", this.name, "--type=merge", "-p", JSON.stringify({ spec }));
  }

  /** Begins a release whose migration runs until the returned function is called. */
  async holdMigration(): Promise<() => Promise<string>> {
    const isAllowed = `psql "$DATABASE_URL" -XAtc "select 1 from rows where id = '${this.id}-go'" | grep -q 1`;
    const migrate = ["sh", "-c", `trap 'exit 1' TERM; until ${isAllowed}; do sleep 1; done`];
    await this.patch({ image: images.nextLedger, migrate });
    return () => this.sql(`insert into rows values ('${this.id}-go')`);
  }

  message(): Promise<string> {
    return this.field(`site/${this.name}`, '.status.conditions[?(@.type=="Ready")].message');
  }

  /** Waits until the Site is ready, and its former pods are gone. */
  async settle(): Promise<void> {
    await this.kubectl("wait", "--for=condition=Ready", WAIT, `site/${this.name}`);
    const isTidy = async () => (await this.field("pods", "..deletionTimestamp")) === "";
    await vi.waitUntil(isTidy, { interval: 2_000, timeout: 120_000 });
  }

  /** The client never repeats a request, and gives each ten seconds. */
  async startClient(host = `${this.name}.${this.namespace}`, pauseSeconds = 0.25, ...flags: string[]): Promise<void> {
    const script = `trap exit TERM; n=0; while sleep ${pauseSeconds}; do n=$((n + 1))
      echo "${this.id}-$n $(timeout 10 wget -qO- "http://${host}/cgi-bin/write?${this.id}-$n" 2>/dev/null || echo failed)"; done`;
    await this.#cluster.run([
      "run",
      this.id,
      `--image=${images.web}`,
      "--restart=Never",
      ...flags,
      "--",
      "sh",
      "-c",
      script,
    ]);
    await this.#cluster.run(["wait", "--for=condition=Ready", WAIT, `pod/${this.id}`]);
  }

  async requests(): Promise<{ row: string; answer: string; atMs: number }[]> {
    const log = await this.#cluster.run(["logs", "--timestamps", this.id]);
    const lines = [...log.matchAll(/^(\S+) (\S+) (.*)\n/gm)];
    return lines.map(([, time = "", row = "", answer = ""]) => ({ row, answer, atMs: Date.parse(time) }));
  }

  async acknowledged(): Promise<string[]> {
    return (await this.requests()).filter(({ answer }) => isServed(answer)).map(({ row }) => row);
  }

  async rows(): Promise<string[]> {
    return (await this.sql("table rows")).split("\n").filter(Boolean);
  }

  /** Runs a statement in the database that the Site's pods use, with their rights. */
  sql(statement: string): Promise<string> {
    return this.shell('psql "$DATABASE_URL" -XAtqc "$1"', statement);
  }

  shell(script: string, ...args: string[]): Promise<string> {
    return this.kubectl("exec", `deployment/${this.name}`, "--", "sh", "-ec", script, "sh", ...args);
  }
}

export function isServed(answer: string): boolean {
  return /^v\d$/.test(answer);
}
