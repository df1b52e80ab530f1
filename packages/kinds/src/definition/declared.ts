/** What a definition declared when a revision was its code. It tells what a later definition drops, and grants nothing. */
import { formatJson, type JsonObject, type KubernetesObject, sortMembers } from "@slipway/objects";
import type { KindSpec } from "./kind-definition.ts";
import { type KindRights, rightsOf } from "./rights.ts";
import { jsonAnnotationOf } from "./rollout-record.ts";

/** The annotation in which a stored revision keeps its {@link RevisionDeclaration}. */
export const declaredAnnotation = "slipway/declared";

const format = 1;

/** The longest status schema that is noted. The record of the rollout has to fit into the same object's annotations. */
const maxSchemaLength = 32 * 1024;

export interface RevisionDeclaration {
  readonly rights: KindRights;
  /** The schema of the status. It is absent if it is very large, or if a version before 0.3 has stored the revision. */
  readonly status?: JsonObject | undefined;
}

export function declarationOfSpec(spec: KindSpec): RevisionDeclaration {
  const { status = {} } = spec.schema;
  return { rights: rightsOf(spec), status: formatJson(status).length > maxSchemaLength ? undefined : status };
}

export function formatDeclaration(declared: RevisionDeclaration): string {
  return formatJson(sortMembers({ format, ...declared }));
}

/** Reads the declaration on a stored revision. Returns `undefined` if it has none, or one in another format. */
export function declarationOfRevision(stored: KubernetesObject): RevisionDeclaration | undefined {
  const { format: found, rights, status } = jsonAnnotationOf(stored, declaredAnnotation) ?? {};
  return found === format ? ({ rights, status } as RevisionDeclaration) : undefined; // only the controller writes it
}
