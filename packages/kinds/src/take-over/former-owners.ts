/** Finds who still owns a CRD or its instances, and says how to make each let go. A deleted CRD takes all instances with it. */
import { customResourceDefinitions } from "@slipway/controller/kinds";
import { isInHelmRelease, markOf, ownerOf, trackerOf } from "@slipway/deploy/internal";
import { type GroupKind, groupOf, type KubernetesObject, objectsAt, textAt, textsAt } from "@slipway/objects";
import { remedy, shellWord } from "@slipway/objects/facts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { resourceNameOf, resourceOf } from "../instances/cache/resources.ts";
import { ifForbidden } from "../instances/cluster/faults.ts";
import { isForeignCrd } from "../preview/definitions/compatibility.ts";
import type { Access } from "./access.ts";
import { graphDefinitionKind, graphDefinitionLabel, kroParentKindOf } from "./kro.ts";

/** Something that the author has to do before a take-over. */
export interface Step {
  readonly text: string;
  readonly command?: string | undefined;
}

/** Says why a CRD can never be taken from its owner. */
export function findLastingOwner({ metadata }: KubernetesObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === "CompositeResourceDefinition");
  if (owner === undefined) return undefined;
  return `the CRD ${metadata.name} belongs to the XRD ${owner.kind}/${owner.name}, and Crossplane deletes all instances with that. Give the kind another name, and let it render the composite resource.`;
}

/** The steps after which nothing can change or delete the CRD any more, in their order. */
export async function stepsToFreeCrd(crd: KubernetesObject, access: Access): Promise<readonly Step[]> {
  const { name = "", ownerReferences = [] } = crd.metadata;
  const owners = ownerReferences.map((each) => `${each.kind}/${each.name}`).join(" and ");
  const disown = {
    text: `Remove the CRD's owner references, because Kubernetes would delete it with ${owners}. Make sure that no controller puts them back.`,
    command: remedy("DisownCrd", name, shellWord('{"metadata":{"ownerReferences":null}}')),
  };
  return [
    ...(owners === "" ? [] : [disown]),
    ...(await stepsToLeaveTool(crd, access)),
    ...(await stepsToLeaveKro(crd, access)),
  ];
}

async function stepsToLeaveKro(crd: KubernetesObject, { client, kinds, signal }: Access): Promise<readonly Step[]> {
  const served = resourceOf(graphDefinitionKind, kinds);
  // The label is removed first, so a definition is known by the kind that it serves.
  const definitions = (served ? (await client.list(served, { signal })).items : []).filter(
    (each) =>
      textAt(each, "spec", "schema", "kind") === textAt(crd, "spec", "names", "kind") &&
      (textAt(each, "spec", "schema", "group") || graphDefinitionKind.group) === textAt(crd, "spec", "group"),
  );
  const unlabel = {
    text: "Remove the label by which kro would delete the CRD, and all instances, with its ResourceGraphDefinition.",
    command: remedy("UnlabelCrd", crd.metadata.name ?? "", graphDefinitionLabel),
  };
  const upgrade = {
    text: "Make sure that kro is 0.9.2 or later, or runs without --allow-crd-deletion. An earlier one deletes the CRD whatever its labels.",
  };
  return [
    ...(definitions.length === 0 ? [] : [upgrade]),
    ...(crd.metadata.labels?.[graphDefinitionLabel] === undefined ? [] : [unlabel]),
    ...definitions.map((each) => ({
      text: `Once the CRD lacks kro's label, delete the ResourceGraphDefinition, also from ${trackerOf(each) ? `what ${trackerOf(each)?.name} applies` : "Git"}.`,
      command: remedy("DeleteGraphDefinition", each.metadata.name ?? ""),
    })),
  ];
}

async function stepsToLeaveTool(crd: KubernetesObject, access: Access): Promise<readonly Step[]> {
  const { name = "" } = crd.metadata;
  const mark = markOf(crd);
  const tool = mark?.name ?? ownerOf({ ...crd, metadata: { ...crd.metadata, ownerReferences: [] } }, "")?.name;
  if (tool === undefined) return [];
  const keep = {
    text: `Keep ${tool} from pruning the CRD.`,
    command: remedy("KeepCrd", name),
  };
  const forget = {
    text: `Then remove the mark of ${tool}.`,
    command: mark
      ? remedy(mark.field === "label" ? "UnlabelCrd" : "UnannotateCrd", name, mark.key)
      : remedy("DisownCrd", name, shellWord('{"metadata":{"managedFields":[{}]}}')),
  };
  // Helm's upgrade reads the policy from the live object, and its uninstall only from the chart. Without its mark, the release could not be found.
  if (await isInHelmRelease(crd, access.client, access))
    return [
      keep,
      {
        text: `Upgrade the release of ${tool} to a chart without the CRD, and plan again. Do not uninstall it before that: it would delete the CRD.`,
      },
    ];
  if (/^helm\b/.test(tool))
    return [
      {
        text: `No record of ${tool} in this cluster has the CRD in its present revision. Never roll that release back, because its uninstall would then delete the CRD.`,
      },
      forget,
    ];
  if (trackerOf(crd) === undefined)
    return [{ text: `Make ${tool} stop managing the CRD, without deleting it.` }, forget];
  return [
    keep,
    {
      text: `Set the same annotation in Git, and let it sync. Remove the CRD from what ${tool} applies only after that.`,
    },
    forget,
  ];
}

/** The kind that nests an instance, if the same controller serves it. An operator's kinds share their group. */
function outerKindOf(instance: KubernetesObject): GroupKind | undefined {
  const group = groupOf(instance.apiVersion);
  const owner = instance.metadata.ownerReferences?.find(
    (each) => each.controller && groupOf(each.apiVersion) === group,
  );
  return owner ? { group, kind: owner.kind } : kroParentKindOf(instance);
}

/** Asks for the kinds that nest these instances to move first. `moving` has the names of those in the same input. */
export async function stepsForOuterKinds(
  instances: readonly KubernetesObject[],
  moving: readonly string[],
  { client, kinds, signal }: Access,
): Promise<readonly Step[]> {
  const outer = instances.flatMap((each) => outerKindOf(each) ?? []).map((each) => resourceNameOf(each, kinds));
  const steps: Step[] = [];
  for (const name of new Set(outer.filter((each) => each !== "" && !moving.includes(each)))) {
    if (isForeignCrd(await client.get({ ...customResourceDefinitions, namespace: "", name }, { signal })))
      steps.push({
        text: `Take over ${name} first, or in the same run. It nests this kind, and may read the status that is cleared.`,
      });
  }
  return steps;
}

/** What an operator's author has to see to. No plan can tell whether it is done. */
export async function stepsToStopOperator(
  { group, plural }: KindSpec,
  { client, kinds, signal }: Access,
): Promise<readonly Step[]> {
  const steps = [
    {
      text: "Stop the old controller if it still runs, by scaling it to zero. Do not uninstall it: that can delete the CRD.",
    },
  ];
  for (const kind of ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"]) {
    const served = resourceOf({ group: "admissionregistration.k8s.io", kind }, kinds);
    const list = served && (await client.list(served, { signal }).catch(ifForbidden(() => undefined)));
    for (const each of list?.items ?? []) {
      const rules = objectsAt(each, "webhooks").flatMap((webhook) => objectsAt(webhook, "rules"));
      const isCalled = rules.some(
        (rule) =>
          textsAt(rule, "apiGroups").includes(group) &&
          textsAt(rule, "resources").some((name) => [plural, "*"].includes(name)),
      );
      if (isCalled)
        steps.push({
          text: `If the old controller serves ${kind}/${each.metadata.name}, remove ${plural} from it. No instance can be written while it does not answer.`,
        });
    }
  }
  return steps;
}
