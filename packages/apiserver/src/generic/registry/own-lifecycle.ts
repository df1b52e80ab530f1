import type { SchemaRules } from "@slipway/cel";
import {
  type Budget,
  type FieldError,
  type FieldErrorType,
  formatTime,
  invalid,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  type ObjectMeta,
  type UserInfo,
  unclassified,
} from "@slipway/objects";
import { parseRevision } from "../cacher/resource-version.ts";
import type { ServerHost } from "../host.ts";
import type { Form } from "../kinds/kind.ts";
import type { Caller, DeleteHow, Lifecycle, WriteHow } from "../kinds/objects.ts";
import { finalizersForDeletion } from "./finalizers.ts";
import {
  dedupeOwnerReferences,
  type NameRule,
  pathSegmentProblems,
  validateMetadata,
  validateMetadataUpdate,
} from "./metadata.ts";

/** The rules for one kind. Functions never mutate their argument, and return it as is if nothing changes. */
export interface ObjectRules {
  readonly name: NameRule;
  /** Whether updates without a resourceVersion are allowed. */
  readonly unconditionalUpdate: boolean;
  /**
   * `counted`: starts at 1 and increments on each change outside metadata. `kept`: this endpoint does not change it.
   * `none`: the kind has no generation, like some built-in kinds.
   */
  readonly generation: "counted" | "kept" | "none";
  /** Whether changing annotations also increments the generation. @default false */
  readonly countsAnnotations?: boolean | undefined;
  /** Sets a new object's server-controlled fields outside metadata, such as its status. */
  prepareForCreate(object: KubernetesObject, user: UserInfo): KubernetesObject;
  /** Whether what `prepareForCreate` removes stays out of storage, and gets its default only on reads. @default false */
  readonly defaultsBeforePreparing?: boolean | undefined;
  /** Sets the server-controlled fields on update, after the metadata has been prepared. */
  prepareForUpdate(object: KubernetesObject, old: KubernetesObject): KubernetesObject;
  /** Whether anything other than `metadata.finalizers` blocks deletion, such as a namespace's `spec.finalizers`. */
  isHeld(object: KubernetesObject): boolean;
  /** The deletion grace period in seconds, for example for a running pod. @default no grace period */
  graceOf?(object: KubernetesObject, asked: number | undefined): number;
  /** Whether dependents are orphaned when no propagation policy is given. @default false */
  readonly orphansByDefault?: boolean | undefined;
  /** Updates fields outside metadata when an object is marked for deletion. */
  prepareForDeletion(object: KubernetesObject, old: KubernetesObject): KubernetesObject;
  /** Normalizes the client's object before admission and field managers see it. @default applies defaults */
  accept?(object: KubernetesObject, budget: Budget): KubernetesObject;
  /** Applies defaults. Also runs on objects read from storage, without charging a request's budget. */
  applyDefaults(object: KubernetesObject, budget?: Budget): KubernetesObject;
  /** The schema's CEL rules, if any. They are evaluated only if there are no blocking errors. */
  readonly expressions: SchemaRules | undefined;
  /** Returns warnings to send with a successful write. */
  warnings(object: KubernetesObject, old: KubernetesObject | undefined): readonly string[];
  validate(object: KubernetesObject, budget?: Budget): readonly FieldError[];
  validateUpdate(object: KubernetesObject, old: KubernetesObject, budget: Budget): readonly FieldError[];
  /** Validates an update that can only change the status. */
  validateStatusUpdate(object: KubernetesObject, old: KubernetesObject, budget: Budget): readonly FieldError[];
}

export interface OwnLifecycleOptions {
  readonly host: ServerHost;
  /**
   * Whether a garbage collector runs in this cluster. Without one, propagation policies are ignored, because their
   * finalizers would block deletion forever.
   */
  readonly garbageCollection: boolean;
}

/**
 * The lifecycle of objects whose metadata this server manages: names, UIDs, timestamps, generations and finalizers.
 * `rules` supplies the kind-specific behaviour.
 *
 * @see Kubernetes, apiserver's registry/generic Store, and registry/rest's BeforeCreate, BeforeUpdate and BeforeDelete
 */
export function ownLifecycle(form: Form, rules: ObjectRules, options: OwnLifecycleOptions): Lifecycle {
  return new OwnLifecycle(form, rules, options);
}

/** Characters of `generateName` that are kept, so that name and suffix fit in a DNS label. */
const maxGeneratedPrefix = 58;

class OwnLifecycle implements Lifecycle {
  readonly #form: Form;
  readonly #rules: ObjectRules;
  readonly #options: OwnLifecycleOptions;

  constructor(form: Form, rules: ObjectRules, options: OwnLifecycleOptions) {
    this.#form = form;
    this.#rules = rules;
    this.#options = options;
  }

  get unconditionalUpdate(): boolean {
    return this.#rules.unconditionalUpdate;
  }

  fill(object: KubernetesObject, budget: Budget): KubernetesObject {
    const rules = this.#rules;
    return rules.accept === undefined ? rules.applyDefaults(object, budget) : rules.accept(object, budget);
  }

  begin(caller: Caller, sent: KubernetesObject): KubernetesObject {
    // An unparsable resourceVersion is treated as unset, as in Kubernetes.
    if ((parseRevision(sent.metadata.resourceVersion ?? "") ?? 0) !== 0) {
      throw unclassified("resourceVersion should not be set on objects to be created");
    }
    const { namespaced, names } = this.#form;
    const rules = this.#rules;
    const deduped = dedupeOwnerReferences(this.#newObject(sent), "body", caller.warn);
    const object =
      rules.defaultsBeforePreparing === true
        ? rules.prepareForCreate(rules.applyDefaults(deduped, caller.budget), caller.user)
        : rules.applyDefaults(rules.prepareForCreate(deduped, caller.user), caller.budget);
    this.#refuseInvalid(caller, object, undefined, [
      ...(object.kind === names.kind ? validateMetadata(object.metadata, { namespaced, name: rules.name }) : []),
      ...rules.validate(object, caller.budget),
    ]);
    for (const warning of rules.warnings(object, undefined)) caller.warn(warning);
    return object;
  }

  #newObject(sent: KubernetesObject): KubernetesObject {
    const { host } = this.#options;
    const { uid: _u, generation, deletionTimestamp: _t, deletionGracePeriodSeconds: _g, ...metadata } = sent.metadata;
    const { generateName = "" } = metadata;
    const name =
      (metadata.name ?? "") === "" && generateName !== ""
        ? generateName.slice(0, maxGeneratedPrefix) + host.nameSuffix()
        : metadata.name;
    const { namespace: _n, ...rest } = metadata;
    return {
      ...sent,
      metadata: {
        ...(this.#form.namespaced ? metadata : rest),
        name,
        uid: host.uuid(),
        resourceVersion: undefined,
        // Kinds that do not track generations keep the client's value.
        ...(this.#rules.generation !== "none" ? { generation: 1 } : generation === undefined ? {} : { generation }),
        creationTimestamp: formatTime(host.now()),
      },
    };
  }

  change(caller: Caller, changed: KubernetesObject, current: KubernetesObject, how: WriteHow): KubernetesObject {
    const { namespaced, names } = this.#form;
    const rules = this.#rules;
    const { metadata: old } = current;
    const merged = { ...changed, metadata: { ...this.#keptMetadata(changed), ...systemMetadata(changed, current) } };
    const deduped = dedupeOwnerReferences(merged, how.patch === true ? "patch" : "body", caller.warn);
    const next = rules.applyDefaults(rules.prepareForUpdate(deduped, current), caller.budget);
    this.#refuseInvalid(caller, next, current, [
      ...validateMetadata(next.metadata, { namespaced, name: pathSegmentProblems }),
      ...validateMetadataUpdate(next.metadata, old),
      // Validated twice, as in kube-apiserver: each error appears twice in the causes but once in the message.
      ...(next.kind === names.kind ? validateMetadataUpdate(next.metadata, old) : []),
      ...rules.validateUpdate(next, current, caller.budget),
    ]);
    for (const warning of rules.warnings(next, current)) caller.warn(warning);
    return this.#withGeneration(next, current);
  }

  #keptMetadata({ metadata }: KubernetesObject): KubernetesObject["metadata"] {
    const { namespace: _, ...rest } = metadata;
    return this.#form.namespaced ? metadata : rest;
  }

  /** Increments `generation` on changes outside metadata. Writes through the status subresource do not count. */
  #withGeneration(next: KubernetesObject, current: KubernetesObject): KubernetesObject {
    const { generation, countsAnnotations = false } = this.#rules;
    if (generation !== "counted") return next;
    const counted = ({ metadata, ...object }: KubernetesObject): JsonObject =>
      countsAnnotations ? { ...object, annotations: metadata.annotations ?? {} } : object;
    if (jsonEquals(counted(next), counted(current))) return next;
    return { ...next, metadata: { ...next.metadata, generation: (current.metadata.generation ?? 0) + 1 } };
  }

  end(
    current: KubernetesObject,
    { propagationPolicy, gracePeriodSeconds }: DeleteHow,
    caller?: Pick<Caller, "warn">,
  ): KubernetesObject | undefined {
    const { garbageCollection } = this.#options;
    const { metadata } = current;
    const policy = propagationPolicy ?? (this.#rules.orphansByDefault === true ? "Orphan" : undefined);
    if (policy !== propagationPolicy && current.kind === "Job") {
      caller?.warn(
        "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set " +
          "propagationPolicy=Orphan to suppress this warning",
      );
    }
    const finalizers = finalizersForDeletion(metadata, garbageCollection ? policy : undefined);
    const grace = this.#rules.graceOf?.(current, gracePeriodSeconds);
    if (grace === undefined && finalizers.length === 0 && !this.#rules.isHeld(current)) return undefined;
    const marked = metadata.deletionTimestamp !== undefined;
    const ended: KubernetesObject = {
      ...current,
      metadata: {
        ...metadata,
        ...(finalizers.length === 0 ? {} : { finalizers }),
        ...this.#deadline(metadata, grace ?? 0),
        generation: marked || metadata.generation === undefined ? metadata.generation : metadata.generation + 1,
      },
    };
    return this.#rules.prepareForDeletion(ended, current);
  }

  /** A repeated deletion can shorten the grace period but never extend it. */
  #deadline({ deletionTimestamp, deletionGracePeriodSeconds = 0 }: ObjectMeta, grace: number): ObjectMeta {
    const isFirst = deletionTimestamp === undefined;
    if (!isFirst && grace >= deletionGracePeriodSeconds) return { deletionTimestamp, deletionGracePeriodSeconds };
    const start = isFirst ? this.#options.host.now().getTime() : Date.parse(deletionTimestamp);
    const seconds = isFirst ? grace : grace - deletionGracePeriodSeconds;
    return { deletionTimestamp: formatTime(new Date(start + seconds * 1000)), deletionGracePeriodSeconds: grace };
  }

  isOver(object: KubernetesObject): boolean {
    const { deletionTimestamp, deletionGracePeriodSeconds = 0, finalizers = [] } = object.metadata;
    if (deletionTimestamp === undefined || deletionGracePeriodSeconds > 0) return false;
    return finalizers.length === 0 && !this.#rules.isHeld(object);
  }

  #refuseInvalid(
    caller: Caller,
    object: KubernetesObject,
    old: KubernetesObject | undefined,
    errors: readonly FieldError[],
  ): void {
    const all = [...errors, ...this.#checkExpressions(caller, object, old, errors)];
    if (all.length === 0) return;
    throw invalid({ group: this.#form.group, kind: object.kind }, object.metadata.name ?? "", all);
  }

  #checkExpressions(
    caller: Caller,
    object: KubernetesObject,
    old: KubernetesObject | undefined,
    errors: readonly FieldError[],
  ): readonly FieldError[] {
    const { expressions } = this.#rules;
    if (expressions === undefined) return [];
    if (errors.some(({ type }) => blocking.has(type))) return [rulesNotChecked];
    const found = expressions.check(object, old, caller.budget);
    for (const known of found.known) caller.warn(known);
    return found.errors;
  }
}

/** Preserves the metadata that clients cannot change. Deletion is irreversible, so its fields are silently restored. */
function systemMetadata(
  { metadata: changed }: KubernetesObject,
  { metadata: old }: KubernetesObject,
): KubernetesObject["metadata"] {
  const { uid, generation, creationTimestamp, resourceVersion, deletionTimestamp } = old;
  const system = { uid, generation, creationTimestamp, resourceVersion };
  if (deletionTimestamp === undefined) return system;
  const deletionGracePeriodSeconds = changed.deletionGracePeriodSeconds ?? old.deletionGracePeriodSeconds;
  return { ...system, deletionTimestamp, deletionGracePeriodSeconds };
}

/** Error types that prevent validation rules from being evaluated. */
const blocking: ReadonlySet<FieldErrorType> = new Set([
  "FieldValueRequired",
  "FieldValueTypeInvalid",
  "FieldValueNotSupported",
  "FieldValueTooLong",
  "FieldValueTooMany",
]);

const rulesNotChecked: FieldError = {
  type: "FieldValueInvalid",
  field: "<nil>",
  value: null,
  detail:
    "some validation rules were not checked because the object was invalid; " +
    "correct the existing errors to complete validation",
};
