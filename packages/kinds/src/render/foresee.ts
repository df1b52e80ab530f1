/** Orders a kind with made-up specs and edits them, so that its author hears of a stall before any tenant does. */
import { REPLACE_ON_CHANGE } from "@slipway/deploy/engine";
import { formatJson, groupOf, type JsonObject, jsonEquals, type KubernetesObject, objectAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { listSome } from "../definition/names.ts";
import {
  isMadeUpValue,
  type SampleEdit,
  type SpecCheck,
  SpecSamples,
  specCheckOf,
  specValuesIn,
} from "../schema/sample-edits.ts";
import type { Cast } from "./offline-play.ts";
import type { Renderer } from "./renderer.ts";
import { findStallingChange, type StallingChange } from "./stalling-change.ts";
import type { ChildChecker } from "./trial/child-checker.ts";
import { confirmChildDefects } from "./trial/confirm-defects.ts";
import { findChildDefects } from "./trial/find-defects.ts";
import { findIdleLines } from "./trial/idle-lines.ts";
import { canAnswerInFull, makeUpAnswer } from "./trial/made-up-answer.ts";
import { renderSample, type SampleOptions } from "./trial/render-sample.ts";
import type { TrialResult } from "./trial/trial-result.ts";
import { describeFailure, describeStops, type UncheckedCode } from "./trial/unchecked-code.ts";
import { findUnknownStatus, type LocateProperty } from "./trial/unknown-status.ts";

/** A kind that is published along with the one that nests it. */
export type NestedKind = Pick<KindSpec, "group" | "kind" | "schema">;

interface Surroundings {
  readonly nested: readonly NestedKind[];
  readonly checker: ChildChecker | undefined;
  /** The text of the module's own files. */
  readonly source: string | undefined;
  readonly locate?: LocateProperty | undefined;
  /** @default a `need` ends each render */
  readonly cast?: Cast | undefined;
}

export interface Foreseen {
  readonly warnings: readonly string[];
  readonly unchecked: readonly UncheckedCode[];
  /** Whether a render has waited for the cluster, even if another spec gets round that `need`. */
  readonly hasWaited?: boolean;
}

interface Stall extends StallingChange {
  readonly child: string;
  readonly field: string;
}

/**
 * How many renders are spent on edits, so a large schema is not tried to its last field. A kind with charts gets fewer,
 * as helm is slow.
 */
const maxEditRenders = { plain: 150, withCharts: 24 } as const;

/** Warns of a render that always fails, of defective children, of lines without effect, and of allowed edits that would stall. */
export async function foreseeRenderProblems(
  kind: KindSpec,
  renderer: Renderer,
  surroundings: Surroundings,
): Promise<Foreseen> {
  const samples = new SpecSamples(kind.schema.spec);
  const trial = new Trial(kind, renderer, samples, surroundings);
  const orders: TrialResult[] = [];
  const stalls: Stall[] = [];
  const specs = samples.specs();
  for (const spec of specs) {
    const order = await (kind.charts ? trial.order(spec) : trial.orderMost(spec));
    orders.push(order);
    if (order.failure !== undefined) continue;
    const edits = samples.editsOf(order.spec).filter(({ field }) => !stalls.some((each) => each.field === field));
    // Edits that are made together may hide each other, so that is done only for further specs, and to spare runs of helm.
    const isThorough = !kind.charts && orders.filter(({ failure }) => failure === undefined).length === 1;
    const groups = isThorough ? edits.map((each) => [each]) : [...groupBy(edits, ({ isChoice }) => isChoice).values()];
    for (const group of groups) stalls.push(...(await trial.findStalls(order, group)));
    if (kind.charts) break;
  }
  const rendered = [...trial.orders];
  const [first] = orders;
  if (first !== undefined && rendered.length === 0) {
    const failsAlike = ({ spec, failure }: TrialResult): boolean =>
      failure !== undefined && (failure === first.failure || !specValuesIn(kind.schema.spec, spec).some(isMadeUpValue));
    // The code may only refuse the form of a made-up string, or some of the choices.
    const choices = samples.editsOf(first.spec).filter(({ isChoice, value }) => isChoice && value !== undefined);
    const others = [
      ...samples.withUsualTexts(first.spec),
      ...choices.slice(0, 6).map((each) => samples.edited(first.spec, [each])),
    ];
    const isOwnFault = await trial.failInAnyCluster(orders);
    for (const spec of isOwnFault ? others : []) {
      const order = await trial.order(spec, [], true);
      orders.push(order);
      if (order.failure !== undefined) continue;
      rendered.push(order);
      break;
    }
    if (orders.every(failsAlike) && (await trial.failInAnyCluster(orders))) {
      const how = orders.every(({ failure }) => failure === first.failure) ? "fails in the same way" : "fails";
      const warning = `${kind.kind} ${how} for every spec that was tried, so each instance would stall: ${first.failure}`;
      return { warnings: [warning], unchecked: [] };
    }
  }
  const defects = await confirmChildDefects(kind.kind, rendered, {
    defectsOf: (order) => findChildDefects(order, kind, surroundings),
    variantsOf: (spec) => [...specs, ...samples.withUsualTexts(spec)],
    order: (spec) => trial.order(spec, [], true),
    orderWithAnswers: (spec) => trial.orderWithAnswers(spec),
  });
  const idleLines = (mayReadNames: boolean): readonly string[] =>
    findIdleLines({ ...surroundings, kind, orders: rendered, mayReadNames });
  const idle = idleLines(false).length === 0 ? [] : idleLines(await trial.mayReadNames(rendered));
  const failed = rendered.length === 0 ? [first] : trial.failuresWithoutCluster.slice(0, 1);
  return {
    warnings: [
      ...defects,
      ...findUnknownStatus(kind, rendered, surroundings.locate),
      ...idle,
      ...describeStalls(kind.kind, stalls),
    ],
    unchecked: [...describeStops(kind, rendered), ...failed.map((each) => describeFailure(kind, each))],
    hasWaited: rendered.some(({ stop }) => stop?.hasAsked),
  };
}

class Trial {
  /** The renders that have a result, and have seen no live children. */
  readonly orders: TrialResult[] = [];
  /** The renders that have failed after an empty `lookup`, or in code which only stand-ins have let them reach. */
  readonly failuresWithoutCluster: TrialResult[] = [];
  readonly #kind: KindSpec;
  readonly #source: string;
  readonly #cast: Cast | undefined;
  readonly #renderer: Renderer;
  readonly #samples: SpecSamples;
  readonly #nested: ReadonlyMap<string, SpecCheck>;
  /** The Jobs of charts that run again without a mark. */
  readonly #upgradeJobs = new Set<string>();
  #rendersLeft: number;

  constructor(kind: KindSpec, renderer: Renderer, samples: SpecSamples, { nested, source = "", cast }: Surroundings) {
    [this.#source, this.#cast] = [source, cast];
    [this.#kind, this.#renderer, this.#samples] = [kind, renderer, samples];
    this.#nested = new Map(nested.map(({ group, kind, schema }) => [`${group}/${kind}`, specCheckOf(schema.spec)]));
    this.#rendersLeft = kind.charts ? maxEditRenders.withCharts : maxEditRenders.plain;
  }

  /**
   * Renders an instance with a made-up spec.
   * @param isOnce whether helm runs once, which hides random output
   */
  async order(spec: JsonObject, observed: readonly JsonObject[] = [], isOnce = false): Promise<TrialResult> {
    const order = await this.#render(spec, { observed }, isOnce);
    if (observed.length > 0) return order;
    if (order.failure === undefined) this.orders.push(order);
    else if (!this.#mayBeRefusal(order) && (await this.#dependsOnCluster(order)))
      this.failuresWithoutCluster.push(order);
    return order;
  }

  async #dependsOnCluster({ spec, failure, emptyReads, isPlayed }: TrialResult): Promise<boolean> {
    if (emptyReads.length > 0 && (await this.orderWithAnswers(spec)).failure !== failure) return true;
    return isPlayed && (await this.#render(spec, { cast: undefined })).stop !== undefined;
  }

  /** Renders a spec in a cluster where each `lookup` and `list` finds something. */
  orderWithAnswers(spec: JsonObject): Promise<TrialResult> {
    const mentioned = this.#source + formatJson(["sample", "default", spec, this.#kind.config ?? {}]);
    return this.#render(spec, { makeUp: (lookup) => makeUpAnswer(lookup, mentioned) });
  }

  /** Whether renders would have failed in the same way, whatever they had found in the cluster. */
  async failInAnyCluster(failed: readonly TrialResult[]): Promise<boolean> {
    for (const order of failed) {
      const { spec, failure, emptyReads, isPlayed } = order;
      if ((isPlayed || emptyReads.length > 0) && this.#mayBeRefusal(order)) return false;
      if (emptyReads.length === 0) continue;
      if (!canAnswerInFull(emptyReads, this.#source) || (await this.orderWithAnswers(spec)).failure !== failure)
        return false;
    }
    return true;
  }

  /** Whether what a `lookup` or a `list` finds may change the names in the children. */
  async mayReadNames(orders: readonly TrialResult[]): Promise<boolean> {
    const order = orders.find(({ emptyReads }) => emptyReads.length > 0);
    if (order === undefined) return false;
    const namesIn = ({ children }: TrialResult): string => String(formatJson(children).match(/"name": ?"[^"]*"/g));
    return (
      !canAnswerInFull(order.emptyReads, this.#source) ||
      namesIn(order) !== namesIn(await this.orderWithAnswers(order.spec))
    );
  }

  /** Whether the module may have thrown on purpose, because it does not like a made-up value. */
  #mayBeRefusal({ failure = "" }: TrialResult): boolean {
    if (/: (?:Type|Reference)Error: |to the kind's reads|already a Construct/.test(failure)) return false;
    return /\bthrow\b|\.parse\(|\bnew URL\(/.test(this.#source);
  }

  #render(spec: JsonObject, options: Omit<SampleOptions, "renderer">, isOnce = true): Promise<TrialResult> {
    const renderChart: Renderer["renderChart"] = async (request) => {
      const output = (await this.#renderer.renderChart?.({ ...request, isOnce })) ?? "";
      if (typeof output === "object") for (const name of output.upgradeJobs ?? []) this.#upgradeJobs.add(name);
      return output;
    };
    return renderSample(this.#kind, spec, {
      renderer: { ...this.#renderer, renderChart },
      cast: this.#cast,
      ...options,
    });
  }

  /** Renders a spec, or if that fails, the spec without one of its optional fields. The other fields are still worth a try. */
  async orderMost(spec: JsonObject): Promise<TrialResult> {
    const whole = await this.order(spec);
    for (const edit of whole.failure === undefined ? [] : this.#samples.editsOf(spec)) {
      if (edit.value !== undefined || edit.steps.length > 1 || this.#rendersLeft-- <= 0) continue;
      const order = await this.order(this.#samples.edited(spec, [edit]));
      if (order.failure === undefined) return order;
    }
    return whole;
  }

  /** Makes the edits together, and halves them until it is known which ones stall. */
  async findStalls(before: TrialResult, edits: readonly SampleEdit[]): Promise<readonly Stall[]> {
    const [edit] = edits;
    if (edit === undefined || this.#rendersLeft-- <= 0) return [];
    const after = await this.order(this.#samples.edited(before.spec, edits), [], true);
    if (this.#compare(before, after, "").length === 0) return [];
    if (edits.length > 1) {
      const half = Math.ceil(edits.length / 2);
      return [
        ...(await this.findStalls(before, edits.slice(0, half))),
        ...(await this.findStalls(before, edits.slice(half))),
      ];
    }
    // A render may observe a child in order to keep its value, or to refuse the edit in words of its own.
    const existing = [...before.played, ...before.children];
    const seeing = ({ spec }: TrialResult): Promise<TrialResult> => this.order(spec, existing, true);
    return this.#compare(await seeing(before), await seeing(after), edit.field);
  }

  #compare(before: TrialResult, after: TrialResult, field: string): readonly Stall[] {
    const idOf = ({ apiVersion, kind, metadata }: KubernetesObject): string =>
      `${groupOf(apiVersion)}/${kind}/${metadata.namespace}/${metadata.name}`;
    const earlier = new Map(before.children.map((each) => [idOf(each), each]));
    return after.children.flatMap((child) => {
      const [old, { name = "" }] = [earlier.get(idOf(child)), child.metadata];
      if (old === undefined || jsonEquals(old, child) || (child.kind === "Job" && this.#upgradeJobs.has(name)))
        return [];
      const change = findStallingChange(old, child) ?? this.#findRefusedEdit(old, child);
      return change === undefined ? [] : { ...change, child: `${child.kind}/${name}`, field };
    });
  }

  #findRefusedEdit(before: KubernetesObject, after: KubernetesObject): StallingChange | undefined {
    const accepts = this.#nested.get(`${groupOf(after.apiVersion)}/${after.kind}`);
    const [old, spec] = [objectAt(before, "spec"), objectAt(after, "spec")];
    if (accepts === undefined || accepts(spec, old) || !accepts(old) || !accepts(spec)) return undefined;
    const names = Object.keys({ ...old, ...spec }).filter((name) => !jsonEquals(old[name], spec[name]));
    return { paths: names.map((name) => `spec.${name}`), markHelps: false };
  }
}

function describeStalls(kind: string, stalls: readonly Stall[]): readonly string[] {
  const list = (names: readonly string[]): string => listSome([...new Set(names)], ", ", 5);
  return [...groupBy(stalls, ({ child }) => child)].map(([child, some]) => {
    const fact = `an edit of ${list(some.map(({ field }) => field))} would stall the instance, because ${child} refuses that change of ${list(some.flatMap(({ paths }) => paths))}`;
    const mark = some[0]?.markHelps ? `Annotate that child with ${REPLACE_ON_CHANGE}: "true", or forbid` : "Forbid";
    return `${kind}: ${fact}. ${mark} the edit with the rule self == oldSelf.`;
  });
}
