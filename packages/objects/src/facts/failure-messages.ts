/** A condition can hold only text. These are the parts of an instance's message that are found again for a layout. */
import { listFirst } from "../util/list-first.ts";
import type { Failure, NextStep } from "./failure.ts";

/** A file and a line, as they lead a message for the kind's author: `site.ts:12:5: `, or `site.ts:12 (web): `. */
const place = String.raw`(\S{1,300}\.[cm]?[jt]sx?:\d+(?::\d+)?(?: \([^()\n]{1,300}\))?): `;
const originLead = "The kind's code for this is at ";
const origins = new RegExp(String.raw`^${place}|(?<=\s)${place}(?=[A-Z]\w*/)| ${originLead}(.*)\.$`, "g");

/** Takes the places in a kind's code out of a message. `origin` lists each once, and is empty if there is none. */
export function splitOrigin(message: string): { readonly text: string; readonly origin: string } {
  const places = [...message.matchAll(origins)].map(([, first, later, last]) => first ?? later ?? last ?? "");
  return { text: message.replace(origins, ""), origin: listFirst([...new Set(places)], 3) };
}

/** Ends a message with the place in the kind's code, because a tenant has to read about their own object first. */
export function withOrigin({ text, origin }: { readonly text: string; readonly origin: string }): string {
  return joinSentences([text, origin && `${originLead}${origin}.`]);
}

/** Puts a full stop between sentences that lack one. A line of code keeps its semicolon instead. */
export function joinSentences(sentences: readonly string[]): string {
  return sentences
    .filter(Boolean)
    .reduce((text, next) => (text === "" ? next : `${text}${/[.;?!]$/.test(text) ? "" : "."} ${next}`), "");
}

/** A sentence that is only a purpose and a command: `To run it again: kubectl delete job migrate`. */
const offer = /(?<=\.) (To [^:".]{1,100}): ((?:kubectl|slipway) (?:(?!\. )[^"\n])*?)(?:\.(?= )|\.?$)/g;

/** Parts messages into their causes and steps. The steps are the commands that they offer, then `more`, then the kind's code. */
export function causesAndSteps(
  messages: readonly string[],
  more: readonly NextStep[] = [],
): Pick<Failure, "causes" | "steps"> {
  const parts = messages.map(splitOrigin);
  const offered = parts
    .flatMap(({ text }) => [...text.matchAll(offer)])
    .map(([, label = "", text = ""]) => ({ label, text }));
  const places = [...new Set(parts.flatMap(({ origin }) => origin || []))].join(", ");
  return {
    causes: parts.map(({ text }) => text.replace(offer, "")),
    steps: [...offered, ...more, ...(places === "" ? [] : [{ label: "The kind's code", text: places }])],
  };
}
