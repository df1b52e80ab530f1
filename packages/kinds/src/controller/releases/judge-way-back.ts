/** Renders the way back of a tree that a release has broken. Nobody looks at the result, so any doubt keeps the tree where it is. */

import { shortName } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import { formatGroupKind, formatObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { appliedRevisionOf } from "../../instances/cause/pass-cause.ts";
import type { InstanceController } from "../../instances/instance-controller.ts";
import { listsAllChildren } from "../../instances/render/extent.ts";
import { isGeneratedSecretOf } from "../../instances/secrets/generated-secret.ts";
import { renderWithRevision } from "../../instances/unique/upcoming-values.ts";
import { activePodsOf, isStuckPod, type PodReader } from "../../instances/workloads/pods.ts";
import type { PlannedConsequence } from "../../preview/instances/describe-plan.ts";
import type { PossibleMigration } from "../../preview/instances/find-migrations.ts";
import { findPossibleMigrations, mayHaveMigrated, workFormsIn } from "../../preview/instances/find-migrations.ts";
import type { FindNestedKind, OpenedKind } from "../../preview/instances/preview.ts";
import type { ReturnPreview } from "../../preview/instances/preview-return.ts";
import { previewReturn } from "../../preview/instances/preview-return.ts";
import { runningSecretsAdder } from "../../preview/instances/running-secrets.ts";
import { instanceAsParent } from "../../record/parent.ts";
import { runsStable } from "../../release/decide/recovery.ts";
import type { WayBack } from "../../release/decide/release.ts";
import type { Member, Tree } from "../../release/decide/trees.ts";

/** When a hindrance that may pass is judged again, in milliseconds. */
const againMs = 10_000;

/** Never rejects. `linked` has the controllers of the tree's kinds, and of all that those may nest. */
export async function judgeWayBack(tree: Tree, linked: readonly InstanceController[], nowMs: number): Promise<WayBack> {
  const untilMs = nowMs + againMs;
  try {
    const members = tree.flatMap((member) => {
      const controller = linked.find(({ kind }) => kind.name === member.kind.name);
      const object = controller?.kind.instances.get(member.instance.key);
      return controller && object && !member.instance.isDeleted ? { member, controller, object } : [];
    });
    const earlier = await renderEarlier(members, linked);
    const cost = earlier.previews.flatMap(({ consequences = [] }) => consequences).find(isTooCostly);
    if (cost !== undefined) return { why: `going back has a cost under ${cost.topic}: ${cost.text}` };
    const { failure, fault } = earlier.previews.find((each) => each.failure) ?? {};
    if (failure !== undefined)
      return {
        why: `the earlier code would stall it with ${failure.reason}: ${failure.message}`,
        ...(fault && { untilMs }),
      };
    if (earlier.gap !== undefined) throw new Error(earlier.gap);
    const loser = findLoserOfValues(members, earlier);
    if (loser !== undefined)
      return {
        why: `going back would delete ${shortName(refOf(loser))} with its generated values, so the next try would get others`,
      };
    const migration = await findMigration(members, earlier);
    if (migration === undefined) return "safe";
    if (migration.activeJob) return { why: `${migration.name} is running, and may be migrating its data`, untilMs };
    return {
      why: `${migration.name} has run in a form that the earlier revision does not have, and a migration cannot be taken back`,
    };
  } catch (error) {
    return { why: `the way back cannot be rendered: ${error instanceof Error ? error.message : error}`, untilMs };
  }
}

/** A value that the release has only added stays in the instance's generated Secret, where the next try finds it. */
function isTooCostly({ topic, isRefused, wasOnlyAdded }: PlannedConsequence): boolean {
  return topic === "Data" || (topic === "Credentials" && !wasOnlyAdded) || isRefused === true;
}

interface LiveMember {
  readonly member: Member;
  readonly controller: InstanceController;
  readonly object: KubernetesObject;
}

interface EarlierRender {
  readonly previews: readonly ReturnPreview[];
  /** The forms of the Jobs and hooks of each instance that the way back changes. */
  readonly forms: ReadonlyMap<ObjectKey, readonly string[]>;
  /** What a render lacks, so that some of its changes are not known. */
  readonly gap: string | undefined;
}

async function renderEarlier(
  members: readonly LiveMember[],
  linked: readonly InstanceController[],
): Promise<EarlierRender> {
  const forms = new Map<ObjectKey, readonly string[]>();
  const gaps: string[] = [];
  const onPlan: OpenedKind["onPlan"] = (plan, { parent, rendered, secrets }) => {
    forms.set(keyOf(parent.object), workFormsIn(plan));
    if (rendered.needs !== undefined && appliedRevisionOf(parent.object) !== "")
      gaps.push(secrets.mask(rendered.needs));
  };
  const findNested: FindNestedKind = async (ref) => {
    const found = linked.find(({ kind }) => formatGroupKind(kind.state.definition.spec) === formatGroupKind(ref));
    const stable = found?.assigned.revisions.get(found.assigned.stable);
    const latest = found?.assigned.revisions.get(found.assigned.latest);
    if (found === undefined || latest === undefined) return undefined;
    const addRunningSecrets = runningSecretsAdder(found.kind.state.definition, latest, found.kind);
    return { kind: found.kind, onPlan, addRunningSecrets, revisionFor: async () => stable };
  };
  const ahead = members.filter(({ member }) => !runsStable(member));
  if (ahead[0] === undefined) throw new Error("its instances are gone");
  const previews = await previewReturn(
    ahead.map(({ object }) => object),
    findNested,
    ahead[0].controller.reader,
  );
  return { previews, forms, gap: previews.find(({ waits }) => waits)?.waits ?? gaps[0] };
}

function deletedKeysIn(previews: readonly ReturnPreview[]): readonly ObjectKey[] {
  return previews
    .flatMap(({ changes }) => changes)
    .flatMap(({ action, ref }) => (action === "delete" ? formatObjectKey(ref) : []));
}

/** The members that the way back deletes, and those that they nest. */
function goingMembers(members: readonly LiveMember[], previews: readonly ReturnPreview[]): readonly Member[] {
  const keys = deletedKeysIn(previews);
  const deleted = members.flatMap(({ member, object }) => (keys.includes(keyOf(object)) ? member : []));
  return members.flatMap(({ member }) =>
    [member, ...member.ancestors].some((each) => deleted.includes(each)) ? member : [],
  );
}

/** A nested instance whose generated Secret would go with it, or with its Namespace. That of a kind with data has no owner, and stays. */
function findLoserOfValues(members: readonly LiveMember[], { previews }: EarlierRender): KubernetesObject | undefined {
  const [going, deleted] = [goingMembers(members, previews), deletedKeysIn(previews)];
  return members.find(({ member, controller: { kind }, object }) => {
    if (!going.includes(member)) return false;
    const parent = instanceAsParent(object, kind.name);
    const secret = kind.children.of(parent).find((each) => isGeneratedSecretOf(parent, each));
    if (secret === undefined) return false;
    const { ownerReferences = [], namespace: name = "" } = secret.metadata;
    return (
      ownerReferences.length > 0 || deleted.includes(keyOf({ apiVersion: "v1", kind: "Namespace", metadata: { name } }))
    );
  })?.object;
}

/** A migration that has succeeded, or else one that is running. */
async function findMigration(
  members: readonly LiveMember[],
  { forms, previews }: EarlierRender,
): Promise<PossibleMigration | undefined> {
  const sinceMs = Math.min(
    ...members.flatMap(({ member }) => (runsStable(member) ? [] : (member.instance.change?.move?.atMs ?? []))),
  );
  const going = goingMembers(members, previews);
  const found: PossibleMigration[] = [];
  for (const { member, controller, object } of members.filter((each) => mayHaveMigrated(each.object))) {
    const goes = going.includes(member);
    const earlier = forms.get(keyOf(object)) ?? (goes || !runsStable(member) ? [] : undefined);
    if (earlier === undefined) continue;
    const revision = controller.assigned.revisions.get(appliedRevisionOf(object));
    const context = revision && (await renderWithRevision(revision, object, controller.kind, controller.reader));
    if (context === undefined || !listsAllChildren(context.rendered))
      throw new Error(`it is not known which Jobs of ${shortName(refOf(object))} have run`);
    const changed = findPossibleMigrations(context, sinceMs).filter(({ form }) => !earlier.includes(form));
    for (const each of changed)
      if (each.activeJob === undefined || (await mayStillSucceed(each.activeJob, context))) found.push(each);
  }
  return found.find(({ activeJob }) => activeJob === undefined) ?? found[0];
}

async function mayStillSucceed(job: KubernetesObject, reader: PodReader): Promise<boolean> {
  const pods = await activePodsOf(job, reader);
  return pods.length === 0 || !pods.every(isStuckPod);
}
