import {
  type ApiResource,
  builtInScope,
  type Compiled,
  createScopes,
  createValue,
  type Duplicate,
  DuplicateIdentitiesError,
  definedScopes,
  duplicates,
  exportResources,
  formatJson,
  formatReference,
  type GroupKind,
  type GroupVersionKind,
  groupOf,
  isJsonObject,
  isSecret,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  lastAppliedAnnotation,
  maskSecretKey,
  memberAt,
  normalizeSecret,
  type ObjectKey,
  openList,
  parseApiVersion,
  type Reference,
  referenceOf,
  resources,
  type Scope,
  SlipwayError,
} from "@slipway/objects";
import { eventsOf, groupBy, isHook, keyOf, replaceField, rollsOut, withGeneratedName } from "@slipway/objects/facts";
import { decodeBase64 } from "@slipway/objects/secrets";
import { expectsMissingKind } from "../inventory/owners.ts";
import { isRecord, recordName } from "../inventory/record.ts";
import { aggregatedApiVersion, type DefinedVersion, definedVersions, findVersion } from "../live/definitions.ts";
import type { Note } from "../model/change.ts";
import { withHooks } from "../model/hook.ts";
import type { DeploySet } from "../model/set.ts";
import { createTarget, describeProblem, originOf, type Target } from "../model/target.ts";
import { scaleTargetOf } from "../model/workloads.ts";
import { findMarkProblem, withConfigChecksums } from "./change-annotations.ts";
import { declaresOrder } from "./edges.ts";
import { once } from "./graph.ts";

export interface Prepared {
  /** One for each object, in input order. */
  readonly targets: readonly Target[];
  readonly notes: readonly Note[];
  readonly givenHooks: readonly GivenHook[];
  /** Helm hooks. They are not members, but they are in the input, so they are not pruned either. */
  readonly hooks: ReadonlySet<ObjectKey>;
  /** Custom kinds whose status was dropped because their definition is unknown. It may be ordinary data. */
  readonly statusKinds: readonly GroupKind[];
}

/** A Helm hook of the input, with either its target or what is wrong with it. */
export interface GivenHook {
  readonly reference: Reference;
  readonly events: readonly string[];
  readonly target?: Target | undefined;
  readonly problem?: string | undefined;
}

export interface PrepareOptions {
  readonly set: DeploySet;
  /** What the cluster serves; tells the scope of kinds that neither Kubernetes nor the input defines. */
  readonly kinds: readonly ApiResource[];
  /** Definitions that are in the cluster. Those in the input take precedence. @default none */
  readonly definitions?: readonly JsonObject[] | undefined;
  /** Accept an unknown custom kind in an object that has dependencies; see `Target.awaitsKind`. @default false */
  readonly awaitsKinds?: boolean | undefined;
  /** Added to the metadata of every object. @default none */
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/**
 * Prepares objects for sending: flattens Lists, fills in namespaces and drops server-managed fields.
 *
 * @throws {SlipwayError} `INVALID_OBJECT`, listing all problems in the input, one per line.
 * @throws {DuplicateIdentitiesError} if different objects have the same identity.
 */
export function prepare(compiled: readonly Compiled[], options: PrepareOptions): Prepared {
  const sources = readSources(compiled);
  const objects = sources.map(({ object }) => object);
  const scopeOf = createScopes([...definedScopes(objects), ...options.kinds.map(toScope)]);
  const defined = [...objects, ...(options.definitions ?? [])].flatMap(definedVersions);
  const aggregated = new Set(objects.flatMap((object) => aggregatedApiVersion(object) ?? []));
  const context: Context = {
    ...options,
    scopeOf,
    defined,
    aggregated,
    notes: [],
    hooks: new Set(),
    statusKinds: new Map(),
  };
  const problems: string[] = [];
  const targets = new Map<string, Target>();
  const accepted: Accepted[] = [];
  let hasClash = false;
  for (const source of sources) {
    if (isHook(source.object)) continue;
    try {
      const body = prepareObject(source, context);
      const target = {
        ...createTarget(body, source.compiled),
        ...(awaitsKind(body, source.compiled, context) && { awaitsKind: true }),
      };
      const problem = findMarkProblem(target);
      if (problem !== undefined) throw new InputProblem(problem);
      accepted.push({ compiled: source.compiled, key: target.key });
      const first = targets.get(target.key);
      if (first === undefined) targets.set(target.key, target);
      else if (jsonEquals(first.body, body)) note(context, body, "given twice with the same content, applied once");
      else hasClash = true;
    } catch (error) {
      if (!(error instanceof InputProblem)) throw error;
      problems.push(describeProblem(originOf(source.compiled), referenceOf(source.object), error.message));
    }
  }
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
  if (hasClash) throw new DuplicateIdentitiesError(findClashes(sources, context));
  const related = withConfigChecksums(withAutoscalers(withDependencies([...targets.values()], accepted)), options.set);
  const givenHooks = sources
    .filter(({ object }) => isHook(object))
    .map((source) => {
      const hook = prepareHook(source, context);
      if (hook.target === undefined) return hook;
      const [target] = withDependencies([hook.target], [...accepted, { ...source, key: hook.target.key }]);
      return { ...hook, target };
    });
  return {
    targets: related,
    givenHooks,
    notes: context.notes,
    hooks: context.hooks,
    statusKinds: [...context.statusKinds.values()],
  };
}

interface Accepted {
  readonly compiled: Compiled;
  readonly key: ObjectKey;
}

/** Dependencies on anything that is not applied are dropped. */
function withDependencies(targets: readonly Target[], accepted: readonly Accepted[]): readonly Target[] {
  const byCompiled = groupBy(accepted, ({ compiled }) => compiled);
  const keysOf = once((some: readonly Compiled[]) => [
    ...new Set(some.flatMap((each) => byCompiled.get(each)?.map(({ key }) => key) ?? [])),
  ]);
  const found = new Map<ObjectKey, readonly ObjectKey[]>();
  for (const { compiled, key } of accepted) {
    if (compiled.dependsOn === undefined) continue;
    const [known, keys] = [found.get(key), keysOf(compiled.dependsOn)];
    found.set(key, known === undefined ? keys : [...new Set([...known, ...keys])]);
  }
  // If an object of an unknown kind does not say which operator registers it, any workload may.
  const workloads = targets.filter(({ ref }) => rollsOut(ref)).map(({ key }) => key);
  for (const { key, body, awaitsKind } of targets) {
    if (awaitsKind && !found.has(key) && !declaresOrder(body)) found.set(key, workloads);
  }
  return targets.map((target) => (found.has(target.key) ? { ...target, dependsOn: found.get(target.key) } : target));
}

function withAutoscalers(targets: readonly Target[]): readonly Target[] {
  const scaled = new Set(targets.map(({ ref, body }) => `${ref.namespace}/${scaleTargetOf(body)}`));
  return targets.map((target) => {
    const { namespace, kind, name } = target.ref;
    return scaled.has(`${namespace}/${kind}/${name}`) ? { ...target, isAutoscaled: true } : target;
  });
}

interface Source {
  readonly compiled: Compiled;
  readonly object: JsonObject;
}

/** Every object of the input; items of lists are objects of their own, empty documents are dropped. */
function readSources(compiled: readonly Compiled[]): Source[] {
  const present = withHooks(compiled).filter(({ value }) => value.exists() && value.toJSON() !== null);
  return exportResources(resources(present)).flatMap(({ object }, index) => {
    const source = present[index];
    if (source === undefined) return [];
    return openList(object)
      .filter(isJsonObject)
      .filter((item) => Object.keys(item).length > 0)
      .map((item) => ({ compiled: source, object: item }));
  });
}

interface Context extends PrepareOptions {
  readonly scopeOf: (kind: GroupKind) => Scope | undefined;
  readonly defined: readonly DefinedVersion[];
  /** The apiVersions of the APIServices in the input. */
  readonly aggregated: ReadonlySet<string>;
  readonly statusKinds: Map<string, GroupKind>;
  readonly notes: Note[];
  readonly hooks: Set<ObjectKey>;
}

class InputProblem extends Error {}

function note({ notes }: Context, object: JsonObject, text: string): void {
  notes.push({ object: formatReference(referenceOf(object)), text });
}

/** An invalid hook is an error only for a caller that runs hooks. */
function prepareHook({ compiled, object: given }: Source, context: Context): GivenHook {
  const object = withGeneratedName(given);
  const hook = { reference: referenceOf(object), events: eventsOf(object) };
  try {
    context.hooks.add(keyOf(withNamespace(readIdentity(object), compiled, context)));
    const body = prepareObject({ compiled, object }, { ...context, notes: [] });
    return { ...hook, reference: referenceOf(body), target: createTarget(body, compiled) };
  } catch (error) {
    if (!(error instanceof InputProblem)) throw error;
    return { ...hook, problem: describeProblem(originOf(compiled), hook.reference, error.message) };
  }
}

function prepareObject({ compiled, object }: Source, context: Context): KubernetesObject {
  const identified = readIdentity(object);
  if (isRecord(identified)) {
    throw new InputProblem("is the record of a set. Remove it from the input; slipway maintains it.");
  }
  const placed = withNamespace(identified, compiled, context);
  if (!awaitsKind(placed, compiled, context)) checkVersion(placed, context);
  checkName(placed, context);
  const cleaned = withLabels(dropPlaceholderBundle(dropServerFields(placed, context), context), context);
  if (isSecret(cleaned)) checkSecretKeys(cleaned);
  const body = withOwnField(normalizeSecret(dropAggregatedRules(cleaned)) as KubernetesObject); // only `data` changes
  checkSize(body);
  return body;
}

function readIdentity(object: JsonObject): KubernetesObject {
  const { apiVersion, kind } = object;
  for (const [name, value] of Object.entries({ apiVersion, kind })) {
    if (typeof value !== "string" || value === "") throw new InputProblem(`${name} is missing`);
  }
  if (!isJsonObject(object.metadata)) {
    throw new InputProblem((object.metadata ?? null) === null ? "metadata is missing" : "metadata must be a mapping");
  }
  // To Kubernetes, a key of the metadata without a value is absent.
  const metadata = Object.fromEntries(Object.entries(object.metadata).filter(([, value]) => value !== null));
  if (typeof (metadata.namespace ?? "") !== "string") throw new InputProblem("metadata.namespace must be a string");
  for (const map of ["labels", "annotations"]) {
    if (!isJsonObject(metadata[map] ?? {})) throw new InputProblem(`metadata.${map} must be a mapping`);
  }
  const { name = "", generateName = "" } = metadata;
  if (name === "" && generateName !== "") {
    throw new InputProblem(
      "cannot use generateName with apply. Give the object a name, so that it can be found again.",
    );
  }
  if (typeof name !== "string" || name === "") throw new InputProblem("metadata.name is missing");
  return { ...object, metadata } as KubernetesObject; // checked above
}

function checkName(object: KubernetesObject, { set }: Context): void {
  const { name, namespace } = object.metadata;
  if (name !== recordName(set) || namespace !== set.namespace) return;
  if (!["/ConfigMap", "coordination.k8s.io/Lease"].includes(groupKindOf(object))) return;
  throw new InputProblem(`set ${set.name} needs this name for its own ${object.kind}. Rename the object or the set.`);
}

export function describeUnknownKind({ group, kind }: GroupKind): string {
  return (
    `the cluster has no kind ${kind} in ${group === "" ? "the core group" : `group ${group}`}, and the input does not define it. ` +
    "Correct apiVersion and kind, add the CustomResourceDefinition, or depend on the operator that registers it."
  );
}

/** Whether the kind is unknown, but may be registered by something that the object depends on. */
function awaitsKind(object: KubernetesObject, { dependsOn = [] }: Compiled, context: Context): boolean {
  const mayWait = dependsOn.length > 0 || declaresOrder(object) || expectsMissingKind(object) || isHook(object);
  if (context.awaitsKinds !== true || !mayWait) return false;
  const kind = gvkOf(object);
  const known = [...context.kinds, ...context.defined];
  const isBuiltIn = known.some((each) => each.group === kind.group && builtInScope(each) !== undefined);
  return (
    kind.group.includes(".") &&
    !isBuiltIn &&
    context.scopeOf(kind) === undefined &&
    !context.aggregated.has(object.apiVersion)
  );
}

function withNamespace(object: KubernetesObject, compiled: Compiled, context: Context): KubernetesObject {
  const { namespace = "", ...metadata } = object.metadata;
  const { group } = parseApiVersion(object.apiVersion);
  const scope =
    context.scopeOf({ group, kind: object.kind }) ?? (awaitsKind(object, compiled, context) ? "Namespaced" : undefined);
  // Discovery cannot tell the scope before the APIService exists, so the object is sent as it was written.
  if (scope === undefined && context.aggregated.has(object.apiVersion)) return object;
  if (scope === undefined) throw new InputProblem(describeUnknownKind({ group, kind: object.kind }));
  if (scope === "Namespaced") {
    return namespace === "" ? { ...object, metadata: { ...metadata, namespace: context.set.namespace } } : object;
  }
  if (namespace === "") return object;
  // No note for programs, because charts set their namespace on every object.
  if (compiled.transformer === "manifest")
    note(context, { ...object, metadata }, `${object.kind} is cluster-scoped, so its namespace is ignored`);
  return { ...object, metadata };
}

/** Server-managed metadata. In an apply, the server rejects some of these and treats others as preconditions. */
const serverMetadata = [
  "creationTimestamp",
  "deletionTimestamp",
  "generation",
  "managedFields",
  "resourceVersion",
  "selfLink",
  "uid",
] as const;

function dropServerFields(object: KubernetesObject, context: Context): KubernetesObject {
  const dropped: string[] = [];
  const metadata: Record<string, unknown> = { ...object.metadata };
  for (const name of serverMetadata) {
    if (metadata[name] === undefined) continue;
    if (metadata[name] !== null) dropped.push(`metadata.${name}`);
    delete metadata[name];
  }
  const { annotations } = object.metadata;
  if (annotations?.[lastAppliedAnnotation] !== undefined) {
    const { [lastAppliedAnnotation]: _, ...rest } = annotations;
    metadata.annotations = rest;
    dropped.push(`the annotation ${lastAppliedAnnotation}`);
  }
  const cleaned = { ...object, metadata: metadata as KubernetesObject["metadata"] };
  if (object.status === undefined || isStatusData(object, context)) {
    if (dropped.length > 0) note(context, object, `left out: ${dropped.join(", ")}`);
    return cleaned;
  }
  const { status: _, ...rest } = cleaned as KubernetesObject;
  if (!isEmpty(object.status)) dropped.push("status");
  if (dropped.length > 0) note(context, object, `left out: ${dropped.join(", ")}`);
  return rest as KubernetesObject; // without its status it is the same object
}

function isEmpty(value: unknown): boolean {
  return value === null || (isJsonObject(value) && Object.keys(value).length === 0);
}

function groupKindOf({ apiVersion, kind }: KubernetesObject): string {
  return `${groupOf(apiVersion)}/${kind}`;
}

function gvkOf({ apiVersion, kind }: KubernetesObject): GroupVersionKind {
  return { ...parseApiVersion(apiVersion), kind };
}

/** The status of a custom kind without the status subresource is an ordinary field. */
function isStatusData(object: KubernetesObject, { defined, statusKinds }: Context): boolean {
  const kind = gvkOf(object);
  const version = findVersion(defined, kind);
  if (version === undefined && builtInScope(kind) === undefined) statusKinds.set(groupKindOf(object), kind);
  return version?.hasStatusSubresource === false;
}

function checkVersion(object: KubernetesObject, { kinds, defined, aggregated }: Context): void {
  const wanted = gvkOf(object);
  if (findVersion(kinds, wanted) ?? findVersion(defined, wanted) ?? aggregated.has(object.apiVersion)) return;
  const others = [...kinds, ...defined].filter(({ group, kind }) => group === wanted.group && kind === wanted.kind);
  const versions = [...new Set(others.map(({ version }) => version))];
  const remedy = versions.length === 0 ? "" : ` Use version ${versions.join(" or ")}.`;
  throw new InputProblem(`the cluster does not serve ${object.kind} in ${object.apiVersion}.${remedy}`);
}

function withLabels(object: KubernetesObject, { labels }: Context): KubernetesObject {
  if (labels === undefined) return object;
  return { ...object, metadata: { ...object.metadata, labels: { ...object.metadata.labels, ...labels } } };
}

/** Generators write a placeholder such as `Cg==` for an injector to replace. With it the definition is never established. */
function dropPlaceholderBundle(object: KubernetesObject, context: Context): KubernetesObject {
  const path = ["spec", "conversion", "webhook", "clientConfig", "caBundle"];
  const bundle = object.kind === "CustomResourceDefinition" ? memberAt(object, ...path) : undefined;
  if (typeof bundle !== "string" || decodeBase64(bundle).includes("-----BEGIN")) return object;
  note(context, object, `left out: ${path.join(".")}, which is not a certificate`);
  return replaceField(object, path, undefined) as KubernetesObject; // its identity is untouched
}

/** The rules of an aggregated ClusterRole belong to its controller, which would conflict with every apply. */
function dropAggregatedRules(object: KubernetesObject): KubernetesObject {
  if (groupKindOf(object) !== "rbac.authorization.k8s.io/ClusterRole" || object.aggregationRule === undefined) {
    return object;
  }
  const { rules: _, ...rest } = object;
  return rest as KubernetesObject; // without its rules it is the same object
}

/**
 * A bare ServiceAccount or Namespace sets no fields, so the server would record no manager and ownership would be
 * unknown. Adding an empty map gives it a field.
 */
function withOwnField(object: KubernetesObject): KubernetesObject {
  const { apiVersion: _a, kind: _k, metadata, ...rest } = object;
  const { name: _n, namespace: _s, ...own } = metadata;
  if (Object.keys(rest).length > 0 || Object.keys(own).length > 0) return object;
  return { ...object, metadata: { ...metadata, annotations: {} } };
}

/** The server would quote an invalid key in its refusal, and the key may contain the value. */
function checkSecretKeys(secret: JsonObject): void {
  for (const member of ["data", "stringData"]) {
    const data = secret[member];
    const invalid = isJsonObject(data) ? Object.keys(data).find((key) => maskSecretKey(key) !== key) : undefined;
    if (invalid === undefined) continue;
    throw new InputProblem(
      `${member}["${maskSecretKey(invalid)}"]: a key may contain only letters, digits, '-', '_' and '.'. ` +
        "In YAML, put a colon and a space between a key and its value.",
    );
  }
}

/** In bytes, as Kubernetes and etcd bound them. */
const limits = { data: 1_048_576, annotations: 262_144, object: 1_572_864 } as const;

function checkSize(object: KubernetesObject): void {
  const check = (what: string, size: number, limit: number): void => {
    if (size > limit) throw new InputProblem(`${what} takes ${size} bytes, and at most ${limit} can be stored`);
  };
  const annotations = Object.entries(object.metadata.annotations ?? {});
  check(
    "metadata.annotations",
    annotations.reduce((sum, [key, value]) => sum + bytes(key) + bytes(value), 0),
    limits.annotations,
  );
  if (object.kind === "ConfigMap" || isSecret(object)) {
    const [plain, encoded] = isSecret(object) ? [{}, object.data] : [object.data, object.binaryData];
    const sizes = [
      ...Object.values(plain ?? {}).map(bytes),
      ...Object.values(encoded ?? {}).map((text) => decodeBase64(text).length),
    ];
    check(
      "data",
      sizes.reduce((sum, size) => sum + size, 0),
      limits.data,
    );
  }
  check("the object", bytes(formatJson(object)), limits.object);
}

function bytes(text: unknown): number {
  if (typeof text !== "string") return 0;
  return /[\x80-\uffff]/.test(text) ? new TextEncoder().encode(text).length : text.length;
}

function toScope({ group, kind, namespaced }: ApiResource): GroupKind & { readonly scope: Scope } {
  return { group, kind, scope: namespaced ? "Namespaced" : "Cluster" };
}

function findClashes(sources: readonly Source[], { set, scopeOf }: Context): readonly Duplicate[] {
  const compiled = sources
    .filter(({ object }) => !isHook(object))
    .map((source) => ({ ...source.compiled, value: createValue(source.object) }));
  return duplicates(compiled, {
    defaultNamespace: set.namespace,
    isClusterWide: (kind) => scopeOf(kind) === "Cluster",
  });
}
