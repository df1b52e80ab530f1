/**
 * What the suites of the year share: three tenants in two stages, and the count of their requests and rows. They replace the
 * controller and use fixed names, so they run only on the testbed's node. docs/a-year-in-one-test.md says what they assert.
 */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, vi } from "vitest";
import {
  ensureRelease,
  images,
  installCloudNativePg,
  keyOf,
  objectStoreEndpoint,
  runProgram,
  veleroTenant,
} from "../../testbed/src/index.ts";
import { type KindFolder, kindFolder } from "../support/kind-folder.ts";
import { openNode } from "./cluster.ts";
import { isServed, LedgerSite } from "./ledger-site.ts";

const repository = resolve(import.meta.dirname, "../..");
export const slowly = { interval: 3_000, timeout: 600_000 };

/** For `kubectl run`. The first node is never killed. */
export const onFirstNode = '--overrides={"spec":{"nodeName":"node"}}';

export function useYear(nodes: 1 | 3 = 1) {
  const folder = kindFolder();
  return async ({ isEmpty = false } = {}) => {
    const year = new Year(await openNode({ ingress: true, nodes }), folder);
    if (!isEmpty) await year.each(year.createNamespace);
    return year;
  };
}

class Year {
  readonly cluster: Awaited<ReturnType<typeof openNode>>;
  /** The tenant of the first stage. */
  readonly a: LedgerSite;
  readonly b: LedgerSite;
  readonly c: LedgerSite;
  readonly sites: LedgerSite[];
  readonly #folder: KindFolder;
  readonly #counted = new Map<LedgerSite, number>();

  constructor(cluster: Year["cluster"], folder: KindFolder) {
    this.cluster = cluster;
    this.#folder = folder;
    this.a = new LedgerSite(cluster, "team-a");
    this.b = new LedgerSite(cluster, "team-b");
    this.c = new LedgerSite(cluster, "team-c");
    this.sites = [this.a, this.b, this.c];
  }

  async [Symbol.asyncDispose]() {
    await this.cluster[Symbol.asyncDispose]();
  }

  readonly #commandOf =
    (root: string) =>
    (...args: string[]) =>
      runProgram(process.execPath, [join(root, "packages/cli/dist/bin.js"), ...args], {
        cwd: this.#folder.path,
        env: { KUBECONFIG: this.cluster.kubeconfig, NO_COLOR: "1" },
      });

  readonly slipway = this.#commandOf(repository);
  readonly publish = () => this.slipway("apply", "kinds", "--env=staging", "--yes", "--timeout=900");
  readonly each = <Result>(work: (site: LedgerSite) => Promise<Result>) => Promise.all(this.sites.map(work));

  readonly revise = (file: string, from: string, to: string) => {
    const source = readFileSync(join(this.#folder.path, file), "utf8");
    expect(source).toContain(from);
    this.#folder.write(file, source.replace(from, to));
  };

  readonly createNamespace = async (site: LedgerSite) => {
    await site.kubectl("create", "namespace", site.namespace);
    if (site === this.a) await site.kubectl("label", "namespace", site.namespace, "tier=internal");
    await this.giveKey(site, "backup-key", site.namespace);
  };

  async giveKey(site: LedgerSite, secret: string, owner: string) {
    const literals = Object.entries(keyOf(owner)).map(([name, value]) => `--from-literal=${name}=${value}`);
    await site.kubectl("create", "secret", "generic", secret, ...literals);
  }

  async installRelease(commit: string) {
    const release = await ensureRelease(commit);
    await this.cluster.node.loadImages(release.archive);
    const earlier = this.#commandOf(release.installed);
    await earlier("install", "--kinds", "--image", release.image, "--yes");
    return { release, earlier };
  }

  installOperator() {
    return installCloudNativePg(this.cluster.node, [...this.sites.map(({ namespace }) => namespace), veleroTenant]);
  }

  async upgradeController(formerImage: string) {
    const pods = () => this.each((site) => site.field("pods", '.items[?(@.status.phase=="Running")].metadata.uid'));
    const before = await pods();
    await this.step("The controller is upgraded", [], async () => {
      await this.slipway("install", "--kinds", "--image", images.slipway, "--yes");
      const running = () =>
        this.cluster.run(["get", "pods", "-n", "slipway-kinds", "-ojsonpath={..containers[*].image}"]);
      await expect.poll(running).not.toContain(formerImage);
    });
    expect(await pods()).toEqual(before);
  }

  async writeStarter() {
    await this.slipway("init", "--platform");
    const context = (await this.cluster.run(["config", "current-context"])).trim();
    this.revise("package.json", '"context": "staging"', `"context": "${context}"`);
    this.revise("kinds/lib/stages.ts", '"canary=true", waitSeconds: 180', '"tier=internal"');
    const store = `{ path: "s3://backups/{namespace}", endpoint: "${objectStoreEndpoint}", keySecret: backup-key }`;
    this.revise("environments/staging.yaml", "# backupStore:", `backupStore: ${store}`);
  }

  /** Installs everything, and gives the first tenant a DatabaseCluster. */
  async begin(databaseCluster: object) {
    await this.writeStarter();
    const installed = this.slipway("install", "--kinds", "--image", images.slipway, "--yes");
    await Promise.all([this.installOperator(), installed.then(this.publish)]);
    await this.orderAll("Three tenants order a Site, one with a DatabaseCluster", { databaseCluster });
  }

  orderAll(title: string, ofFirst: object = {}, ofAll: object = {}) {
    return this.step(title, [], async () => {
      await this.each((site) => this.order(site, { ...ofAll, ...(site === this.a && ofFirst) }));
      await this.each(this.startClient);
    });
  }

  readonly startClient = (site: LedgerSite) =>
    site.startClient(`${site.id}.example.com`, site === this.a ? 0.25 : 1, onFirstNode);

  async order(site: LedgerSite, spec: object) {
    await site.kubectl("label", "namespace", site.namespace, "pod-security.kubernetes.io/enforce=restricted");
    await site.order({ host: `${site.id}.example.com`, restricted: true, replicas: 1, ...spec });
  }

  /** Counts every request since the last step, until each Site has answered ten more in a row. Only `mayFail` may have failed any. */
  readonly step = async (
    title: string,
    mayFail: readonly LedgerSite[],
    work: () => Promise<unknown>,
    { settles = true } = {},
  ) => {
    try {
      await work();
      if (settles) await this.each((site) => site.settle());
    } catch (error) {
      process.stderr.write(await this.cluster.run(["get", "-A", "-owide", "sites,webapps,databases,pods"]));
      process.stderr.write(await this.cluster.run(["get", "-A", "sites", "-ojsonpath={..conditions[0].message}"]));
      throw error;
    }
    const counts = await this.each(async (site) => {
      const requests = await this.#newRequests(site);
      const failed = requests.filter(({ answer }) => !isServed(answer));
      if (!mayFail.includes(site)) expect.soft(failed, title).toEqual([]);
      const times = requests.filter(({ answer }, index) => index === 0 || isServed(answer)).map(({ atMs }) => atMs);
      const pauseMs = Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)));
      return { sent: requests.length, failed: failed.length, pauseMs };
    });
    const sum = (figure: "sent" | "failed") => counts.reduce((total, count) => total + count[figure], 0);
    const pauses = counts.map(({ pauseMs }) => (pauseMs / 1000).toFixed(1)).join(", ");
    process.stdout.write(`| ${title} | ${sum("sent")} | ${sum("failed")} | ${pauses} s |\n`);
  };

  async #newRequests(site: LedgerSite) {
    const end = (await site.requests()).length;
    const served = async () =>
      (await site.requests())
        .slice(end)
        .slice(-10)
        .filter(({ answer }) => isServed(answer));
    await expect.poll(served, { interval: 4_000 }).toHaveLength(10);
    const all = await site.requests();
    const requests = all.slice(this.#counted.get(site));
    this.#counted.set(site, all.length);
    return requests;
  }

  /** Drains a node of all but the clients, does the work, and lets pods onto it again. */
  async drained(node: string, work?: () => Promise<unknown>) {
    await this.cluster.run(["drain", node, "--delete-emptydir-data", "--pod-selector=!run", "--timeout=300s"]);
    await work?.();
    await this.cluster.run(["uncordon", node]);
  }

  /** Returns a function that starts the node again. */
  kill(name: string) {
    const node = this.cluster.node.others.find((each) => each.name === name);
    if (node === undefined) throw new Error(`${name} cannot be killed`);
    return node.kill();
  }

  /** Waits for a running pod with these labels, and returns its node. */
  async nodeOf(site: LedgerSite, selector: string) {
    const flags = ["--field-selector=status.phase=Running", "-ojsonpath={.items[0].spec.nodeName}"];
    const find = () => site.kubectl("get", "pods", "-l", selector, ...flags).catch(() => "");
    return vi.waitUntil(find, { interval: 1_000, timeout: slowly.timeout });
  }

  /** Compares each database with its client's log. */
  async audit({ inherited = new Map<LedgerSite, string[]>(), lost = [] as string[] } = {}) {
    let total = 0;
    for (const site of this.sites) {
      const acknowledged = (await site.acknowledged()).filter((row) => !lost.includes(row));
      const rows = new Set(await site.rows());
      expect(
        acknowledged.filter((row) => !rows.has(row)),
        `lost by ${site.id}`,
      ).toEqual([]);
      const foreign = [...rows].filter((row) => !row.startsWith(`${site.id}-`));
      expect(new Set(foreign), `foreign in ${site.id}`).toEqual(new Set(inherited.get(site)));
      total += acknowledged.length;
    }
    process.stdout.write(`${total} acknowledged rows are in their own databases, and ${lost.length} are lost.\n`);
  }
}
