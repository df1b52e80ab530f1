import { goQuote } from "../go/go-quote.ts";
import { formatJson, type JsonValue, sortMembers } from "../json/json.ts";
import { shorten } from "../util/shorten.ts";
import type { StructuralSchema } from "./structural-schema.ts";

interface EnumWords {
  has(value: JsonValue): boolean;
  /** What an error says: `supported values: "a", "b"`. */
  readonly detail: string;
}

const known = new WeakMap<StructuralSchema, EnumWords>();
const maxDetailLength = 16_384;

/** What `enum` allows, prepared once for each schema; `undefined`: anything. */
export function enumOf(schema: StructuralSchema): EnumWords | undefined {
  if (schema.enum === undefined) return undefined;
  const words = known.get(schema) ?? readWords(schema.enum);
  known.set(schema, words);
  return words;
}

function readWords(values: readonly JsonValue[]): EnumWords {
  const scalars = new Set(values.filter((value) => !isContainer(value)));
  const containers = new Set(values.filter(isContainer).map(textOf));
  const list = values.map((word) => goQuote(typeof word === "string" ? word : formatJson(word))).join(", ");
  return {
    has: (value) => (isContainer(value) ? containers.size > 0 && containers.has(textOf(value)) : scalars.has(value)),
    detail: shorten(`supported values: ${list}`, maxDetailLength),
  };
}

function isContainer(value: JsonValue): boolean {
  return typeof value === "object" && value !== null;
}

/** Returns a canonical string, identical for equal values. */
function textOf(value: JsonValue): string {
  return formatJson(sortMembers(value));
}
