import type { Problem, Synthesis } from "./synthesis.ts";

/** The problem codes that `--allow` accepts, with descriptions. */
export const allowable: Readonly<
  Partial<Record<Problem["code"] | "INPUT_WARNING" | "UNCHECKED_CODE" | "UNMATCHED_REFERENCE", string>>
> = {
  CHART_HOOK: "a Helm hook or test that is written like any other object",
  DROPPED_NULL: "a null that would mean something to a cluster but is left out",
  DUPLICATE_OBJECT: "several constructs that produce the same object",
  INPUT_WARNING: "a warning from reading the input, in slipway check",
  INVALID_ANNOTATION: "an annotation key or value that Kubernetes rejects",
  INVALID_DATA_KEY: "a key in a ConfigMap or Secret that Kubernetes rejects",
  INVALID_FIELD: "a value that has the wrong type or fails validation",
  INVALID_LABEL: "a label key or value that Kubernetes rejects",
  INVALID_NAME: "a name that Kubernetes rejects",
  INVALID_VALUE: "a value that YAML or Kubernetes would change",
  LOST_ORDER: "file names that sort an object before one that it depends on",
  MISSING_FIELD: "a required field that is missing",
  MISSING_NAME: "an object without a name",
  OUTPUT_COLLISION: "outputs that would overwrite each other",
  REMOVED_VERSION: "an apiVersion that Kubernetes has removed",
  UNCHECKED_CODE: "code that no render has reached, in slipway check --all-kinds",
  UNKNOWN_FIELD: "a field that its kind does not have",
  UNKNOWN_KIND: "a kind or apiVersion that does not exist",
  UNMATCHED_REFERENCE: "a name, key or port that nearly matches another object, in slipway check",
  UNMATCHED_SELECTOR: "a selector that selects no pod",
  UNUSED_NAMESPACE: "a namespace on a cluster-scoped object",
};

/** Says why `--allow` does not take a code, or returns `undefined` if it does. */
export function refuseAllowing(code: string): string | undefined {
  if (Object.hasOwn(allowable, code)) return undefined;
  if (code === "DEPENDENCY_CYCLE") return "A cycle cannot be allowed. Remove one of its dependencies.";
  return `Expected one of ${Object.keys(allowable).join(", ")}.`;
}

export interface SortedProblems {
  readonly errors: readonly Problem[];
  readonly allowed: readonly Problem[];
  /** Likely mistakes that a cluster would accept. */
  readonly doubts: readonly Problem[];
}

export interface ProblemOptions {
  /** What is wrong with the fields of objects. */
  readonly ofObjects: readonly Problem[];
  readonly allow: readonly string[];
  readonly isOneStream: boolean;
  folderOf(synthesis: Synthesis): string;
  /** Whether somebody else decides about a problem. */
  isSkipped(problem: Problem): boolean;
}

/**
 * Treats all problems as errors, except doubts and allowed codes. File name collisions do not apply when the output is
 * a single stream.
 */
export function sortProblems(
  syntheses: readonly Synthesis[],
  { ofObjects, allow, isOneStream, folderOf, isSkipped }: ProblemOptions,
): SortedProblems {
  const collisions = isOneStream ? [] : findCollisions(syntheses, folderOf);
  const problems = [...syntheses.flatMap((synthesis) => synthesis.problems), ...collisions, ...ofObjects];
  const counted = withoutRepetition(problems.filter((problem) => !isSkipped(problem))).filter(
    ({ code }) => !(isOneStream && code === "OUTPUT_COLLISION"),
  );
  const isAllowed = ({ code }: Problem): boolean => allow.includes(code);
  const isDoubt = (problem: Problem): boolean => problem.isDoubt === true;
  const certain = counted.filter((problem) => !isDoubt(problem));
  return {
    errors: certain.filter((problem) => !isAllowed(problem)),
    allowed: certain.filter(isAllowed),
    doubts: counted.filter((problem) => isDoubt(problem) && !isAllowed(problem)),
  };
}

/** Keeps one problem per field, since several checks may find the same one. */
function withoutRepetition(problems: readonly Problem[]): Problem[] {
  const seen = new Set<string>();
  const withBadValue = new Set(
    problems.filter(({ code }) => code === "INVALID_VALUE").map(({ path, object }) => path + object),
  );
  return problems.filter(({ code, path, object, field }) => {
    // The server's decoder reports the same value without naming its field.
    if (field === "") return code !== "INVALID_FIELD" || !withBadValue.has(path + object);
    const place = JSON.stringify([path, object, field]);
    const isNew = !seen.has(place);
    seen.add(place);
    return isNew;
  });
}

/** Finds file name collisions between Apps; each App detects its own. Ignores case, as some file systems do. */
function findCollisions(syntheses: readonly Synthesis[], folderOf: ProblemOptions["folderOf"]): Problem[] {
  const owners = new Map<string, Synthesis>();
  const problems = new Map<string, Problem>();
  for (const synthesis of syntheses) {
    for (const { name } of synthesis.files) {
      const key = `${folderOf(synthesis)}/${name.toLowerCase()}`;
      const owner = owners.get(key);
      if (owner === undefined) owners.set(key, synthesis);
      else if (owner !== synthesis) problems.set(key, collision(name));
    }
  }
  return [...problems.values()];
}

function collision(name: string): Problem {
  const message = `${name}: two Apps would write this file. Give each App its own outdir.`;
  return { code: "OUTPUT_COLLISION", severity: "error", path: "", object: "", field: "", message };
}
