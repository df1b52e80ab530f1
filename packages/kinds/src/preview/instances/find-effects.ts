/** Names the changes of one instance so that the same change has the same name in all. */

import type { Change, Target } from "@slipway/deploy";
import { jsonEquals, type KubernetesObject, numberAt, objectAt } from "@slipway/objects";
import { rollsOut } from "@slipway/objects/facts";
import { hashOf } from "../../definition/hash.ts";
import type { PassContext } from "../../instances/context.ts";
import { hashesOfVerifications } from "../../instances/hooks/declare-hooks.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import { listsAllChildren } from "../../instances/render/extent.ts";
import { verificationsOf } from "../../record/verifications.ts";
import { authorStatusFieldsOf } from "../../release/decide/revision-change.ts";
import type { InstanceEffects } from "../../release/stored/kind.ts";

interface Field {
  readonly target: Pick<Target, "ref"> & Partial<Pick<Target, "construct">>;
  readonly path: string;
  readonly isIdle?: boolean;
}

/**
 * What the scheduler needs to know about a revision's changes to one instance.
 * @param nested the effects on the nested instances whose specs the plan writes
 */
export function findInstanceEffects(
  plan: PassPlan,
  hooks: readonly HookPreview[],
  nested: readonly InstanceEffects[],
  { parent: { object: instance }, rendered, secrets }: PassContext,
): InstanceEffects {
  const fields: readonly Field[] = [
    ...plan.changes.flatMap((change) => fieldsOf(change, plan.live.get(change.target.key))),
    ...plan.dropped.flatMap(({ ref, prune }) =>
      prune === "AfterNextChange" ? [] : { target: { ref }, path: "deleted" },
    ),
    ...hooks.map(({ ref, event }) => ({ target: plan.hooks.find((each) => each.ref === ref) ?? { ref }, path: event })),
  ];
  const { name = "" } = instance.metadata;
  const own = new RegExp(String.raw`\b${name.replaceAll(".", "\\.")}\b`, "g");
  const objectOf = ({ target: { ref, construct = ref.name } }: Field): string =>
    `${ref.kind} ${secrets.mask(construct.replace(own, "NAME"))}`;
  // A key may be the author's or a tenant's, and so may a construct's id. So a change has a second name without either.
  const namesOf = (field: Field): readonly string[] =>
    [
      `${objectOf(field)} ${field.path.replace(keys, (key) => key.replace(own, "NAME"))}`,
      `${field.target.ref.kind} ${field.path.replace(keys, "*")}`,
    ].map((text) => hashOf(instance.kind, text).slice(0, 8));
  const [idle, tried] = [fields.filter(({ isIdle }) => isIdle), fields.filter(({ isIdle }) => !isIdle)];
  const present = verificationsOf(instance);
  const verifications = Array.from(hashesOfVerifications(rendered.actionMarks), ([name, form]) => ({
    name,
    isChanged: !present.some((each) => each.name === name && each.form === form),
  }));
  return {
    changes: [...new Set([...tried.flatMap(namesOf), ...nested.flatMap(({ changes }) => changes)])],
    idle: [
      ...idle.flatMap((field) => namesOf(field).map((change) => ({ change, workload: objectOf(field) }))),
      ...nested.flatMap((each) => each.idle),
    ],
    changesStatus:
      listsAllChildren(rendered) && !jsonEquals(rendered.status, authorStatusFieldsOf(objectAt(instance, "status"))),
    verifications: listsAllChildren(rendered) ? verifications : undefined,
  };
}

/** In a path: the key of a list's item, and all that follows the name of a map. */
const keys = /(?<=\b(?:labels|annotations|data|stringData|binaryData|matchLabels|nodeSelector))[.[].*|\[[^\]]*\]/g;

function fieldsOf(change: Change, live: KubernetesObject | undefined): readonly Field[] {
  if (change.action === "unchanged" || change.action === "blocked") return [];
  const { target } = change;
  const differences = (change.action !== "create" && change.differences) || [];
  const isScaled = live === undefined || differences.some(({ path }) => path === "spec.replicas");
  const pods =
    numberAt(isScaled ? target.body : live, "spec", "replicas") ?? numberAt(live, "status", "desiredNumberScheduled");
  const isIdle = pods === 0 && rollsOut(target.ref);
  if (differences.length === 0) return [{ target, path: `${change.action}d`, isIdle }];
  return differences.map(({ path }) => ({ target, path, isIdle: isIdle && path.startsWith("spec.template") }));
}
