import { hash } from "node:crypto";
import { deflateSync, gzipSync, inflateSync } from "node:zlib";
import { parseChartUrl, parseHelmOutput } from "@slipway/core/internal";
import { dns1123Label, dns1123Subdomain, jsonEquals, type KubernetesObject } from "@slipway/objects";
import { isHook } from "@slipway/objects/facts";
import type { ChartOutput, ChartRequest } from "../../render/chart-read.ts";
import { type ChartFiles, unpackChart, writeTar } from "./chart-files.ts";
import { HelmQueue } from "./helm-queue.ts";
import { withLaterClock, withNextRevision, withOnlyServedApis, withoutOuterReferences } from "./offline-chart.ts";
import { ChartRefusal, type HelmOptions, runHelm } from "./run-helm.ts";

/** Renders charts with helm, twice for each input, and remembers the results. */
export class ChartRenderer {
  readonly #options: HelmOptions;
  readonly #queue = new HelmQueue();
  /** A typical result takes 5 KiB once it is compressed. */
  readonly #results = new RecentBytes(96 * 2 ** 20);
  readonly #archives = new RecentBytes(16 * 2 ** 20);

  constructor(options: HelmOptions) {
    this.#options = options;
  }

  /** Returns the output, or why there is none. That text may quote the values. */
  async render(request: ChartRequest): Promise<ChartOutput | string> {
    const { archive, capabilities, releaseName, namespace, values, isRoutine = false } = request;
    if (releaseName.length > 53 || dns1123Subdomain(releaseName).length > 0) {
      return `releaseName ${JSON.stringify(releaseName)} must be at most 53 lower-case letters, digits, "-" and ".".`;
    }
    if (dns1123Label(namespace).length > 0) return `${JSON.stringify(namespace)} is not the name of a namespace.`;
    const chart = hash("sha256", archive) + digestOf([capabilities.kubeVersion, capabilities.apiVersions]);
    const key = hash(
      "sha256",
      JSON.stringify([chart, releaseName, namespace, values, request.isOnce, request.hasTests, request.namesTemplates]),
    );
    const known = this.#results.get(key);
    if (known !== undefined) return JSON.parse(inflateSync(known).toString());
    let result: ChartOutput | string;
    try {
      result = await this.#queue.run(namespace, isRoutine, () => this.#runTwice(chart, request));
    } catch (error) {
      result = (error as Error).message;
      if (!(error instanceof ChartRefusal)) return result;
    }
    this.#results.set(key, deflateSync(JSON.stringify(result)));
    return result;
  }

  async #runTwice(chart: string, request: ChartRequest): Promise<ChartOutput> {
    const run = (key: string, edit: (files: ChartFiles) => ChartFiles): Promise<string> => {
      const archive =
        this.#archives.get(key) ?? this.#archives.set(key, gzipSync(writeTar(edit(filesOf(request))), { level: 1 }));
      return runHelm(archive, request, this.#options);
    };
    const first = await run(chart, (files) => files);
    const templates: string[] = [];
    const objects = parse(first, (template) => templates.push(template));
    const digest = digestOf(objects);
    const once = { objects, digest, ...(request.namesTemplates && { templates }) };
    if (request.isOnce) return once;
    const jobs = jobNamesOf(objects);
    // A chart that refuses to be upgraded without a cluster cannot show what its Jobs would be called.
    const next =
      jobs.length > 0 && this.#readsRevision(chart, request)
        ? await run(`${chart} next`, withNextRevision)
            .then(parse)
            .catch((error) => (error instanceof ChartRefusal ? objects : Promise.reject(error)))
        : objects;
    const later = jobNamesOf(next);
    const upgradeJobs = jobs.filter(
      (name) => !later.includes(name) && later.some((other) => !jobs.includes(other) && isNextName(name, other)),
    );
    const output = { ...once, ...(upgradeJobs.length > 0 && { upgradeJobs }) };
    if (digest === request.expected) return output;
    const second = await run(`${chart} later`, withLaterClock);
    const repeated = second === first ? objects : parse(second);
    if (jsonEquals(objects, repeated)) return output;
    return { ...output, repeated, digest: digestOf(commonPart(objects, repeated)) };
  }

  #readsRevision(chart: string, request: ChartRequest): boolean {
    const key = `${chart} reads revision`;
    const find = (): boolean => [...filesOf(request).values()].some((content) => content.includes(".Release.Revision"));
    return (this.#archives.get(key) ?? this.#archives.set(key, Uint8Array.of(Number(find()))))[0] === 1;
  }
}

function jobNamesOf(objects: readonly KubernetesObject[]): readonly string[] {
  return objects.flatMap((each) =>
    each.apiVersion === "batch/v1" && each.kind === "Job" && !isHook(each) ? (each.metadata.name ?? []) : [],
  );
}

/** Tells a renamed Job from one that only the first revision has. The revision may be printed, or be part of a hash. */
function isNextName(name: string, next: string): boolean {
  const stemOf = (text: string): string => text.replace(/\b[0-9a-f]{4,}\b|\d+/g, "");
  return stemOf(name) === stemOf(next);
}

function filesOf({ archive, capabilities }: ChartRequest): ChartFiles {
  const files = unpackChart(Buffer.from(parseChartUrl(archive).base64, "base64"));
  return withOnlyServedApis(withoutOuterReferences(files), capabilities.apiVersions);
}

function parse(output: string, onTemplate?: (template: string) => void): KubernetesObject[] {
  try {
    return parseHelmOutput(
      output,
      (template) => `the output of ${template}`,
      () => {},
    ).map(({ object, template }) => {
      onTemplate?.(template);
      JSON.stringify(object, (key, value) => {
        if (typeof value !== "bigint") return value;
        throw new Error(`${template}: ${key} is an integer beyond 2^53, which a kind would round. Set a smaller one.`);
      });
      return { ...object, metadata: object.metadata ?? {} } as KubernetesObject; // the reader has checked its identity
    });
  } catch (cause) {
    throw new ChartRefusal((cause as Error).message, { cause });
  }
}

function commonPart(a: unknown, b: unknown): unknown {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b ? a : null;
  return Object.entries(a).flatMap(([key, member]) => (key in b ? [key, commonPart(member, Reflect.get(b, key))] : []));
}

function digestOf(value: unknown): string {
  return hash("sha256", JSON.stringify(value)).slice(0, 24);
}

/** Keeps the most recently used entries that fit into a number of bytes. */
class RecentBytes {
  readonly #entries = new Map<string, Uint8Array>();
  #room: number;

  constructor(maxBytes: number) {
    this.#room = maxBytes;
  }

  get(key: string): Uint8Array | undefined {
    const bytes = this.#entries.get(key);
    if (bytes !== undefined && this.#entries.delete(key)) this.#entries.set(key, bytes);
    return bytes;
  }

  set(key: string, bytes: Uint8Array): Uint8Array {
    this.#delete(key);
    this.#entries.set(key, new Uint8Array(bytes)); // zlib returns a view of a larger buffer
    this.#room -= bytes.length + entryBytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#room >= 0) break;
      this.#delete(oldest);
    }
    return bytes;
  }

  #delete(key: string): void {
    const bytes = this.#entries.get(key);
    if (bytes !== undefined && this.#entries.delete(key)) this.#room += bytes.length + entryBytes;
  }
}

/** About what an entry takes apart from its content. */
const entryBytes = 400;
