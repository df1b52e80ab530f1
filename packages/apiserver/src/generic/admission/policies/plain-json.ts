import { isError, type Result } from "@slipway/cel";
import { formatValue, List, Mapping, StructValue, typeOf, Unsigned } from "@slipway/cel/internal";
import { type Budget, type JsonValue, type MutableJsonObject, setMember } from "@slipway/objects";

/** A CEL value cannot be used in an object. Messages match Kubernetes. */
export class UnfitValue extends Error {}

const stepsPerValue = 10;
const charactersPerStep = 2;

/**
 * Converts a CEL value to JSON.
 *
 * @param path the struct type expected here, such as `Object.spec`; if omitted, any type is accepted
 * @throws {UnfitValue}
 */
export function plainJson(value: Result, budget: Budget, path?: string): JsonValue {
  // Values share their parts, so a cheap expression can describe an exponentially large one.
  budget.spend(typeof value === "string" ? 1 + value.length / charactersPerStep : stepsPerValue);
  if (isError(value)) throw new UnfitValue(value.message);
  if (value === null || typeof value === "boolean" || typeof value === "string") return value;
  if (value instanceof Unsigned) return plainJson(value.value, budget);
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (value instanceof List) return [...value].map((item) => plainJson(item, budget, path));
  if (!(value instanceof Mapping)) throw new UnfitValue(`no such overload: ${typeOf(value).text} is no JSON`);
  if (value instanceof StructValue && path !== undefined && value.typeName !== path) {
    const rule = "which matches field name path from root Object type";
    throw new UnfitValue(`type mismatch: unexpected type name "${value.typeName}", expected "${path}", ${rule}`);
  }
  // A JSONPatch value can target any path, so it can have any type.
  const own = value instanceof StructValue && value.typeName !== "JSONPatch" ? value.typeName : path;
  const object: MutableJsonObject = {};
  for (const [key, member] of value) {
    const name = formatValue(key);
    budget.spend(name.length / charactersPerStep);
    setMember(
      object,
      name,
      plainJson(member, budget, value instanceof StructValue && own !== undefined ? `${own}.${name}` : own),
    );
  }
  return object;
}
