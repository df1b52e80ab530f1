/** Finds out what it takes for a kind to replace another controller: its CRD, instances and children. It writes nothing. */
import { customResourceDefinitions } from "@slipway/controller/kinds";
import { mapBounded, readingOnce } from "@slipway/deploy/engine";
import { formatObjectKey, formatReference, type KubernetesObject } from "@slipway/objects";
import { groupBy, hasStatusCode } from "@slipway/objects/facts";
import { instanceCrd, instancesServedBy } from "../definition/instance-crd.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { controllerFieldManager, listSome } from "../definition/names.ts";
import type { Revision } from "../definition/revision.ts";
import { findStageProblems } from "../definition/stage-problems.ts";
import { resourceName, resourceNameOf } from "../instances/cache/resources.ts";
import { findRevision } from "../operations/read-revisions.ts";
import { findNestingCycle, isForeignCrd } from "../preview/definitions/compatibility.ts";
import type { KindPreview } from "../preview/definitions/preview-kind.ts";
import { withNameClashes } from "../preview/instances/name-clashes.ts";
import { openKind } from "../preview/open-kind.ts";
import { stateAfterPublishing } from "../preview/published-kinds.ts";
import type { Renderer } from "../render/renderer.ts";
import type { Access } from "./access.ts";
import { findLostFeatures, findMisfit, findMismatches, hasStatusSubresource } from "./compare-crd.ts";
import {
  describeInstances,
  describeLostConditions,
  findMistypedFinalizer,
  type TakeOverFacts,
} from "./describe-instances.ts";
import { findChildren } from "./find-children.ts";
import {
  findLastingOwner,
  type Step,
  stepsForOuterKinds,
  stepsToFreeCrd,
  stepsToStopOperator,
} from "./former-owners.ts";
import { isOfKro, kroFinalizer } from "./kro.ts";
import { type InstanceTakeOver, planInstance } from "./plan-instance.ts";
import { lastWriteMsOf } from "./unseen-edit.ts";

export interface TakeOver {
  readonly definition: KindDefinition;
  readonly crd: KubernetesObject;
  readonly preview: KindPreview;
  readonly facts: TakeOverFacts;
  /** The take-over is refused until these are done. A plan is not, because it is made while the old controller runs. */
  readonly requiredSteps: readonly Step[];
  /** The steps of which nobody can tell whether they are done. */
  readonly advisedSteps: readonly Step[];
  readonly instances: readonly InstanceTakeOver[];
  /** The finalizers that go from the instances, beside kro's, and from their built-in children. */
  readonly namedFinalizers: readonly string[];
}

interface TakeOverOptions extends Pick<Access, "client" | "signal">, Pick<TakeOver, "namedFinalizers"> {
  readonly renderer: Renderer;
  /** All definitions of the input, and all its objects. */
  readonly released: readonly KindDefinition[];
  readonly input: readonly KubernetesObject[];
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

/** Resolves to `undefined` if no other CRD has the kind's name. */
export async function planTakeOver(
  definition: KindDefinition,
  options: TakeOverOptions,
): Promise<TakeOver | undefined> {
  const { client, signal, released, input, namedFinalizers } = options;
  const { spec, metadata } = definition;
  const access = { client, signal, kinds: await client.kinds({ signal }) };
  const { name } = metadata;
  const crd = await findCrd(definition, access);
  if (crd === undefined || !isForeignCrd(crd)) return undefined;
  const revision = await findRevision(definition, undefined, access);
  const refused = (refusals: readonly string[]): TakeOver => ({
    ...{ definition, crd, namedFinalizers, facts: {}, requiredSteps: [], advisedSteps: [], instances: [] },
    preview: { revision: revision.name, refusals, total: 0, moving: [] },
  });
  const refusals = [
    findLastingOwner(crd) ?? [],
    findMismatches(spec, crd),
    findNestingCycle(definition, released) ?? [],
    findStageProblems(spec.rollout, spec.scope),
  ].flat();
  if (refusals.length > 0) return refused(refusals);
  const { items: stored } = await client.list(instancesServedBy(crd).kind, { signal });
  const misfit = findMisfit(spec, crd, stored) ?? (await dryRunCrd(instanceCrd(spec, crd), access));
  if (misfit !== undefined) return refused([misfit]);

  const { instances, unsearched } = await planInstances(
    stored,
    { definition, crd, revision },
    { ...options, ...access },
  );
  const hasTenantRoles = input.some((each) => each.metadata.name === `slipway:kind:${name}:edit`);
  const moving = released.map((each) => each.metadata.name ?? "");
  return {
    ...{ definition, crd, namedFinalizers, instances },
    preview: {
      revision: revision.name,
      refusals: [...findSharedChildren(instances), ...findMistypedFinalizer(instances, namedFinalizers)],
      total: instances.length,
      moving: withNameClashes(instances.flatMap(({ state, preview }) => (state === "deleted" ? [] : preview))),
    },
    facts: {
      ...describeInstances(instances, [kroFinalizer, ...namedFinalizers]),
      notSearched:
        unsearched.length === 0 ? [] : [`${listSome(unsearched)} cannot be listed, and may have more children`],
      lost: [...findLostFeatures(spec, crd), ...describeLostConditions(instances)],
      rights: hasTenantRoles
        ? [
            `tenants with the role admin or edit may write ${name}, and with view read them, unless you set tenantRoles: false`,
          ]
        : [],
    },
    requiredSteps: [...(await stepsForOuterKinds(stored, moving, access)), ...(await stepsToFreeCrd(crd, access))],
    advisedSteps: isOfKro(crd) ? [] : await stepsToStopOperator(spec, access),
  };
}

/** The CRD that the author means, even with a wrong plural, or with another group than kro's. */
async function findCrd(
  { metadata, spec }: KindDefinition,
  { client, kinds, signal }: Access,
): Promise<KubernetesObject | undefined> {
  const read = (name = ""): Promise<KubernetesObject | undefined> =>
    client.get({ ...customResourceDefinitions, namespace: "", name }, { signal });
  const own = await read(resourceNameOf(spec, kinds) || metadata.name);
  if (own !== undefined) return own;
  const namesakes = await Promise.all(
    kinds.filter(({ kind }) => kind === spec.kind).map((each) => read(resourceName(each))),
  );
  return namesakes.find((crd) => crd !== undefined && isOfKro(crd));
}

/** The CRD is written last, when it would be too late for a refusal. A user who may not write it can still plan. */
async function dryRunCrd(crd: KubernetesObject, { client, signal }: Access): Promise<string | undefined> {
  try {
    await client.apply(crd, { fieldManager: controllerFieldManager, force: true, dryRun: true, signal });
  } catch (error) {
    if (hasStatusCode(error, 400, 422)) return (error as Error).message;
    if (!hasStatusCode(error, 403)) throw error;
  }
  return undefined;
}

async function planInstances(
  stored: readonly KubernetesObject[],
  { definition, crd, revision }: Pick<TakeOver, "definition" | "crd"> & { readonly revision: Revision },
  options: TakeOverOptions & Access,
): Promise<{ readonly instances: readonly InstanceTakeOver[]; readonly unsearched: readonly string[] }> {
  const { client, signal, renderer, kinds, onProgress } = options;
  const children = await findChildren(stored, definition, options);
  const state = stateAfterPublishing(definition, undefined, revision, crd, kinds);
  await using kind = await openKind(state, { client, renderer, signal, watches: "nothing" });
  const lastWriteMs = stored.reduce((last, each) => Math.max(last, lastWriteMsOf(each, children.of(each))), 0);
  const old = { hasStatusSubresource: hasStatusSubresource(crd), lastWriteMs };
  const planning = { kind, revision, reader: readingOnce(client), old };
  let done = 0;
  const instances = await mapBounded(stored, 8, async (instance) => {
    const planned = await planInstance(instance, children.of(instance), planning);
    onProgress?.(++done, stored.length);
    return planned;
  });
  return { instances, unsearched: children.unsearched };
}

/** An operator can give one object several owners, and a kind cannot. */
function findSharedChildren(instances: readonly InstanceTakeOver[]): readonly string[] {
  const all = instances.flatMap(({ taken, preview }) => taken.map(({ ref }) => ({ ref, instance: preview.instance })));
  return [...groupBy(all, ({ ref }) => formatObjectKey(ref)).values()]
    .filter((owners) => owners.length > 1)
    .map(
      (owners) =>
        `${formatReference(owners[0].ref)} belongs to ${listSome(owners.map(({ instance }) => instance))}, and a child can have only one instance. Leave it out of the kind.`,
    );
}
