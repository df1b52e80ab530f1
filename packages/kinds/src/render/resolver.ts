/** Runs a render, answers what it asks for, and records that. Its users differ only in their source of objects. */

import { formatJson, type KubernetesObject, shorten } from "@slipway/objects";
import { type SecretValues, withoutGeneratedValues } from "@slipway/objects/secrets";
import type { Capabilities } from "../definition/kind-definition.ts";
import type { Revision } from "../definition/revision.ts";
import { keyOfQuestion, type Question } from "../guest/protocol.ts";
import { capabilitiesOf } from "./capabilities.ts";
import { type ChartOutput, findRandomOutput } from "./chart-read.ts";
import { describeLookup, type ReadBounds } from "./lookup-rules.ts";
import type { ObjectSource } from "./object-source.ts";
import { bytesRead, type ReadRecord, type RecordedRead } from "./read-record.ts";
import { type CachedRenderState, digestOfObjects, readSortOf } from "./read-sorts.ts";
import { ReadsTooLarge, RenderFailure } from "./render-failure.ts";
import type { LookupAnswer, PendingChart, Renderer, RenderInput, RenderResult } from "./renderer.ts";

/** How many answers one render may fetch. Each costs another run of the render. */
const maxFetches = 100;

/** How much JSON one render may fetch. */
export const maxReadBytes: number = 16 * 2 ** 20;

export interface ResolverOptions {
  readonly renderer: Renderer;
  readonly revision: Revision;
  readonly input: Pick<
    RenderInput,
    | "name"
    | "uid"
    | "spec"
    | "labels"
    | "annotations"
    | "observed"
    | "publicNames"
    | "hasPlaceholders"
    | "emptyKeyCommand"
  >;
  readonly bounds: ReadBounds;
  readonly source: ObjectSource;
  /** Collects every secret value that the render can see or has made, also if the render fails. */
  readonly secrets: SecretValues;
  /** How much JSON the render may fetch. @default maxReadBytes */
  readonly maxBytes?: number | undefined;
  /**
   * What the render's Helm charts need to know about the cluster and the instance.
   * @default charts see the capabilities in the revision's code, or else those of plain Kubernetes
   */
  readonly charts?: ChartContext | undefined;
}

interface ChartContext {
  capabilities(): Promise<Capabilities>;
  /** The digests of the outputs that the instance has, by input. */
  readonly applied: ReadonlyMap<string, string>;
  /** Whether no tenant waits for this render. */
  readonly isRoutine: boolean;
}

/** A read, with the objects that were fetched for it. */
export interface FetchedRead extends RecordedRead {
  readonly objects: readonly KubernetesObject[];
  /** What helm has given, if the read is a chart. */
  readonly output?: ChartOutput | undefined;
}

export interface ResolvedRender extends Extract<RenderResult, { outcome: "rendered" }> {
  readonly reads: ReadRecord;
  readonly fetched: readonly FetchedRead[];
  /** The state that the render has seen, with the values that it has generated. */
  readonly known: CachedRenderState;
}

/**
 * Runs a render again and again, with one more answer each time, until it has all that it asks for.
 * @param values what `secret(key)` has generated before
 * @param given answers that take the place of the source's. The first for a question counts.
 * @throws {RenderFailure} if the code fails, or asks for something that it may not read.
 */
export async function resolveRender(
  options: ResolverOptions,
  values: RenderInput["secrets"],
  given: readonly FetchedRead[] = [],
): Promise<ResolvedRender> {
  const { renderer, revision, bounds, secrets } = options;
  const input = {
    ...options.input,
    namespace: bounds.namespace,
    // The sandbox must not refuse a namespace that was dropped, because the code could catch that and render something else.
    fixedNamespaces: [bounds, bounds.declared]
      .flatMap((each) => each?.fixedReads ?? [])
      .map(({ namespace }) => namespace),
    secrets: values,
  };
  secrets.setSubject(input.name);
  for (const name of input.publicNames ?? []) secrets.addPublicName(name);
  secrets.addGenerated(values);
  secrets.addOwnObjects(input.observed);
  const fetched: FetchedRead[] = [];
  const generated: Record<string, string> = {};
  const keep = (more: RenderInput["secrets"]): void => {
    secrets.addGenerated(more);
    input.secrets = { ...values, ...Object.assign(generated, more) };
  };
  const run = (answers: readonly FetchedRead[]): Promise<RenderResult> =>
    renderer.render(revision.name, revision.code, { ...input, ...answersOf(answers) });
  for (;;) {
    const result = await run(fetched);
    if (result.outcome === "rendered") {
      keep(result.generated);
      secrets.addRendered(result.children.map(({ value }) => value.toJSON()));
      if (fetched.some(({ output }) => output?.repeated !== undefined)) {
        const second = await run(fetched.map((each) => ({ ...each, objects: each.output?.repeated ?? each.objects })));
        const random = findRandomOutput(result, second.outcome === "rendered" ? second : undefined);
        if (random !== undefined) throw new RenderFailure("RenderFailed", secrets.mask(random));
      }
      const reads = recordOf(result.asked ?? assumedQuestions(result.observes), input, fetched);
      return { ...result, generated, reads, fetched, known: input };
    }
    const question = openQuestionOf(result);
    if (fetched.length === maxFetches) {
      throw new RenderFailure("RenderFailed", `render looks up more than ${maxFetches} objects.`);
    }
    const chart = result.outcome === "failed" ? result.chart : undefined;
    if (chart !== undefined) keep(chart.generated);
    const answer =
      findRead(given, question) ?? (await fetchAnswer(question, input, bytesRead(fetched), options, chart));
    if (question.sort === "chart") secrets.addOwnObjects(answer.objects);
    else secrets.addObjects(answer.objects);
    fetched.push(answer);
  }
}

/**
 * The sorts of the reads in `earlier` that would get another answer now. A question that the present render no longer asks
 * is asked here, and counts as changed if that is refused.
 */
export async function findChangedReads(
  earlier: ReadRecord,
  { reads, known }: ResolvedRender,
  options: ResolverOptions,
): Promise<ReadonlySet<Question["sort"]>> {
  const digests = new Map(reads.map(({ question, digest }) => [keyOfQuestion(question), digest]));
  const askAgain = (question: Question): Promise<string | undefined> =>
    fetchAnswer(question, known, 0, options).then(
      ({ digest }) => digest,
      (error: unknown) => (error instanceof RenderFailure ? undefined : Promise.reject(error)),
    );
  const changed = new Set<Question["sort"]>();
  for (const { question, digest } of earlier) {
    if (changed.has(question.sort)) continue;
    const present =
      digests.get(keyOfQuestion(question)) ??
      readSortOf(question).digest?.(question, known) ??
      (await askAgain(question));
    if (present !== digest) changed.add(question.sort);
  }
  return changed;
}

function openQuestionOf(result: Exclude<RenderResult, { outcome: "rendered" }>): Question {
  if (result.outcome === "needs") {
    const { selector, ...lookup } = result.lookup;
    return selector === undefined ? { sort: "lookup", ...lookup } : { sort: "list", ...lookup, selector };
  }
  if (result.unanswered !== undefined) return result.unanswered;
  throw new RenderFailure(result.isNotAllowed ? "NotAllowed" : "RenderFailed", result.message);
}

const encoder = new TextEncoder();

async function fetchAnswer(
  question: Question,
  known: CachedRenderState,
  usedBytes: number,
  options: ResolverOptions,
  chart?: PendingChart,
): Promise<FetchedRead> {
  const { source, bounds, maxBytes = maxReadBytes } = options;
  let bytes = 0;
  const onBytes = (more: number): void => {
    bytes += more;
    if (usedBytes + bytes <= maxBytes) return;
    const call = "resource" in question ? describeLookup(question) : question.sort;
    const fact = `${call} takes the render beyond the ${maxBytes / 2 ** 20} MiB that it may read.`;
    throw new ReadsTooLarge("RenderFailed", `${fact} Read fewer or smaller objects, for example with a selector.`);
  };
  if (question.sort === "chart" && chart !== undefined) {
    const output = await renderChart(question.input, chart, known, options);
    onBytes(JSON.stringify(output).length);
    return { question, bytes, digest: "", objects: output.objects, output };
  }
  const objects = await readSortOf(question).fetch?.(question, { source, bounds, known, onBytes });
  if (objects === undefined) {
    throw new RenderFailure(
      "RenderFailed",
      `this controller cannot read ${JSON.stringify(question.sort)}. Upgrade it.`,
    );
  }
  if (bytes === 0) for (const object of objects) onBytes(encoder.encode(formatJson(object)).length);
  return { question, bytes, digest: digestOfObjects(objects), objects: objects.map(withoutManagedFields) };
}

async function renderChart(
  input: string,
  { place, generated: _, ...chart }: PendingChart,
  known: CachedRenderState,
  { renderer, revision, charts, secrets }: ResolverOptions,
): Promise<ChartOutput> {
  const capabilities = (await charts?.capabilities()) ?? revision.code.capabilities ?? capabilitiesOf();
  const request = { ...chart, capabilities, expected: charts?.applied.get(input), isRoutine: charts?.isRoutine };
  const output = (await renderer.renderChart?.(request)) ?? "this renderer cannot run helm.";
  if (typeof output !== "string") return output;
  const fact = secrets.mask(withoutGeneratedValues(output, Object.values(known.secrets))).replace(/\s+/g, " ");
  throw new RenderFailure("RenderFailed", `${place ? `${place}: ` : ""}chart ${chart.label}: ${shorten(fact, 2000)}`);
}

/** Puts the fetched objects into the form in which a renderer takes them. */
function answersOf(fetched: readonly FetchedRead[]): Pick<RenderInput, "lookups" | "answers"> {
  const [lookups, answers]: [LookupAnswer[], Record<string, readonly KubernetesObject[]>] = [[], {}];
  for (const { question, objects } of fetched) {
    if (question.sort === "lookup") lookups.push({ ...question, object: objects[0] });
    else if (question.sort === "list") lookups.push({ ...question, object: undefined, items: objects });
    else answers[keyOfQuestion(question)] = objects;
  }
  return { lookups, answers };
}

/** The reads to assume if a renderer cannot say what a render has asked for: all that it was given. */
function assumedQuestions(observes: boolean): readonly Question[] {
  return [{ sort: "labels" }, { sort: "annotations" }, ...(observes ? [{ sort: "children" } as const] : [])];
}

function recordOf(asked: readonly Question[], known: CachedRenderState, fetched: readonly FetchedRead[]): ReadRecord {
  const generated = Object.keys(known.secrets).map((key): Question => ({ sort: "secret", key }));
  const unfetched = [...asked, ...generated].filter((question) => findRead(fetched, question) === undefined);
  return [
    ...unfetched.map((question) => ({
      question,
      digest: readSortOf(question).digest?.(question, known) ?? "",
      bytes: 0,
    })),
    ...fetched.map(({ objects: _, output: __, ...read }) => read),
  ];
}

function findRead(answers: readonly FetchedRead[], question: Question): FetchedRead | undefined {
  return answers.find((each) => keyOfQuestion(each.question) === keyOfQuestion(question));
}

export function withoutManagedFields(object: KubernetesObject): KubernetesObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
