/** The instances that are not ready, grouped by cause and revision. */

import { byCodeUnit } from "@slipway/objects";
import { parseInstanceKey } from "../../definition/names.ts";
import type { RolloutInstance } from "../stored/instance.ts";

export interface FailureGroup {
  /** The reason of the Ready condition. */
  readonly reason: string;
  /** Whether these instances have stopped making progress. The others are still waiting. */
  readonly isStalled: boolean;
  /** The message of the first instance. Those of the others differ only in names and amounts. */
  readonly message: string;
  /** The revision that these instances run, if it is known. */
  readonly revision?: string | undefined;
  /** `namespace/name`, sorted */
  readonly instances: readonly string[];
  /** The command that shows more about the first instance. */
  readonly next: string;
}

type Subject = Pick<RolloutInstance, "key" | "trouble"> & { readonly revision?: string | undefined };

/** Groups the instances that are not ready. Stalled groups come first, and then the larger ones. */
export function groupFailures(kind: string, instances: readonly Subject[]): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup & { readonly instances: string[] }>();
  for (const { key, trouble, revision } of instances.toSorted((a, b) => byCodeUnit(a.key, b.key))) {
    if (trouble === undefined) continue;
    const cause = `${revision} ${trouble.isStalled} ${trouble.reason} ${withoutParticulars(trouble.message, key)}`;
    const group = groups.get(cause) ?? {
      ...trouble,
      ...(revision && { revision }),
      instances: [],
      next: nextCommand(kind, key, trouble.reason),
    };
    groups.set(cause, group);
    group.instances.push(key);
  }
  return [...groups.values()].sort(
    (a, b) => Number(b.isStalled) - Number(a.isStalled) || b.instances.length - a.instances.length,
  );
}

/** Text after which a word tells causes apart even if it has digits: a code, a port, a line, an image, a quota or a policy. */
const beforeCause =
  /(?:(?:code|status|signal|errno|HTTP|exit|exited with|port|quota|policy|webhook|PodSecurity)[:= ]+["']?|\.[cm]?[jt]s:|image "[^" ]*)$/i;

/** A term such as `x509` or `S3_BUCKET`, as opposed to an amount or a generated name. */
const term = /^(?:[A-Z][A-Z\d]*_\w+|(?![a-f\d]+$)[A-Za-z]+\d+)$/;

/**
 * Blanks the words in which instances with the same cause differ: those that have the instance's name or namespace as a part, as the
 * names of its children and pods do, and amounts, times, addresses and generated names.
 */
export function withoutParticulars(message: string, key: string): string {
  const own = Object.values(parseInstanceKey(key)).map((each) => `-${each.replaceAll(".", "-")}-`);
  return message.replace(/\w+(?:[.-]\w+)*/g, (word, at: number) => {
    const parts = `-${word.replaceAll(/[._]/g, "-")}-`;
    if (own.some((each) => parts.includes(each))) return "*";
    const before = message.slice(Math.max(at - 200, 0), at);
    return !/\d/.test(word) || term.test(word) || beforeCause.test(before) ? word : "*";
  });
}

/** The command that shows more about an instance. */
export function nextCommand(kind: string, key: string, reason: string): string {
  const { namespace, name } = parseInstanceKey(key);
  const place = namespace === "" ? "" : ` -n ${namespace}`;
  if (reason === "RenderFailed") return `slipway kinds render ${kind} ${key} --live`;
  if (reason === "NotOwned") return `kubectl get ${kind} ${name}${place} -o yaml | slipway kinds adopt - --dry-run`;
  return `slipway explain ${kind}/${name}${place}`;
}
