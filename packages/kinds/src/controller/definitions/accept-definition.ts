import { type CachedClient, isTrue } from "@slipway/controller";
import { customResourceDefinitions } from "@slipway/controller/kinds";
import { ApiStatusError, conditionOf, formatJson, type KubernetesObject, textAt } from "@slipway/objects";
import { findOutdatedCrd, isKnownFormat, latestFormat } from "../../definition/format.ts";
import { hashOf } from "../../definition/hash.ts";
import { instanceCrd, instancesServedBy } from "../../definition/instance-crd.ts";
import { type KindDefinition, kindDefinitionKind } from "../../definition/kind-definition.ts";
import { kindDefinitionCrdRef } from "../../definition/kind-definition-crd.ts";
import { controllerFieldManager } from "../../definition/names.ts";
import { reconciling, stalled } from "../../definition/outcome.ts";
import type { Revision } from "../../definition/revision.ts";
import { findStageProblems } from "../../definition/stage-problems.ts";
import { transientFaultOf } from "../../instances/cluster/faults.ts";
import { readinessRulesOf } from "../../instances/render/ready-when.ts";
import {
  changesSchema,
  findIncompatibility,
  findNestingCycle,
  findTakenCrd,
} from "../../preview/definitions/compatibility.ts";
import { stateOf } from "../../release/stored/report.ts";
import { type RevisionUse, withKeptStatusSchema } from "./kept-status.ts";
import type { DefinitionOutcome } from "./report-definition.ts";

/** On a CRD: a hash of what the controller has applied, so that a restart writes nothing. */
const appliedAnnotation = "slipway/applied";

/**
 * Checks a definition, and brings its CRD up to date.
 *
 * @param running the revisions that instances run, once all have been read
 * @returns what keeps it from being accepted, if anything does
 */
export async function acceptDefinition(
  definition: KindDefinition,
  revision: Revision,
  running: RevisionUse["running"],
  cluster: CachedClient,
): Promise<DefinitionOutcome | undefined> {
  const { metadata, spec } = definition;
  if (!isKnownFormat(spec.format)) {
    return stalled(
      "InvalidDefinition",
      `it has format ${spec.format}, and this controller reads up to ${latestFormat}. Upgrade the controller.`,
    );
  }
  if (spec.format > 1 && !isAccepted(definition)) {
    // An older CRD has dropped the fields that it does not know.
    const crd = await cluster.client.get(kindDefinitionCrdRef, { signal: cluster.signal });
    const outdated = findOutdatedCrd(spec.format, crd);
    if (outdated !== undefined) return stalled("InvalidDefinition", `${outdated}, and publish the kind again.`);
  }
  if (metadata.name !== `${spec.plural}.${spec.group}`) {
    return stalled("InvalidDefinition", `its name must be ${spec.plural}.${spec.group}.`);
  }
  const [problem] = findStageProblems(spec.rollout, spec.scope);
  if (problem !== undefined) return stalled("InvalidDefinition", problem);
  try {
    readinessRulesOf(revision.code);
  } catch (error) {
    return stalled("InvalidDefinition", `readiness: ${error instanceof Error ? error.message : error}`);
  }
  // Of the kinds in a circle, the one that closes it is refused.
  const isNew = textAt(definition, "status", "revision") !== revision.name;
  const cycle = isNew ? findNestingCycle(definition, cluster.objects(kindDefinitionKind).all()) : undefined;
  if (cycle !== undefined) return stalled("InvalidDefinition", cycle);
  return applyCrd(definition, { own: revision.name, running }, cluster);
}

/** Whether an earlier pass has accepted this generation of the definition. */
function isAccepted(definition: KindDefinition): boolean {
  const { state, reason } = stateOf(definition);
  return state !== "unseen" && reason !== "InvalidDefinition";
}

async function applyCrd(
  definition: KindDefinition,
  use: RevisionUse,
  cluster: CachedClient,
): Promise<DefinitionOutcome | undefined> {
  const { client, signal } = cluster;
  const name = definition.metadata.name ?? "";
  const crds = cluster.objects(customResourceDefinitions);
  let crd = crds.get("", name) ?? (await client.get({ ...customResourceDefinitions, namespace: "", name }, { signal }));
  const taken = findTakenCrd(crd);
  if (taken !== undefined) return stalled("NotOwned", taken);
  if (crd?.metadata.deletionTimestamp !== undefined) return reconciling("Waiting", `the CRD ${name} is being deleted`);
  const spec = withKeptStatusSchema(definition, use, crd, cluster);
  const hash = hashOf(formatJson(instanceCrd(spec)));
  if (crd?.metadata.annotations?.[appliedAnnotation] !== hash) {
    if (crd !== undefined && changesSchema(spec, crd)) {
      const instances = isTrue(crd, "Established")
        ? (await client.list(instancesServedBy(crd).kind, { signal })).items
        : [];
      const problem = findIncompatibility(spec, crd, instances);
      if (problem !== undefined) return { ...problem, ...stalled("IncompatibleSchema", problem.message) };
    }
    const wanted = instanceCrd(spec, crd);
    const body: KubernetesObject = {
      ...wanted,
      metadata: { ...wanted.metadata, annotations: { ...wanted.metadata.annotations, [appliedAnnotation]: hash } },
    };
    try {
      crd = await client.apply(body, { fieldManager: controllerFieldManager, force: true, signal });
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error) || ![400, 403, 422].includes(error.status.code)) throw error;
      if (transientFaultOf(error) !== undefined) return reconciling("Waiting", error.message);
      return stalled("InvalidDefinition", error.message);
    }
    crds.wrote(crd);
  }
  const names = conditionOf(crd, "NamesAccepted");
  if (names?.status === "False") return stalled("InvalidDefinition", textAt(names, "message"));
  return isTrue(crd, "Established") ? undefined : reconciling("Waiting", `the CRD ${name} is not established yet`);
}
