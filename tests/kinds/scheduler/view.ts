/** What tenants and operators can see. The judge reads objects only through these. */
import type { Condition } from "@slipway/objects";
import type { Live } from "../support/live.ts";
import type { Fleet, Member, Tree } from "./fleet.ts";
import { type Codes, fails, kindNames, revisionOf } from "./kinds.ts";

export function conditionOf(object: Live | undefined, type: string): Condition | undefined {
  return object?.status?.conditions?.find((each: Condition) => each.type === type);
}

export const is = (type: string, object: Live | undefined) => conditionOf(object, type)?.status === "True";
export const runs = (instance: Live | undefined): string | undefined => instance?.status?.revision;

export const publishedOf = ({ spec }: Live) => revisionOf(spec.kind, spec.config);
export const gateOf = ({ status }: Live): string | undefined => status?.rollout?.gate?.reason;
export const withdrawnOf = ({ metadata }: Live) => metadata.annotations?.["slipway/withdrawn"]?.split(",") ?? [];
export const isWithdrawn = (definition: Live) => withdrawnOf(definition).includes(publishedOf(definition));
export const isSeen = ({ status, metadata }: Live) => status?.observedGeneration === metadata.generation;

export function stableOf(definition: Live): string | undefined {
  return definition.status?.completedRevisions?.findLast((each: string) => !withdrawnOf(definition).includes(each));
}

export function says(definition: Live | undefined): string {
  const [ready, gate] = [conditionOf(definition, "Ready"), definition && gateOf(definition)];
  return `${ready?.reason}${gate ? ` at ${gate}` : ""}: ${ready?.message}`;
}

export function publishedCodes({ definitions }: Fleet): Codes {
  return Object.fromEntries([...definitions].map(([kind, { spec }]) => [kind, spec.config]));
}

export const rootOf = ({ members, kind }: Tree) => (members.get(kind) as Member).object;
export const isPaused = ({ metadata }: Live) => metadata.annotations?.["slipway/paused"] !== undefined;
export const isBroken = ({ members, codes }: Tree) => [...members.keys()].some((kind) => fails(kind, codes));
export const revisionsOf = ({ members }: Tree) => kindNames.flatMap((kind) => runs(members.get(kind)?.object) ?? []);
export const describeTree = (tree: Tree) => `${tree.key} (${revisionsOf(tree).join(" ")})`;

export function verifiersOf({ members, codes }: Tree): Member[] {
  return [...members.values()].filter(({ kind }) => codes[kind]?.verifier !== undefined);
}

/** Whether its verification passed before a move, and has failed ever since. */
export function hasRegressed({ results }: Member): boolean {
  const passed = results.findLastIndex(({ outcome }) => outcome === "passes");
  const since = results.slice(passed + 1).map(({ when }) => when);
  return passed >= 0 && since.includes("after") && !since.includes("before");
}

export function hasFailedAfterMove(tree: Tree): boolean {
  return verifiersOf(tree).some(
    ({ results }) => (results.at(-1)?.when ?? "before") !== "before" && results.at(-1)?.outcome !== "passes",
  );
}

export function isLeftOut(tree: Tree, fleet: Fleet): boolean {
  return isPaused(rootOf(tree)) || fleet.definitionOf(tree.kind).spec.rollout.hold.includes(tree.namespace);
}

export function awaitsWindow({ namespace }: Tree, { windows, clock }: Fleet): boolean {
  return (windows.get(namespace)?.opensMs ?? 0) > clock.nowMs;
}

export function isUnderWay(fleet: Fleet): boolean {
  return [...fleet.definitions].some(([kind, definition]) => {
    const revisions = [stableOf(definition), ...fleet.membersOf(kind).map(({ object }) => runs(object))];
    return !is("Ready", definition) || revisions.some((each) => each !== publishedOf(definition));
  });
}

/** The members that do not run the stable revisions of their kinds. */
export function membersAhead(tree: Tree | undefined, fleet: Fleet): Member[] {
  return [...(tree?.members.values() ?? [])].filter(
    ({ kind, object }) => ![undefined, stableOf(fleet.definitionOf(kind))].includes(runs(object)),
  );
}

/** Whether its tenant has set a field that only the new code has. */
export const usesNewField = (tree: Tree | undefined) => tree !== undefined && rootOf(tree).spec.newField === true;

export const hasMigrated = (tree: Tree | undefined, fleet: Fleet) =>
  membersAhead(tree, fleet).some(({ kind }) => tree?.codes[kind]?.migrates);
