import { PER_CHARACTER, traversalCost } from "./cost.ts";
import type { Environment, StructFields } from "./environment.ts";
import { defineFunction, mergeFunctions } from "./function.ts";
import { kubernetesEnvironment } from "./kubernetes.ts";
import { opaqueType, type Type, types } from "./type.ts";
import { EntryMap, type Result, type Value } from "./value.ts";

/** The value of a struct literal, such as `Object.spec{replicas: 3}`. */
export class StructValue extends EntryMap {
  /** Kubernetes does not report a more specific type. */
  override readonly type: Type = types.type;
  readonly typeName: string;

  constructor(typeName: string, fields: ReadonlyMap<string, Value>) {
    super(fields);
    this.typeName = typeName;
  }

  /** Unset fields are null. */
  override find(key: Value): Result {
    return super.find(key) ?? null;
  }
}

function fieldsOf(typeName: string): StructFields | undefined {
  const create = (fields: ReadonlyMap<string, Value>): Result => new StructValue(typeName, fields);
  if (typeName === "JSONPatch") return { typeOf: (field) => patchFields[field] ?? noType, create };
  return /^Object(?:\.|$)/.test(typeName) ? { typeOf: () => types.dyn, create } : undefined;
}

const patchFields: Readonly<Record<string, Type>> = {
  op: types.string,
  path: types.string,
  from: types.string,
  value: types.dyn,
};
/** A type that accepts no value and has an empty name in errors. */
const noType = opaqueType("");

/** Escapes a name for a JSON pointer. */
const escapeKey = defineFunction(
  "jsonpatch.escapeKey",
  { "(string) string": (key: string) => key.replaceAll("~", "~0").replaceAll("/", "~1") },
  traversalCost(PER_CHARACTER, true),
);

/** The base environment plus the types and functions specific to MutatingAdmissionPolicy. */
export const mutationEnvironment: Environment = {
  ...kubernetesEnvironment,
  functions: mergeFunctions([...kubernetesEnvironment.functions.values(), escapeKey]),
  structs: { fieldsOf },
};
