import { type FieldError, formatReference, type JsonObject, parseApiVersion, referenceOf } from "@slipway/objects";
import type { ObjectProblem } from "@slipway/objects/check";
import type { DefinitionPlaces } from "../program/find-definitions.ts";
import { type CheckerOptions, createChecker, finishChecks } from "./create-checker.ts";
import { describeUnvalidated, findClusterDuplicates } from "./custom-objects.ts";
import { type DroppedNull, findDroppedFields, findDroppedKeys } from "./dropped-nulls.ts";
import type { Origin, OutputFile, Problem, Synthesis } from "./synthesis.ts";

/** Validates the objects of all Apps together, skipping those that were already checked. */
export function findObjectProblems(
  syntheses: readonly Synthesis[],
  places: DefinitionPlaces,
  warn: (message: string) => void,
): Problem[] {
  const options: CheckerOptions = { places: [places], warn, isWanted: (error) => !isFoundByApp(error) };
  const checker = createChecker(options);
  const written: { readonly file: OutputFile; readonly position: number }[] = [];
  const nulls: Problem[] = [];
  const originOf = (index: number): Origin => {
    const { file, position } = written[index] as (typeof written)[number];
    return file.originOf(position);
  };
  const addNull = (dropped: DroppedNull, value: unknown, index: number): void => {
    const object = formatReference(referenceOf(value as JsonObject));
    nulls.push(problemOf({ ...dropped, code: "DROPPED_NULL", severity: "warning", object }, originOf(index)));
  };
  for (const file of syntheses.flatMap(({ files, areObjectsChecked }) => (areObjectsChecked ? [] : files))) {
    for (const [position, document] of (file.documents ?? []).entries()) {
      const index = written.push({ file, position }) - 1;
      checker.addWritten(document);
      for (const dropped of findDroppedKeys(file.propsOf?.(position), document))
        addNull(dropped, document.value, index);
    }
  }
  const { problems: found, custom, listed } = finishChecks(checker, options);
  for (const { object, index, defined } of custom) {
    const props = written[index]?.file.propsOf?.(written[index].position);
    const schema = defined?.versions.get(parseApiVersion(String(object.apiVersion)).version);
    for (const dropped of findDroppedFields(props, object, schema)) addNull(dropped, object, index);
  }
  const misspelled = new Set(found.filter(({ code }) => code === "UNKNOWN_KIND").map(({ index }) => index));
  const unvalidated = describeUnvalidated(custom.filter(({ index }) => !misspelled.has(index)));
  if (unvalidated !== undefined && places.tellsUnvalidated === true) warn(unvalidated);
  const problems = found.flatMap((problem) => {
    const origin = originOf(problem.index);
    return isInherited(problem, origin) ? [] : [{ ...problemOf(problem, origin), isOfSchemas: true }];
  });
  return [...problems, ...findClusterDuplicates(custom, originOf, listed), ...nulls];
}

/** The App checks the syntax of labels, annotations and data keys itself, with more detailed messages. */
function isFoundByApp({ type, field, detail = "" }: FieldError): boolean {
  if (type !== "FieldValueInvalid") return false;
  if (field.startsWith("data["))
    return /^(?:a valid config key|must be no more than|must not (?:be|start with) '\.)/.test(detail);
  return field === "metadata.labels" || field === "metadata.annotations";
}

/** Charts set their namespace even on cluster-scoped objects, which is harmless. */
function isInherited({ code }: ObjectProblem, { inheritedNamespace }: Origin): boolean {
  return code === "UNUSED_NAMESPACE" && inheritedNamespace !== undefined;
}

type Finding = Omit<ObjectProblem, "code" | "index"> & Pick<Problem, "code">;

function problemOf({ code, severity, object, field, fact }: Finding, { path, description }: Origin): Problem {
  const where = field === "" ? "" : ` ${field}:`;
  const message = `${object} (${description}):${where} ${fact}`;
  return { code, severity, isDoubt: severity === "warning", path, object, field, message };
}
