/**
 * The stored form of an instance's hook record. It is an annotation, so that it is written before what follows from it, and
 * survives a restore. The status has a copy, because `kubectl replace` drops the annotation or brings back an old one.
 */

import { type JsonObject, type KubernetesObject, numberAt, SlipwayError, textAt, textsAt } from "@slipway/objects";
import { isHookEvent } from "@slipway/objects/facts";
import { jsonAnnotationOf, jsonObjectIn } from "../definition/rollout-record.ts";
import { isEditedSinceAdopted } from "./adopted-generation.ts";
import { emptyHookRecord, type HookRecord, hookPhaseOwing } from "./hook-record.ts";
import { restoredRecordOf } from "./instance-record.ts";

export const hookRecordAnnotation = "slipway/hook-record";

const format = 1;

export interface StoredHooks {
  /** A number that grows with each write. It is 0 if nothing was written for this instance. */
  readonly serial: number;
  /** The record, or `undefined` for a new instance. */
  readonly record: HookRecord | undefined;
}

/**
 * Reads an instance's hook record from its annotation or its status, whichever is newer, or from what a restore has
 * brought.
 * @throws {SlipwayError} `DATA_FORMAT_TOO_NEW`
 */
export function storedHooksOf(instance: KubernetesObject): StoredHooks {
  const { uid, name, annotations } = instance.metadata;
  const serialOf = (stored: JsonObject): number => numberAt(stored, "serial") ?? 0;
  const found = [annotations?.[hookRecordAnnotation], textAt(instance, "status", "reconciled", "hooks")].flatMap(parse);
  const [own] = found.filter((each) => each.uid === uid).sort((a, b) => serialOf(b) - serialOf(a));
  if (own !== undefined) return { serial: serialOf(own), record: recordIn(own) };

  const former = found.find((each) => each.name === name);
  if (former !== undefined || restoredRecordOf(instance) !== undefined) {
    return { serial: 0, record: recordIn({ ...restorablePartOf(former ?? {}), inherits: true, isSettling: true }) };
  }
  // An instance that has run without hooks is installed, and any input with hooks differs from what it had.
  const hasRun = numberAt(instance, "status", "reconciled", "generation") !== undefined;
  const isEdited = isEditedSinceAdopted(instance);
  if (hasRun || isEdited) return { serial: 0, record: { ...emptyHookRecord, input: "none" } };
  // One that another controller has installed owes nothing until it is edited.
  return {
    serial: 0,
    record: isEdited === false ? { ...emptyHookRecord, inherited: { isSettling: true } } : undefined,
  };
}

/** The stored fields that are still true after a restore. */
function restorablePartOf(stored: JsonObject): JsonObject {
  const { run, owed, done, onDelete, revision, skippedInRun } = fieldsIn(stored);
  return { run, owed, done: owed.length > 0 ? done : [], onDelete, revision, skippedInRun };
}

/** An instance's stored hook record, without what a restore would not use. */
export function hooksForBackup(instance: KubernetesObject): string | undefined {
  const stored = jsonAnnotationOf(instance, hookRecordAnnotation);
  return stored?.format === format
    ? JSON.stringify({ format, name: textAt(stored, "name"), ...restorablePartOf(stored) })
    : undefined;
}

export function formatStoredHooks(
  { serial, record }: StoredHooks,
  { metadata: { uid, name } }: KubernetesObject,
): string {
  const fields = { ...record, ...record?.phase, ...record?.inherited, inherits: record?.inherited !== undefined };
  return JSON.stringify({ format, uid, name, serial, ...fieldsIn(fields) });
}

function recordIn(stored: JsonObject): HookRecord {
  const { owed, taken, inherits, isSettling = false, skippedInRun, ...rest } = fieldsIn(stored);
  return { ...rest, phase: hookPhaseOwing(owed, taken), inherited: inherits && { isSettling, skippedInRun } };
}

function parse(text: string | undefined): readonly JsonObject[] {
  const stored = jsonObjectIn(text);
  if (stored === undefined) return [];
  if ((numberAt(stored, "format") ?? 0) > format) {
    const fact = `has format ${stored.format}, and this controller knows only ${format}. Upgrade the controller.`;
    throw new SlipwayError(`the annotation ${hookRecordAnnotation} ${fact}`, { code: "DATA_FORMAT_TOO_NEW" });
  }
  return stored.format === format ? [stored] : [];
}

/** The fields in their stored form and order. A tenant can write the annotation, so each is checked. */
function fieldsIn(stored: JsonObject) {
  const some = <Item>(items: readonly Item[]): readonly Item[] | undefined => (items.length > 0 ? items : undefined);
  const failure = { attempt: textAt(stored, "failure", "attempt"), message: textAt(stored, "failure", "message") };
  const owed = textsAt(stored, "owed").filter(isHookEvent);
  return {
    run: numberAt(stored, "run") ?? 0,
    owed,
    apiVersion: (owed.length > 0 && textAt(stored, "apiVersion")) || undefined,
    done: textsAt(stored, "done"),
    input: textAt(stored, "input") || undefined,
    revision: textAt(stored, "revision") || undefined,
    settings: textAt(stored, "settings") || undefined,
    forms: some(textsAt(stored, "forms")),
    exempt: some(textsAt(stored, "exempt")),
    released: some(textsAt(stored, "released")),
    taken: some(textsAt(stored, "taken")),
    inherits: stored.inherits === true || undefined,
    isSettling: stored.isSettling === true || undefined,
    skippedInRun: numberAt(stored, "skippedInRun"),
    failure: failure.attempt === "" ? undefined : failure,
    onDelete: some(textsAt(stored, "onDelete").filter(isHookEvent)),
    checked: textAt(stored, "checked") || undefined,
    deletion: (["children", "foreground", "done"] as const).find((each) => each === stored.deletion),
  };
}
