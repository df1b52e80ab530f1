import type { ApiObject } from "./api-object.ts";
import { hasBuiltInResolvers, renderValue, sortMembers } from "./render.ts";
import { setOwn } from "./sanitize.ts";

/** An object's metadata. Additional properties are passed through unchanged. */
export interface ApiObjectMetadata {
  /**
   * Unique within the namespace. Cannot be changed once the object is in a cluster.
   * @default - generated from the path of the construct
   */
  readonly name?: string;
  /** Arbitrary metadata for tools. Not usable in selectors. @default - none */
  readonly annotations?: { [key: string]: string };
  /** Labels for selectors, merged with the chart's labels. @default - the chart's labels */
  readonly labels?: { [key: string]: string };
  /** @default - the chart's namespace */
  readonly namespace?: string;
  /** Finalizers that must be removed before the object is deleted. @default - none */
  readonly finalizers?: string[];
  /**
   * When all of these are gone, the object is deleted.
   * @default - none
   */
  readonly ownerReferences?: OwnerReference[];
  readonly [key: string]: any;
}

export interface ApiObjectMetadataDefinitionOptions extends ApiObjectMetadata {
  /** The object that owns this metadata. Its App's resolvers are used. */
  readonly apiObject: ApiObject;
}

/** Another object that this one belongs to, in the same namespace or cluster-wide. */
export interface OwnerReference {
  readonly apiVersion: string;
  /** Whether foreground deletion of the owner waits for this object to be removed. @default false */
  readonly blockOwnerDeletion?: boolean;
  /**
   * Whether the owner is the one controller of this object.
   * @default - unset
   */
  readonly controller?: boolean;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

/** The metadata that an object computes on construction. `labels` is its own copy. */
export interface OwnMetadata {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly labels: { [key: string]: string };
  readonly apiObject: ApiObject;
}

/**
 * Metadata that can be extended until the object is rendered. Collections are allocated lazily, because apps have many
 * objects and most have only labels.
 */
export class ApiObjectMetadataDefinition {
  readonly name?: string;
  readonly namespace?: string;
  private readonly labels: { [key: string]: string };
  private annotations: { [key: string]: string } | undefined;
  private finalizers: string[] | undefined;
  private ownerReferences: OwnerReference[] | undefined;
  private readonly apiObject: ApiObject;
  /** Attributes without a dedicated method. The others are also present, but only to preserve key order. */
  private readonly _additionalAttributes: { [key: string]: any };
  /** Whether any attribute lacks a dedicated method. If so, `_additionalAttributes` is a copy. */
  readonly #hasAdditional: boolean;
  #added: { [key: string]: any } | undefined;
  /** If true, the name comes first, and namespace and labels follow the program's own attributes. */
  readonly #isOwn: boolean;

  /** Does not mutate `options`. Later changes to its collections have no effect. */
  constructor(options: ApiObjectMetadataDefinitionOptions);
  /** @internal */
  constructor(options: ApiObjectMetadata, own: OwnMetadata);
  constructor(options: ApiObjectMetadata, own?: OwnMetadata) {
    const { name, namespace, apiObject } = own ?? (options as ApiObjectMetadataDefinitionOptions);
    const { annotations, finalizers, ownerReferences } = options;
    if (name !== undefined) this.name = name;
    this.labels = own?.labels ?? { ...options.labels };
    this.annotations = annotations ? { ...annotations } : undefined;
    if (namespace !== undefined) this.namespace = namespace;
    this.finalizers = finalizers ? [...finalizers] : undefined;
    this.ownerReferences = ownerReferences ? [...ownerReferences] : undefined;
    this.apiObject = apiObject;
    this.#isOwn = own !== undefined;
    this.#hasAdditional = hasAdditionalMembers(options);
    this._additionalAttributes = this.#hasAdditional ? { ...options } : options;
  }

  /** A label of the same key is replaced. */
  addLabel(key: string, value: string): void {
    this.labels[key] = value;
  }

  getLabel(key: string): string | undefined {
    return this.labels[key];
  }

  /** An annotation of the same key is replaced. */
  addAnnotation(key: string, value: string): void {
    this.annotations ??= {};
    this.annotations[key] = value;
  }

  addFinalizers(...finalizers: string[]): void {
    this.finalizers ??= [];
    for (const finalizer of finalizers) this.finalizers.push(finalizer);
  }

  addOwnerReference(owner: OwnerReference): void {
    this.ownerReferences ??= [];
    this.ownerReferences.push(owner);
  }

  /** Sets an arbitrary attribute. Cannot change attributes that have a dedicated method. */
  add(key: string, value: any): void {
    this.#added ??= {};
    this.#added[key] = value;
  }

  /**
   * Renders the metadata with sorted keys, omitting nulls, empty lists and empty maps. Returns `undefined` if nothing
   * remains.
   */
  toJson(): any {
    if (this.#isPlain() && hasBuiltInResolvers(this.apiObject)) return this.#plainMembers();
    return renderValue(this.#members(), this.apiObject, { sortKeys: true, dropEmpty: true });
  }

  /** In the order in which resolvers get to see them. */
  #members(): Record<string, unknown> {
    const { name, namespace, labels } = this;
    const given = this.#given();
    return {
      ...(this.#isOwn ? { name, ...given, namespace, labels } : given),
      ...this.#added,
      name,
      namespace,
      annotations: this.annotations ?? {},
      finalizers: this.finalizers ?? [],
      ownerReferences: this.ownerReferences ?? [],
      labels,
    };
  }

  /** Ignores anything that the caller added to the options after construction. */
  #given(): Record<string, unknown> {
    const given: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(this._additionalAttributes)) {
      if (key !== "apiObject" && (this.#hasAdditional || ownMembers.has(key))) setOwn(given, key, value);
    }
    return given;
  }

  /** Most metadata contains only strings and needs no resolving or cleaning. */
  #isPlain(): boolean {
    if (this.#hasAdditional || this.#added !== undefined) return false;
    return (
      isText(this.name) &&
      isText(this.namespace) &&
      this.finalizers === undefined &&
      this.ownerReferences === undefined &&
      hasOnlyTexts(this.labels) &&
      (this.annotations === undefined || hasOnlyTexts(this.annotations))
    );
  }

  #plainMembers(): Record<string, unknown> | undefined {
    const result: Record<string, unknown> = {};
    const annotations = this.annotations === undefined ? undefined : sortedMembers(this.annotations);
    if (annotations !== undefined) result.annotations = annotations;
    const labels = sortedMembers(this.labels);
    if (labels !== undefined) result.labels = labels;
    if (this.name !== undefined && this.name !== null) result.name = this.name;
    if (this.namespace !== undefined && this.namespace !== null) result.namespace = this.namespace;
    return Object.keys(result).length === 0 ? undefined : result;
  }
}

const ownMembers: ReadonlySet<string> = new Set([
  "annotations",
  "apiObject",
  "finalizers",
  "labels",
  "name",
  "namespace",
  "ownerReferences",
]);

function hasAdditionalMembers(options: object): boolean {
  for (const name in options) if (!ownMembers.has(name)) return true;
  return false;
}

function isText(value: unknown): boolean {
  return typeof value === "string" || value === undefined || value === null;
}

function hasOnlyTexts(map: Readonly<Record<string, unknown>>): boolean {
  for (const name in map) if (typeof map[name] !== "string") return false;
  return true;
}

function sortedMembers(map: Readonly<Record<string, unknown>>): Record<string, unknown> | undefined {
  return Object.keys(map).length === 0 ? undefined : sortMembers({ ...map });
}
