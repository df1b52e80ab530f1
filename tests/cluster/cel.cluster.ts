import { formatJson, type JsonObject, type JsonValue, parseJson } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { ensurePrograms, runProgram } from "../../testbed/src/index.ts";
import { findDifferences, type Recorded, readRecorded } from "../cel/answers.ts";
import { type Random, seededRandom } from "../replay/mutations.ts";
import { findTestData } from "../support/test-data.ts";

let program: string;
beforeAll(async () => {
  program = (await ensurePrograms(["cel"])).cel;
});

type Question = Pick<Recorded, "expression" | "bindings">;

const words = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|\s+|[^\w\s]/g;
const values: readonly JsonValue[] = [
  ...[null, true, 0, -1, 1.5, 2 ** 53, "", "a", "é☃", "1h", "2020-01-01T00:00:00Z", "10.0.0.1", "https://a.b/c?d=e"],
  ...[
    [],
    [1, 2, 3],
    ["b", "a", "b"],
    [1, "a", null],
    [[1], [2]],
    {},
    { a: 1 },
    { a: { b: [1] } },
    [{ a: 1 }, { b: 2 }],
  ],
];

/** A known expression with some of its words changed, and other values for its variables. */
function randomQuestion(known: readonly Question[], vocabulary: readonly string[], random: Random): Question {
  const one = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)] as Item;
  const { expression, bindings = {} } = one(known);
  const changed = expression.match(words) ?? [];
  for (let count = Math.floor(random() * 4); count > 0; count -= 1) {
    const at = Math.floor(random() * changed.length);
    if (random() < 0.3) changed.splice(at, 1);
    else changed.splice(at, random() < 0.6 ? 1 : 0, one(random() < 0.3 ? changed : vocabulary));
  }
  const names = Object.keys(bindings);
  const others = names.map((name) => [name, random() < 0.5 ? (bindings[name] ?? null) : one(values)] as const);
  return { expression: changed.join(""), ...(names.length === 0 ? {} : { bindings: Object.fromEntries(others) }) };
}

/** Seeds that anybody can name again; `SLIPWAY_SEED` tries another one. */
const seeds = process.env.SLIPWAY_SEED?.split(",") ?? ["one", "two", "three"];

test.for(seeds)("random expressions are answered as by Kubernetes: SLIPWAY_SEED=%s", async (seed, context) => {
  const known = ["functions.jsonl", findTestData("suites/cel-conformance.jsonl", context), "details.jsonl"]
    .flatMap(readRecorded)
    .filter(({ env, schema }) => env === undefined && schema === undefined);
  const vocabulary = known.flatMap(({ expression }) => expression.match(words) ?? []);
  const random = seededRandom(seed);
  const questions = Array.from({ length: 2_000 }, () => randomQuestion(known, vocabulary, random));
  const input = questions.map((question) => `${formatJson(question as JsonObject)}\n`).join("");
  const answers = (await runProgram(program, [], { input })).trimEnd().split("\n");
  expect(answers).toHaveLength(questions.length);
  const lines = answers.map((answer, index) => ({ ...questions[index], ...(parseJson(answer) as JsonObject) }));
  const differences = findDifferences(lines.filter(isComparable) as unknown as readonly Recorded[]);
  expect(differences).toEqual([]);
});

/**
 * Not where Go's order of maps decides, or where Go panics. Nor with syntax errors: how cel-go's parser goes on after one is
 * copied for common mistakes only.
 */
function isComparable({ unstable, panic, error, compileError }: JsonObject): boolean {
  const isAccident = unstable === true || panic !== undefined || String(error).startsWith("internal error");
  return !isAccident && !String(compileError).includes("Syntax error");
}
