import { getMember, goFloat, isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";

/** Maximum number of warnings per write. */
const maxWarnings = 10;

/** Maps the legacy preset names that charts still accept to their current names. */
const presets: Readonly<Record<string, string>> = {
  nano: "t1.nano",
  micro: "t1.micro",
  small: "t1.small",
  medium: "c1.small",
  large: "c1.medium",
  xlarge: "c1.large",
  "2xlarge": "c1.xlarge",
};

/**
 * Returns up to ten warnings about valid values that are not in `before`. Warns about legacy preset names, and about
 * numbers that a chart would print differently: Helm reads all numbers as floats, so 1000000 becomes `1e+06`.
 */
export function valueWarnings(values: JsonValue | undefined, before?: JsonValue | undefined): string[] {
  const warnings: string[] = [];
  collect(values ?? null, before ?? null, "spec", warnings);
  return warnings;
}

function collect(value: JsonValue, before: JsonValue, path: string, warnings: string[]): void {
  if (warnings.length === maxWarnings) return;
  if (isJsonArray(value)) {
    for (const [index, item] of value.entries()) {
      const earlier = isJsonArray(before) ? (before[index] ?? null) : null;
      collect(item, earlier, `${path}[${index}]`, warnings);
    }
  } else if (isJsonObject(value)) {
    for (const [name, member = null] of Object.entries(value)) {
      const earlier = isJsonObject(before) ? (getMember(before, name) ?? null) : null;
      collect(member, earlier, `${path}.${name}`, warnings);
    }
  } else if (value !== before) {
    const warning = typeof value === "string" ? aboutText(value, path) : aboutNumber(value);
    if (warning !== undefined) warnings.push(`${path}: ${warning}`);
  }
}

function aboutNumber(value: JsonValue): string | undefined {
  if (typeof value !== "number" && typeof value !== "bigint") return undefined;
  const printed = goFloat(Number(value));
  if (printed === String(value)) return undefined;
  return `a chart that prints ${value} prints ${printed}. Quote the number if the field takes text.`;
}

function aboutText(value: string, path: string): string | undefined {
  if (!path.endsWith(".resourcesPreset") || !Object.hasOwn(presets, value)) return undefined;
  return `"${value}" is an old name. Write "${presets[value]}", which is as large.`;
}
