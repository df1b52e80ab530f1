import type { Budget, GroupResource, JsonObject, JsonValue, KubernetesObject, ObjectMeta } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import type { TypedSource } from "../go/typed-object.ts";
import type { Verb } from "../request/request-info.ts";
import type { FieldManager, Lifecycle, ObjectReader, ObjectStore, Task, WriteHow } from "./objects.ts";

export interface KindNames {
  readonly kind: string;
  /** @default `<kind>List` */
  readonly listKind?: string | undefined;
  /** Lower case: the name in the URL. */
  readonly plural: string;
  readonly singular: string;
  readonly shortNames?: readonly string[] | undefined;
  readonly categories?: readonly string[] | undefined;
}

export interface TableColumn {
  readonly name: string;
  readonly type: "string" | "integer" | "number" | "boolean" | "date";
  readonly format: string;
  readonly description: string;
  /** 0 is shown by default, more only with `-o wide`. */
  readonly priority: number;
}

export interface TableColumns {
  readonly columns: readonly TableColumn[];
  /** Sorts the rows of a list. @default the order of the list */
  readonly compare?: ((a: KubernetesObject, b: KubernetesObject) => number) | undefined;
  /** One cell per column. */
  readonly cells: (object: KubernetesObject, now: Date) => readonly JsonValue[];
  /** Conditions for the whole row, such as a pod being completed. @default none */
  readonly conditions?: ((object: KubernetesObject) => readonly JsonObject[]) | undefined;
}

/** The type of an endpoint's request and response bodies, with everything needed to decode and print them. */
export interface Form {
  readonly group: string;
  readonly version: string;
  readonly names: KindNames;
  readonly namespaced: boolean;
  /**
   * Schema for the fields other than apiVersion, kind and metadata. Unknown fields are pruned and reported according to
   * `fieldValidation`; disallowed nulls are dropped. Without a schema, everything is kept.
   */
  readonly schema?: StructuralSchema | undefined;
  /**
   * Returns the paths of unknown fields that are preserved, such as `spec.backup.enabeld`. They are reported according
   * to `fieldValidation`; an update or a patch reports only the ones it adds. @default none
   */
  readonly unknownFields?: ((object: KubernetesObject) => readonly string[]) | undefined;
  /** The schema of each version of a custom kind, including this one. @default only this version is known */
  readonly versions?: ReadonlyMap<string, StructuralSchema> | undefined;
  /** How bodies are decoded, rejected and serialized. */
  readonly dialect: Dialect;
  readonly table?: TableColumns | undefined;
  /** Whether Table responses are supported. @default true */
  readonly hasTables?: boolean | undefined;
}

/** How unknown and duplicate fields in a body are handled. */
export type FieldValidation = "Strict" | "Warn" | "Ignore";

/** The body of a create or an update. */
interface RequestBody {
  readonly bytes: Uint8Array;
  /** Its media type, without parameters. */
  readonly type: string;
  readonly validation: FieldValidation;
}

/** A decoded object and the problems found while decoding it. */
export interface ReadObject {
  readonly object: KubernetesObject;
  /**
   * `duplicate field "spec.a"`, `unknown field "spec.b"`: an error with Strict, warnings with Warn. The duplicates of a
   * YAML body are one problem with a line for each.
   */
  readonly problems: readonly string[];
  /** An error to throw after the problems have been reported. @default none */
  readonly refusal?: Error | undefined;
  /** Builds the error for these problems under Strict validation. */
  refuse(why: string): Error;
}

/** A parsed patch. It is reapplied to the latest object on each attempt until the write succeeds. */
export interface ReadPatch {
  apply(current: KubernetesObject, budget: Budget): JsonValue;
  /** Selects the error wording for a result that does not match the kind's type. */
  readonly source: TypedSource;
  /** Returns the invalid value to quote when the result is rejected. */
  quote(patched: JsonValue, before: KubernetesObject): string;
  /** See {@link WriteHow.sets}. */
  readonly sets: JsonObject;
  /** Problems of the patch itself, for `fieldValidation`. */
  readonly problems: readonly string[];
}

/** @throws {ApiStatusError} `BadRequest` if the text is not a valid patch of this type */
export type PatchReader = (text: string) => ReadPatch;

/**
 * A kind's wire conventions: accepted input, error wording and field order. In Kubernetes these differ between built-in
 * kinds, custom resources and aggregated API servers.
 */
export interface Dialect {
  /** @throws {ApiStatusError} `BadRequest`, `UnsupportedMediaType` */
  readBody(body: RequestBody, form: Form): ReadObject;
  /**
   * Decodes the result of a patch.
   *
   * @throws {ApiStatusError} `BadRequest`, which the patch handler wraps in its own error
   */
  readPatched(patched: JsonValue, form: Form, source: TypedSource): Omit<ReadObject, "refuse">;
  /** Decodes the result of a server-side apply. Unlike in other bodies, null counts as a value. */
  readApplied(applied: JsonObject, form: Form): KubernetesObject;
  /** Parsers for PATCH bodies by media type, excluding server-side apply. */
  readonly patches: Readonly<Record<string, PatchReader>>;
  /** Patch types that are accepted, but that OpenAPI does not list, so `kubectl apply` never picks them. @default none */
  readonly unlistedPatches?: Readonly<Record<string, PatchReader>> | undefined;
  /** Returns the object with its fields ordered for storage and responses. */
  arrange(object: KubernetesObject): KubernetesObject;
  printList(type: ObjectType, metadata: JsonObject, items: readonly KubernetesObject[]): JsonObject;
  /** Returns the object's JSON as it appears in a list. */
  printItem(text: string, item: KubernetesObject): string;
  printBookmark(type: ObjectType, metadata: ObjectMeta): KubernetesObject;
  /** Builds the error for requesting a list representation of a single object, or vice versa. */
  refuseShape(asked: "PartialObjectMetadata" | "PartialObjectMetadataList"): Error;
  /**
   * Whether each method and path has its own route, so that unmatched requests are rejected before they reach a
   * handler. Otherwise a single handler receives all requests.
   */
  readonly hasOwnRoutes: boolean;
  /** How discovery and OpenAPI describe the kinds. */
  readonly published: {
    /** In the order in which discovery lists them. */
    readonly verbs: readonly Verb[];
    readonly listing: "list" | "list or watch";
    /** Whether OpenAPI lists the selectable fields (KEP-4358). */
    readonly namesSelectableFields: boolean;
  };
}

/** An object's declared type. */
export type ObjectType = Pick<KubernetesObject, "apiVersion" | "kind">;

/**
 * An endpoint under an object's URL, such as `/status`, `/scale` or `/finalize`. It reads and writes the parent object
 * using its own rules.
 */
export interface Subresource {
  /** The last segment of the URL, in lower case. */
  readonly name: string;
  /** In alphabetical order. A patch is an update computed by the server. */
  readonly verbs: readonly Verb[];
  /** The type of request and response bodies. @default the kind's form */
  readonly form?: Form | undefined;
  /**
   * Store for subresources that create a separate object, such as a token. @default the subresource reads and writes
   * the parent object
   */
  readonly store?: ObjectStore | undefined;
  /** Where the subresource is read and written. @default where the parent object is */
  readonly source?: Pick<ServedKind, "reader" | "store"> | undefined;
  /** Converts the object to and from `form`. @default no conversion */
  readonly lens?: Lens | undefined;
  readonly lifecycle: Lifecycle;
  /** Operates on the view produced by the lens. @default managedFields are left unchanged */
  readonly fieldManager?: FieldManager | undefined;
  /**
   * For subresources that open a connection, such as `exec`: converts the query to the options object passed to
   * admission. @default no connection is opened
   */
  readonly connectionOptions?: ((query: URLSearchParams) => KubernetesObject) | undefined;
  /**
   * Handles all requests to the subresource. Resolves to the response text, or to `undefined` to send a success Status.
   * @default the subresource reads and writes the object
   */
  readonly perform?: ((task: Task) => Promise<string | undefined>) | undefined;
}

/** How a subresource shows a part of an object as an object of another kind. */
export interface Lens {
  /** @throws {ApiStatusError} when the object has nothing to show */
  show(object: KubernetesObject): KubernetesObject;
  /** Returns the view that an update starts from, even if `show` would throw. */
  current(object: KubernetesObject): KubernetesObject;
  /** Writes the view's changes, resourceVersion and uid back to the object. */
  put(object: KubernetesObject, view: KubernetesObject): KubernetesObject;
}

/** Kinds that serve the same objects in different versions, such as `autoscaling/v1` and `autoscaling/v2`. */
export interface KindFamily {
  /**
   * @param object an object of any kind in the family
   * @throws {ApiStatusError} if a conversion webhook fails
   */
  convert(object: KubernetesObject, to: Form): Promise<KubernetesObject>;
}

/** One served version of a kind. Immutable: to change a kind, serve a replacement. */
export interface ServedKind extends Form {
  /** The verbs that routing accepts and discovery lists. */
  readonly verbs: readonly Verb[];
  /** Absent if the kind does not support get, list or watch. */
  readonly reader?: ObjectReader | undefined;
  /** Absent if the kind is read-only. */
  readonly store?: ObjectStore | undefined;
  readonly lifecycle: Lifecycle;
  /** If absent, managedFields are not tracked and server-side apply is not supported. */
  readonly fieldManager?: FieldManager | undefined;
  /** In the order in which discovery lists them. @default none */
  readonly subresources?: readonly Subresource[] | undefined;
  /** Shared by all kinds that serve the same objects. @default none */
  readonly family?: KindFamily | undefined;
  /** Whether DELETE returns the deleted object instead of a Status. @default false */
  readonly returnsDeleted?: boolean | undefined;
  /** Whether PUT creates a missing object instead of returning 404. @default false */
  readonly createOnUpdate?: boolean | undefined;
  /** The version in which objects are stored. If set, discovery publishes its hash. */
  readonly storageVersion?: string | undefined;
  /** Selectable fields outside metadata, such as `spec.mode`. Used for OpenAPI only; the storage does the filtering. */
  readonly selectableFields?: readonly string[] | undefined;
  /** Also puts explicit `group` and `version` in the discovery entry, as aggregated servers do. */
  readonly explicitGroupVersion?: boolean | undefined;
  /** Sent as a warning with every response for this kind. */
  readonly deprecationWarning?: string | undefined;
  readonly openApi: PublishedSchema | KubernetesSchema;
}

/** How OpenAPI describes the objects of a kind. */
export interface PublishedSchema {
  /** Key below `components.schemas`: reversed domain, dots only, `io.example.apps.v1.Widget`. */
  readonly schemaName: string;
  /** The object's schema without metadata. The server adds apiVersion, kind, metadata and the GVK extension. */
  readonly schema: JsonObject;
  /** Further named schemas that `schema` refers to. */
  readonly definitions?: Readonly<Record<string, JsonObject>> | undefined;
}

/** The OpenAPI description of a built-in kind. */
interface KubernetesSchema {
  readonly schemaName: string;
  /** `core.v1.Pod` */
  readonly type: string;
}

/** The media type of server-side apply. Its body is YAML or JSON. */
export const applyPatchType = "application/apply-patch+yaml";

/** Returns the patch types that a kind accepts. OpenAPI lists them, and kubectl picks one. */
export function patchTypes({ dialect, fieldManager }: ServedKind): string[] {
  return [...Object.keys(dialect.patches), ...(fieldManager === undefined ? [] : [applyPatchType])];
}

/** For error messages and `details`. */
export function groupResource({ group, names }: Form): GroupResource {
  return { group, resource: names.plural };
}

/** Namespaces are a special case in both their URLs and their error messages. */
export function isNamespaceKind({ group, names }: Form): boolean {
  return group === "" && names.plural === "namespaces";
}
