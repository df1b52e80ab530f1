/** What is typed is kept in the tab's session storage, so that reloading or signing in again does not lose it. */
import { formatJson, type JsonObject, mergePatch, parseJson } from "@slipway/objects";
import { type Change, patchOf } from "./changes.ts";
import type { Saved } from "./requests.ts";

export interface Draft {
  readonly name: string;
  readonly spec: JsonObject;
  /** Absent for a new instance. */
  readonly saved: Saved | undefined;
}

interface Kept {
  readonly name?: string;
  readonly patch?: JsonObject;
  /** The values that the user replaced. They show whether somebody else has changed the same fields since. */
  readonly undo?: JsonObject;
}

function inStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined; // storage is blocked or full: the draft lasts until the page is left
  }
}

export function keepDraft(key: string, name: string, changes: readonly Change[]): void {
  const undo = patchOf(changes.map(({ path, before, after }) => ({ path, before: after, after: before })));
  inStorage((storage) => storage.setItem(key, formatJson({ name, patch: patchOf(changes), undo } satisfies Kept)));
}

export function restoreDraft(key: string, { name, spec, saved }: Draft): Draft {
  const kept = inStorage((storage) => parseJson(storage.getItem(key) ?? "{}") as Kept);
  return {
    name: kept?.name ?? name,
    spec: mergePatch(spec, kept?.patch ?? {}) as JsonObject,
    saved: saved && { ...saved, spec: mergePatch(saved.spec, kept?.undo ?? {}) as JsonObject },
  };
}

export function forgetDraft(key: string): void {
  inStorage((storage) => storage.removeItem(key));
}
