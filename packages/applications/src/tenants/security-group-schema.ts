import type { JsonObject } from "@slipway/objects";
import { reference } from "../published.ts";

const prefix = "com.github.cozystack.cozystack.pkg.apis.sdn.v1alpha1";

export const securityGroupName: string = `${prefix}.SecurityGroup`;

const listOf = (type: string, description: string): JsonObject => ({
  description,
  type: "array",
  items: reference(`${prefix}.${type}`),
});
const texts = (description: string): JsonObject => ({
  description,
  type: "array",
  items: { type: "string", default: "" },
});
const object = (description: string, properties: JsonObject, required: readonly string[] = []): JsonObject => ({
  description,
  type: "object",
  ...(required.length === 0 ? {} : { required }),
  properties,
});

export const securityGroupSchema: JsonObject = object(
  "SecurityGroup is a firewall around some applications of a tenant. Its rules only ever allow more.",
  { spec: reference(`${prefix}.SecurityGroupSpec`) },
);

const rule = (direction: "from" | "to", whose: string): JsonObject => ({
  [`${direction}App`]: listOf("ApplicationReference", `Applications that are ${whose}.`),
  [`${direction}SG`]: texts(`Names of groups in the same namespace, whose members are ${whose}.`),
  [`${direction}CIDR`]: texts(`Networks and addresses that are ${whose}.`),
  toPorts: listOf("PortRule", "Ports that the rule is about. Without any it is about all."),
});

/** The types that {@link securityGroupSchema} refers to. */
export const securityGroupTypes: Readonly<Record<string, JsonObject>> = {
  [`${prefix}.SecurityGroupSpec`]: object("Who is in the group, and what may reach them and be reached by them.", {
    attachments: listOf(
      "ApplicationReference",
      "Applications whose pods are members. Without any the rules bind nobody.",
    ),
    ingress: listOf("IngressRule", "What may reach the members, beside what other policies allow."),
    egress: listOf("EgressRule", "What the members may reach, beside what other policies allow."),
  }),
  [`${prefix}.IngressRule`]: object("Some sources, and the ports that they may reach.", rule("from", "let in")),
  [`${prefix}.EgressRule`]: object("Some destinations, and their ports.", {
    ...rule("to", "let out to"),
    toFQDNs: listOf("FQDNSelector", "Names of hosts that are let out to."),
  }),
  [`${prefix}.ApplicationReference`]: object(
    "An application in the same namespace.",
    {
      apiGroup: { description: "apps.cozystack.io unless it is set.", type: "string" },
      kind: { description: "Such as Postgres.", type: "string", default: "" },
      name: { description: "Of the application.", type: "string", default: "" },
    },
    ["kind", "name"],
  ),
  [`${prefix}.FQDNSelector`]: object("Hosts by their names in DNS.", {
    matchName: { description: "The whole name.", type: "string" },
    matchPattern: { description: "A name in which * stands for any part.", type: "string" },
  }),
  [`${prefix}.PortRule`]: object("Some ports.", { ports: listOf("PortProtocol", "Each of them counts.") }),
  [`${prefix}.PortProtocol`]: object("One port.", {
    port: { description: "Its number or name, as text. Cilium rejects an entry without one.", type: "string" },
    protocol: { description: "TCP, UDP, SCTP or ANY, which is meant when it is left out.", type: "string" },
  }),
};
