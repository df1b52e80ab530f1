import { isManagedBy, type Parent, type ReconcileOptions } from "@slipway/deploy/reconcile";
import {
  type Compiled,
  formatFieldError,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  textAt,
} from "@slipway/objects";
import { applyDefaults, dropNulls, prune, validate } from "@slipway/objects/schema";
import type { SecretValues } from "@slipway/objects/secrets";
import { decodedDataOf } from "@slipway/objects/secrets";
import { formatKey, listSome } from "../../../definition/names.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../../definition/outcome.ts";
import type { Revision } from "../../../definition/revision.ts";
import { metadataForRender } from "../../../render/instance-metadata.ts";
import { listed, selectorOf } from "../../../render/lookup-rules.ts";
import { type Answer, type Lookup, MAX_LOOKUPS, type RenderResult } from "../../../render/renderer.ts";
import { findLeak } from "../../../render/status-leak.ts";
import { findUnlisted, type Listing } from "../prune/unlisted-children.ts";
import type { RunningKind } from "../running-kind.ts";
import { isSecretOf, readSecret } from "../secrets/generated-secret.ts";
import { type Bounds, judgeChild, judgeLookup } from "./allowed-children.ts";
import { ruleFrom } from "./ready-when.ts";

export interface Rendered {
  /** Without those that cannot be applied before a CRD is installed. */
  readonly children: readonly Compiled[];
  /** Names the first child whose kind is not served yet. */
  readonly unserved: string | undefined;
  /** The author's fields, as the server will store them. */
  readonly status: JsonObject;
  readonly secret: KubernetesObject | undefined;
  /** Values that are not in `secret` yet. */
  readonly generated: Readonly<Record<string, string>>;
  readonly observes: boolean;
  /** Present if the render is complete and has used `list`. */
  readonly listing: Listing | undefined;
  /** Whether it has used `observed`, `lookup` or `list`, so that the same spec and code may give other children. */
  readonly readsCluster: boolean;
  /** `waiting for …`, if `need` lacks a value. `children` is then incomplete, and `status` empty. */
  readonly needs: string | undefined;
  /** The rules of `readyWhen`, if the render has any. */
  readonly ruleOf: ReconcileOptions["ruleOf"];
}

export interface RenderRequest {
  readonly parent: Parent;
  readonly revision: Revision;
  /** The instance's objects in the cache. */
  readonly cached: readonly KubernetesObject[];
  /** Collects what must be masked in anything that is said about this render. */
  readonly secrets: SecretValues;
  /** Whether what the render reads may have changed since the children were last applied in full. @default false */
  readonly mayHaveMissedChanges?: boolean | undefined;
  /** That of the last complete render that was applied, if it is remembered. */
  readonly previous?: Listing | undefined;
}

/** Renders an instance with its Secret, its live children and its lookups, and checks the result. It writes nothing. */
export async function renderInstance(request: RenderRequest, kind: RunningKind): Promise<Rendered | ReconcileOutcome> {
  const { parent, cached, secrets } = request;
  const { definition, kinds } = kind.state;
  const { creates, reads, fixedReads } = definition.spec;
  const bounds = { creates, reads, fixedReads, kinds, namespace: parent.object.metadata.namespace ?? "" };
  // Anybody can copy labels to a Secret.
  secrets.addObjects(cached.filter((object) => isManagedBy(parent, object) || isSecretOf(parent, object)));
  let secret = cached.find((object) => isSecretOf(parent, object));
  let result = await renderWithLookups(request, decodedDataOf(secret), bounds, kind);
  if ("state" in result) return result;

  // New values are made only for what the cluster itself lacks, whatever the cache says.
  if (Object.keys(result.generated).length > 0) {
    const live = await readSecret(parent, kind);
    if ("state" in live) return live;
    const values = decodedDataOf(live.secret);
    if (!jsonEquals(values, decodedDataOf(secret))) result = await renderWithLookups(request, values, bounds, kind);
    if ("state" in result) return result;
    secret = live.secret;
  }

  secrets.addObjects(result.children.map(({ value }) => value.toJSON()));
  const verdicts = result.children.map((child) => ({ child, ...judgeChild(child, bounds) }));
  const refusals = verdicts.flatMap((verdict) => (verdict.is === "refused" ? [verdict.message] : []));
  if (refusals.length > 0) return stalled("NotAllowed", listSome(refusals, " ", 3));
  const leak = findLeak(result.status, secrets);
  if (leak !== undefined) return stalled("RenderFailed", leak);
  const status = result.needs !== undefined ? {} : checkStatus(result.status, request, kind);
  if (typeof status === "string") return stalled("RenderFailed", `render returned an invalid status: ${status}`);
  const unserved = verdicts.filter((verdict) => verdict.is === "unserved");
  const children = withoutDependents(result.children, new Set(unserved.map(({ child }) => child)));
  const { generated, observes } = result;
  const needs = result.needs && secrets.mask(result.needs);
  const said = result.verdicts;
  const ruleOf = said && ((child: KubernetesObject) => ruleFrom(said, child, secrets));
  const readsCluster = observes || result.answers.length > 0;
  const renderWith = async (answers: readonly Answer[]): Promise<readonly Compiled[]> => {
    const other = await renderWithLookups(request, { ...decodedDataOf(secret), ...generated }, bounds, kind, answers);
    return "state" in other ? [] : other.children;
  };
  const isPartial = needs !== undefined || unserved.length > 0;
  const listing = isPartial ? undefined : await findUnlisted(request, result, renderWith);
  return {
    children,
    listing,
    unserved: unserved[0]?.message,
    status,
    secret,
    generated,
    observes,
    readsCluster,
    needs,
    ruleOf,
  };
}

/** @param given answers that go before what the cluster says */
async function renderWithLookups(
  { parent, revision, cached, secrets }: RenderRequest,
  values: Readonly<Record<string, string>>,
  bounds: Bounds,
  kind: RunningKind,
  given: readonly Answer[] = [],
): Promise<
  (Extract<RenderResult, { outcome: "rendered" }> & { readonly answers: readonly Answer[] }) | ReconcileOutcome
> {
  const { renderer } = kind.options;
  const { metadata } = parent.object;
  const lookups = [...given];
  const observed = cached.filter((object) => isManagedBy(parent, object)).map(withoutManagedFields);
  const spec = await kind.specs.specOf(parent.object, revision, kind.state.crd);
  if (typeof spec === "string") return stalled("RenderFailed", spec);
  const input = {
    name: metadata.name ?? "",
    namespace: bounds.namespace,
    spec,
    observed,
    ...metadataForRender(parent.object),
    fixedNamespaces: bounds.fixedReads?.map(({ namespace }) => namespace),
  };
  secrets.addGenerated(values);
  while (lookups.length <= given.length + MAX_LOOKUPS) {
    const result = await renderer.render(revision.name, revision.code, { ...input, secrets: values, lookups });
    if (result.outcome === "failed")
      return stalled(result.isNotAllowed ? "NotAllowed" : "RenderFailed", result.message);
    if (result.outcome === "rendered") {
      secrets.addGenerated(result.generated);
      return { ...result, answers: lookups };
    }
    const answer = await read(result.lookup, formatKey(metadata), bounds, kind);
    if ("state" in answer) return answer;
    secrets.addObjects(answer.items ?? [answer.object]);
    lookups.push(answer);
  }
  return stalled("RenderFailed", `render looks up more than ${MAX_LOOKUPS} objects.`);
}

/** Answers a call of `lookup` or `list` from the cluster, and has the instance rendered again when the answer changes. */
async function read(
  lookup: Lookup,
  key: string,
  bounds: Bounds,
  kind: RunningKind,
): Promise<Answer | ReconcileOutcome> {
  const { childClient, signal } = kind.options;
  const verdict = judgeLookup(lookup, bounds);
  if (verdict.is === "refused") return stalled("NotAllowed", verdict.message);
  if (verdict.is === "unserved") return reconciling("Waiting", verdict.message);
  if (lookup.selector === undefined) {
    kind.lookups.add(key, verdict.ref);
    const object = await childClient.get(verdict.ref, { signal });
    return { ...lookup, object: object && withoutManagedFields(object) };
  }
  const selector = selectorOf(lookup);
  if (typeof selector === "string") return stalled("RenderFailed", selector);
  kind.lookups.add(key, verdict.ref, selector);
  const { namespace, name: _, ...type } = verdict.ref;
  const items = listed(
    lookup,
    (await childClient.list(type, { namespace, labelSelector: selector.text, signal })).items,
  );
  if (typeof items === "string") return stalled("RenderFailed", items);
  return { ...lookup, object: undefined, items: items.map(withoutManagedFields) };
}

function withoutManagedFields(object: KubernetesObject): KubernetesObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** Returns the status as the server will store it, or what is wrong with it. */
function checkStatus(status: JsonObject, { revision }: RenderRequest, kind: RunningKind): JsonObject | string {
  const { statusSchema: schema, state } = kind;
  if (schema === undefined) return {};
  const { value, unknown } = prune(dropNulls(status, schema), schema, { path: "status" });
  // Older code may write a field that the schema has lost since.
  const isLatest = revision.name === textAt(state.definition, "status", "revision");
  if (unknown.length > 0 && isLatest) return `${unknown[0]} is not in the status schema`;
  const filled = applyDefaults(value, schema);
  const [error] = validate(filled, schema, "status");
  if (error !== undefined) return formatFieldError(error);
  return isJsonObject(filled) ? filled : {};
}

function withoutDependents(children: readonly Compiled[], absent: Set<Compiled>): readonly Compiled[] {
  for (const each of absent) for (const child of children) if (child.dependsOn?.includes(each)) absent.add(child);
  return children.filter((child) => !absent.has(child));
}
