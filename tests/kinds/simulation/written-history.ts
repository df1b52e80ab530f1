/** Histories that are written out as steps, so that they stay as they are when the generator changes. */
import type { History, Step } from "./history.ts";

export interface WrittenHistory extends History {
  readonly name: string;
  /**
   * The situation that the history is about: texts of its trace, in their order. One that begins with `!` must not occur
   * between its neighbours, or after the last one.
   */
  readonly reaches: readonly string[];
}

/** What a trace lacks of `reaches`, if anything. */
export function findMissing(trace: readonly string[], reaches: readonly string[]): string | undefined {
  let rest = trace;
  let forbidden: string[] = [];
  for (const text of [...reaches, undefined]) {
    if (text?.startsWith("!")) {
      forbidden.push(text.slice(1));
      continue;
    }
    const index = text === undefined ? rest.length : rest.findIndex((line) => line.includes(text));
    if (index < 0) return `no line has: ${text}`;
    const early = rest.slice(0, index).find((line) => forbidden.some((each) => line.includes(each)));
    if (early !== undefined) return `too early: ${early}`;
    [rest, forbidden] = [rest.slice(index + 1), []];
  }
  return undefined;
}

/** @param key `namespace/name` */
export function place(key: string) {
  const [namespace, name] = key.split("/");
  return { namespace, name };
}

export const order = (key: string, spec: object = {}, thenMs = 0): Step => [
  "order",
  { at: place(key), spec: { image: "web:1", ...spec } },
  thenMs,
];

/** Orders plain Apps, and lets them become ready if they have no hooks. */
export const orderAll = (...keys: readonly string[]) =>
  keys.map((key, index) => order(key, {}, index === keys.length - 1 ? 6_000 : 0));

export const rest: Step = ["rest", {}, 0];
