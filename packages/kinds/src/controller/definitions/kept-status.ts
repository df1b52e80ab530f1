/** Keeps in a kind's CRD the status fields of the code that runs, or may soon run again, because a schema reaches all instances at once. */
import type { CachedClient } from "@slipway/controller";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { declarationOfRevision } from "../../definition/declared.ts";
import { definitionStatusOf, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import { authorStatusSchema } from "../../definition/instance-crd.ts";
import type { KindDefinition, KindSpec } from "../../definition/kind-definition.ts";
import { rolloutRecordOf } from "../../definition/rollout-record.ts";
import { nameOfDefinition } from "../../release/stored/links.ts";
import { lastCompletedRevision } from "../../release/stored/revisions.ts";
import { widenFields } from "../../schema/widen.ts";
import { storedRevisions } from "../revisions.ts";

export interface RevisionUse {
  /** The revision of the definition's code. */
  readonly own: string;
  /** The revisions that instances run. It is absent until all instances have been read. */
  readonly running: readonly string[] | undefined;
}

/** The definition's spec with the status that its CRD has to serve. Where the need is not known, the CRD keeps all that it has. */
export function withKeptStatusSchema(
  definition: KindDefinition,
  { own, running }: RevisionUse,
  crd: KubernetesObject | undefined,
  cluster: CachedClient,
): KindSpec {
  const { spec } = definition;
  const { revision: latest = "", rollout } = definitionStatusOf(definition);
  const recorded = rolloutRecordOf(definition)?.instances.filter(({ absentSince }) => absentSince === undefined) ?? [];
  const names = new Set([
    latest,
    lastCompletedRevision(definition, [...withdrawnRevisionsOf(definition), latest]),
    ...(running ?? []),
    ...recorded.map(({ revision }) => revision),
    ...Object.values(rollout?.release?.beside ?? {}),
  ]);
  const served = crd === undefined ? {} : authorStatusSchema(crd);
  const earlier = storedRevisions(nameOfDefinition(definition), cluster)
    .filter(({ metadata: { name } }) => name !== own && names.has(name))
    .map((each) => declarationOfRevision(each)?.status ?? served);
  const status = [...earlier, ...(running === undefined ? [served] : [])].reduce(
    (schema, each): JsonObject => ({ properties: widenFields(schema, each) }),
    spec.schema.status ?? {},
  );
  return { ...spec, schema: { ...spec.schema, status } };
}
