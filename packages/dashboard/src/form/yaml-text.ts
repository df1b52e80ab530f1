import type { JsonValue } from "@slipway/objects";
import { parse, stringify, type Tags } from "yaml";

/** Leaves out dates, sets and the like, which JSON does not have. */
function jsonTags(tags: Tags): Tags {
  return tags.filter(
    (each) => typeof each !== "string" && /:(?:map|seq|str|null|bool|int|float|merge)$/.test(each.tag),
  );
}

export function toYaml(value: JsonValue | undefined): string {
  return value === undefined ? "" : stringify(value, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false });
}

/**
 * Reads YAML 1.1, in which `yes` is true, as it is for kubectl.
 *
 * @throws {Error} with the line and column
 */
export function fromYaml(text: string): JsonValue | undefined {
  const value: unknown = parse(text, { version: "1.1", customTags: jsonTags });
  return value === null ? undefined : (JSON.parse(JSON.stringify(value)) as JsonValue);
}
