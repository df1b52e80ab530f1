/** What has happened to a kind's revisions, and by whose decision: `status.history`. No decision rests on it. */
import {
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  shorten,
  textAt,
  textsAt,
} from "@slipway/objects";
import { jsonAnnotationOf } from "./rollout-record.ts";

const historyFormat = 1;
const keptEntries = 50;

/** The longest text in an entry. It is short, because the history is copied into an annotation for backups. */
const maxTextLength = 300;

/** On a definition: the entry for its last undo, which needs no right to write the status. The controller copies it there. */
export const undoneAnnotation = "slipway/undone";

/** Who has done something when. The controller's own entries have only the time. */
export type HistoryStamp = {
  /** The time in RFC 3339, by the clock of whoever has written the entry. */
  readonly time: string;
  /** The user, as the cluster has named them. */
  readonly user?: string | undefined;
  /** The commit that `apply` ran in, and whether Git saw no changes beside it. */
  readonly commit?: string | undefined;
  readonly isClean?: boolean | undefined;
};

export type HistoryEntry = HistoryStamp & {
  readonly event:
    | "published"
    | "approved"
    | "paused"
    | "stopped"
    | "returned"
    | "recovered"
    | "resumed"
    | "undone"
    | "completed";
  /** The revisions that the event is about. For an approval, they may be those of nested kinds. */
  readonly revisions: readonly string[];
  readonly message?: string | undefined;
};

/** The entries of a kind's history, the oldest first. A history of a newer format has none. */
export function historyEntriesOf(definition: KubernetesObject): readonly HistoryEntry[] {
  const history = objectAt(definition, "status", "history");
  if (isNewer(history)) return [];
  const entries = objectsAt(history, "entries").map(readEntry);
  const stated = jsonAnnotationOf(definition, undoneAnnotation);
  if (stated?.format !== historyFormat) return entries;
  const undo = readEntry(stated);
  const isCopied = entries.some(({ event, time }) => event === "undone" && time === undo.time);
  const hasExpired = entries.length >= keptEntries && entries.every(({ time }) => time > undo.time);
  return isCopied || hasExpired ? entries : [...entries, undo];
}

/** What the status of a definition stores to have these entries. A history of a newer format stays as it is. */
export function formatHistory(definition: KubernetesObject, entries: readonly HistoryEntry[]): JsonObject | undefined {
  const stored = objectAt(definition, "status", "history");
  if (isNewer(stored)) return stored;
  return entries.length === 0 ? undefined : { format: historyFormat, entries: entries.slice(-keptEntries) };
}

export function newHistoryEntry(
  event: HistoryEntry["event"],
  revisions: readonly string[],
  origin: HistoryStamp,
  message = "",
): HistoryEntry {
  const short = message.length > maxTextLength ? `${message.slice(0, maxTextLength - 1).toWellFormed()}…` : message;
  return {
    ...origin,
    user: origin.user && shorten(origin.user, maxTextLength),
    event,
    revisions,
    message: short || undefined,
  };
}

export function formatUndoneAnnotation(entry: HistoryEntry): string {
  return JSON.stringify({ format: historyFormat, ...entry });
}

function isNewer({ format }: JsonObject): boolean {
  return Number(format) > historyFormat;
}

/** Reads one entry and checks its fields, because the CRD does not, and whoever may approve can write any. */
function readEntry(stored: JsonObject): HistoryEntry {
  const texts = ["user", "commit", "message"].map((field) => [field, textAt(stored, field)]).filter(([, text]) => text);
  return {
    time: textAt(stored, "time"),
    event: textAt(stored, "event") as HistoryEntry["event"], // it is only compared and shown
    revisions: textsAt(stored, "revisions"),
    ...Object.fromEntries(texts),
    ...(typeof stored.isClean === "boolean" && { isClean: stored.isClean }),
  };
}
