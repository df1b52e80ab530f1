import type { Environment } from "./environment.ts";
import {
  type Call,
  type Comprehension,
  type CreateList,
  type CreateMap,
  type CreateStruct,
  type Expression,
  qualifiedName,
  type Select,
} from "./expression.ts";
import type { FunctionDefinition, Overload } from "./function.ts";
import type { Issue } from "./issues.ts";
import { checkTime, LimitExceeded } from "./limits.ts";
import {
  formatType,
  Inference,
  isDynamic,
  listOf,
  mapOf,
  moreGeneral,
  opaqueType,
  optionalOf,
  Type,
  typeOfType,
  types,
  unwrapOptional,
} from "./type.ts";
import { typeOf } from "./value.ts";

/** What an identifier or call resolves to. */
export type Reference =
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "type"; readonly value: Type }
  | {
      readonly kind: "function";
      readonly definition: FunctionDefinition;
      /** The matching overloads. There can be several if operand types are dynamic. */
      readonly overloads: readonly Overload[];
      /** The receiver, if any, followed by the arguments. */
      readonly operands: readonly Expression[];
    };

export interface Checked {
  readonly expression: Expression;
  readonly issues: readonly Issue[];
  /** The declared variables that the expression refers to. */
  readonly variables: ReadonlySet<string>;
  typeOf(expression: Expression): Type;
  /** Returns `undefined` unless the expression is a name or a call. */
  referenceOf(expression: Expression): Reference | undefined;
}

/** Type-checks an expression, with the same rules and messages as cel-go. */
export function check(expression: Expression, environment: Environment): Checked {
  const checker = new Checker(environment);
  checker.check(expression);
  return {
    expression,
    issues: checker.issues,
    variables: checker.variables,
    typeOf: (each) => checker.finalTypeOf(each),
    referenceOf: (each) => checker.references.get(each),
  };
}

/** Names of types are values too: `type(x) == int`. */
const typeNames: ReadonlyMap<string, Type> = new Map(
  [
    ...[types.bool, types.bytes, types.double, types.duration, types.int, types.null, types.string],
    ...[types.timestamp, types.type, types.uint, opaqueType("net.IP"), opaqueType("net.CIDR")],
    ...[listOf(types.dyn), mapOf(types.dyn, types.dyn), optionalOf(types.dyn)],
  ].map((type) => [type.name, type]),
);

/** A map type has two parameters, so nested macros can grow a type exponentially. */
const MAX_TYPE_LENGTH = 10_000;

/** Further issues would not be printed anyway. */
const MAX_REPEATED_ISSUES = 100;

type Scope = ReadonlyMap<string, Type>;

class Checker {
  readonly issues: Issue[] = [];
  readonly variables = new Set<string>();
  readonly references = new Map<Expression, Reference>();
  readonly #types = new Map<Expression, Type>();
  readonly #issuesOf = new Map<Expression, readonly Issue[]>();
  readonly #inference = new Inference();
  readonly #environment: Environment;
  /** The variables of enclosing macros, innermost last. */
  readonly #scopes: Scope[] = [];

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** A macro can use an expression twice, in which case its issues are reported twice. */
  check(expression: Expression): Type {
    const known = this.#types.get(expression);
    if (known !== undefined) {
      this.issues.push(...(this.#issuesOf.get(expression) ?? []));
      return known;
    }
    checkTime();
    const before = this.issues.length;
    const type = this.#typeFor(expression);
    if (type.text.length > MAX_TYPE_LENGTH) throw new LimitExceeded();
    this.#types.set(expression, type);
    const issues = this.issues.slice(before, before + MAX_REPEATED_ISSUES);
    if (issues.length > 0) this.#issuesOf.set(expression, issues);
    return type;
  }

  #checkedType(expression: Expression): Type {
    return this.#types.get(expression) ?? types.dyn;
  }

  finalTypeOf(expression: Expression): Type {
    return this.#inference.resolve(this.#types.get(expression) ?? types.dyn, types.dyn);
  }

  #typeFor(expression: Expression): Type {
    switch (expression.kind) {
      case "literal":
        return typeOf(expression.value);
      case "identifier":
        return this.#name(expression, expression.name) ?? this.#undeclared(expression.at, expression.name);
      case "select":
        return this.#select(expression);
      case "call":
        return expression.name === "_?._" ? this.#optionalSelect(expression) : this.#call(expression);
      case "list":
        return this.#list(expression);
      case "map":
        return this.#map(expression);
      case "struct":
        return this.#struct(expression);
      case "comprehension":
        return this.#comprehension(expression);
    }
  }

  #report(at: number, message: string): void {
    this.issues.push({ at, message });
  }

  #undeclared(at: number, name: string): Type {
    this.#report(at, `undeclared reference to '${name}' (in container '')`);
    return types.error;
  }

  #mismatch({ at }: { readonly at: number }, expected: Type, found: Type): void {
    this.#report(at, `expected type '${formatType(expected)}' but found '${formatType(found)}'`);
  }

  #fits(wanted: Type, found: Type): boolean {
    return this.#inference.fits([wanted], [found]);
  }

  /** The type of the variable or type called `name`, if there is one. */
  #name(expression: Expression, name: string): Type | undefined {
    const plain = withoutDot(name);
    const scope = this.#scopes.findLast((each) => each.has(plain));
    const variable = scope?.get(plain) ?? this.#environment.variables.get(plain);
    if (variable !== undefined) {
      if (scope === undefined) this.variables.add(plain);
      this.references.set(expression, { kind: "variable", name: plain });
      return variable;
    }
    const type = typeNames.get(plain) ?? this.#structType(plain);
    if (type === undefined) return undefined;
    this.references.set(expression, { kind: "type", value: type });
    return typeOfType(type);
  }

  #structType(name: string): Type | undefined {
    return this.#environment.structs.fieldsOf(name) === undefined ? undefined : new Type("struct", name);
  }

  #select(expression: Select): Type {
    const name = qualifiedName(expression);
    const type = name === undefined ? undefined : this.#name(expression, name);
    if (type !== undefined) return type;
    const field = this.#field(expression, expression.operand, expression.field, false);
    return expression.isTest ? types.bool : field;
  }

  #optionalSelect(expression: Call): Type {
    const [operand, field] = expression.args as [Expression, Expression];
    const name = field.kind === "literal" ? String(field.value) : "";
    return this.#field(expression, operand, name, true);
  }

  #field({ at }: Expression, operand: Expression, name: string, isOptional: boolean): Type {
    const operandType = this.#inference.resolve(this.check(operand));
    const inner = unwrapOptional(operandType);
    const type = this.#inference.resolve(this.#fieldOf(at, inner ?? operandType, name));
    return inner !== undefined || isOptional ? optionalOf(type) : type;
  }

  #fieldOf(at: number, type: Type, name: string): Type {
    switch (type.kind) {
      case "map":
        return type.parameters[1] ?? types.dyn;
      case "struct":
        return this.#structField(at, type.name, name) ?? types.error;
      case "param":
        this.#fits(types.dyn, type);
        return types.dyn;
      default:
        if (type.kind !== "dyn" && type.kind !== "error") {
          this.#report(at, `type '${formatType(type)}' does not support field selection`);
        }
        return types.dyn;
    }
  }

  #structField(at: number, typeName: string, name: string): Type | undefined {
    const fields = this.#environment.structs.fieldsOf(typeName);
    const type = fields?.typeOf(name);
    if (fields === undefined) this.#report(at, `unexpected failed resolution of '${typeName}'`);
    else if (type === undefined) this.#report(at, `undefined field '${name}'`);
    return type;
  }

  #call(expression: Call): Type {
    const { name, target, args, at } = expression;
    for (const arg of args) this.check(arg);
    const { functions } = this.#environment;
    if (target === undefined) {
      const definition = functions.get(withoutDot(name));
      return definition === undefined ? this.#undeclared(at, name) : this.#resolve(expression, definition, false);
    }
    const prefix = qualifiedName(target);
    const namespaced = prefix === undefined ? undefined : functions.get(`${withoutDot(prefix)}.${name}`);
    if (namespaced !== undefined) return this.#resolve(expression, namespaced, false);
    this.check(target);
    const definition = functions.get(name);
    return definition === undefined ? this.#undeclared(at, name) : this.#resolve(expression, definition, true);
  }

  /** The type of the result, or an error when no overload takes these operands. */
  #resolve(expression: Call, definition: FunctionDefinition, isMember: boolean): Type {
    const { target, args, at } = expression;
    const operands = isMember && target !== undefined ? [target, ...args] : args;
    const found = operands.map((operand) => this.#checkedType(operand));
    const isLogic = definition.name === "_&&_" || definition.name === "_||_";
    const { overloads, result } = isLogic
      ? this.#logic(definition, operands)
      : this.#fitting(definition, found, isMember);
    if (result === undefined) {
      const operandTypes = found.map((type) => formatType(this.#inference.resolve(type, types.dyn)));
      const receiver = isMember ? `${operandTypes.shift()}.` : "";
      const signature = `${receiver}(${operandTypes.join(", ")})`;
      this.#report(at, `found no matching overload for '${definition.name}' applied to '${signature}'`);
      return types.error;
    }
    this.references.set(expression, { kind: "function", definition, overloads, operands });
    return result;
  }

  #fitting(definition: FunctionDefinition, found: readonly Type[], isMember: boolean): Resolution {
    const overloads: Overload[] = [];
    let result: Type | undefined;
    for (const overload of definition.overloads) {
      if (overload.isMember !== isMember || overload.parameters.length !== found.length) continue;
      const [type = types.dyn, ...parameters] = this.#instantiate([overload.result, ...overload.parameters]);
      if (!this.#inference.fits(found, parameters)) continue;
      overloads.push(overload);
      const resolved = this.#inference.resolve(type);
      if (result === undefined) result = resolved;
      else if (!isDynamic(result) && result.text !== resolved.text) result = types.dyn;
    }
    return { overloads, result };
  }

  /** Reports a separate issue for each operand that is not a bool. */
  #logic({ overloads }: FunctionDefinition, operands: readonly Expression[]): Resolution {
    let result: Type = types.bool;
    for (const operand of operands) {
      const type = this.#checkedType(operand);
      if (this.#fits(type, types.bool)) continue;
      this.#mismatch(operand, types.bool, type);
      result = types.error;
    }
    return { overloads, result };
  }

  /** Copies a signature with fresh type parameters. */
  #instantiate(signature: readonly Type[]): readonly Type[] {
    const parameters = new Map<string, Type>();
    const replace = (type: Type): Type => {
      if (type.kind !== "param") {
        return type.parameters.length === 0 ? type : new Type(type.kind, type.name, type.parameters.map(replace));
      }
      const parameter = parameters.get(type.name) ?? this.#inference.newParameter();
      parameters.set(type.name, parameter);
      return parameter;
    };
    return signature.map(replace);
  }

  /** Returns the type of an element in a literal, unwrapped if the element is optional. */
  #memberType(value: Expression, isOptional: boolean): Type {
    const type = this.check(value);
    if (!isOptional) return type;
    const inner = unwrapOptional(type);
    if (inner === undefined && !isDynamic(type)) this.#mismatch(value, optionalOf(type), type);
    return inner ?? type;
  }

  /** Returns the common type of a literal's elements. Mixed types are rejected later, because `format` allows them. */
  #join(before: Type | undefined, type: Type): Type {
    if (before === undefined) return type;
    return this.#fits(before, type) ? moreGeneral(before, type) : types.dyn;
  }

  #list({ items }: CreateList): Type {
    let type: Type | undefined;
    for (const { value, isOptional } of items) type = this.#join(type, this.#memberType(value, isOptional));
    return listOf(type ?? this.#inference.newParameter());
  }

  #map({ entries }: CreateMap): Type {
    let keyType: Type | undefined;
    let valueType: Type | undefined;
    for (const { key, value, isOptional } of entries) {
      keyType = this.#join(keyType, this.check(key));
      valueType = this.#join(valueType, this.#memberType(value, isOptional));
    }
    return mapOf(keyType ?? this.#inference.newParameter(), valueType ?? this.#inference.newParameter());
  }

  #struct(expression: CreateStruct): Type {
    const { typeName, fields, at } = expression;
    const named = this.#name(expression, typeName);
    if (named === undefined) return this.#undeclared(at, typeName);
    const type = this.#madeType(at, named);
    for (const { name, value, isOptional, at: colon } of fields) {
      const valueType = this.#memberType(value, isOptional);
      const fieldType = this.#structField(colon, typeName, name) ?? types.error;
      if (this.#fits(fieldType, valueType)) continue;
      const [wanted, found] = [fieldType, valueType].map(formatType);
      this.#report(colon, `expected type of field '${name}' is '${wanted}' but provided type is '${found}'`);
    }
    return type;
  }

  #madeType(at: number, named: Type): Type {
    if (named.kind !== "type") {
      this.#report(at, `'${named.name}' is not a type`);
      return types.error;
    }
    const [type = types.error] = named.parameters;
    if (type.kind === "struct") return type;
    this.#report(at, `'${type.name}' is not a message type`);
    return types.error;
  }

  #comprehension(expression: Comprehension): Type {
    const { range, variable, second, accumulator, initial, condition, step, result } = expression;
    const rangeType = this.#inference.resolve(this.check(range));
    const accumulatorType = this.check(initial);
    const [first, other] = this.#itemTypes(range, rangeType, second !== undefined);
    this.#scopes.push(new Map([[accumulator, accumulatorType]]));
    this.#scopes.push(new Map([[variable, first], ...(second === undefined ? [] : [[second, other] as const])]));
    this.#assert(condition, types.bool);
    this.#assert(step, accumulatorType);
    this.#scopes.pop();
    const type = this.#inference.resolve(this.check(result));
    this.#scopes.pop();
    return type;
  }

  #assert(expression: Expression, type: Type): void {
    const found = this.check(expression);
    if (!this.#fits(type, found)) this.#mismatch(expression, type, found);
  }

  #itemTypes(range: Expression, type: Type, hasTwo: boolean): readonly [Type, Type] {
    const [first = types.dyn, second = types.dyn] = type.parameters;
    if (type.kind === "list") return hasTwo ? [types.int, first] : [first, first];
    if (type.kind === "map") return [first, second];
    if (type.kind === "dyn" || type.kind === "error" || type.kind === "param") {
      this.#fits(types.dyn, type);
      return [types.dyn, types.dyn];
    }
    const found = formatType(type);
    this.#report(
      range.at,
      `expression of type '${found}' cannot be range of a comprehension (must be list, map, or dynamic)`,
    );
    return [types.error, types.error];
  }
}

/** There is only one namespace, so `.name` equals `name`. */
function withoutDot(name: string): string {
  return name.replace(/^\./, "");
}

interface Resolution {
  readonly overloads: readonly Overload[];
  /** `undefined` when no overload fits. */
  readonly result: Type | undefined;
}
