import {
  getMember,
  goFloat,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  sortMembers,
  wireJson,
} from "@slipway/objects";
import { ageOf } from "../go/age.ts";
import { type JsonPath, parseJsonPath } from "./json-path.ts";
import type { TableColumn, TableColumns } from "./kind.ts";

/** The description that kube-apiserver sends for the Name column. */
export const nameDescription: string =
  "Name must be unique within a namespace. Is required when creating resources, although some resources may allow a client to request the generation of an appropriate name automatically. Name is primarily intended for creation idempotence and configuration definition. Cannot be updated. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names";

const nameColumn: TableColumn = {
  name: "Name",
  type: "string",
  format: "name",
  description: nameDescription,
  priority: 0,
};

export const ageDescription: string =
  "CreationTimestamp is a timestamp representing the server time when this object was created. It is not guaranteed to be set in happens-before order across separate operations. Clients may not set this value. It is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata";

/** Age as an entry of {@link printerColumns}. */
export const agePrinterColumn: JsonObject = {
  name: "Age",
  type: "date",
  description: ageDescription,
  jsonPath: ".metadata.creationTimestamp",
};

const ageColumn: TableColumn = {
  name: "Age",
  type: "date",
  format: "",
  description: ageDescription,
  priority: 0,
};

interface PathColumn {
  readonly column: TableColumn;
  /** Absent if the JSONPath is invalid, in which case all cells are empty. */
  readonly path: JsonPath | undefined;
}

/** Name and Age: what a kind without printer columns shows. */
export const defaultColumns: TableColumns = nameAnd([
  { column: ageColumn, path: parseJsonPath(".metadata.creationTimestamp") },
]);

/**
 * Returns the Name column followed by the `additionalPrinterColumns` of a CustomResourceDefinition version, or the
 * default columns if there are none. Entries without a name or path are skipped.
 *
 * A cell is null if its path matches nothing, null or a value of the wrong type. String columns show any value as text,
 * integer columns truncate fractions, and date columns show an age. If several values match, the first is used.
 */
export function printerColumns(additionalPrinterColumns: JsonValue): TableColumns {
  const raw = isJsonArray(additionalPrinterColumns) ? additionalPrinterColumns : [];
  const columns = raw.filter(isJsonObject).flatMap(readColumn);
  return columns.length === 0 ? defaultColumns : nameAnd(columns);
}

function nameAnd(columns: readonly PathColumn[]): TableColumns {
  return {
    columns: [nameColumn, ...columns.map(({ column }) => column)],
    cells: (object, now) => [
      object.metadata.name ?? "",
      ...columns.map(({ column, path }) => cellOf(column, path?.find(object)[0] ?? null, now)),
    ],
  };
}

const columnTypes: readonly TableColumn["type"][] = ["boolean", "date", "integer", "number", "string"];

function readColumn(raw: JsonObject): readonly PathColumn[] {
  const text = (member: string): string => {
    const value = getMember(raw, member);
    return typeof value === "string" ? value : "";
  };
  const name = text("name");
  const jsonPath = text("jsonPath");
  if (name === "" || jsonPath === "") return [];
  const priority = getMember(raw, "priority");
  const column: TableColumn = {
    name,
    type: columnTypes.find((type) => type === text("type")) ?? "string",
    format: text("format"),
    description: text("description") || `Custom resource definition column (in JSONPath format): ${jsonPath}`,
    priority: typeof priority === "number" ? priority : 0,
  };
  return [{ column, path: parseJsonPath(jsonPath) }];
}

function cellOf({ type }: TableColumn, value: JsonValue, now: Date): JsonValue {
  if (value === null) return null;
  switch (type) {
    case "string":
      return textOf(value);
    case "boolean":
      return typeof value === "boolean" ? value : null;
    case "date":
      return typeof value === "string" ? ageOf(value, now) : null;
    case "integer":
      return typeof value === "number" ? Math.trunc(value) : typeof value === "bigint" ? value : null;
    case "number":
      return typeof value === "number" || typeof value === "bigint" ? value : null;
  }
}

function textOf(value: JsonValue): string {
  if (typeof value === "string") return value;
  if (typeof value === "number" && !Number.isSafeInteger(value)) return goFloat(value);
  return wireJson(sortMembers(value));
}
