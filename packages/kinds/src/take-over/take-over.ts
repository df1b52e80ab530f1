/** Carries out take-overs. The controller ignores a CRD without its label, so that is written last, and it never meets half an instance. */
import { mapBounded } from "@slipway/deploy/engine";
import { jsonEquals, type KubernetesObject, lastAppliedAnnotation, SlipwayError } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { managedFieldsOf } from "@slipway/objects/facts";
import { instanceCrd, instancesServedBy } from "../definition/instance-crd.ts";
import { controllerFieldManager, countInstances, formatKey, listSome } from "../definition/names.ts";
import { changeObject, type Writing, writeMetadata } from "../operations/adoption-writes.ts";
import type { WaitOptions } from "../operations/await-controller.ts";
import { findMisfit } from "./compare-crd.ts";
import { kroFinalizer, withoutKroMarks } from "./kro.ts";
import type { TakeOver } from "./plan-take-over.ts";
import { releaseInstance, takeInstance } from "./take-instance.ts";

/**
 * Takes over the instances of all kinds, and then their CRDs. A run that ends early can be repeated.
 * @param takeOvers the outer kinds first, whose deleted instances take inner ones with them
 */
export async function takeOverKinds(
  takeOvers: readonly TakeOver[],
  options: Writing & Pick<WaitOptions, "onProgress">,
): Promise<void> {
  const written = new Map<string | undefined, KubernetesObject | undefined>();
  for (const takeOver of takeOvers) {
    options.onProgress(`${takeOver.definition.spec.kind}: taking over ${countInstances(takeOver.instances.length)}`);
    await mapBounded(takeOver.instances, 8, async (each) =>
      written.set(each.instance.metadata.uid, await takeInstance(each, takeOver, options)),
    );
  }
  // A deleted instance takes the inner ones with it, so their claims must have lost their owners by now.
  for (const takeOver of takeOvers)
    await mapBounded(takeOver.instances, 8, (each) => releaseInstance(each, takeOver, options));
  for (const takeOver of takeOvers) await checkInstances(takeOver, written, options);
  for (const takeOver of takeOvers) {
    await changeObject(refOf(takeOver.crd), options, (crd) => takeCrd(crd, takeOver, options));
    options.onProgress(`${takeOver.definition.spec.kind}: the CRD is taken over`);
  }
}

/** Makes sure that nothing else has acted on the instances, and that those which tenants have written meanwhile fit the schema. */
async function checkInstances(
  { crd, definition: { spec }, namedFinalizers }: TakeOver,
  written: ReadonlyMap<string | undefined, KubernetesObject | undefined>,
  { client, signal }: Writing,
): Promise<void> {
  const { items } = await client.list(instancesServedBy(crd).kind, { signal });
  const attended = items.filter(({ status, metadata: { uid, finalizers = [] } }) => {
    const hasNewStatus = written.has(uid) && !jsonEquals(status, written.get(uid)?.status);
    return hasNewStatus || finalizers.some((name) => name === kroFinalizer || namedFinalizers.includes(name));
  });
  const names = listSome(attended.map(({ metadata }) => formatKey(metadata)));
  const problem =
    attended.length > 0
      ? `the old controller still runs, because it has just written ${names}. Stop it.`
      : findMisfit(spec, crd, items);
  if (problem !== undefined) throw new SlipwayError(`${spec.kind}: ${problem}`, { code: "KIND_IN_USE" });
}

/** The fields of a CRD that an apply has to be able to remove. */
const optionalFields = { "f:spec": { "f:names": { "f:shortNames": {}, "f:categories": {} }, "f:versions": {} } };

async function takeCrd(live: KubernetesObject, { definition }: TakeOver, writing: Writing): Promise<void> {
  const { metadata } = withoutKroMarks(live);
  const { [lastAppliedAnnotation]: _, ...annotations } = metadata.annotations ?? {};
  const own = {
    manager: controllerFieldManager,
    operation: "Apply",
    apiVersion: live.apiVersion,
    fieldsType: "FieldsV1",
    fieldsV1: optionalFields,
  };
  const managedFields = [own, ...managedFieldsOf(live).filter(({ subresource }) => subresource)];
  await writeMetadata(
    live,
    { ...live, metadata: { ...metadata, annotations, managedFields } },
    controllerFieldManager,
    writing,
  );
  await writing.client.apply(instanceCrd(definition.spec, live), {
    fieldManager: controllerFieldManager,
    force: true,
    signal: writing.signal,
  });
}
