/** A path that can never match makes a set fail with the right one. A kind would set the field back instead, so it has to check. */
import { GIVE_UP } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";

const value = String.raw`(?:"(?:\\.|[^"\\])*"|-?\d+|true|false)`;
const key = String.raw`[^\s=,[\]]+=${value}`;
/** An item as the server names it, or else the bracket that is none. */
const item = new RegExp(String.raw`\[(?:=${value}|${key}(?:,${key})*)\]|(\[[^\]]*\]?)`, "g");

/** A field that is not rendered is no problem, because another spec may render it. */
export function findGiveUpProblem({ metadata }: KubernetesObject): string | undefined {
  const odd = [...(metadata.annotations?.[GIVE_UP]?.matchAll(item) ?? [])].find(([, bracket]) => bracket)?.[0];
  if (odd === undefined) return undefined;
  return (
    `the annotation ${GIVE_UP} has ${odd}, which names no item. Name an item by its keys, as in containers[name="web"] or ` +
    'ports[port=80,protocol="TCP"]. A list without keys, such as .spec.rules, can be given up only as a whole'
  );
}
