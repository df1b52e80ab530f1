/** Finds what is wrong with the result of one trial render, and how sure it is that the code is at fault and not the made-up spec. */
import { createTarget, findMarkProblem, orderTargets, prepare } from "@slipway/deploy/engine";
import {
  builtInScope,
  type Compiled,
  isJsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  parseApiVersion,
  SlipwayError,
} from "@slipway/objects";
import { isHook, readField } from "@slipway/objects/facts";
import type { StructuralSchema } from "@slipway/objects/schema";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { isMadeUpValue, type SpecValue, specValuesIn } from "../../schema/sample-edits.ts";
import { describeChild, secretsNotAllowed } from "../forbidden-child.ts";
import { findGiveUpProblem } from "../given-up-fields.ts";
import { whyChildForbiddenOffline } from "../offline.ts";
import type { ChildChecker } from "./child-checker.ts";
import { canAnswerInFull } from "./made-up-answer.ts";
import type { TrialResult } from "./trial-result.ts";

export interface ChildDefect {
  /** An id that is the same in each render with this defect. */
  readonly id: string;
  readonly message: string;
  /** Which other renders must have the defect too for it to count. It is present if the made-up spec may be at fault. */
  readonly isExpectedIn?: ((other: TrialResult) => boolean) | undefined;
  /** What has to be the same in all renders that `isExpectedIn` selects. */
  readonly evidence?: string | undefined;
  /** Whether the defect may be due to a `lookup` or a `list` that has found nothing. */
  readonly mayFollowRead?: boolean | undefined;
}

type Steps = SpecValue["steps"];

export function findChildDefects(
  order: TrialResult,
  kind: KindSpec,
  { checker, source = "" }: { readonly checker: ChildChecker | undefined; readonly source: string | undefined },
): readonly ChildDefect[] {
  const places = specValuesIn(kind.schema.spec, order.spec);
  const namespace = kind.scope === "Cluster" ? "" : "default";
  const invalid = checker?.check(order.children) ?? [];
  const ofWhole = new Set(order.problems);
  const defects = order.compiled.flatMap((compiled, index): readonly ChildDefect[] => {
    const child = order.children[index] as KubernetesObject; // the lists are parallel
    const forbidden = [...whyChildForbiddenOffline(kind, namespace, compiled)];
    for (const message of forbidden) ofWhole.delete(message);
    if (places.some((each) => isMadeUpValue(each) && (each.value === child.kind || each.value === child.apiVersion)))
      return [];
    const own = invalid.filter((each) => each.index === index);
    const mark =
      isStep(child) || own.some(({ field }) => field.startsWith("metadata"))
        ? undefined
        : (findMarkProblem(createTarget(child)) ?? findGiveUpProblem(child));
    return [
      ...forbidden.map((message, at) => ({ id: `${child.apiVersion} ${child.kind} ${at}`, message })),
      ...(mark === undefined ? [] : [{ id: mark, message: `${describeChild(compiled)}: ${mark}` }]),
      ...own.flatMap(
        (problem) => judge(problem, { compiled, child, order, places, source, schema: checker?.schemaOf(child) }) ?? [],
      ),
    ];
  });
  if (defects.length + invalid.length + order.problems.length === 0)
    for (const line of findUnprepared(order)) ofWhole.add(line);
  if (order.hasSecrets && !kind.creates.includes("secrets"))
    defects.push({ id: "secret()", message: secretsNotAllowed });
  const mayFollowRead = order.emptyReads.length > 0;
  const isExpectedIn = places.some(isMadeUpValue) ? (): boolean => true : undefined;
  const messages = [...ofWhole].filter(
    (message) =>
      !mayLackUnknownField(order, source, message.includes("Required value")) &&
      (message.includes("must be of type") ||
        !textsIn(order.invented).some((text) => message.includes(JSON.stringify(text)))),
  );
  return [...defects, ...messages.map((message) => ({ id: message, message, isExpectedIn, mayFollowRead }))];
}

/** Whether a missing value may come from a lookup for which no made-up answer can show that. */
function mayLackUnknownField({ emptyReads }: TrialResult, source: string, isMissing: boolean): boolean {
  return isMissing && !canAnswerInFull(emptyReads, source);
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  return Object.entries(value ?? {}).flatMap(([name, inner]) =>
    /^(?:apiVersion|kind|metadata)$/.test(name) ? [] : textsIn(inner),
  );
}

function isStep(child: KubernetesObject): boolean {
  return isHook(child) || child.metadata.annotations?.["slipway/action"] !== undefined;
}

/** What a pass refuses before it writes anything, such as a dependency on no object. Every kind counts as served. */
function findUnprepared({ children, compiled, stop }: TrialResult): readonly string[] {
  const kinds = children.map(({ apiVersion, kind }) => {
    const type = { ...parseApiVersion(apiVersion), kind };
    return { ...type, resource: "", verbs: [], namespaced: builtInScope(type) !== "Cluster" };
  });
  const plain = compiled.filter((_, index) => !isStep(children[index] as KubernetesObject)); // the lists are parallel
  try {
    const { targets } = prepare(plain, { set: { name: "sample", namespace: "default" }, kinds });
    orderTargets(targets, new Map(), undefined, { isPartial: stop !== undefined || plain.length < compiled.length });
    return [];
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return error.message.split("\n");
  }
}

interface Subject {
  readonly compiled: Compiled;
  readonly child: KubernetesObject;
  readonly schema: StructuralSchema | undefined;
  readonly order: TrialResult;
  /** The values in the made-up spec. */
  readonly places: readonly SpecValue[];
  /** The text of the module's own files. */
  readonly source: string;
}

/** Makes a defect of a child's problem, unless that comes from a made-up value or from the empty cluster. */
function judge(
  { code, severity, field, fact }: ReturnType<ChildChecker["check"]>[number],
  subject: Subject,
): ChildDefect | undefined {
  const { compiled, child, schema, order, places } = subject;
  const steps = stepsOf(field);
  const value = readField(child, steps);
  const message = [describeChild(compiled), field, fact].filter(Boolean).join(": ");
  const line = `${compiled.location?.file}:${compiled.location?.line} ${child.kind}`;
  const certain = { id: `${line} ${field.replaceAll(/\[\d+\]/g, "[]")} ${code}`, message };
  const sources = places.filter((each) => jsonEquals(each.value, value));

  if (steps.some((_, at) => isPassedOn(readField(child, steps.slice(0, at + 1)), places, code === "UNKNOWN_FIELD")))
    return undefined;
  if (code === "UNKNOWN_FIELD")
    return steps.at(-1) === "key" || places.some((each) => each.value === steps.at(-1)) ? undefined : certain;
  if (hasWrongType(value, steps, schema))
    return sources.every(({ node }) => node.type !== undefined) ? certain : undefined;
  if (sources.some(isMadeUpValue)) return undefined;
  const isScalar = value !== undefined && typeof value !== "object";
  const isBlank = isScalar && (!value || String(value).includes("undefined"));
  const isMissing = isScalar ? isBlank : Object.keys(value ?? {}).length === 0 || fact.includes("Required value");
  const isReference = code === "UNMATCHED_REFERENCE";
  if ((isBlank && order.hasObserved) || mayLackUnknownField(order, subject.source, isMissing || isReference))
    return undefined;
  if (typeof value === "string" && isInvented(value, order)) return undefined;
  if (isReference && mayGetTarget(String(value), subject)) return undefined;
  if (severity === "warning" && order.stop !== undefined) return undefined;
  const found = { ...certain, mayFollowRead: order.emptyReads.length > 0 && (!isScalar || isBlank || isReference) };
  const isOffered = typeof value === "string" && sources.length > 0; // as a default, or in an enum
  if (severity === "error" && (isOffered || !places.some(isMadeUpValue))) return found;
  const isExpectedIn = (other: TrialResult): boolean =>
    other.compiled.some(
      ({ component }, index) =>
        component === compiled.component && (!isScalar || readField(other.children[index] ?? {}, steps) !== undefined),
    );
  return { ...found, isExpectedIn, evidence: JSON.stringify([fact, isScalar && value]) };
}

/** Whether a text is made from one that a stand-in has returned. A very short one would be part of many by chance. */
function isInvented(value: string, { invented }: TrialResult): boolean {
  return textsIn(invented).some((text) => (text.length < 4 ? value === text : value.includes(text)));
}

/** Whether a key or a port that is missing here may come from a tenant's spec, or appear once a child is live. */
function mayGetTarget(name: string, { order, places, source }: Subject): boolean {
  const hasTenantsKeys = order.children.some((each) =>
    [each.data, each.stringData].some((data) => isPassedOn(data, places, true)),
  );
  const word = name.replaceAll(/\W/g, ".");
  const asProperty = new RegExp(`[{,.]\\s*${word}\\s*[:=,}]|["']${word}["']\\]?\\s*[:=]`);
  return hasTenantsKeys || (order.hasObserved && asProperty.test(source));
}

/** Splits a path such as `spec.ports[0].name`, `limits[cpu]` or `limits["cpu"]`. */
function stepsOf(field: string): Steps {
  return Array.from(field.matchAll(/\[(\d+)\]|\["?([^\]"]*)"?\]|[^.[]+/g), ([name, index, key]) =>
    index === undefined ? (key ?? name) : Number(index),
  );
}

/**
 * Whether a part of a child holds an object of the spec, whose fields need not go together.
 *
 * @param isFreeForm whether only an object counts whose names are made up too
 */
function isPassedOn(part: JsonValue | undefined, places: readonly SpecValue[], isFreeForm: boolean): boolean {
  if (!isJsonObject(part)) return false;
  return places.some(({ value, node }) => {
    if (!isJsonObject(value) || (isFreeForm && node.properties !== undefined)) return false;
    const names = Object.keys(value);
    return jsonEquals(part, value) || (names.length > 0 && names.every((name) => jsonEquals(part[name], value[name])));
  });
}

function hasWrongType(value: JsonValue | undefined, steps: Steps, schema: StructuralSchema | undefined): boolean {
  const wanted = steps.reduce((parent, step) => {
    const inner = parent?.items ?? parent?.properties.get(String(step)) ?? parent?.additionalProperties;
    return typeof inner === "object" ? inner : undefined;
  }, schema)?.type;
  if (wanted === undefined || value === undefined || value === null) return false;
  return (Array.isArray(value) ? "array" : typeof value) !== (wanted === "integer" ? "number" : wanted);
}
