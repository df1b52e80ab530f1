/** What a run costs a set. Its user asks for each run, so nothing here refuses one. */
import { formatJson, formatReference, type ObjectRef } from "@slipway/objects";
import { isService, isWorkload, keyOf } from "@slipway/objects/facts";
import { classesOf, noteAbsentClasses } from "../consequences/absent-classes.ts";
import type { Consequence } from "../consequences/consequence.ts";
import { findConsequences, type ListIn } from "../consequences/find-consequences.ts";
import { differencesOf } from "../consequences/outcome.ts";
import { describeConsequence } from "../consequences/wording.ts";
import { survey } from "../live/survey.ts";
import { type Change, isWrite, type Note, type Removal } from "../model/change.ts";
import type { Target } from "../model/target.ts";
import { readingOnce } from "../readiness/reasons.ts";
import type { ExamineContext } from "./examine-context.ts";

export async function noteConsequences(
  input: readonly Target[],
  changes: readonly Change[],
  removals: readonly Removal[],
  { client, kinds, manager, signal }: ExamineContext,
): Promise<readonly Note[]> {
  const edited = changes.filter((change) => differencesOf(change).length > 0).map(({ target }) => target.ref);
  const deleted = removals.flatMap(({ action, ref }) => (action === "delete" ? ref : []));
  const created = new Set(changes.flatMap(({ action, target }) => (action === "create" ? target.key : [])));
  const touched = [...edited, ...deleted, ...input.flatMap(({ key, ref }) => (created.has(key) ? ref : []))];
  const namespaces = new Set(touched.filter(isCompared).map(({ namespace }) => namespace));
  if (namespaces.size === 0 || (created.size === input.length && deleted.length === 0)) return [];

  const { live } = await survey([...edited, ...deleted].filter(isCompared), client, kinds, signal, () => true);
  const after = input.filter(({ ref }) => isCompared(ref) && namespaces.has(ref.namespace)).map(({ body }) => body);
  const before = [...live.values(), ...after.filter((each) => !created.has(keyOf(each)) && !live.has(keyOf(each)))];
  const list: ListIn = async (kind, namespace) => (await client.list(kind, { namespace, signal })).items;
  const { consequences } = await findConsequences({ before, after, manager, changes }, list, needsNote);
  return consequences.map((each) => ({ object: formatReference(each.ref), ...describeConsequence(each) }));
}

/** Warns of the classes that a run begins to name, and that neither the cluster nor the run has. */
export function noteNewClasses(
  changes: readonly Change[],
  hooks: readonly Pick<Change, "target">[],
  { client, signal }: ExamineContext,
): Promise<readonly Note[]> {
  const isNew = (change: Change, name: string): boolean =>
    ["create", "recreate"].includes(change.action) ||
    differencesOf(change).some((each) => "after" in each && formatJson(each.after).includes(formatJson(name)));
  const uses = [
    ...changes
      .filter(isWrite)
      .flatMap((change) => classesOf(change.target.body).filter(({ ref }) => isNew(change, ref.name))),
    ...hooks.flatMap(({ target }) => classesOf(target.body)),
  ];
  const coming = [...changes, ...hooks].map(({ target }) => target.body);
  return noteAbsentClasses(uses, coming, readingOnce(client), signal);
}

function isCompared(ref: ObjectRef): boolean {
  return isWorkload(ref) || isService(ref) || /^(?:PersistentVolumeClaim|(?:Cluster)?Role)$/.test(ref.kind);
}

/** The rows of a plan show restarts, replacements and new objects themselves. */
function needsNote(consequence: Consequence): boolean {
  if (consequence.reason === "RightsChanged") return !consequence.isNew && consequence.gains.length > 0;
  return consequence.reason !== "Restarted" && consequence.reason !== "Replaced";
}
