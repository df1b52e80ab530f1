import { Buffer } from "node:buffer";
import { createHash, createHmac } from "node:crypto";
import type { KubernetesObject } from "@slipway/objects";
import {
  type ChartRelease,
  type HostCalls,
  keyOfQuestion,
  NOT_ALLOWED,
  notAllowed,
  type Question,
} from "../../guest/protocol.ts";
import type { AskedChart } from "../../render/chart-read.ts";
import { findChild } from "../../render/find-child.ts";
import type { Lookup, LookupAnswer, RenderInput } from "../../render/renderer.ts";
import type { AuthorFrame } from "./author-frames.ts";
import { createSecretCallHandler } from "./secret-calls.ts";

/** How many calls of `observed` are noted, and how long each may be. A render beyond that is taken to have observed all children. */
const MAX_OBSERVED = { count: 2000, length: 1000 } as const;
const MAX_LOG_LINES = 100;
const urlParts = "href origin protocol username password host hostname port pathname search hash".split(" ");

/** What a render did, apart from its result. */
export interface RenderSideEffects {
  readonly generated: Map<string, string>;
  readonly logs: string[];
  /** The calls of `observed`, by their keys. */
  readonly observed: Map<string, Question>;
  needs?: Lookup;
  unanswered?: Question;
  /** What helm needs, if `unanswered` is a chart. */
  chart?: AskedChart;
}

/** Answers a bundle's calls. Arguments are whatever the bundle sent, so each call must be safe with any JSON. */
export function createHostCallHandler(
  input: RenderInput | undefined,
  effects: RenderSideEffects,
  findFrames: (stack: string) => AuthorFrame[],
): (request: string) => string {
  const calls: HostCalls = {
    hash: (algorithm, bytes, key) =>
      (key === null ? createHash(algorithm) : createHmac(algorithm, Buffer.from(String(key), "latin1")))
        .update(bytes, "latin1")
        .digest("binary"),
    hashText: (algorithm, text, encoding) =>
      createHash(algorithm)
        .update(text)
        .digest()
        .toString(encoding as BufferEncoding),
    recode: (text, from, to) => Buffer.from(String(text), from as BufferEncoding).toString(to as BufferEncoding),
    url(href, base, change) {
      const url = new URL(href, base ?? undefined);
      if (change !== null && urlParts.includes(change[0])) Reflect.set(url, change[0], change[1]);
      return Object.fromEntries(urlParts.map((part) => [part, Reflect.get(url, part)]));
    },
    parseQuery: (query) => [...new URLSearchParams(query)],
    formatQuery: (pairs) => new URLSearchParams(pairs).toString(),
    // QuickJS does not mark constructors. Core skips a frame only if it is named after the object's own class.
    stack: (stack) =>
      ["Error", ...findFrames(stack).map(({ name, place }) => `    at new ${name} (${place})`)].join("\n"),
    log(text) {
      if (effects.logs.length < MAX_LOG_LINES) effects.logs.push(String(text));
    },
    ...(input === undefined ? ({} as InstanceCalls) : instanceCalls(input, effects)),
  };
  return (request) => {
    try {
      const [name, ...args] = JSON.parse(request) as [keyof HostCalls, ...never[]];
      if (!Object.hasOwn(calls, name)) throw new Error(`This controller does not know ${name}. Upgrade it.`);
      return toJson({ value: (calls[name] as (...args: never[]) => unknown)(...args) });
    } catch (error) {
      const { name, message } = error as Error;
      return JSON.stringify({ error: message, isNotAllowed: name === NOT_ALLOWED });
    }
  };
}

/** Writes a value as JSON for the sandbox. Integers beyond 2^53 are rounded, as `JSON.parse` would round them. */
export function toJson(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    return JSON.stringify(value, (_, field) => (typeof field === "bigint" ? Number(field) : field));
  }
}

type InstanceCalls = Pick<
  HostCalls,
  "secret" | "secretWithOptions" | "observed" | "lookup" | "list" | "read" | "chart" | "askChart"
>;

function instanceCalls(input: RenderInput, effects: RenderSideEffects): InstanceCalls {
  const secret = createSecretCallHandler(input, effects.generated);
  return {
    secret: (key) => secret(key, {}),
    secretWithOptions: secret,
    observed(group, kind, namespace, name, version) {
      const question = { sort: "observed", group, kind, namespace, name, version } as const;
      const fits = effects.observed.size < MAX_OBSERVED.count && keyOfQuestion(question).length < MAX_OBSERVED.length;
      const noted: Question = fits ? question : { sort: "children" };
      effects.observed.set(keyOfQuestion(noted), noted);
      const child = findChild(input.observed, question);
      if (child === undefined || version === undefined || input.answers === undefined) return child;
      return child.apiVersion.split("/").at(-1) === version ? child : read(question)[0];
    },
    read,
    chart: (digest, helmRelease) => input.answers?.[keyOfQuestion(chartQuestion(digest, helmRelease))],
    askChart(digest, helmRelease, archive, label) {
      const { releaseName, namespace, values } = helmRelease;
      const chart = { releaseName, namespace, values, archive, label };
      for (const [name, text] of Object.entries(chart)) {
        if (typeof text !== "string") throw new Error(`the ${name} of a chart must be a string.`);
      }
      if (effects.needs === undefined && effects.unanswered === undefined) {
        effects.unanswered = chartQuestion(digest, helmRelease);
        effects.chart = helmRelease.hasTests === true ? { ...chart, hasTests: true } : chart;
      }
      throw new Error("The chart has not been rendered yet.");
    },
    lookup: (resource, name, where, version) =>
      answer("lookup", { resource, name, ...inVersion(version) }, where).object,
    list: (resource, selector, where, version) =>
      answer(
        "list",
        { resource, name: "", ...inVersion(version), selector: JSON.stringify(JSON.parse(selector)) },
        where,
      ).items ?? [],
  };

  function read(question: Question): readonly KubernetesObject[] {
    if (typeof question?.sort !== "string") throw new Error("A question needs a sort.");
    const known = input.answers?.[keyOfQuestion(question)];
    if (known !== undefined) return known;
    if (effects.needs === undefined) effects.unanswered ??= question;
    throw new Error("The object has not been read yet.");
  }

  function answer(call: "lookup" | "list", wanted: Lookup, where: string | null): LookupAnswer {
    const { resource, name, selector, version } = wanted;
    const isName = (text: unknown): boolean =>
      typeof text === "string" && text.isWellFormed() && /^(?!\.\.?$)[^/%]{1,253}$/.test(text);
    if (![resource, where ?? "default", ...(call === "lookup" ? [name] : [])].every(isName)) {
      throw new Error(
        `${call}: ${JSON.stringify(where === null ? name : [where, name].join("/"))} is not a valid name.`,
      );
    }
    const { namespace: own, fixedNamespaces = [] } = input;
    if (own !== "" && where !== null && where !== own && !fixedNamespaces.includes(where)) {
      const remedy = 'Use scope: "Cluster", or name the namespace in reads.';
      throw notAllowed(`${call} cannot read in ${where}: an instance sees only its own namespace. ${remedy}`);
    }
    // Without a fixed namespace, naming the instance's own makes no difference.
    const namespace = where === null || (where === own && fixedNamespaces.length === 0) ? undefined : where;
    const known = input.lookups.find(
      (each) =>
        each.resource === resource &&
        each.name === name &&
        each.namespace === namespace &&
        each.selector === selector &&
        each.version === version,
    );
    if (known !== undefined) return known;
    effects.needs ??= namespace === undefined ? wanted : { ...wanted, namespace };
    throw new Error("The object has not been read yet.");
  }
}

/** A read without a version has no such field, because stored digests were made of its fields. */
function inVersion(version: unknown): Pick<Lookup, "version"> {
  return typeof version === "string" ? { version } : {};
}

function chartQuestion(digest: string, helmRelease: ChartRelease): Question {
  return {
    sort: "chart",
    input: createHash("sha256")
      .update(JSON.stringify([digest, helmRelease]))
      .digest("hex")
      .slice(0, 24),
  };
}
