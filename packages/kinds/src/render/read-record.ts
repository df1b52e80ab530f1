/** The record of what one render has read. It holds no objects, so the controller can keep one for each instance. */
import type { Question } from "../guest/protocol.ts";
import { type CachedRenderState, readSortOf } from "./read-sorts.ts";

export interface RecordedRead {
  readonly question: Question;
  /** A digest that differs whenever the answer does. */
  readonly digest: string;
  /** The size of what had to be fetched for the answer. */
  readonly bytes: number;
}

export type ReadRecord = readonly RecordedRead[];

export function bytesRead(record: ReadRecord): number {
  return record.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Whether the same spec and code may give other children at another time. */
export function mayRenderVary(record: ReadRecord): boolean {
  return record.some(({ question }) => readSortOf(question).isWrittenOnce !== true);
}

/** Whether the reads that need no request would get the same answers from `known`. Watches report changes of the others. */
export function areReadsCurrent(record: ReadRecord, known: CachedRenderState): boolean {
  return record.every(({ question, digest }) => (readSortOf(question).digest?.(question, known) ?? digest) === digest);
}
