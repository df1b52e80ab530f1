/** Keeps a ready tree as it is if an undo would stall it. An undo restores no schema and no right, so earlier code may no longer work. */
import { refOfChild, storedFindingsOf } from "@slipway/deploy/engine";
import { type GroupKind, jsonEquals, type KubernetesObject, parseApiVersion, textAt } from "@slipway/objects";
import { definitionStatusOf, isLatestWithdrawn, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { formatKey } from "../../definition/names.ts";
import type { InstanceController } from "../../instances/instance-controller.ts";
import { declineUndo, dueReturnOf } from "../../instances/plan/decline-undo.ts";
import { briefFaultMs, unwatchedFinding } from "../../instances/timing.ts";
import type { FindNestedKind } from "../../preview/instances/preview.ts";
import { previewReturn } from "../../preview/instances/preview-return.ts";
import { recordedChildren } from "../../record/children.ts";
import type { Finding } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import { instanceAsParent } from "../../record/parent.ts";
import { ordinaryOwnersOf } from "../../record/second-owner.ts";
import { assignedRevisionOf } from "../../release/decide/assignment.ts";
import { releaseOf } from "../../release/decide/grouping.ts";
import { rolloutInstanceOf } from "../../release/stored/instance.ts";
import { kindsLinkedWith, nameOfDefinition, nests } from "../../release/stored/links.ts";

interface Member {
  readonly instance: KubernetesObject;
  readonly controller: InstanceController;
}

type Verdict = Finding | "returns" | "unknown";

/** How long a ready tree waits for the rest of an undo, which withdraws the kinds of a release one by one, in milliseconds. */
const gatherMs = 3_000;
/** How long the members of a tree share one verdict, in milliseconds. */
const sharedMs = 3_000;
const notYet: Finding = { ...unwatchedFinding, recheckMs: 500 };

export class UndoGuard {
  readonly #definitions: () => readonly KindDefinition[];
  readonly #controllerOf: (name: string) => InstanceController | undefined;
  /** By definition: what it and its linked kinds say, and when that was first seen. */
  readonly #seen = new Map<string, { readonly state: string; readonly sinceMs: number }>();
  /** The recent verdicts on trees, the oldest first. */
  readonly #verdicts = new Map<string, { readonly verdict: Promise<Verdict>; readonly atMs: number }>();

  constructor(
    definitions: () => readonly KindDefinition[],
    controllerOf: (name: string) => InstanceController | undefined,
  ) {
    this.#definitions = definitions;
    this.#controllerOf = controllerOf;
  }

  /** For an instance that is due to leave a withdrawn revision: why it does not, if it does not. */
  async findHindrance(member: Member): Promise<Finding | undefined> {
    const {
      state: { definition },
      options,
    } = member.controller.kind;
    const root = this.#rootOf(member);
    const tree = this.#treeOf(root);
    // A tree that has stayed is not given up for a restart or an edit.
    const [earlier] = tree.flatMap(({ instance }) => storedVerdictOf(instance) ?? []);
    const isDown = tree
      .map(({ instance }) => rolloutInstanceOf(instance))
      .some(({ isActive, isReady }) => isActive && !isReady);
    if (earlier === undefined && isDown) return undefined;

    const [linked, nowMs] = [kindsLinkedWith(definition, this.#definitions()), options.host.now().getTime()];
    const state = JSON.stringify(linked.map((each) => [each.metadata.generation, withdrawnRevisionsOf(each)]));
    const seen = this.#seen.get(nameOfDefinition(definition));
    const ageMs = seen?.state === state ? nowMs - seen.sinceMs : 0;
    this.#seen.set(nameOfDefinition(definition), { state, sinceMs: nowMs - ageMs });
    const isGathering = ageMs < gatherMs && tree.length > 1 && !releaseOf(definition, linked).every(isLatestWithdrawn);
    const isRecent = ageMs < briefFaultMs;
    const { uid, generation } = root.instance.metadata;
    const verdict =
      isGathering || linked.some((each) => this.#isBehind(each))
        ? "unknown"
        : await this.#shared(`${uid} ${generation} ${state}`, nowMs, () => this.#judge(root, tree));
    if (verdict === "returns") return undefined;
    const finding = verdict === "unknown" ? earlier : verdict;
    if (finding === undefined) return isRecent ? notYet : undefined;
    // The server takes up a restored schema or right only after a moment.
    return { ...finding, recheckMs: isRecent ? sharedMs : unwatchedFinding.recheckMs };
  }

  /** Whether the caches of a kind have yet to catch up with its definition. */
  #isBehind(definition: KindDefinition): boolean {
    const controller = this.#controllerOf(nameOfDefinition(definition));
    if (controller === undefined) return Boolean(definitionStatusOf(definition).instances);
    return controller.kind.isListing || !jsonEquals(controller.assigned.withdrawn, withdrawnRevisionsOf(definition));
  }

  #shared(key: string, nowMs: number, judge: () => Promise<Verdict>): Promise<Verdict> {
    for (const [each, { atMs }] of this.#verdicts) {
      if (nowMs - atMs < sharedMs) break;
      this.#verdicts.delete(each);
    }
    const entry = this.#verdicts.get(key) ?? { verdict: judge().catch((): Verdict => "unknown"), atMs: nowMs };
    this.#verdicts.set(key, entry);
    return entry.verdict;
  }

  async #judge(root: Member, tree: readonly Member[]): Promise<Verdict> {
    const returning: KubernetesObject[] = [];
    for (const { instance, controller } of tree) {
      const { assigned, kind, reader } = controller;
      // One that stays for its data does not stall.
      if (dueReturnOf(instance, assigned) && !(await declineUndo(instance, assigned, kind, reader)))
        returning.push(instance);
    }
    const previews = await previewReturn(returning, this.#findNested, root.controller.reader);
    const { failure } = previews.find((each) => each.failure && each.fault !== "outage") ?? {};
    const name = `${root.instance.kind} ${formatKey(root.instance.metadata)}`;
    if (failure) return { reason: "UndoWouldStall", tree: name, message: `${failure.reason}: ${failure.message}` };
    if (previews.some((each) => each.failure)) return "unknown";
    for (const { instance, controller } of tree)
      if (storedVerdictOf(instance)) controller.wake(formatKey(instance.metadata));
    return "returns";
  }

  readonly #findNested: FindNestedKind = async (ref) => {
    const controller = this.#controllerFor(ref);
    if (controller === undefined) return undefined;
    const { kind, assigned } = controller;
    const stored = [...assigned.revisions.keys()];
    return {
      kind,
      revisionFor: async (instance) => assigned.revisions.get(assignedRevisionOf(instance, assigned, stored)),
    };
  };

  #controllerFor({ group, kind }: GroupKind): InstanceController | undefined {
    const definition = this.#definitions().find(({ spec }) => spec.group === group && spec.kind === kind);
    return definition && this.#controllerOf(nameOfDefinition(definition));
  }

  /** Finds an instance in the namespace of a member, beyond which its tree does not reach. */
  #beside({ instance: { metadata } }: Member, ref: GroupKind & { readonly name: string }): readonly Member[] {
    const controller = this.#controllerFor(ref);
    const instance = controller?.kind.instances.get(formatKey({ ...metadata, name: ref.name }));
    return controller && instance ? [{ instance, controller }] : [];
  }

  #rootOf(member: Member): Member {
    const parent = ordinaryOwnersOf(member.instance)
      .flatMap(({ apiVersion, kind, name }) => this.#beside(member, { ...parseApiVersion(apiVersion), kind, name }))
      .find((each) => isParent(each, member));
    return parent === undefined ? member : this.#rootOf(parent);
  }

  #treeOf(member: Member): readonly Member[] {
    const children = recordedChildren(member.instance).flatMap((child) => this.#beside(member, refOfChild(child)));
    return [member, ...children.filter((each) => isParent(member, each)).flatMap((each) => this.#treeOf(each))];
  }
}

function isParent({ instance, controller: { kind } }: Member, child: Member): boolean {
  return (
    nests(kind.state.definition, child.controller.kind.state.definition) &&
    isManagedBy(instanceAsParent(instance, kind.name), child.instance)
  );
}

function storedVerdictOf(instance: KubernetesObject): Finding | undefined {
  const { facts } = storedFindingsOf(instance).find(({ reason }) => reason === "UndoWouldStall") ?? {};
  return facts && { reason: "UndoWouldStall", tree: textAt(facts, "tree"), message: textAt(facts, "message") };
}
