import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import * as builtIn from "@slipway/apiserver/validation/built-in";
import {
  builtInScope,
  type Compiled,
  formatReference,
  groupOf,
  identityOf,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  kubernetesRelease,
  memberAt,
  objectKey,
  referenceOf,
  textAt,
} from "@slipway/objects";
import { findNearMisses } from "@slipway/objects/check";
import { type Diagnostic, diagnosticsOf } from "@slipway/objects/diagnostics";
import * as yaml from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { expandToAllKinds } from "../kind-modules/project-kinds.ts";
import { defaultProgram } from "../program/default-program.ts";
import { assertReadable, type DefinitionPlaces } from "../program/find-definitions.ts";
import type { InputInspector, InputOptions } from "../read/options.ts";
import { readInput } from "../read/read-input.ts";
import { transformers } from "../read/rendered-input.ts";
import { stopIfInterrupted } from "../read/stop-if-interrupted.ts";
import { definitionsAtUrls, isUrl } from "../read/url.ts";
import { shortPath } from "../short-path.ts";
import { type CheckerOptions, createChecker, finishChecks } from "../synth/create-checker.ts";
import { describeUnvalidated } from "../synth/custom-objects.ts";
import { loadValidation } from "../synth/load-now.ts";
import { readList } from "../synth/output-folder.ts";
import type { Problem } from "../synth/synthesis.ts";
import { Places } from "./places.ts";

interface CheckFinding extends Diagnostic {
  readonly code: string;
  /** `Kind/namespace/name`, or empty if the file cannot be read. */
  readonly object: string;
  readonly field: string;
}

export interface CheckReport extends JsonObject {
  /** The version whose rules were applied. */
  readonly kubernetes: string;
  readonly objects: number;
  /** Unreadable files first, then the warnings of reading, then in the order of the objects. */
  readonly diagnostics: readonly CheckFinding[];
  /** Where the renders of kinds have ended early, unless that is among the diagnostics. It is absent if none has. */
  readonly unchecked?: readonly Unchecked[];
}

type Unchecked = Pick<Diagnostic, "file" | "line" | "column" | "message">;

type CheckOptions = InputOptions & {
  readonly schemas: readonly string[];
  /** Whether a folder stands for the kinds at any depth in it, and their unchecked code is a warning. @default false */
  readonly allKinds?: boolean | undefined;
};

/** A problem of the object at an index. */
interface Found extends Pick<CheckFinding, "code" | "severity" | "field"> {
  readonly index: number;
  readonly fact: string;
}

/** Reads an input as `apply` does, and validates all of its objects together. Every warning goes into the report. */
export async function checkInput(
  paths: readonly string[],
  host: InputHost,
  options: CheckOptions,
): Promise<CheckReport> {
  const warnings = new Set<string>();
  try {
    return await check(paths, { ...host, warn: (message) => void warnings.add(message) }, options, warnings);
  } catch (error) {
    for (const message of warnings) host.warn(message); // there is no report to hold them
    throw error;
  }
}

async function check(
  paths: readonly string[],
  host: InputHost,
  { schemas: sources, ...options }: CheckOptions,
  warnings: ReadonlySet<string>,
): Promise<CheckReport> {
  const schemas = sources.filter((source) => !isUrl(source));
  for (const path of schemas) assertReadable(resolve(host.cwd, path));
  const texts = new Map<string, string>();
  const unreadable: CheckFinding[] = [];
  const unchecked: Unchecked[] = [];
  const uncheckedWarnings: CheckFinding[] = [];
  const ofApps: Problem[] = [];
  const definitions: DefinitionPlaces[] = [{ named: schemas.map((path) => resolve(host.cwd, path)) }];
  const inspector: InputInspector = {
    read: (source, text) => void texts.set(source, text),
    unreadable(source, error) {
      for (const each of diagnosticsOf(error, source))
        unreadable.push({ ...each, code: error.code, object: "", field: "" });
    },
    ran(program, problems) {
      const path = resolve(host.cwd, program);
      definitions.push({ named: [], programFolder: dirname(defaultProgram(path) ?? path) });
      for (const problem of problems) ofApps.push(problem);
    },
    unchecked(module, { place, message, lacks }) {
      const finding = toFinding(`${place ? join(dirname(module), place) : `${module}:1`}: ${message}`, host.cwd);
      // A missing helm is the machine's fault, and not the project's.
      if (options.allKinds && lacks !== "helm") uncheckedWarnings.push({ ...finding, code: "UNCHECKED_CODE" });
      else unchecked.push({ file: finding.file, line: finding.line, column: finding.column, message });
    },
  };
  const inputs = options.allKinds ? [...new Set(paths.flatMap((path) => expandToAllKinds(path, host.cwd)))] : paths;
  const read = await readInput(inputs, host, { ...options, inspector });
  const compiled = [...read, ...new Set(read.flatMap(({ hooks }) => hooks ?? []))];
  const objects = compiled.map(({ value }) => value.toJSON()).map((value) => (isJsonObject(value) ? value : {}));

  const { warn } = host;
  const crdOfKind = sources.length > 0 ? (await import("@slipway/kinds/definitions")).crdOfKind : undefined;
  const checking: CheckerOptions = {
    crdOfKind,
    places: definitions,
    definitions: [
      ...(await crdsOfKinds(objects)),
      ...(await definitionsAtUrls(sources.filter(isUrl), host, crdOfKind)),
    ],
    warn,
    libraries: await librariesFor(objects),
  };
  const checker = createChecker(checking);
  for (const value of objects) checker.addWritten({ value });
  const { problems, custom } = finishChecks(checker, checking);
  const fromApps = placeProblems(ofApps, objects);
  const found: Found[] = [
    ...fromApps,
    ...problems.filter((problem) => !isRedundant(problem, compiled, fromApps, host.cwd)),
    ...findNameProblems(compiled, objects).filter((problem) => !isRedundant(problem, compiled, fromApps, host.cwd)),
    ...findNearMisses(objects).map((miss): Found => ({ ...miss, code: "UNMATCHED_REFERENCE", severity: "warning" })),
  ];
  const misspelled = new Set(found.filter(({ code }) => code === "UNKNOWN_KIND").map(({ index }) => index));
  const unvalidated = describeUnvalidated(custom.filter(({ index }) => !misspelled.has(index)));
  if (unvalidated !== undefined) warn(unvalidated.replace("Add one to crds/", "Add one to the input"));
  if (sources.length > 0) {
    const { describeUnreadableSchemas } = await import("./unreadable-schemas.ts");
    for (const message of describeUnreadableSchemas(custom)) warn(message);
  }
  if (objects.length + unreadable.length === 0) warn("the input has no objects");

  const places = new Places(compiled, texts, host.cwd);
  const located = (await withoutPasswords(found, objects)).map(({ index, code, severity, field, fact }) => {
    const object = formatReference(referenceOf(objects[index] ?? {}));
    const { transformer, component } = compiled[index] ?? {};
    const message = [transformer === transformers.cue ? `${object} (${component})` : object, field, fact]
      .filter((part) => part !== "")
      .join(": ");
    const isAllowed = options.allow?.includes(code) === true;
    const finding = { ...places.of(index, field), severity: isAllowed ? "warning" : severity, code, object, field };
    return { index, finding: { ...finding, message } as const };
  });
  located.sort((a, b) => a.index - b.index || a.finding.line - b.finding.line);
  const diagnostics = [
    ...unreadable,
    ...Array.from(warnings, (text) => toFinding(text, host.cwd)),
    ...uncheckedWarnings,
    ...located.map(({ finding }) => finding),
  ];
  await stopIfInterrupted(host.interrupted);
  return {
    kubernetes: kubernetesRelease.replace(/^\D+/, ""),
    objects: objects.length,
    diagnostics,
    ...(unchecked.length > 0 && { unchecked }),
  };
}

/** A warning that does not begin with its place has no file, and the line 0. */
function toFinding(text: string, cwd: string): CheckFinding {
  const [, file = "", line = 0, column = line && 1, message = text] =
    /^((?:(?!: )[^\n])+?):(\d+)(?::(\d+))?: (.*)/s.exec(text) ?? [];
  const place = { file: isAbsolute(file) ? shortPath(file, cwd) : file, line: Number(line), column: Number(column) };
  return { ...place, severity: "warning", code: "INPUT_WARNING", object: "", field: "", message };
}

/** A message about a custom resource may quote the value of a field. Those about Secrets never do. */
async function withoutPasswords(found: readonly Found[], objects: readonly JsonObject[]): Promise<readonly Found[]> {
  const mayQuote = ({ code, index }: Found): boolean => code === "INVALID_FIELD" && objects[index]?.kind !== "Secret";
  if (!found.some(mayQuote)) return found;
  const { withoutSecretValues } = await import("@slipway/deploy/internal");
  return found.map((each) =>
    mayQuote(each) ? { ...each, fact: withoutSecretValues(each.fact, objects[each.index]) } : each,
  );
}

/** A kind module in the input lends its schema to the instances beside it. */
async function crdsOfKinds(objects: readonly JsonObject[]): Promise<readonly JsonObject[]> {
  if (!objects.some(({ kind }) => kind === "KindDefinition")) return [];
  const { crdsFor } = await import("@slipway/kinds/definitions");
  const { isKindDefinition } = await import("@slipway/kinds/operations");
  return crdsFor(objects.filter(isKindDefinition));
}

/** Schemas of custom kinds and CEL take a third of the start, so they are loaded only for objects that need them. */
async function librariesFor(objects: readonly JsonObject[]): Promise<NonNullable<CheckerOptions["libraries"]>> {
  const isPlain = objects.every((object) => {
    const kind = { group: groupOf(textAt(object, "apiVersion")), kind: textAt(object, "kind") };
    return builtInScope(kind) !== undefined && !builtIn.holdExpressions(kind);
  });
  const validation = isPlain ? undefined : await import("@slipway/apiserver/validation");
  return {
    loadBuiltInValidation: () => builtIn,
    loadValidation: () => validation ?? loadValidation(),
    loadYaml: () => yaml,
  };
}

/** An App names the object and its construct in the message. Here, the place says that. */
function placeProblems(problems: readonly Problem[], objects: readonly JsonObject[]): Found[] {
  if (problems.length === 0) return [];
  const indexes = new Map(objects.map((object, index) => [formatReference(referenceOf(object)), index]));
  return problems.map(({ code, object, field, message, isDoubt }) => {
    const start = field === "" ? -1 : message.indexOf(`): ${field}: `);
    const fact = start === -1 ? message.replace(`${object} `, "") : message.slice(start + field.length + 5);
    return { index: indexes.get(object) ?? 0, code, severity: isDoubt ? "warning" : "error", field, fact };
  });
}

/** An App checks names, labels and keys itself, in more detail. Its charts set their namespace on every object. */
function isRedundant(
  { index, code, field }: Found,
  compiled: readonly Compiled[],
  fromApps: readonly Found[],
  cwd: string,
): boolean {
  if (code === "UNUSED_NAMESPACE") return isFromChart(compiled[index], cwd);
  const stem = field.replace(/\[.*/s, "");
  return fromApps.some((other) => other.index === index && (other.code === code || other.field.startsWith(stem)));
}

/** Also true for the files that an App has written. Without the list that `synth` keeps, only their names tell. */
function isFromChart(compiled: Compiled | undefined, cwd: string): boolean {
  if (compiled?.transformer !== "manifest") return true;
  const file = resolve(cwd, compiled.location?.file ?? "");
  // An App may write a folder for each chart.
  for (const folder of [dirname(file), dirname(dirname(file))]) {
    const listed = readList(folder);
    if (listed.size > 0) return listed.has(relative(folder, file).replaceAll(sep, "/"));
  }
  return /\.k8s\.(?:yaml|json)$/.test(file);
}

/** What `apply` refuses although a server would take each object by itself. */
function findNameProblems(compiled: readonly Compiled[], objects: readonly JsonObject[]): Found[] {
  const firsts = new Map<string, number>();
  return objects.flatMap((object, index): Found[] => {
    // A Helm hook may share its name, or have it generated.
    if (memberAt(object, "metadata", "annotations", "helm.sh/hook") !== undefined) return [];
    const problem = { index, severity: "error", field: "metadata.name" } as const;
    const identity = identityOf(object);
    if (identity === undefined) {
      const isGenerated = isJsonObject(object.metadata) && object.metadata.generateName !== undefined;
      const fact = "apply cannot use generateName. Give the object a name, so that it can be found again.";
      return isGenerated ? [{ ...problem, code: "MISSING_NAME", fact }] : [];
    }
    const first = firsts.get(objectKey(identity));
    if (first === undefined) firsts.set(objectKey(identity), index);
    if (first === undefined || jsonEquals(object, objects[first] ?? null)) return [];
    const { file, line } = compiled[first]?.location ?? {};
    const fact = `an object with other content has the same name${file === undefined ? "" : `, at ${file}:${line}`}.`;
    return [{ ...problem, code: "DUPLICATE_OBJECT", fact }];
  });
}
