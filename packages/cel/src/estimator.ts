import type { Checked } from "./checker.ts";
import {
  add,
  type CallEstimate,
  type Estimate,
  exactly,
  LIST_COST,
  MAP_COST,
  multiply,
  type Operand,
  STRUCT_COST,
  UNBOUNDED,
  union,
  unknown,
} from "./cost.ts";
import type { DeclaredType } from "./declared-type.ts";
import type { Call, Comprehension, CreateList, CreateMap, Expression, Select } from "./expression.ts";
import type { Overload } from "./function.ts";
import type { Type } from "./type.ts";
import { sizeOf } from "./value.ts";

/**
 * Estimates the cost range of an expression, as Kubernetes does when validating a CRD. `root` is the type of `self`;
 * without it, variable sizes are unknown.
 */
export function estimateCost(checked: Checked, root?: DeclaredType): Estimate {
  return new Estimator(checked, root).cost(checked.expression);
}

/** The schema node that a value comes from, if any. */
interface Place {
  readonly declared: DeclaredType | undefined;
}

/** Size estimates for the elements of a list or map. */
interface Contents {
  readonly isList: boolean;
  readonly key: Estimate;
  readonly value: Estimate;
}

interface Local {
  readonly place: Place | undefined;
  readonly size: Estimate | undefined;
  readonly contents: Contents | undefined;
}

const scalars: ReadonlySet<Type["kind"]> = new Set(["bool", "double", "duration", "int", "timestamp", "uint"]);

function isScalar({ kind, name, parameters }: Type): boolean {
  return scalars.has(kind) || (name === "optional_type" && parameters[0] !== undefined && isScalar(parameters[0]));
}

const nothingYet: Estimate = { min: UNBOUNDED, max: 0 };

class Estimator {
  readonly #checked: Checked;
  readonly #root: DeclaredType | undefined;
  readonly #costs = new Map<Expression, Estimate>();
  readonly #places = new Map<Expression, Place>();
  readonly #sizes = new Map<Expression, Estimate>();
  readonly #contents = new Map<Expression, Contents>();
  readonly #locals: (readonly [name: string, local: Local])[] = [];

  constructor(checked: Checked, root: DeclaredType | undefined) {
    this.#checked = checked;
    this.#root = root;
  }

  /** Memoized, because a macro can use an expression twice. */
  cost(expression: Expression): Estimate {
    const known = this.#costs.get(expression);
    if (known !== undefined) return known;
    const cost = this.#costOf(expression);
    this.#costs.set(expression, cost);
    return cost;
  }

  #costOf(expression: Expression): Estimate {
    switch (expression.kind) {
      case "literal":
        return exactly(0);
      case "identifier":
        this.#setPlace(expression, this.#local(expression.name)?.place ?? { declared: this.#root });
        return exactly(1);
      case "select":
        return this.#select(expression);
      case "call":
        return this.#call(expression);
      case "list":
        return this.#list(expression);
      case "map":
        return this.#map(expression);
      case "struct":
        return add(exactly(STRUCT_COST), ...expression.fields.map(({ value }) => this.cost(value)));
      case "comprehension":
        return isBinding(expression) ? this.#binding(expression) : this.#loop(expression);
    }
  }

  #local(name: string): Local | undefined {
    return this.#locals.findLast(([local]) => local === name)?.[1];
  }

  #setPlace(expression: Expression, place: Place | undefined): void {
    if (place !== undefined) this.#places.set(expression, place);
  }

  #placeOf(expression: Expression): Place | undefined {
    const local = expression.kind === "identifier" ? this.#local(expression.name) : undefined;
    return local === undefined ? this.#places.get(expression) : local.place;
  }

  /** A path's first step always resolves to the root, because Kubernetes assumes that it names a variable. */
  #step(from: Place | undefined, next: (declared: DeclaredType) => DeclaredType | undefined): Place {
    if (from === undefined) return { declared: this.#root };
    return { declared: from.declared === undefined ? undefined : next(from.declared) };
  }

  #select(expression: Select): Estimate {
    const { operand, field, isTest } = expression;
    const reference = this.#checked.referenceOf(expression);
    if (reference !== undefined) return exactly(1);
    const cost = this.cost(operand);
    if (isTest) return cost;
    this.#setPlace(
      expression,
      this.#step(this.#placeOf(operand), ({ fields }) => fields?.get(field)),
    );
    const { kind } = this.#checked.typeOf(operand);
    return kind === "map" || kind === "struct" ? add(cost, exactly(1)) : cost;
  }

  #call(expression: Call): Estimate {
    const reference = this.#checked.referenceOf(expression);
    if (expression.name === "_?._") return add(exactly(1), ...expression.args.map((arg) => this.cost(arg)));
    if (reference?.kind !== "function") return exactly(0);
    const { definition, overloads, operands } = reference;
    const costs = operands.map((operand) => this.cost(operand));
    switch (definition.name) {
      case "dyn":
        this.#copy(expression, operands[0] as Expression);
        return add(exactly(1), ...costs);
      case "_&&_":
      case "_||_":
        return { min: costs[0]?.min ?? 0, max: add(...costs).max };
      case "_?_:_":
        return this.#conditional(expression, operands, costs);
      default:
        break;
    }
    const known = operands.map((operand) => this.#operand(operand));
    const estimates = overloads.map((overload) => this.#overload(expression, overload, operands, known));
    const sizes = estimates.flatMap(({ size }) => (size === undefined ? [] : [size]));
    this.#setSize(expression, sizes.length === 0 ? this.#sizeOf(expression) : sizes.reduce(union));
    if (definition.name === "_+_") this.#setContents(expression, this.#common(operands));
    return add(estimates.map(({ cost }) => cost).reduce(union, nothingYet), ...costs);
  }

  #overload(
    expression: Call,
    overload: Overload,
    operands: readonly Expression[],
    known: readonly Operand[],
  ): CallEstimate {
    const reference = this.#checked.referenceOf(expression);
    const definition = reference?.kind === "function" ? reference.definition : undefined;
    const estimate = (overload.cost ?? definition?.cost)?.estimate(known) ?? { cost: exactly(1) };
    const [container] = operands;
    const isIndex = definition?.name === "_[_]" && overload.parameters[0]?.name !== "optional_type";
    if (!isIndex || container === undefined) return estimate;
    this.#setPlace(
      expression,
      this.#step(this.#placeOf(container), ({ item }) => item),
    );
    return { ...estimate, size: this.#contentsOf(container)?.value };
  }

  #conditional(expression: Call, operands: readonly Expression[], costs: readonly Estimate[]): Estimate {
    const [condition, yes, no] = costs as [Estimate, Estimate, Estimate];
    const branches = operands.slice(1);
    this.#setSize(expression, branches.map((branch) => this.#sizeOf(branch) ?? unknown).reduce(union));
    this.#setContents(expression, this.#common(branches));
    return add(condition, union(yes, no));
  }

  /** Returns the union of the element sizes of two lists or maps, if both are known. */
  #common(expressions: readonly Expression[]): Contents | undefined {
    const [a, b] = expressions.map((expression) => this.#contentsOf(expression));
    if (a === undefined || b === undefined) return undefined;
    return { isList: a.isList, key: union(a.key, b.key), value: union(a.value, b.value) };
  }

  #operand(expression: Expression): Operand {
    const type = this.#checked.typeOf(expression);
    const knownSize = this.#sizeOf(expression);
    const [itemType] = type.parameters;
    const value = expression.kind === "literal" ? expression.value : undefined;
    return {
      type,
      knownSize,
      size: knownSize ?? unknown,
      integer: typeof value === "bigint" ? Number(value) : undefined,
      item: itemType === undefined ? undefined : this.#item(expression, itemType),
    };
  }

  #item(list: Expression, type: Type): Operand {
    const place = this.#placeOf(list);
    const declared = place === undefined ? undefined : this.#step(place, ({ item }) => item).declared;
    const knownSize = declared && { min: 0, max: declared.maxElements };
    return { type, knownSize, size: knownSize ?? unknown, integer: undefined, item: undefined };
  }

  #list(expression: CreateList): Estimate {
    const values = expression.items.map(({ value }) => value);
    const cost = add(exactly(LIST_COST), ...values.map((value) => this.cost(value)));
    this.#setContents(expression, { isList: true, key: exactly(1), value: this.#unionOf(values) });
    return cost;
  }

  #map(expression: CreateMap): Estimate {
    const [keys, values] = [expression.entries.map(({ key }) => key), expression.entries.map(({ value }) => value)];
    const cost = add(exactly(MAP_COST), ...[...keys, ...values].map((part) => this.cost(part)));
    this.#setContents(expression, { isList: false, key: this.#unionOf(keys), value: this.#unionOf(values) });
    return cost;
  }

  #unionOf(expressions: readonly Expression[]): Estimate {
    if (expressions.length === 0) return exactly(0);
    return expressions.map((expression) => this.#sizeOf(expression) ?? unknown).reduce(union);
  }

  #binding(expression: Comprehension): Estimate {
    const { range, initial, accumulator, result } = expression;
    const cost = add(this.cost(range), this.cost(initial));
    this.#locals.push([accumulator, this.#asLocal(initial)]);
    const resultCost = this.cost(result);
    this.#copy(expression, result);
    this.#locals.pop();
    return add(cost, resultCost);
  }

  #asLocal(expression: Expression): Local {
    return {
      place: this.#placeOf(expression),
      size: this.#sizeOf(expression),
      contents: this.#contentsOf(expression),
    };
  }

  #loop(expression: Comprehension): Estimate {
    const { range, variable, second, accumulator, initial, condition, step, result } = expression;
    const before = add(this.cost(range), this.cost(initial));
    this.#locals.push([accumulator, this.#asLocal(initial)]);
    const [first, other] = this.#itemsOf(range, second !== undefined);
    this.#locals.push([variable, first], ...(second === undefined ? [] : [[second, other] as const]));
    const each = add(this.cost(condition), this.cost(step));
    const stepContents = this.#contentsOf(step);
    this.#locals.length -= second === undefined ? 1 : 2;
    const after = this.cost(result);
    this.#locals.pop();
    const count = this.#sizeOf(range) ?? unknown;
    if (initial.kind === "literal") this.#setSize(expression, this.#sizeOf(initial));
    if (initial.kind === "list" || initial.kind === "map") {
      this.#setSize(expression, count);
      this.#setContents(expression, stepContents);
    }
    return add(before, after, multiply(count, each));
  }

  /** The variables of a loop over `range`. */
  #itemsOf(range: Expression, hasTwo: boolean): readonly [Local, Local] {
    const contents = this.#contentsOf(range);
    const isList = contents?.isList ?? this.#checked.typeOf(range).kind === "list";
    const place = this.#placeOf(range);
    const key: Local = {
      place: this.#step(place, (declared) => (isList ? undefined : declared.key)),
      size: contents?.key,
      contents: undefined,
    };
    const value: Local = { place: this.#step(place, ({ item }) => item), size: contents?.value, contents: undefined };
    return hasTwo || !isList ? [key, value] : [value, value];
  }

  #copy(to: Expression, from: Expression): void {
    this.#setSize(to, this.#sizeOf(from));
    this.#setContents(to, this.#contentsOf(from));
  }

  #setSize(expression: Expression, size: Estimate | undefined): void {
    if (size !== undefined) this.#sizes.set(expression, size);
  }

  #setContents(expression: Expression, contents: Contents | undefined): void {
    if (contents !== undefined) this.#contents.set(expression, contents);
  }

  #sizeOf(expression: Expression): Estimate | undefined {
    const known = this.#sizes.get(expression) ?? literalSize(expression);
    if (known !== undefined) return known;
    const declared = this.#placeOf(expression)?.declared;
    if (declared !== undefined) return { min: 0, max: declared.maxElements };
    if (isScalar(this.#checked.typeOf(expression))) return exactly(1);
    return expression.kind === "identifier" ? this.#local(expression.name)?.size : undefined;
  }

  #contentsOf(expression: Expression): Contents | undefined {
    const known = this.#contents.get(expression);
    return known ?? (expression.kind === "identifier" ? this.#local(expression.name)?.contents : undefined);
  }
}

/** Whether a comprehension only binds a variable, without iterating. */
function isBinding({ range, condition }: Comprehension): boolean {
  return range.kind === "list" && range.items.length === 0 && condition.kind === "literal" && condition.value === false;
}

function literalSize(expression: Expression): Estimate | undefined {
  if (expression.kind === "literal") return exactly(sizeOf(expression.value));
  if (expression.kind === "list") return exactly(expression.items.length);
  return expression.kind === "map" ? exactly(expression.entries.length) : undefined;
}
