import { type JsonObject, type KubernetesObject, objectsAt, textAt, textsAt } from "@slipway/objects";

/**
 * Warns of the rules that Cozystack accepts, and for which Cilium rejects the group's whole policy.
 *
 * @see github.com/cilium/cilium, pkg/policy/api
 */
export function securityGroupWarnings(group: KubernetesObject): readonly string[] {
  return Object.entries({ ingress: "from", egress: "to" }).flatMap(([list, direction]) =>
    objectsAt(group, "spec", list).flatMap((rule, index) => {
      const at = `spec.${list}[${index}]`;
      return [...peerWarnings(rule, at, direction), ...domainWarnings(rule, at), ...portWarnings(rule, at)];
    }),
  );
}

function rejection(field: string, cause: string, remedy: string): string {
  return `${field}: Cilium rejects the whole policy of this group, because ${cause}. ${remedy}`;
}

function peerWarnings(rule: JsonObject, at: string, direction: string): readonly string[] {
  const isSet = (field: string): boolean => objectsAt(rule, field).length + textsAt(rule, field).length > 0;
  // Applications and groups are one sort, since both become selectors of endpoints.
  const sorts = [["App", "SG"], ["CIDR"], ["FQDNs"]]
    .map((endings) => endings.map((ending) => direction + ending).filter(isSet))
    .flatMap((fields) => fields.join("/") || []);
  if (sorts.length < 2) return [];
  return [rejection(at, `the rule combines ${sorts.join(" and ")}`, "Write one rule for each, with the same toPorts.")];
}

function domainWarnings(rule: JsonObject, at: string): readonly string[] {
  return objectsAt(rule, "toFQDNs").flatMap(({ matchName, matchPattern }, index) =>
    matchName && matchPattern
      ? rejection(`${at}.toFQDNs[${index}]`, "the entry has matchName and matchPattern", "Write one entry for each.")
      : [],
  );
}

function portWarnings(rule: JsonObject, at: string): readonly string[] {
  const remedy = "Name a port, or leave out toPorts to allow all ports of all protocols.";
  return objectsAt(rule, "toPorts").flatMap((ports, of) =>
    objectsAt(ports, "ports").flatMap((entry, index) =>
      textAt(entry, "port") === ""
        ? rejection(`${at}.toPorts[${of}].ports[${index}]`, "the entry has no port", remedy)
        : [],
    ),
  );
}
