/** What to do about a child that the API server refuses. It gives these causes only as text, so they decide nothing but the advice. */

import { isJsonArray, isJsonObject, type JsonValue, type KubernetesObject, textAt } from "@slipway/objects";
import { instanceLabel, listSome } from "../../definition/names.ts";

/**
 * Rewords the refusal of a role or a binding, which lists every right that the kind would pass on. Copying those of a bound role into
 * the kind's rules would grant them in the whole cluster, whereas `bind` allows only that role.
 */
export function withNarrowestRight(fact: string, child: KubernetesObject): string {
  const [, rights] = fact.split("permissions not currently held:");
  if (rights === undefined) return fact;
  const rule = (kind: string, verb: string, more = ""): string =>
    `{ apiGroups: ["rbac.authorization.k8s.io"], resources: ["${kind.toLowerCase()}s"], verbs: ["${verb}"]${more} }`;
  const [kind, name] = [textAt(child, "roleRef", "kind"), textAt(child, "roleRef", "name")];
  if (kind === "") {
    const lacking = listSome(rights.match(/\{[^{}]*\}/g) ?? [rights.trim()], ", ", 4);
    return (
      `it grants rights that the kind lacks: ${lacking}. The kind's author can add them to its rules, ` +
      `or else ${rule(child.kind, "escalate")}, which lets it grant any right`
    );
  }
  // No list of names suits a Role that each instance has under its own name.
  const isOwn =
    kind === "Role" && child.metadata.ownerReferences?.some((owner) => `-${name}-`.includes(`-${owner.name}-`));
  const names = isOwn ? "" : `, resourceNames: [${JSON.stringify(name)}]`;
  return `the kind may not bind the ${kind} ${name}. The kind's author can add ${rule(kind, "bind", names)} to its rules`;
}

/** The sentence that tells a tenant what to do about a refusal. It is empty if the server's words are all that is known. */
export function adviseTenant(message: string, instance: KubernetesObject): string {
  if (message.includes("exceeded quota: ")) return "Ask for less, or have the namespace's quota raised";
  const [, value] = /(?:Invalid|Unsupported) value: ("(?:[^"\\]|\\.)*"|-?\d+):/.exec(message) ?? [];
  if (value === undefined) return "";
  const fields = listSome(fieldsWith(value, instance.spec, "spec"), " and ", 3);
  if (fields === "") return "Unless that value is made from the spec, the kind's author has to correct it";
  return instance.metadata.labels?.[instanceLabel] === undefined
    ? `Check ${fields} of the ${instance.kind}, which has that value`
    : `The ${instance.kind} gets that value as ${fields} from its parent, so check the spec of the outermost instance`;
}

/** The paths of the fields whose value is written as `json`. */
function fieldsWith(json: string, value: JsonValue | undefined, path: string): readonly string[] {
  if (isJsonArray(value)) return value.flatMap((item, index) => fieldsWith(json, item, `${path}[${index}]`));
  if (isJsonObject(value))
    return Object.entries(value).flatMap(([name, each]) => fieldsWith(json, each, `${path}.${name}`));
  return (typeof value === "string" ? JSON.stringify(value) : String(value)) === json ? [path] : [];
}
