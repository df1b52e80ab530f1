import type { Expression, Identifier, ListItem, MapEntry } from "./expression.ts";
import type { Value } from "./value.ts";

/** Expands a call before type checking. `at` is the call's source offset. */
type Macro = (args: readonly Expression[], target: Expression, at: number) => Expression;

export type Macros = ReadonlyMap<string, Macro>;

export function macroKey(name: string, args: number, isMember: boolean): string {
  return `${isMember ? "member " : ""}${name}/${args}`;
}

/** A macro was called with invalid arguments. */
export class MacroError extends Error {
  readonly at: number;

  constructor(message: string, { at }: Expression) {
    super(message);
    this.at = at;
  }
}

/** Not a valid identifier, so it cannot collide with user variables. */
const ACCUMULATOR = "@result";
const OLD_ACCUMULATOR = "__result__";

/** Builds the nodes of a macro expansion, all with the call's source offset. */
class Builder {
  readonly #at: number;

  constructor(at: number) {
    this.#at = at;
  }

  value(value: Value): Expression {
    return { kind: "literal", value, at: this.#at };
  }

  name(name: string): Identifier {
    return { kind: "identifier", name, at: this.#at };
  }

  call(name: string, ...args: readonly Expression[]): Expression {
    return { kind: "call", name, args, at: this.#at };
  }

  method(target: Expression, name: string, ...args: readonly Expression[]): Expression {
    return { kind: "call", name, target, args, at: this.#at };
  }

  list(...values: readonly Expression[]): Expression {
    const items = values.map((value): ListItem => ({ value, isOptional: false }));
    return { kind: "list", items, at: this.#at };
  }

  emptyMap(): Expression {
    return { kind: "map", entries: [] as readonly MapEntry[], at: this.#at };
  }

  get result(): Expression {
    return this.name(ACCUMULATOR);
  }

  /** Builds a {@link Comprehension} over `range`. */
  loop(range: Expression, variables: Variables, parts: LoopParts): Expression {
    const [variable, second] = variables;
    const { initial, condition = this.value(true), step, result = this.result } = parts;
    const accumulator = ACCUMULATOR;
    return {
      kind: "comprehension",
      range,
      variable,
      second,
      accumulator,
      initial,
      condition,
      step,
      result,
      at: this.#at,
    };
  }

  /** Binds `name` to `value` within `result`. `value` is evaluated at most once. */
  bind(name: string, value: Expression, result: Expression): Expression {
    return {
      ...{ kind: "comprehension", range: this.list(), variable: "#unused", accumulator: name, initial: value },
      ...{ condition: this.value(false), step: this.name(name), result, at: this.#at },
    };
  }
}

type Variables = readonly [variable: string, second?: string];

interface LoopParts {
  readonly initial: Expression;
  /** @default true */
  readonly condition?: Expression;
  readonly step: Expression;
  /** @default the accumulator */
  readonly result?: Expression;
}

/** Builds a loop from a macro's last argument. The earlier arguments name the loop variables. */
type Loop = (make: Builder, body: Expression) => LoopParts;

const all: Loop = (make, test) => ({
  initial: make.value(true),
  condition: make.call("@not_strictly_false", make.result),
  step: make.call("_&&_", make.result, test),
});

const exists: Loop = (make, test) => ({
  initial: make.value(false),
  condition: make.call("@not_strictly_false", make.call("!_", make.result)),
  step: make.call("_||_", make.result, test),
});

const existsOne: Loop = (make, test) => ({
  initial: make.value(0n),
  step: make.call("_?_:_", test, make.call("_+_", make.result, make.value(1n)), make.result),
  result: make.call("_==_", make.result, make.value(1n)),
});

const toList: Loop = (make, item) => ({
  initial: make.list(),
  step: make.call("_+_", make.result, make.list(item)),
});

const toMap: Loop = (make, entries) => ({
  initial: make.emptyMap(),
  step: make.call("cel.@mapInsert", make.result, entries),
});

function quantifier(loop: Loop): Macro {
  return ([variable, test], target, at) => {
    const make = new Builder(at);
    return make.loop(target, [nameOf(variable, "argument must be a simple name")], loop(make, test as Expression));
  };
}

/** `map(x, x + 1)`, or with a condition `map(x, x > 1, x + 1)`. */
const map: Macro = ([variable, ...rest], target, at) => {
  const make = new Builder(at);
  const name = nameOf(variable, "argument is not an identifier");
  return make.loop(target, [name], filtered(make, toList(make, rest.at(-1) as Expression), rest.slice(0, -1)));
};

const filter: Macro = ([variable, test], target, at) => {
  const make = new Builder(at);
  const name = nameOf(variable, "argument is not an identifier");
  return make.loop(target, [name], filtered(make, toList(make, variable as Expression), [test as Expression]));
};

/** Skips the step for items that fail the optional condition. */
function filtered(make: Builder, parts: LoopParts, [condition]: readonly Expression[]): LoopParts {
  return condition === undefined ? parts : { ...parts, step: make.call("_?_:_", condition, parts.step, make.result) };
}

function nameOf(variable: Expression | undefined, problem: string): string {
  if (variable?.kind !== "identifier") throw new MacroError(problem, variable as Expression);
  if (variable.name === ACCUMULATOR || variable.name === OLD_ACCUMULATOR) {
    throw new MacroError("iteration variable overwrites accumulator variable", variable);
  }
  return variable.name;
}

/** Builds a macro that binds both the index or key and the value. */
function withTwoVariables(loop: Loop): Macro {
  return ([first, second, ...rest], target, at) => {
    const make = new Builder(at);
    const variables = twoNames(first, second);
    const parts = loop(make, rest.at(-1) as Expression);
    return make.loop(target, variables, filtered(make, parts, rest.slice(0, -1)));
  };
}

function twoNames(first: Expression | undefined, second: Expression | undefined): Variables {
  const problem = "argument must be a simple name";
  for (const variable of [first, second]) {
    if (variable?.kind !== "identifier") throw new MacroError(problem, variable as Expression);
  }
  const [{ name }, other] = [first as Identifier, second as Identifier];
  if (name === other.name) throw new MacroError(`duplicate variable name: ${name}`, other);
  return [nameOf(first, problem), nameOf(second, problem)];
}

const transformMap: Macro = ([first, second, ...rest], target, at) => {
  const make = new Builder(at);
  const variables = twoNames(first, second);
  const insert = make.call("cel.@mapInsert", make.result, make.name(variables[0]), rest.at(-1) as Expression);
  const parts = { initial: make.emptyMap(), step: insert };
  return make.loop(target, variables, filtered(make, parts, rest.slice(0, -1)));
};

const has: Macro = ([argument], _, at) => {
  if (argument?.kind !== "select") throw new MacroError("invalid argument to has() macro", argument as Expression);
  return { ...argument, isTest: true, at };
};

/** Builds a macro such as `value.optMap(x, x + 1)`, which yields `optional.none()` for an empty optional. */
function optional(name: string, wrap: (make: Builder, result: Expression) => Expression): Macro {
  return ([variable, body], target, at) => {
    const make = new Builder(at);
    if (variable?.kind !== "identifier") {
      throw new MacroError(`${name}() variable name must be a simple identifier`, variable as Expression);
    }
    const result = make.bind(variable.name, make.method(target, "value"), body as Expression);
    return make.call("_?_:_", make.method(target, "hasValue"), wrap(make, result), make.call("optional.none"));
  };
}

const sortBy: Macro = (args, target, at) => {
  const make = new Builder(at);
  const input = "@__sortBy_input__";
  if (["literal", "map", "struct"].includes(target.kind)) {
    const problem = "sortBy can only be applied to a list, identifier, comprehension, call or select expression";
    throw new MacroError(problem, target);
  }
  const keys = map(args, make.name(input), at);
  return make.bind(input, target, make.method(make.name(input), "@sortByAssociatedKeys", keys));
};

const members: readonly [name: string, args: number, macro: Macro][] = [
  ["all", 2, quantifier(all)],
  ["exists", 2, quantifier(exists)],
  ["exists_one", 2, quantifier(existsOne)],
  ["map", 2, map],
  ["map", 3, map],
  ["filter", 2, filter],
  ["optMap", 2, optional("optMap", (make, result) => make.call("optional.of", result))],
  ["optFlatMap", 2, optional("optFlatMap", (_, result) => result)],
  ["all", 3, withTwoVariables(all)],
  ["exists", 3, withTwoVariables(exists)],
  ["existsOne", 3, withTwoVariables(existsOne)],
  ["exists_one", 3, withTwoVariables(existsOne)],
  ["transformList", 3, withTwoVariables(toList)],
  ["transformList", 4, withTwoVariables(toList)],
  ["transformMap", 3, transformMap],
  ["transformMap", 4, transformMap],
  ["transformMapEntry", 3, withTwoVariables(toMap)],
  ["transformMapEntry", 4, withTwoVariables(toMap)],
  ["sortBy", 2, sortBy],
];

/** The macros that Kubernetes enables. */
export const macros: Macros = new Map([
  [macroKey("has", 1, false), has],
  ...members.map(([name, args, macro]): [string, Macro] => [macroKey(name, args, true), macro]),
]);
