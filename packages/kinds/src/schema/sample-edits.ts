/** Makes up specs that a schema accepts, and edits of them that it allows. */
import { readRules } from "@slipway/cel";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, jsonEquals, objectAt } from "@slipway/objects";
import { applyDefaults, parseStructuralSchema, validate } from "@slipway/objects/schema";
import { exampleOf } from "./example-value.ts";
import { sampleSpec, sampleTexts } from "./sample-spec.ts";

type Steps = readonly (string | number)[];

export interface SampleEdit {
  /** The path of the edited field, such as `spec.env[].name`. */
  readonly field: string;
  /** Whether the edit flips a boolean, chooses from an enum or unsets a field, and so may change which children there are. */
  readonly isChoice: boolean;
  readonly steps: Steps;
  readonly value: JsonValue | undefined;
}

/** One value in a spec, with its schema. */
export interface SpecValue {
  readonly steps: Steps;
  readonly node: JsonObject;
  readonly value: JsonValue;
  readonly isOptional: boolean;
}

/** Whether an API server would accept a spec, or the edit from `old` to it. */
export type SpecCheck = (spec: JsonObject, old?: JsonObject) => boolean;

export function specCheckOf(spec: JsonObject): SpecCheck {
  const { schema } = parseStructuralSchema({ type: "object", properties: { spec } }, { rules: "lenient" });
  if (schema === undefined) return () => false;
  const rules = readRules(schema);
  const stored = (spec: JsonObject): JsonObject => objectAt(applyDefaults({ spec }, schema));
  return (spec, old) => {
    const value = stored(spec);
    return validate(value, schema, "").length === 0 && !rules?.check(value, old && stored(old)).errors.length;
  };
}

/** Each edit is validated with the whole spec, so the thousands of fields of an operator's CRD would take minutes. */
const maxEditedFields = 200;

export class SpecSamples {
  readonly #schema: JsonObject;
  readonly #accepts: SpecCheck;

  constructor(schema: JsonObject) {
    this.#schema = schema;
    this.#accepts = specCheckOf(schema);
  }

  /** Two specs with as many fields as go together, and one with as few as possible. None is invalid, so there may be fewer. */
  specs(): readonly JsonObject[] {
    const specs = [0, 1, -1].flatMap((variant) => {
      const least = this.#sample(variant, false);
      const most = this.#sample(variant, variant >= 0);
      if (this.#accepts(most)) return [most];
      const grown = this.#grow(least, most, []);
      return this.#accepts(grown) ? [grown] : [];
    });
    if (specs.length === 0) return [objectAt(exampleOf(this.#schema))].filter((spec) => this.#accepts(spec));
    return specs.filter((spec, index) => specs.findIndex((other) => jsonEquals(spec, other)) === index);
  }

  /** Copies of a spec whose strings have other forms, such as that of an image or a URL. */
  withUsualTexts(spec: JsonObject): readonly JsonObject[] {
    const places = specValuesIn(this.#schema, spec).filter(
      ({ value, node }) => typeof value === "string" && !node.enum,
    );
    if (places.length === 0) return [];
    return sampleTexts.map((text) =>
      places.reduce((copy, { steps }) => {
        const next = withAt(copy, steps, text);
        return this.#accepts(next) ? next : copy;
      }, spec),
    );
  }

  /** The edits of one field each that the schema allows, those of outer fields first. */
  editsOf(spec: JsonObject): readonly SampleEdit[] {
    const places = specValuesIn(this.#schema, spec).slice(0, maxEditedFields);
    return places.flatMap(({ steps, node, value, isOptional }) => {
      const field = `spec${steps.map((step) => (typeof step === "number" ? "[]" : `.${step}`)).join("")}`;
      const isAllowed = (other: JsonValue | undefined): boolean =>
        !jsonEquals(other, value) && this.#accepts(withAt(spec, steps, other), spec);
      const choices = node.type === "boolean" ? [true, false] : node.enum;
      const changed = isJsonArray(choices)
        ? choices.filter(isAllowed).slice(0, 3)
        : neighborsOf(value).filter(isAllowed).slice(0, 1);
      // Kubernetes skips a field's own rules about edits when the field is unset, but their author means it to stay.
      const mayGo = isOptional && !JSON.stringify(node).includes("oldSelf") && isAllowed(undefined);
      return [
        ...changed.map((value) => ({ field, isChoice: isJsonArray(choices), steps, value })),
        ...(mayGo ? [{ field, isChoice: true, steps, value: undefined }] : []),
      ];
    });
  }

  /** The spec after those of the edits that go together. */
  edited(spec: JsonObject, edits: readonly SampleEdit[]): JsonObject {
    return edits.reduce((copy, { steps, value }) => {
      const next = withAt(copy, steps, value);
      return this.#accepts(next, spec) ? next : copy;
    }, spec);
  }

  /** A sample in which a text that its field refuses, as that of an ARN would, is replaced by an example. */
  #sample(variant: number, hasOptional: boolean): JsonObject {
    const { spec } = sampleSpec(this.#schema, variant, { isValid: true, hasOptional });
    if (this.#accepts(spec)) return spec;
    const isRefused = ({ node, value }: SpecValue): boolean =>
      typeof value === "string" && !specCheckOf({ type: "object", properties: { value: node } })({ value });
    return specValuesIn(this.#schema, spec)
      .filter(isRefused)
      .reduce((copy, { steps, node }) => withAt(copy, steps, exampleOf(node)), spec);
  }

  /** Adds the fields that `most` has at `steps`, as far as the spec stays valid. */
  #grow(least: JsonObject, most: JsonObject, steps: readonly string[]): JsonObject {
    return Object.entries(objectAt(most, ...steps)).reduce((spec, [name, value]) => {
      const next = withAt(spec, [...steps, name], value);
      if (this.#accepts(next)) return next;
      return isJsonObject(value) ? this.#grow(spec, most, [...steps, name]) : spec;
    }, least);
  }
}

/** Whether the author has not offered this value, as a default or as a choice. */
export function isMadeUpValue({ node, value }: SpecValue): boolean {
  return typeof value !== "object" && typeof value !== "boolean" && node.enum === undefined && node.default !== value;
}

export function specValuesIn(schema: JsonObject, spec: JsonObject): readonly SpecValue[] {
  const places: SpecValue[] = [{ steps: [], node: schema, value: spec, isOptional: false }];
  for (const { steps, node, value } of places) {
    if (isJsonArray(value) && value[0] !== undefined)
      places.push({ steps: [...steps, 0], node: objectAt(node, "items"), value: value[0], isOptional: false });
    for (const [name, inner] of isJsonObject(value) ? Object.entries(value) : []) {
      const isDeclared = Object.hasOwn(objectAt(node, "properties"), name);
      const own = isDeclared ? objectAt(node, "properties", name) : objectAt(node, "additionalProperties");
      const isOptional = isDeclared && own.default === undefined; // a required one is refused later
      if (inner !== undefined) places.push({ steps: [...steps, name], node: own, value: inner, isOptional });
    }
  }
  return places.slice(1);
}

/** Values that a tenant might change this one to. Larger ones come first, because a size often may only grow. */
function neighborsOf(value: JsonValue): readonly JsonValue[] {
  if (typeof value === "number") return [value + 1, value * 2, value - 1];
  if (typeof value !== "string") return [];
  const counted = value.replace(/\d+/, (digits) => `${Number(digits) + 1}`);
  return [counted, `${value}b`, `b${value}`, ...sampleTexts].filter((text) => text !== value);
}

function withAt(spec: JsonObject, steps: Steps, value: JsonValue | undefined): JsonObject {
  const put = (present: JsonValue | undefined, [step, ...rest]: Steps): JsonValue | undefined => {
    if (step === undefined) return value;
    if (typeof step === "number")
      return isJsonArray(present)
        ? present.map((each, at) => (at === step ? (put(each, rest) ?? each) : each))
        : present;
    const { [step]: inner, ...others } = objectAt(present);
    const next = put(inner, rest);
    return next === undefined ? others : { ...objectAt(present), [step]: next };
  };
  return objectAt(put(spec, steps));
}
