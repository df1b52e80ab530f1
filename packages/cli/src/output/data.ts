import { createYamlFormatter, formatJson, type JsonValue } from "@slipway/objects";

/** A value as `-o json` or `-o yaml` prints it. */
export function formatData(value: JsonValue, format: "json" | "yaml"): string {
  return format === "json" ? `${formatJson(value, true)}\n` : createYamlFormatter()(value);
}
