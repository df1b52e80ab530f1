/** Finds out what `slipway kinds adopt` would do, with the caller's rights. It writes nothing. */

import { controllerRevisions, customResourceDefinitions } from "@slipway/controller/kinds";
import { type Parent, readingOnce } from "@slipway/deploy/engine";
import { adoptionManager, type FormerOwners, findFormerOwners, trackerOf } from "@slipway/deploy/internal";
import {
  formatObjectKey,
  formatReference,
  groupOf,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  lastAppliedAnnotation,
  objectsAt,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { SecretValues } from "@slipway/objects/secrets";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { type KindDefinition, kindsNamespace } from "../definition/kind-definition.ts";
import { formatKey } from "../definition/names.ts";
import type { Revision } from "../definition/revision.ts";
import type { RunningKind } from "../instances/cache/running-kind.ts";
import { describeOtherParent } from "../instances/cluster/find-parent.ts";
import { type HookPreview, previewHooks } from "../instances/hooks/plan-hooks.ts";
import { type AdoptionPlan, planAdoption, valuesOfSeeds } from "../instances/ownership/adopt-children.ts";
import { generatedSecretWith } from "../instances/secrets/generated-secret.ts";
import { type SecretSeed, textOfSecretEntry } from "../instances/secrets/seed-secret.ts";
import { describeChildProblem, findingOfRefusal } from "../instances/status/refusals.ts";
import type { AdoptionSteps } from "../operations/adopt-instances.ts";
import { applyInstance } from "../operations/apply-instance.ts";
import { findDefinition } from "../operations/find-definition.ts";
import { readRevision, revisionOf } from "../operations/read-revisions.ts";
import { adoptedManagedFieldsOf, isAdoptable } from "../record/adoption-marks.ts";
import { isManagedBy } from "../record/owners.ts";
import { instanceAsParent } from "../record/parent.ts";
import { assignedRevisionOf } from "../release/decide/assignment.ts";
import { isInstancePaused, pausedAnnotation } from "../release/stored/instance.ts";
import { revisionAssignmentOf } from "../release/stored/revisions.ts";
import type { Renderer } from "../render/renderer.ts";
import { keyOfSecretEntry, secretEntryOfKey } from "../render/secret-keys.ts";
import { type AdoptedChild, describeAdoption } from "./describe-adoption.ts";
import { openKind } from "./open-kind.ts";

/** The entry of a Secret whose value `secret(key)` is to take. */
type SeedSource = Omit<SecretSeed, "value">;

interface PreviewOptions {
  readonly client: KubeClient;
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
  /** The namespace of the instances that name none. */
  readonly namespace: string;
  /** The passwords that the user has chosen. A source without a namespace is in that of the instance. */
  readonly seeds: readonly (Omit<SeedSource, "namespace"> & { readonly namespace?: string | undefined })[];
  /** The namespace of seeds that name none, for a cluster-scoped instance. It is the user's own choice, and never a default. */
  readonly seedNamespace?: string | undefined;
}

/** What an adoption would do for one instance. Only `steps` holds secret values. */
interface InstanceAdoption {
  readonly steps: AdoptionSteps;
  readonly children: readonly AdoptedChild[];
  /** The hooks that would run, in their order. @default none */
  readonly hooks?: readonly HookPreview[] | undefined;
  /** The keys of all rendered hooks, whether they would run or not. @default none */
  readonly hookKeys?: readonly string[] | undefined;
  readonly seeds: readonly SeedSource[];
  /** The keys of `secret()` that get new values. */
  readonly newKeys: readonly string[];
  /** What the render waits for. The children are then only those that it has without that. */
  readonly waits: string | undefined;
  readonly refusals: readonly string[];
}

export interface AdoptionPreview extends FormerOwners {
  readonly instances: readonly InstanceAdoption[];
}

/**
 * Previews the adoption for each instance, and finds the former owners of its objects.
 * @throws {SlipwayError} `USAGE` if a manifest is no instance of a published kind, or a seed cannot be used.
 */
export async function previewAdoption(
  manifests: readonly KubernetesObject[],
  options: PreviewOptions,
): Promise<AdoptionPreview> {
  const { client, signal } = options;
  const instances: InstanceAdoption[] = [];
  const rendered = new Set<string>();
  for (const manifest of manifests) {
    const instance = await previewInstance(manifest, options);
    const shared = instance.children.filter(({ ref }) => rendered.has(formatObjectKey(ref)));
    const refusals = shared.map(({ ref }) => `${formatReference(ref)}: an earlier instance renders it too.`);
    instances.push({ ...instance, refusals: [...instance.refusals, ...refusals] });
    for (const { ref } of instance.children) rendered.add(formatObjectKey(ref));
    for (const key of instance.hookKeys ?? []) rendered.add(key);
  }
  const objects = instances.flatMap(({ steps }) => steps.objects);
  const kinds = await client.kinds({ signal });
  return { instances, ...(await findFormerOwners(objects, (key) => rendered.has(key), client, { kinds, signal })) };
}

async function previewInstance(given: KubernetesObject, options: PreviewOptions): Promise<InstanceAdoption> {
  const { client, signal } = options;
  const definition = await findDefinition(`${given.kind}.${groupOf(given.apiVersion) || "core"}`, client, signal);
  const manifest = toManifest(given, definition, options.namespace);
  const live = await client.get(refOf(manifest), { signal });
  const instance = await applyInstance(manifest, client, { dryRun: true, signal });
  const parent = instanceAsParent(instance, definition.metadata.name ?? "");
  const isStored = live !== undefined && jsonEquals(contentOf(live), contentOf(instance));
  const steps = {
    parent,
    manifest: isStored ? undefined : manifest,
    exists: live !== undefined,
    secret: undefined,
    chosenKeys: [],
  };
  const refused = (refusal: string): InstanceAdoption => ({
    steps: { ...steps, objects: [] },
    children: [],
    seeds: [],
    newKeys: [],
    waits: undefined,
    refusals: [refusal],
  });
  if (instance.metadata.deletionTimestamp !== undefined) return refused("it is being deleted.");
  if (isInstancePaused(instance)) return refused(`it is paused. Remove the annotation ${pausedAnnotation} first.`);
  const revision = await revisionToRun(instance, definition, options);
  if (revision === undefined) return refused("the controller has stored no revision of its kind for it to run.");

  await using kind = await watchKind(definition, options);
  const secrets = new SecretValues();
  const request = { parent, revision, secrets, cached: kind.children.of(parent) };
  const mayAdopt = (object: KubernetesObject): boolean =>
    isAdoptable(object, parent) && (!isManagedBy(parent, object) || adoptedManagedFieldsOf(object, parent).length > 0);
  const planning = { reader: readingOnce(client), mayAdopt, checksCreations: true };
  const unseeded = await planAdoption(request, kind, planning);
  const seeds = "state" in unseeded ? [] : await readSeeds(unseeded, parent, options);
  const plan = seeds.length === 0 ? unseeded : await planAdoption(request, kind, { ...planning, seeds });
  if ("state" in plan) return refused(secrets.mask(`${plan.reason}: ${plan.message}`));

  const adopted = plan.existing.filter(mayAdopt);
  const { context, pass } = plan;
  const problems = pass.refusal
    ? [findingOfRefusal(pass, context)?.message ?? ""]
    : pass.problems.map((each) => describeChildProblem(each, context));
  const others = await Promise.all(adopted.map((object) => findOtherParent(object, parent, options)));
  const isUnfinished = (object: KubernetesObject): boolean =>
    objectsAt(object, "metadata", "managedFields").some(({ manager }) => manager === adoptionManager);
  const waits = context.rendered.needs ?? context.rendered.missingKind;
  return {
    steps: {
      ...steps,
      secret: plan.keys.length === 0 ? undefined : generatedSecretWith(parent, valuesOfSeeds(plan.seeds)),
      chosenKeys: seeds.map(({ key }) => key),
      objects: plan.existing.filter((object) => mayAdopt(object) || isUnfinished(object)),
    },
    children: describeAdoption(pass, adopted, parent, secrets),
    hooks: previewHooks(pass, context),
    hookKeys: pass.hooks.map(({ key }) => key),
    seeds: plan.seeds.map(({ value: _, ...source }) => ({ ...source, key: keyOfSecretEntry(source.key) })),
    newKeys: adopted.length === 0 ? [] : plan.newKeys.map(keyOfSecretEntry),
    waits,
    refusals: [...others.filter((other) => other !== undefined), ...problems.map((message) => secrets.mask(message))],
  };
}

/** An instance without what the server has added, so that the output of `kubectl get` can be given too. */
function toManifest(given: KubernetesObject, { spec }: KindDefinition, home: string): KubernetesObject {
  const { status: _, metadata, ...rest } = given;
  const { name, labels, annotations, namespace = home } = metadata;
  return {
    ...rest,
    metadata: { name, labels, annotations, ...(spec.scope !== "Cluster" && { namespace }) },
  } as KubernetesObject; // it still has its apiVersion and kind
}

function contentOf({
  spec = {},
  metadata: { labels = {}, annotations = {} },
}: KubernetesObject): KubernetesObject["spec"] {
  const { [lastAppliedAnnotation]: _, ...others } = annotations;
  return { spec, labels, annotations: others };
}

/** The revision that an instance will run. A new one gets the last completed revision, which may not be the definition's own code. */
async function revisionToRun(
  instance: KubernetesObject,
  definition: KindDefinition,
  { client, signal }: PreviewOptions,
): Promise<Revision | undefined> {
  const own = await revisionOf(definition, definition);
  const names = [textAt(instance, "status", "revision"), definitionStatusOf(definition).revision ?? ""].filter(Boolean);
  const name = assignedRevisionOf(instance, revisionAssignmentOf(definition, names), names);
  if (name === own.name) return own;
  const stored = name && (await client.get({ ...controllerRevisions, namespace: kindsNamespace, name }, { signal }));
  return stored ? readRevision(stored) : undefined;
}

/** Opens a kind for the preview. The caller may have no right to watch every namespace. The plan reads what the watches then lack. */
async function watchKind(
  definition: KindDefinition,
  { client, renderer, signal }: PreviewOptions,
): Promise<RunningKind> {
  const name = definition.metadata.name ?? "";
  const crd = await client.get({ ...customResourceDefinitions, namespace: "", name }, { signal });
  if (crd === undefined) throw new SlipwayError(`${name}: its CRD is gone.`, { code: "READ_FAILED" });
  return openKind({ definition, crd, kinds: await client.kinds({ signal }) }, { client, renderer, signal });
}

/** Reads the values that the user has chosen. A source may be gone once an earlier run has handed the objects over. */
async function readSeeds(
  plan: AdoptionPlan,
  parent: Parent,
  { client, signal, seeds, seedNamespace }: PreviewOptions,
): Promise<readonly SecretSeed[]> {
  const { object: instance } = parent;
  const isHandedOver = plan.secret !== undefined && plan.existing.every((each) => isManagedBy(parent, each));
  const found: SecretSeed[] = [];
  for (const source of seeds) {
    const { key, secret: name, entry } = source;
    const stored = [secretEntryOfKey(key), key].find((each) => plan.keys.includes(each));
    if (stored === undefined) {
      const fact = `${instance.kind} ${formatKey(instance.metadata)} does not call secret(${JSON.stringify(key)})`;
      throw new SlipwayError(`${fact}. Its keys are: ${plan.keys.map(keyOfSecretEntry).join(", ") || "none"}.`, {
        code: "USAGE",
      });
    }
    const namespace = source.namespace ?? instance.metadata.namespace ?? seedNamespace;
    if (namespace === undefined) {
      const fact = `${instance.kind} ${formatKey(instance.metadata)} is cluster-scoped, so the Secret needs a namespace`;
      throw new SlipwayError(`${fact}. Write --secret ${key}=NAMESPACE/SECRET/KEY, or pass -n.`, { code: "USAGE" });
    }
    const ref = { group: "", version: "v1", kind: "Secret", namespace, name };
    const value = textOfSecretEntry(await client.get(ref, { signal }), entry);
    if (value !== undefined) found.push({ ...source, key: stored, namespace, value });
    else if (!isHandedOver) {
      const fact = `${formatReference(ref)} does not exist, or has no text under the key ${JSON.stringify(entry)}.`;
      throw new SlipwayError(fact, { code: "USAGE" });
    }
  }
  return found;
}

/** Says who would take the object back: a GitOps tool, or another instance that keeps it without an owner reference. */
async function findOtherParent(
  object: KubernetesObject,
  parent: Parent,
  { client, signal }: PreviewOptions,
): Promise<string | undefined> {
  const name = formatReference(refOf(object));
  const tracker = trackerOf(object);
  if (tracker !== undefined) {
    const remedy = `Turn off its pruning, remove it from what ${tracker.name} applies, and then remove ${tracker.sign}.`;
    return `${name}: ${tracker.name} tracks it, and would set it back or delete it. ${remedy}`;
  }
  return describeOtherParent(object, parent, { client, signal });
}
