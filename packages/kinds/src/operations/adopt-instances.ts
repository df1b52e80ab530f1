/** Carries out an adoption. Each step can be repeated, and Helm's record stays until the instances have the objects. */

import type { Parent } from "@slipway/deploy/engine";
import { adoptionManager, type HelmRelease, retireRelease } from "@slipway/deploy/internal";
import { type KubernetesObject, textMapAt } from "@slipway/objects";
import { pause, refOf } from "@slipway/objects/cluster";
import { controllerFieldManager, formatKey, seededAnnotation } from "../definition/names.ts";
import { adoptionAnnotation, adoptionMarkOf, adoptionPatch } from "../record/adoption-marks.ts";
import { isManagedBy } from "../record/owners.ts";
import { stateOf } from "../release/stored/report.ts";
import { changeObject, saveSeeds } from "./adoption-writes.ts";
import { applyInstance } from "./apply-instance.ts";
import { type WaitOptions, whileControllerRuns } from "./await-controller.ts";

/** The writes that give one instance its objects. */
export interface AdoptionSteps {
  /** The instance as it will be stored, with the labels and the field manager of its children. */
  readonly parent: Parent;
  /** The instance to apply. Absent if the cluster has it as it is. */
  readonly manifest: KubernetesObject | undefined;
  readonly exists: boolean;
  /** The instance's generated Secret with only the passwords that it takes over. Absent if it has none. */
  readonly secret: KubernetesObject | undefined;
  /** The keys of `secret()` whose source the user has named. */
  readonly chosenKeys: readonly string[];
  /** The objects to hand over, and those that an interrupted run has left annotations on. */
  readonly objects: readonly KubernetesObject[];
}

/** On an instance: changing it makes the controller look at once, instead of after its pause. */
const wakeAnnotation = "slipway/adopting-since";

const POLL_MS = 250;

/** Hands the objects over to their instances, and retires their Helm releases. Returns why that has failed, if it has. */
export async function adoptInstances(
  adoptions: readonly AdoptionSteps[],
  helmReleases: readonly HelmRelease[],
  { waits, ...options }: WaitOptions & { readonly waits: boolean },
): Promise<string | undefined> {
  const { client, signal, onProgress } = options;
  const before = new Map<AdoptionSteps, string>();
  for (const each of adoptions) before.set(each, reportOf(await begin(each, options)));

  let last = "the controller has not reported yet";
  /** Waits for `isDone`, or returns why the instance has stalled since the adoption began. */
  const follow = async (
    steps: AdoptionSteps,
    isDone: (instance: KubernetesObject) => Promise<boolean> | boolean,
    waiting: AbortSignal,
  ): Promise<string | undefined> => {
    for (; ; await pause(POLL_MS, waiting)) {
      waiting.throwIfAborted();
      const instance = await client.get(refOf(steps.parent.object), { signal: waiting });
      if (instance === undefined) return `${nameOf(steps)} was deleted`;
      const { state, reason, message } = stateOf(instance);
      if (await isDone(instance)) return undefined;
      if (state === "unseen") continue;
      const line = `${nameOf(steps)}: ${reason}: ${message}`;
      const isNews = reportOf(instance) !== before.get(steps);
      if (isNews && state === "stalled" && reason !== "NotOwned") return line;
      if (isNews && line !== last) onProgress(line);
      last = line;
    }
  };
  const hasAll = async ({ parent, objects }: AdoptionSteps): Promise<boolean> =>
    (await Promise.all(objects.map((each) => client.get(refOf(each), { signal })))).every(
      (live) => live === undefined || isManagedBy(parent, live),
    );

  let remedy = "The adoption is not complete. Run the command again to go on.";
  const withoutController = `No controller has taken the objects over. ${remedy}`;
  const ended = await whileControllerRuns({ ...options, withoutController }, async (waiting) => {
    for (const each of adoptions) {
      const failure = await follow(each, () => hasAll(each), waiting);
      if (failure !== undefined) return { failure };
    }
    for (const helmRelease of helmReleases) {
      await retireRelease(helmRelease, client, { signal });
      onProgress(`retired helm release ${helmRelease.namespace}/${helmRelease.name}`);
    }
    for (const each of adoptions) await finish(each, options);
    remedy = "The objects are handed over.";
    for (const each of waits ? adoptions : []) {
      const failure = await follow(each, (instance) => stateOf(instance).state === "ready", waiting);
      if (failure !== undefined) return { failure };
      onProgress(`${nameOf(each)} is ready`);
    }
    return {};
  });
  const failure = ended === undefined ? `timed out: ${last}` : ended.failure;
  return failure && `${failure.replace(/\.$/, "")}. ${remedy}`;
}

/** An instance's state as a text, by which a report from before the adoption is told from a new one. */
function reportOf(instance: KubernetesObject): string {
  return JSON.stringify(stateOf(instance));
}

function nameOf({ parent: { object } }: AdoptionSteps): string {
  return `${object.kind} ${formatKey(object.metadata)}`;
}

/**
 * Writes an instance, and marks the objects that it is to take over. The controller acts as soon as the instance and
 * all marks exist, so the passwords and the spec come first.
 */
async function begin(steps: AdoptionSteps, options: WaitOptions): Promise<KubernetesObject> {
  const { parent, manifest, exists, secret, chosenKeys, objects } = steps;
  const { client, signal, now } = options;
  if (secret !== undefined && hasSeeds(steps)) await saveSeeds(secret, chosenKeys, options);
  if (exists && manifest) await applyInstance(manifest, client, { signal });
  for (const object of objects) {
    // Helm's annotations lead a repeated run to the Helm release, so they must outlast the controller's first apply.
    const helm = Object.entries(object.metadata.annotations ?? {}).filter(([name]) => name.startsWith("meta.helm.sh/"));
    const isChild = isManagedBy(parent, object);
    const mark = isChild ? {} : { [adoptionAnnotation]: adoptionMarkOf(parent.object, object) };
    await annotate(object, { ...Object.fromEntries(helm), ...mark }, options);
    // The controller looks for no mark on what is its child already, as after the way out and back.
    if (isChild)
      await changeObject(refOf(object), options, (live) =>
        client.patch(refOf(live), adoptionPatch(live, parent), { fieldManager: parent.fieldManager, signal }),
      );
  }
  if (!exists && manifest) await applyInstance(manifest, client, { signal });
  const instance = (await client.get(refOf(parent.object), { signal })) ?? parent.object;
  return annotate(instance, { [wakeAnnotation]: now().toISOString() }, options);
}

function hasSeeds({ secret }: AdoptionSteps): boolean {
  return Object.keys(textMapAt(secret, "data")).length > 0;
}

/** Removes the annotations of the adoption. The choice of keys goes too: a later one may find other passwords in use. */
async function finish({ parent, secret, objects }: AdoptionSteps, options: WaitOptions): Promise<void> {
  const { client, signal } = options;
  const forgetChoice = async (live: KubernetesObject): Promise<unknown> => {
    const { [seededAnnotation]: chosen, ...annotations } = live.metadata.annotations ?? {};
    const body = { ...live, metadata: { ...live.metadata, annotations } };
    return chosen !== undefined && client.update(body, { fieldManager: controllerFieldManager, signal });
  };
  if (secret !== undefined) await changeObject(refOf(secret), options, forgetChoice);
  for (const object of [...objects, parent.object])
    await changeObject(refOf(object), options, (live) => annotate(live, {}, options));
}

/** Makes these all the annotations that the adoption holds on an object. With the uid, the apply cannot create one. */
function annotate(
  { apiVersion, kind, metadata: { namespace, name, uid } }: KubernetesObject,
  annotations: Readonly<Record<string, string>>,
  { client, signal }: WaitOptions,
): Promise<KubernetesObject> {
  const metadata = { namespace, name, uid, ...(Object.keys(annotations).length > 0 && { annotations }) };
  return client.apply({ apiVersion, kind, metadata }, { fieldManager: adoptionManager, force: true, signal });
}
