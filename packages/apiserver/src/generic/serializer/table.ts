import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  type MutableJsonObject,
  setMember,
  sortMembers,
} from "@slipway/objects";
import { findType, type TypeField } from "@slipway/objects/kubernetes";
import type { TableColumn, TableColumns } from "../kinds/kind.ts";

export type IncludeObject = "Metadata" | "Object" | "None";

export interface TableOptions {
  readonly now: Date;
  /** Of the list, or of the single object. */
  readonly resourceVersion: string;
  readonly continue?: string | undefined;
  readonly remainingItemCount?: number | undefined;
  /** How much of the object each row includes. @default "Metadata" */
  readonly includeObject?: IncludeObject | undefined;
  /**
   * Leaves the column definitions out, as every event of a watch but the first does.
   * @default false
   */
  readonly noHeaders?: boolean | undefined;
  /**
   * Of the table and of the metadata in its rows.
   * @default "meta.k8s.io/v1"
   */
  readonly apiVersion?: string | undefined;
}

const META_API_VERSION = "meta.k8s.io/v1";

/** The Table document of a list, of a single object, or of a watch event. One row for each object, in their order. */
export function toTable(
  objects: readonly KubernetesObject[],
  columns: TableColumns,
  options: TableOptions,
): JsonObject {
  const { continue: token = "", includeObject = "Metadata", remainingItemCount, resourceVersion } = options;
  const apiVersion = options.apiVersion ?? META_API_VERSION;
  const rowObject = {
    Metadata: (object) => toPartialObjectMetadata(object, apiVersion),
    Object: (object) => object,
    None: () => null,
  } satisfies Record<IncludeObject, (object: KubernetesObject) => JsonValue>;
  return {
    kind: "Table",
    apiVersion,
    metadata: {
      ...(resourceVersion === "" ? {} : { resourceVersion }),
      ...(token === "" ? {} : { continue: token }),
      ...(remainingItemCount === undefined ? {} : { remainingItemCount }),
    },
    columnDefinitions: options.noHeaders === true ? null : columns.columns.map(toColumnDefinition),
    rows: objects.map((object) => {
      const conditions = columns.conditions?.(object) ?? [];
      return {
        cells: columns.cells(object, options.now),
        ...(conditions.length === 0 ? {} : { conditions }),
        object: rowObject[includeObject](object),
      };
    }),
  };
}

function toColumnDefinition({ description, format, name, priority, type }: TableColumn): JsonObject {
  return { name, type, format, description, priority };
}

/**
 * The object reduced to its metadata, whose members come in the order of built-in kinds.
 *
 * Members that metadata does not define are dropped, and so are empty ones.
 *
 * @param apiVersion `meta.k8s.io/v1beta1` for clients that ask for it
 */
export function toPartialObjectMetadata(object: KubernetesObject, apiVersion: string = META_API_VERSION): JsonObject {
  return { kind: "PartialObjectMetadata", apiVersion, metadata: inOrder(object.metadata, "meta.v1.ObjectMeta") };
}

/** The members of `object` in the order of its type, without empty ones. */
function inOrder(object: JsonObject, type: string): JsonObject {
  const ordered: MutableJsonObject = {};
  for (const [name, field] of findType(type)?.fields ?? []) {
    const value = getMember(object, name);
    if (value !== undefined && !isEmpty(value)) setMember(ordered, name, memberInOrder(value, field));
  }
  return ordered;
}

function memberInOrder(value: JsonValue, { form, type }: TypeField): JsonValue {
  if (form === "map") return sortMembers(value);
  if (form !== "list" || !isJsonArray(value) || findType(type) === undefined) return value;
  return value.map((item) => (isJsonObject(item) ? inOrder(item, type) : item));
}

function isEmpty(value: JsonValue): boolean {
  if (typeof value !== "object" || value === null) return value === null || value === "";
  return Object.keys(value).length === 0;
}
