import { ObjectChecker, type ObjectProblem } from "@slipway/objects/check";
import { type DefinitionPlaces, findDefinitions } from "./find-definitions.ts";
import { loadBuiltInValidation, loadValidation, loadYaml } from "./load-now.ts";
import type { SynthHost } from "./synth-host.ts";
import type { Origin, OutputFile, Problem, Synthesis } from "./synthesis.ts";

/** Validates the objects of all Apps together, skipping those that were already checked. */
export function findObjectProblems(
  syntheses: readonly Synthesis[],
  places: DefinitionPlaces,
  stderr: SynthHost["stderr"],
): Problem[] {
  const warn = (message: string): void => void stderr.write(`warning: ${message}\n`);
  const checker = new ObjectChecker({
    readSchema: (schema) => loadValidation().readCustomSchema(schema),
    findErrors: (object, kind) => {
      const { findBuiltInErrors, holdExpressions } = loadBuiltInValidation();
      const find = holdExpressions(kind) ? loadValidation().findErrorsWithExpressions : findBuiltInErrors;
      const errors = find(object, kind);
      return errors.filter(({ field }) => !foundByApp.test(field));
    },
    findDefinitions: () => findDefinitions(places, { readManifests: loadYaml().readManifests, warn }),
  });
  const starts: { readonly file: OutputFile; readonly first: number }[] = [];
  let count = 0;
  for (const file of syntheses.flatMap(({ files, areObjectsChecked }) => (areObjectsChecked ? [] : files))) {
    if (file.documents === undefined) continue;
    starts.push({ file, first: count });
    for (const document of file.documents) checker.addWritten(document);
    count += file.documents.length;
  }
  const problems: Problem[] = [];
  for (const found of checker.finish()) {
    const start = starts.findLast(({ first }) => first <= found.index);
    const origin = start?.file.originOf(found.index - start.first);
    if (origin !== undefined && !isInherited(found, origin)) problems.push(problemOf(found, origin));
  }
  return problems;
}

/** Fields that the App checks itself, with more detailed messages. */
const foundByApp = /^(?:metadata\.(?:labels|annotations)$|data\[)/;

/** Charts set their namespace even on cluster-scoped objects, which is harmless. */
function isInherited({ code }: ObjectProblem, { inheritedNamespace }: Origin): boolean {
  return code === "UNUSED_NAMESPACE" && inheritedNamespace !== undefined;
}

function problemOf({ code, severity, object, field, fact }: ObjectProblem, { path, description }: Origin): Problem {
  const where = field === "" ? "" : ` ${field}:`;
  const message = `${object} (${description}):${where} ${fact}`;
  return { code, severity, isDoubt: severity === "warning", path, object, field, message };
}
