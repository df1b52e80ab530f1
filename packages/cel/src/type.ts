type Kind =
  | "bool"
  | "bytes"
  | "double"
  | "duration"
  | "dyn"
  | "error"
  | "int"
  | "list"
  | "map"
  | "null"
  | "opaque"
  | "param"
  | "string"
  | "struct"
  | "timestamp"
  | "type"
  | "uint";

/** A CEL type. Two types are equal if their `text` is equal. */
export class Type {
  readonly kind: Kind;
  /** Without parameters: `list`, `google.protobuf.Duration`, `kubernetes.Quantity`. */
  readonly name: string;
  readonly parameters: readonly Type[];
  /** The full name, such as `map(string, int)`. */
  readonly text: string;

  constructor(kind: Kind, name: string, parameters: readonly Type[] = []) {
    this.kind = kind;
    this.name = name;
    this.parameters = parameters;
    this.text = withParameters(name, parameters, (type) => type.text);
  }
}

export const types: Readonly<
  Record<
    | "bool"
    | "bytes"
    | "double"
    | "duration"
    | "dyn"
    | "error"
    | "int"
    | "null"
    | "string"
    | "timestamp"
    | "type"
    | "uint",
    Type
  >
> = {
  bool: new Type("bool", "bool"),
  bytes: new Type("bytes", "bytes"),
  double: new Type("double", "double"),
  duration: new Type("duration", "google.protobuf.Duration"),
  dyn: new Type("dyn", "dyn"),
  error: new Type("error", "!error!"),
  int: new Type("int", "int"),
  null: new Type("null", "null_type"),
  string: new Type("string", "string"),
  timestamp: new Type("timestamp", "google.protobuf.Timestamp"),
  type: new Type("type", "type"),
  uint: new Type("uint", "uint"),
};

export function listOf(item: Type): Type {
  return new Type("list", "list", [item]);
}

export function mapOf(key: Type, value: Type): Type {
  return new Type("map", "map", [key, value]);
}

export function typeOfType(type: Type): Type {
  return new Type("type", "type", [type]);
}

export function optionalOf(value: Type): Type {
  return new Type("opaque", "optional_type", [value]);
}

export function structType(name: string): Type {
  return new Type("struct", name);
}

export function opaqueType(name: string): Type {
  return new Type("opaque", name);
}

const shortNames: ReadonlyMap<Kind, string> = new Map([
  ["duration", "duration"],
  ["null", "null"],
  ["timestamp", "timestamp"],
]);

/** Formats a type for compile errors: `duration`, `null`, `map(string, int)`. */
export function formatType(type: Type): string {
  return shortNames.get(type.kind) ?? withParameters(type.name, type.parameters, formatType);
}

function withParameters(name: string, parameters: readonly Type[], format: (type: Type) => string): string {
  return parameters.length === 0 ? name : `${name}(${parameters.map(format).join(", ")})`;
}

export function isDynamic({ kind }: Type): boolean {
  return kind === "dyn";
}

function isDynamicOrError({ kind }: Type): boolean {
  return kind === "dyn" || kind === "error";
}

/** The type inside an optional; `undefined` for other types. */
export function unwrapOptional(type: Type): Type | undefined {
  return type.name === "optional_type" ? (type.parameters[0] ?? types.dyn) : undefined;
}

/** Tracks type parameter bindings during type checking. It follows cel-go's rules so that error messages match. */
export class Inference {
  readonly #known = new Map<string, Type>();
  /** What `#known` held before each change, so that a failed attempt can be undone. */
  readonly #changes: [name: string, before: Type | undefined][] = [];
  #parameters = 0;

  newParameter(): Type {
    const parameter = new Type("param", `_var${this.#parameters}`);
    this.#parameters += 1;
    return parameter;
  }

  /**
   * Whether each type in `found` is assignable to its counterpart in `wanted`. New bindings are kept only if all are.
   */
  fits(wanted: readonly Type[], found: readonly Type[]): boolean {
    const start = this.#changes.length;
    if (this.#allFit(wanted, found)) return true;
    while (this.#changes.length > start) {
      const [name, before] = this.#changes.pop() as [string, Type | undefined];
      if (before === undefined) this.#known.delete(name);
      else this.#known.set(name, before);
    }
    return false;
  }

  /** Substitutes bound type parameters. Unbound ones become `rest`, if given. */
  resolve(type: Type, rest?: Type): Type {
    const known = type.kind === "param" ? this.#known.get(type.name) : undefined;
    if (known !== undefined) return this.resolve(known, rest);
    if (type.kind === "param") return rest ?? type;
    if (type.parameters.length === 0) return type;
    return new Type(
      type.kind,
      type.name,
      type.parameters.map((parameter) => this.resolve(parameter, rest)),
    );
  }

  #allFit(wanted: readonly Type[], found: readonly Type[]): boolean {
    return wanted.length === found.length && wanted.every((type, index) => this.#fit(type, found[index] as Type));
  }

  #fit(a: Type, b: Type): boolean {
    if (b.kind === "param") {
      const isKnown = this.#known.has(b.name);
      if (this.#bind(a, b)) return true;
      if (isKnown) return false;
    }
    if (a.kind === "param") return this.#bind(b, a);
    if (isDynamicOrError(a) || isDynamicOrError(b)) return true;
    if (a.kind === "null" || b.kind === "null") return isNullable(a.kind === "null" ? b : a);
    if (a.kind === "type") return b.kind === "type";
    return a.kind === b.kind && a.name === b.name && this.#allFit(a.parameters, b.parameters);
  }

  #bind(type: Type, parameter: Type): boolean {
    if (type.text === parameter.text) return true;
    const known = this.#known.get(parameter.name);
    if (known === undefined) {
      if (this.#occurs(parameter, type)) return false;
      this.#learn(parameter, type);
      return true;
    }
    if (type.text === known.text) return true;
    if (!this.#fit(type, known)) return false;
    const general = moreGeneral(type, known);
    if (!this.#occurs(parameter, general)) this.#learn(parameter, general);
    return true;
  }

  #learn(parameter: Type, type: Type): void {
    this.#changes.push([parameter.name, this.#known.get(parameter.name)]);
    this.#known.set(parameter.name, type);
  }

  #occurs(parameter: Type, type: Type): boolean {
    if (type.text === parameter.text) return true;
    if (type.kind !== "param") return type.parameters.some((each) => this.#occurs(parameter, each));
    const known = this.#known.get(type.name);
    return known !== undefined && this.#occurs(parameter, known);
  }
}

function isNullable({ kind }: Type): boolean {
  return ["null", "opaque", "struct", "duration", "timestamp"].includes(kind);
}

/** Returns the less specific of two compatible types. */
export function moreGeneral(a: Type, b: Type): Type {
  return isLessSpecific(a, b) ? a : b;
}

function isLessSpecific(a: Type, b: Type): boolean {
  if (isDynamic(a) || a.kind === "param") return true;
  if (isDynamic(b) || b.kind === "param" || a.kind !== b.kind) return false;
  if (a.kind === "type") return true;
  return (
    a.name === b.name &&
    a.parameters.length === b.parameters.length &&
    a.parameters.every((parameter, index) => isLessSpecific(parameter, b.parameters[index] as Type))
  );
}
