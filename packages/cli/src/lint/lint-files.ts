import { findErrorsWithExpressions, readCustomSchema } from "@slipway/apiserver/validation";
import { definitionKind, type Finding, lintDefinitions } from "@slipway/applications";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import {
  formatApiVersion,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { checkObjects } from "@slipway/objects/check";
import { createFieldLocator, readManifests, readYamlDocuments } from "@slipway/objects/yaml";

export interface SourceFile {
  readonly file: string;
  readonly text: string;
}

interface Diagnostic extends JsonObject, Pick<Finding, "severity" | "message"> {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export interface LintReport extends JsonObject {
  /** How many definitions were checked. */
  readonly definitions: number;
  /** By file in input order, then by position. */
  readonly diagnostics: readonly Diagnostic[];
}

interface Document {
  readonly object: KubernetesObject;
  readonly line: number;
  /** The path of the object in its document: `items[0].` in a List, otherwise empty. */
  readonly prefix: string;
}

/** Checks the ApplicationDefinitions and CustomResourceDefinitions of all files as one set. Needs no cluster. */
export async function lintFiles(sources: readonly SourceFile[]): Promise<LintReport> {
  const files = sources.map((source) => ({ ...source, ...parse(source) }));
  const objects = files.flatMap(({ documents }) => documents.map(({ object }) => object));
  const findings = await findAll(objects);
  const diagnostics = files.flatMap(({ file, text, documents, errors }) => {
    if (errors.length > 0) return errors;
    const locate = createFieldLocator(text);
    const located = documents.flatMap(({ object, line, prefix }) =>
      (findings.get(object) ?? []).map(({ severity, message, field, offset }) => {
        return { file, ...locate({ line, field: prefix + field, offset }), severity, message };
      }),
    );
    return located.sort((a, b) => a.line - b.line || a.column - b.column);
  });
  return {
    definitions: objects.filter((object) => isApplicationDefinition(object) || isCrd(object)).length,
    diagnostics,
  };
}

function parse({ file, text }: SourceFile): { documents: Document[]; errors: Diagnostic[] } {
  const errorAt = (line: number, column: number, message: string): Diagnostic => ({
    file,
    line,
    column,
    severity: "error",
    message,
  });
  try {
    const manifests = readManifests(text, { source: "" });
    const lists = readYamlDocuments(text, { source: "" }).filter(({ value }) => textAt(value, "kind").endsWith("List"));
    const documents = manifests.map(({ object, line }, index) => {
      const first = manifests.findIndex((other) => other.line === line);
      const prefix = lists.some((list) => list.line === line) ? `items[${index - first}].` : "";
      const metadata = isJsonObject(object.metadata) ? object.metadata : {};
      return { object: { ...object, metadata } as KubernetesObject, line, prefix };
    });
    return { documents, errors: documents.length === 0 ? [errorAt(1, 1, "the file contains no definition")] : [] };
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    // The YAML reader reports each problem as `source:line:column: message`.
    const errors = [...error.message.matchAll(/^:(\d+):(\d+): (.*)$/gm)].map(([, line, column, message = ""]) =>
      errorAt(Number(line), Number(column), message),
    );
    return { documents: [], errors: errors.length > 0 ? errors : [errorAt(1, 1, error.message.replace(/^: /, ""))] };
  }
}

const definitionVersion = formatApiVersion(definitionKind.group, definitionKind.version);

function isApplicationDefinition({ apiVersion, kind }: KubernetesObject): boolean {
  return kind === definitionKind.kind && apiVersion === definitionVersion;
}

function isCrd({ kind }: KubernetesObject): boolean {
  return kind === "CustomResourceDefinition";
}

async function findAll(
  objects: readonly KubernetesObject[],
): Promise<ReadonlyMap<KubernetesObject, readonly Finding[]>> {
  const definitions = objects.filter(isApplicationDefinition);
  const linted = lintDefinitions(definitions);
  const crds = await readCustomResourceDefinitions();
  const refused = checkObjects(objects, {
    readSchema: readCustomSchema,
    findErrors: findErrorsWithExpressions,
    findDefinitions: () => crds,
  });
  const findingsOf = (object: KubernetesObject, index: number): readonly Finding[] => {
    if (!isApplicationDefinition(object) && !isCrd(object)) {
      const field = object.kind === definitionKind.kind ? "apiVersion" : "kind";
      const message = `${field}: expected ApplicationDefinition in ${definitionVersion} or CustomResourceDefinition, found ${object.kind} in ${object.apiVersion}`;
      return [{ severity: "error", field, message }];
    }
    const own = linted[definitions.indexOf(object)] ?? [];
    const reported = new Set(own.filter(({ severity }) => severity === "error").map(({ field }) => field));
    const byCluster = refused.filter((problem) => problem.index === index && !reported.has(problem.field));
    return [
      ...own,
      ...byCluster.map(({ severity, field, fact }) => ({ severity, field, message: `${field}: ${fact}` })),
    ];
  };
  return new Map(objects.map((object, index) => [object, findingsOf(object, index)]));
}
