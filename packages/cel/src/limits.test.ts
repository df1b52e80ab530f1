import { describe, expect, test } from "vitest";
import { CompileError, compile } from "./compile.ts";
import { jsonValue } from "./json-value.ts";
import { kubernetesEnvironment } from "./kubernetes.ts";
import { types } from "./type.ts";
import { isError } from "./value.ts";

const environment = { ...kubernetesEnvironment, variables: new Map([["x", types.dyn]]) };
const variables = new Map([["x", jsonValue({ text: "a".repeat(100_000), list: Array(10_000).fill(1) })]]);

/** What went wrong; nothing when all went well. */
function problemOf(source: string, deadline?: number): string | undefined {
  try {
    const program = compile(source, environment);
    program.estimate();
    const { result } = program.evaluate(variables, deadline);
    return isError(result) ? result.message : undefined;
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    return error.message;
  }
}

const tooExpensive = "operation cancelled: actual cost limit exceeded";
const tooComplex = "compilation failed: expression is too complex";
const tooDeep = "compilation failed: ERROR: <input>:-1:0: expression recursion limit exceeded: 250";

describe("no expression can hold the process", () => {
  test.for<[about: string, source: string, problem: string]>([
    ["a hundred thousand brackets", "(".repeat(99_999), tooDeep],
    ["a long sum", `1${"+1".repeat(40_000)}`, tooDeep],
    ["chains in brackets", `${"(".repeat(249)}x${`${".a".repeat(199)})`.repeat(249)}`, tooComplex],
    ["types that double", `[1]${".map(a, {a: a})".repeat(60)}`, tooComplex],
    ["texts that double", `['a']${".map(a, a + a)".repeat(60)}`, tooExpensive],
    ["optionals that double", `optional.of(1)${".optMap(a, a)".repeat(60)}`, tooExpensive],
    ["a text in every gap of a text", "x.text.replace('', x.text)", "text has more than 67108864 characters"],
    ["a text between many others", "x.list.map(a, '').join(x.text)", tooExpensive],
    ["loops in loops", "x.list.all(a, x.list.all(b, a == b))", tooExpensive],
    ["a regular expression that repeats", `x.text.matches('${"(a?){1000}".repeat(10)}b')`, tooExpensive],
    ["a short regular expression with a large program", "x.text.matches('(a?){1000}b')", tooExpensive],
    [
      "a computed regular expression that expands to millions of instructions",
      "'a'.matches('(' + x.text.substring(0, 3000) + '){1000}')",
      "error parsing regexp: expression too large",
    ],
  ])("%s", ([, source, problem]) => {
    expect(problemOf(source)).toBe(problem);
  });

  test("more time than it costs", () => {
    expect(problemOf("x.text.findAll('a*b|a')", performance.now() + 100)).toBe(tooExpensive);
    const large = `[[1]]${".map(a, [a, a])".repeat(60)}`;
    expect(problemOf(`${large} == ${large}`, performance.now() + 100)).toBe(tooExpensive);
    expect(problemOf(`'%s'.format([${large}])`, performance.now() + 100)).toBe(tooExpensive);
  });
});
