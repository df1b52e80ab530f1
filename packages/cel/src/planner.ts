import { type Attribute, findKeyProblem, type Qualifier, resolve, type Step, withQualifier } from "./attribute.ts";
import type { Checked, Reference } from "./checker.ts";
import { LIST_COST, MAP_COST, STRUCT_COST } from "./cost.ts";
import type { StructTypes } from "./environment.ts";
import { Evaluation } from "./evaluation.ts";
import type { Call, Comprehension, CreateList, CreateMap, CreateStruct, Expression, Select } from "./expression.ts";
import { accepts, type FunctionDefinition, noOverloadFor, type Overload } from "./function.ts";
import { compilePattern } from "./pattern.ts";
import { Type } from "./type.ts";
import {
  EntryMap,
  EvaluationError,
  formatValue,
  GrowingList,
  goTypeOf,
  ItemList,
  isError,
  List,
  Mapping,
  noSuchOverload,
  Optional,
  type Result,
  typeOf,
  type Value,
  wholeNumber,
} from "./value.ts";

/** A well-typed expression contains an invalid constant. */
export class PlanError extends Error {}

/**
 * Compiles a checked expression to closures. Constants are folded, so they have no runtime cost.
 *
 * @throws {PlanError}
 */
export function plan(checked: Checked, structs: StructTypes): Step {
  return new Planner(checked, structs).plan(checked.expression).run;
}

interface Plan {
  /** Evaluates the expression and charges its cost. */
  readonly run: Step;
  readonly constant?: Value | undefined;
  /** Set if further qualifiers can be appended to form a single attribute. */
  readonly attribute?: Attribute | undefined;
}

function attributePlan(attribute: Attribute): Plan {
  return {
    attribute,
    run: (run) => {
      const value = resolve(attribute, run);
      run.charge(attribute.cost);
      return value;
    },
  };
}

function constantPlan(constant: Value): Plan {
  return { constant, run: () => constant };
}

/** Conversions that are folded when their argument is constant. */
const conversions: ReadonlySet<string> = new Set([
  ...["bool", "bytes", "double", "duration", "dyn", "int", "string", "timestamp", "type", "uint"],
]);
const patternFunctions: ReadonlySet<string> = new Set(["matches", "find", "findAll"]);

type FunctionReference = Extract<Reference, { readonly kind: "function" }>;

class Planner {
  readonly #checked: Checked;
  readonly #structs: StructTypes;
  readonly #plans = new Map<Expression, Plan>();
  /** Getters for the variables of enclosing macros. */
  readonly #scopes: ReadonlyMap<string, Step>[] = [];
  #locals = 0;

  constructor(checked: Checked, structs: StructTypes) {
    this.#checked = checked;
    this.#structs = structs;
  }

  /** Memoized, because a macro can use an expression twice. */
  plan(expression: Expression): Plan {
    const known = this.#plans.get(expression);
    if (known !== undefined) return known;
    const planned = this.#planOf(expression);
    this.#plans.set(expression, planned);
    return planned;
  }

  #planOf(expression: Expression): Plan {
    const reference = this.#checked.referenceOf(expression);
    if (reference?.kind === "type" && expression.kind !== "struct") return constantPlan(typeOfNamed(reference.value));
    if (reference?.kind === "variable") return this.#variable(reference.name);
    switch (expression.kind) {
      case "literal":
        return constantPlan(expression.value);
      case "identifier":
        return this.#variable(expression.name);
      case "select":
        return this.#select(expression);
      case "call":
        return this.#call(expression, reference as FunctionReference | undefined);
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

  #variable(name: string): Plan {
    const local = this.#scopes.findLast((scope) => scope.has(name))?.get(name);
    const unknown = new EvaluationError(`no such attribute(s): ${name}`);
    const base = local ?? ((run) => (run.variables.has(name) ? (run.variables.get(name) ?? null) : unknown));
    return attributePlan({ base, qualifiers: [], cost: 1 });
  }

  #attribute(expression: Expression): Attribute {
    const { attribute, run } = this.plan(expression);
    return attribute ?? { base: run, qualifiers: [], cost: 1 };
  }

  #qualified(operand: Expression, qualifier: Qualifier): Plan {
    return attributePlan(withQualifier(this.#attribute(operand), qualifier));
  }

  #select({ operand, field, isTest }: Select): Plan {
    const qualifier = { key: () => field, isOptional: false, isTest };
    if (!isTest) return this.#qualified(operand, qualifier);
    const attribute = withQualifier(this.#attribute(operand), qualifier);
    return {
      run: (run) => {
        const value = resolve(attribute, run);
        return value instanceof Optional ? value.value !== undefined : value;
      },
    };
  }

  #call(expression: Call, reference: FunctionReference | undefined): Plan {
    const { name, args } = expression;
    if (name === "_?._") return this.#index(args, true);
    if (reference === undefined) throw new PlanError(`no such overload: ${name}`);
    const operands = reference.operands.map((operand) => this.plan(operand));
    const steps = operands.map(({ run }) => run);
    switch (reference.definition.name) {
      case "_&&_":
        return { run: logic(steps, false) };
      case "_||_":
        return { run: logic(steps, true) };
      case "_?_:_":
        return this.#conditional(args);
      case "_[_]":
        return this.#index(args, false);
      case "_[?_]":
        return this.#index(args, true);
      case "@not_strictly_false":
        return { run: notStrictlyFalse(steps) };
      case "or":
      case "orValue":
        return { run: alternative(steps, reference.definition.name === "orValue") };
      default:
        return this.#function(reference, operands);
    }
  }

  #index([operand, index]: readonly Expression[], isOptional: boolean): Plan {
    const { attribute, run, constant } = this.plan(index as Expression);
    const problem = constant === undefined ? undefined : findKeyProblem(constant);
    if (problem !== undefined) throw new PlanError(problem.message);
    const key: Step = attribute === undefined ? run : (evaluation) => resolve(attribute, evaluation);
    return this.#qualified(operand as Expression, { key, isOptional, isTest: false });
  }

  #conditional([condition, yes, no]: readonly Expression[]): Plan {
    const test = this.plan(condition as Expression).run;
    const [first, second] = [yes, no].map((branch) => this.#attribute(branch as Expression)) as [Attribute, Attribute];
    const base: Step = (run) => {
      const holds = test(run);
      if (typeof holds === "boolean") return resolve(holds ? first : second, run);
      return isError(holds) ? holds : noSuchOverload;
    };
    return attributePlan({ base, qualifiers: [], cost: 0 });
  }

  #function({ definition, overloads }: FunctionReference, operands: readonly Plan[]): Plan {
    const { name } = definition;
    const [first, second] = operands;
    const isSearch = name === "@in" && overloads.length === 1 && overloads[0]?.parameters[1]?.kind === "list";
    const membership = isSearch ? searchIn(first, second?.constant) : undefined;
    if (membership !== undefined) return membership;
    const pattern = patternFunctions.has(name) ? second?.constant : undefined;
    const isFixed = typeof pattern === "string";
    if (isFixed) refusePattern(pattern);
    const call = implementation(definition, overloads, isFixed);
    if (conversions.has(name) && first?.constant !== undefined && operands.length === 1) {
      const value = call([first.constant]);
      if (isError(value)) throw new PlanError(value.message);
      return constantPlan(value);
    }
    const cost = (overloads.length === 1 ? overloads[0]?.cost : undefined) ?? definition.cost;
    // Stop at the first operand error if there are more than two operands or the overload is chosen at run time.
    const endsEarly = operands.length > 2 || isFixed || (overloads.length > 1 && definition.call === undefined);
    const steps = operands.map(({ run }) => run);
    return {
      run: (run) => {
        const values: Result[] = [];
        let error: EvaluationError | undefined;
        for (const step of steps) {
          const value = step(run);
          if (isError(value)) {
            if (endsEarly && values.length < steps.length - 1) return value;
            error ??= value;
          }
          values.push(value);
        }
        run.charge(cost === undefined ? 1 : cost.actual(values));
        return error ?? call(values as Value[]);
      },
    };
  }

  #list({ items }: CreateList): Plan {
    const plans = items.map(({ value, isOptional }) => ({ ...this.plan(value), isOptional }));
    const create: Step = (run) => {
      const values: Value[] = [];
      for (const { run: step, isOptional } of plans) {
        const value = step(run);
        if (isError(value)) return value;
        if (!isOptional) values.push(value);
        else if (!(value instanceof Optional)) return notOptional("list element", value);
        else if (value.value !== undefined) values.push(value.value);
      }
      return new ItemList(values);
    };
    return created(plans, LIST_COST, create);
  }

  #map({ entries }: CreateMap): Plan {
    const plans = entries.map(({ key, value, isOptional }) => ({
      key: this.plan(key),
      value: this.plan(value),
      isOptional,
    }));
    const create: Step = (run) => {
      const map = new EntryMap();
      for (const { key, value, isOptional } of plans) {
        const name = key.run(run);
        if (isError(name)) return name;
        const member = value.run(run);
        if (isError(member)) return member;
        if (!isOptional) map.set(name, member);
        else if (!(member instanceof Optional)) return notOptional(`entry '${formatValue(name)}'`, member);
        else if (member.value === undefined) map.delete(name);
        else map.set(name, member.value);
      }
      return map;
    };
    return created(
      plans.flatMap(({ key, value }) => [key, value]),
      MAP_COST,
      create,
    );
  }

  #struct({ typeName, fields }: CreateStruct): Plan {
    const create = this.#structs.fieldsOf(typeName)?.create;
    if (create === undefined) throw new PlanError(`unknown type: ${typeName}`);
    const plans = fields.map(({ name, value, isOptional }) => ({ name, step: this.plan(value).run, isOptional }));
    const read: Step = (run) => {
      const members = new Map<string, Value>();
      for (const { name, step, isOptional } of plans) {
        const value = step(run);
        if (isError(value)) return value;
        if (!isOptional) members.set(name, value);
        else if (!(value instanceof Optional)) return notOptional(`entry '${name}'`, value);
        else if (value.value === undefined) members.delete(name);
        else members.set(name, value.value);
      }
      return create(members);
    };
    return { run: charging(read, STRUCT_COST) };
  }

  #comprehension(expression: Comprehension): Plan {
    const { variable, second, accumulator } = expression;
    const range = this.plan(expression.range).run;
    const initial = this.plan(expression.initial).run;
    const [total, first, other] = [this.#locals, this.#locals + 1, this.#locals + 2] as const;
    this.#locals += 3;
    const read =
      (place: number): Step =>
      (run) =>
        run.locals[place] ?? null;
    const isBuilding = accumulator.startsWith("@result");
    // The accumulator is initialized on first use.
    const readTotal: Step = (run) => {
      run.locals[total] ??= isBuilding ? growing(initial(run)) : initial(run);
      return run.locals[total] as Result;
    };
    this.#scopes.push(new Map([[accumulator, readTotal]]));
    const result = this.plan(expression.result).run;
    this.#scopes.push(
      new Map([[variable, read(first)], ...(second === undefined ? [] : [[second, read(other)] as const])]),
    );
    const condition = this.plan(expression.condition).run;
    const step = this.plan(expression.step).run;
    this.#scopes.length -= 2;
    const items = second === undefined ? singleItems : pairedItems;
    return {
      run: (run) => {
        const values = range(run);
        const entries = isError(values) ? values : items(values);
        if (entries instanceof EvaluationError) return entries;
        const [firsts, seconds] = entries;
        run.locals[total] = undefined;
        for (let index = 0; index < firsts.length; index += 1) {
          run.locals[first] = firsts[index];
          run.locals[other] = seconds?.[index];
          if (condition(run) === false) break;
          run.locals[total] = step(run);
        }
        return finished(result(run));
      },
    };
  }
}

/** The values of a loop's variables, in iteration order. */
type Entries = readonly [firsts: readonly Result[], seconds?: readonly Result[]];

/** The items of a list, or the keys of a map. */
function singleItems(range: Value): Entries | EvaluationError {
  if (range instanceof List) return [[...range]];
  if (range instanceof Mapping) return [[...range.keys()]];
  return new EvaluationError(`got '${goTypeOf(range)}', expected iterable type`);
}

/** Each item with its index, or each value with its key. */
function pairedItems(range: Value): Entries | EvaluationError {
  if (range instanceof List) return [Array.from(range, (_, index) => BigInt(index)), [...range]];
  if (!(range instanceof Mapping)) {
    return new EvaluationError(`unsupported comprehension range type: ${goTypeOf(range)}`);
  }
  const keys = [...range.keys()];
  return [keys, keys.map((key) => range.find(key) ?? null)];
}

/** An empty list or map that the loop may change, so that it is not copied for every item. */
function growing(initial: Result): Result {
  if (initial instanceof List && initial.size === 0) return new GrowingList();
  return initial instanceof Mapping && initial.size === 0 ? new EntryMap() : initial;
}

function finished(result: Result): Result {
  return result instanceof GrowingList ? new ItemList(result.items) : result;
}

/** Implements `&&` and `||`. A decisive operand overrides errors, including earlier ones. */
function logic(operands: readonly Step[], decisive: boolean): Step {
  return (run) => {
    let error: EvaluationError | undefined;
    for (const operand of operands) {
      const value = operand(run);
      if (value === decisive) return decisive;
      if (typeof value !== "boolean") error ??= isError(value) ? value : noSuchOverload;
    }
    return error ?? !decisive;
  };
}

/** Used in loop conditions, so that an error does not stop the loop. */
function notStrictlyFalse([operand]: readonly Step[]): Step {
  return (run) => {
    const value = operand?.(run);
    run.charge(1);
    return value !== false;
  };
}

/** Implements `a.or(b)` and `a.orValue(b)`, which add no cost of their own. */
function alternative([first, second]: readonly Step[], isUnwrapped: boolean): Step {
  return (run) => {
    const value = first?.(run) ?? null;
    if (!(value instanceof Optional)) return value;
    if (value.value === undefined) return second?.(run) ?? null;
    return isUnwrapped ? value.value : value;
  };
}

/** Plans a composite literal, folding it if all its parts are constant. */
function created(parts: readonly Plan[], cost: number, create: Step): Plan {
  if (parts.some(({ constant }) => constant === undefined)) return { run: charging(create, cost) };
  const value = create(new Evaluation(new Map(), Number.POSITIVE_INFINITY));
  if (isError(value)) throw new PlanError(value.message);
  return constantPlan(value);
}

function charging(step: Step, cost: number): Step {
  return (run) => {
    const value = step(run);
    run.charge(cost);
    return value;
  };
}

function notOptional(what: string, value: Value): EvaluationError {
  return new EvaluationError(`cannot initialize optional ${what} from non-optional value ${formatValue(value)}`);
}

/** Optimizes `in` over a constant list of scalars into a set lookup with no cost. */
function searchIn(value: Plan | undefined, list: Value | undefined): Plan | undefined {
  if (!(list instanceof ItemList) || value === undefined) return undefined;
  if (list.size === 0) return constantPlan(false);
  const items = list.items as readonly Value[];
  if (!items.every((item) => ["bool", "double", "int", "string", "uint"].includes(typeOf(item).kind))) return undefined;
  const set = new EntryMap([...items, ...items.map((item) => wholeNumber(item) ?? item)].map((item) => [item, true]));
  return {
    run: (run) => {
      const found = value.run(run);
      return isError(found) ? found : set.find(found) !== undefined;
    },
  };
}

function refusePattern(pattern: string): void {
  const compiled = compilePattern(pattern);
  if (typeof compiled === "string") throw new PlanError(compiled);
}

/** Dispatches to the overload that matches the operand values, or returns an error. */
function implementation(
  { name, call, overloads: all }: FunctionDefinition,
  overloads: readonly Overload[],
  isPattern: boolean,
): (operands: readonly Value[]) => Result {
  if (call !== undefined) {
    return (operands) => (isPattern && typeof operands[0] !== "string" ? noSuchOverload : call(...operands));
  }
  const candidates = overloads.length === 1 ? overloads : all;
  return (operands) => {
    const overload = candidates.find(
      ({ parameters }) =>
        parameters.length === operands.length &&
        parameters.every((type, index) => accepts(type, operands[index] ?? null)),
    );
    if (overload?.call === undefined) return isPattern ? noSuchOverload : noOverloadFor(name, operands);
    // The cast is safe because the operands match the overload's signature.
    return (overload.call as (...values: readonly Value[]) => Result)(...operands);
  };
}

/** Drops type parameters, so that `type([1]) == list`. */
function typeOfNamed(type: Type): Type {
  return new Type(type.kind, type.name);
}
