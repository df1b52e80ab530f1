import { type Budget, type JsonValue, type MutableJsonObject, setMember } from "@slipway/objects";
import { StructValue } from "../cel/mutation.ts";
import { formatValue, isError, List, Mapping, type Result, typeOf, Unsigned } from "../cel/value.ts";

/** Says that a value of an expression cannot be a part of an object, in Kubernetes' words. */
export class UnfitValue extends Error {}

const stepsPerValue = 10;
const charactersPerStep = 2;

/**
 * What an expression made, as JSON.
 *
 * @param path the name that the type of a struct must have here: `Object.spec`. @default any, for the outermost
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
  // The value of a JSON patch may be for any place.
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
