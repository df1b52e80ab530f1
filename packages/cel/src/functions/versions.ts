import { goQuote } from "@slipway/objects";
import { PER_CHARACTER, traversalCost } from "../cost.ts";
import { defineFunction, type FunctionDefinition } from "../function.ts";
import { structType, type Type } from "../type.ts";
import { EvaluationError, Opaque } from "../value.ts";

const semverType = structType("kubernetes.Semver");

/** A semantic version: `1.2.3-rc.1+build.5`. */
export class Semver extends Opaque {
  readonly type: Type = semverType;
  /** Major, minor and patch. */
  readonly numbers: readonly bigint[];
  readonly prerelease: readonly string[];
  readonly build: readonly string[];

  constructor(numbers: readonly bigint[], prerelease: readonly string[], build: readonly string[]) {
    super();
    this.numbers = numbers;
    this.prerelease = prerelease;
    this.build = build;
  }

  /** Ignores build metadata. */
  equals(other: Semver): boolean {
    return compare(this, other) === 0n;
  }

  override toString(): string {
    const prerelease = this.prerelease.length === 0 ? "" : `-${this.prerelease.join(".")}`;
    return `${this.numbers.join(".")}${prerelease}${this.build.length === 0 ? "" : `+${this.build.join(".")}`}`;
  }
}

const isNumeric = (text: string): boolean => /^\d+$/.test(text);

/** A prerelease sorts before the corresponding release. */
function compare(a: Semver, b: Semver): bigint {
  for (const [index, number] of a.numbers.entries()) {
    const other = b.numbers[index] ?? 0n;
    if (number !== other) return number < other ? -1n : 1n;
  }
  if (a.prerelease.length === 0 || b.prerelease.length === 0) {
    return BigInt(Math.sign(b.prerelease.length - a.prerelease.length));
  }
  for (const [index, part] of a.prerelease.entries()) {
    const other = b.prerelease[index];
    if (other === undefined) return 1n;
    const order = comparePrereleases(part, other);
    if (order !== 0n) return order;
  }
  return a.prerelease.length < b.prerelease.length ? -1n : 0n;
}

/** Numeric identifiers sort before alphanumeric ones. */
function comparePrereleases(a: string, b: string): bigint {
  if (isNumeric(a) !== isNumeric(b)) return isNumeric(a) ? -1n : 1n;
  const isLess = isNumeric(a) ? BigInt(a) < BigInt(b) : a < b;
  return a === b ? 0n : isLess ? -1n : 1n;
}

const MAX_UINT64 = 2n ** 64n - 1n;

/** @returns the version, or the error message of Kubernetes' semver library */
function parse(text: string): Semver | string {
  if (text === "") return "Version string empty";
  const [, major, minor, rest] = /^([^.]*)\.([^.]*)\.(.*)$/s.exec(text) ?? [];
  if (major === undefined || minor === undefined || rest === undefined) return "No Major.Minor.Patch elements found";
  const [, release = "", build] = /^([^+]*)(?:\+(.*))?$/s.exec(rest) ?? [];
  const [, patch = "", prerelease] = /^([^-]*)(?:-(.*))?$/s.exec(release) ?? [];
  const problem =
    numberProblem("major", major) ??
    numberProblem("minor", minor) ??
    numberProblem("patch", patch) ??
    prerelease
      ?.split(".")
      .map(prereleaseProblem)
      .find((each) => each !== undefined) ??
    build
      ?.split(".")
      .map(buildProblem)
      .find((each) => each !== undefined);
  return (
    problem ?? new Semver([major, minor, patch].map(BigInt), prerelease?.split(".") ?? [], build?.split(".") ?? [])
  );
}

function numberProblem(part: string, text: string): string | undefined {
  if (!/^\d*$/.test(text)) return `Invalid character(s) found in ${part} number ${goQuote(text)}`;
  if (/^0\d/.test(text)) {
    return `${part.charAt(0).toUpperCase()}${part.slice(1)} number must not contain leading zeroes ${goQuote(text)}`;
  }
  return rangeProblem(text);
}

function rangeProblem(text: string): string | undefined {
  const refuse = (why: string): string => `strconv.ParseUint: parsing ${goQuote(text)}: ${why}`;
  if (text === "") return refuse("invalid syntax");
  return text.length > 20 || BigInt(text) > MAX_UINT64 ? refuse("value out of range") : undefined;
}

function prereleaseProblem(text: string): string | undefined {
  if (text === "") return "Prerelease is empty";
  if (/^0\d+$/.test(text)) return `Numeric PreRelease version must not contain leading zeroes ${goQuote(text)}`;
  if (isNumeric(text)) return rangeProblem(text);
  return /^[\dA-Za-z-]+$/.test(text) ? undefined : `Invalid character(s) found in prerelease ${goQuote(text)}`;
}

function buildProblem(text: string): string | undefined {
  if (text === "") return "Build meta data is empty";
  return /^[\dA-Za-z-]+$/.test(text) ? undefined : `Invalid character(s) found in build meta data ${goQuote(text)}`;
}

/** Normalizes loose versions: `v1.2` becomes `1.2.0`, and `01.02.03` becomes `1.2.3`. */
function normalize(text: string): string {
  const [, major = "", minor, patch] = /^v?([^.]*)(?:\.([^.]*)(?:\.(.*))?)?$/s.exec(text) ?? [];
  const parts = [major, minor, patch].filter((part) => part !== undefined).map(withoutZeros);
  return [...parts, "0", "0"].slice(0, 3).join(".");
}

function withoutZeros(part: string): string {
  if (part.length < 2) return part;
  const rest = part.replace(/^0+/, "");
  return /^\d/.test(rest) ? rest : `0${rest}`;
}

function read(text: string, isLenient = false): Semver | EvaluationError {
  if (isLenient && /^[^.]*(?:\.[^.]*)?$/.test(text) && /[+-][^.]*$/.test(text)) {
    return new EvaluationError("short version cannot contain PreRelease/Build meta data");
  }
  const version = parse(isLenient ? normalize(text) : text);
  return typeof version === "string" ? new EvaluationError(version) : version;
}

const isVersion = (text: string, isLenient = false): boolean => read(text, isLenient) instanceof Semver;

const readCost = traversalCost(PER_CHARACTER);
const semver = "kubernetes.Semver";

export const versions: readonly FunctionDefinition[] = [
  defineFunction("semver", { [`(string) ${semver}`]: read, [`(string, bool) ${semver}`]: read }, readCost),
  defineFunction("isSemver", { "(string) bool": isVersion, "(string, bool) bool": isVersion }, readCost),
  defineFunction("isGreaterThan", { [`${semver}.(${semver}) bool`]: (a: Semver, b: Semver) => compare(a, b) > 0n }),
  defineFunction("isLessThan", { [`${semver}.(${semver}) bool`]: (a: Semver, b: Semver) => compare(a, b) < 0n }),
  defineFunction("compareTo", { [`${semver}.(${semver}) int`]: compare }),
  ...["major", "minor", "patch"].map((name, index) =>
    defineFunction(name, { [`${semver}.() int`]: ({ numbers }: Semver) => numbers[index] ?? 0n }),
  ),
];
