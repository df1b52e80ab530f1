import type { FunctionDefinition } from "./function.ts";
import type { Type } from "./type.ts";
import type { Result, Value } from "./value.ts";

/** Types with named fields, such as those that a schema declares. */
export interface StructTypes {
  /** `undefined` when there is no type of this name. */
  fieldsOf(typeName: string): StructFields | undefined;
}

export interface StructFields {
  /** `undefined` when the type has no such field. */
  typeOf(field: string): Type | undefined;
  /** Constructs a value from a literal such as `Object{spec: …}`. Absent if the type cannot be constructed. */
  readonly create?: ((fields: ReadonlyMap<string, Value>) => Result) | undefined;
}

/** What an expression may refer to. */
export interface Environment {
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  readonly variables: ReadonlyMap<string, Type>;
  readonly structs: StructTypes;
}
