/** What a definition declared when a revision was its code. It tells what a later definition drops, and grants nothing. */
import { formatJson, type JsonObject, type KubernetesObject, sortMembers } from "@slipway/objects";
import type { KindSpec } from "./kind-definition.ts";
import { type Rights, rightsOf } from "./rights.ts";
import { jsonAnnotationOf } from "./rollout-record.ts";

/** On a stored revision. */
export const declaredAnnotation = "slipway/declared";

const format = 1;

/** The record of the rollout has to fit into the same object's annotations. */
const maxSchemaLength = 32 * 1024;

export interface Declaration {
  readonly rights: Rights;
  /** The schema of the status. Absent if it is very large, or if an earlier release has stored the revision. */
  readonly status?: JsonObject | undefined;
}

export function declaredBy(spec: KindSpec): Declaration {
  const { status = {} } = spec.schema;
  return { rights: rightsOf(spec), status: formatJson(status).length > maxSchemaLength ? undefined : status };
}

export function formatDeclared(declared: Declaration): string {
  return formatJson(sortMembers({ format, ...declared }));
}

/** Returns `undefined` if the revision has no such annotation, or one in another format. */
export function declaredOf(stored: KubernetesObject): Declaration | undefined {
  const { format: found, rights, status } = jsonAnnotationOf(stored, declaredAnnotation) ?? {};
  return found === format ? ({ rights, status } as Declaration) : undefined; // only the controller writes it
}
