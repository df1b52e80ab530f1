import { parseJsonPath } from "@slipway/apiserver/generic";
import { readCatalogNote } from "@slipway/kinds/definitions";
import { formatJson, type JsonObject, type KubernetesObject, shorten, textAt } from "@slipway/objects";

const maxCellLength = 200;

/** Returns a function that reads a kind's own columns from an instance. As in `kubectl get`, a path's first match counts. */
export function cellReader(schema: JsonObject | undefined): (instance: KubernetesObject) => object[] {
  const columns = (readCatalogNote(schema)?.columns ?? []).map((column) => ({
    name: textAt(column, "name"),
    isDate: column.type === "date",
    path: parseJsonPath(textAt(column, "jsonPath")),
  }));
  return (instance) =>
    columns.map(({ name, isDate, path }) => {
      const value = path?.find(instance)[0] ?? "";
      return {
        name,
        text: shorten(typeof value === "string" ? value : formatJson(value), maxCellLength),
        ...(isDate && { isDate }),
      };
    });
}
