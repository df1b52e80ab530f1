import type { Lifecycle, ServerHost } from "@slipway/apiserver/generic";
import {
  type FieldError,
  invalid,
  type JsonObject,
  type KubernetesObject,
  labelValue,
  objectsAt,
  portName,
  qualifiedName,
  textAt,
  textsAt,
} from "@slipway/objects";
import { parseAddress, parseNetwork } from "@slipway/objects/go";
import { maxLabelLength, withName } from "../generated-names.ts";
import { securityGroupSchema, securityGroupTypes } from "./security-group-schema.ts";
import { securityGroupWarnings } from "./security-group-warnings.ts";
import { membershipPrefix, securityGroup } from "./security-groups.ts";
import { checkTypes } from "./typed-body.ts";

/** Cilium entities, which select more than one tenant's pods. */
const entities = [
  "all",
  "cluster",
  "health",
  "host",
  "init",
  "kube-apiserver",
  "remote-node",
  "unmanaged",
  "world",
] as const;

const protocols = ["TCP", "UDP", "SCTP", "ANY"];

/**
 * Validates a group. The objects that it references need not exist.
 *
 * @throws {ApiStatusError} `BadRequest` for a value of the wrong type, or `Invalid` listing all other problems
 */
function check(group: KubernetesObject): void {
  checkTypes(group, { schema: securityGroupSchema, definitions: securityGroupTypes });
  const { name = "" } = group.metadata;
  const errors = [
    ...qualifiedName(membershipPrefix + name).map(wrong("metadata.name", name)),
    ...objectsAt(group, "spec", "attachments").flatMap(referenceErrors("spec.attachments")),
    ...objectsAt(group, "spec", "ingress").flatMap(ruleErrors("spec.ingress", "from")),
    ...objectsAt(group, "spec", "egress").flatMap(ruleErrors("spec.egress", "to")),
  ];
  if (errors.length > 0) throw invalid(securityGroup, name, errors);
}

const wrong =
  (field: string, value: string) =>
  (detail: string): FieldError => ({ type: "FieldValueInvalid", field, value, detail });
const missing = (field: string, detail: string): FieldError => ({ type: "FieldValueRequired", field, detail });

const ruleErrors =
  (list: string, direction: "from" | "to") =>
  (rule: JsonObject, index: number): FieldError[] => {
    const at = `${list}[${index}]`;
    return [
      ...objectsAt(rule, `${direction}App`).flatMap(referenceErrors(`${at}.${direction}App`)),
      ...textsAt(rule, `${direction}SG`).flatMap(peerErrors(`${at}.${direction}SG`)),
      ...textsAt(rule, `${direction}CIDR`).flatMap(networkErrors(`${at}.${direction}CIDR`)),
      ...objectsAt(rule, "toFQDNs").flatMap(domainErrors(`${at}.toFQDNs`)),
      ...objectsAt(rule, "toPorts").flatMap((ports, of) =>
        objectsAt(ports, "ports").flatMap(portErrors(`${at}.toPorts[${of}].ports`)),
      ),
    ];
  };

const referenceErrors =
  (list: string) =>
  (reference: JsonObject, index: number): FieldError[] => {
    const at = `${list}[${index}]`;
    const [kind, name] = [textAt(reference, "kind"), textAt(reference, "name")];
    return [
      ...(kind === "" ? [missing(`${at}.kind`, "must reference an application kind")] : []),
      ...(name === "" ? [missing(`${at}.name`, "must reference an application name")] : []),
      ...["apiGroup", "kind", "name"].flatMap((field) => {
        const value = textAt(reference, field);
        return labelValue(value).map(wrong(`${at}.${field}`, value));
      }),
      ...entityErrors(`${at}.name`, name),
    ];
  };

const peerErrors =
  (list: string) =>
  (name: string, index: number): FieldError[] => {
    const at = `${list}[${index}]`;
    if (name === "") return [missing(at, "must name a SecurityGroup")];
    return [...qualifiedName(membershipPrefix + name).map(wrong(at, name)), ...entityErrors(at, name)];
  };

function entityErrors(at: string, name: string): FieldError[] {
  const isEntity = entities.some((entity) => entity === name.toLowerCase());
  return isEntity ? [wrong(at, name)("must not name a reserved Cilium entity")] : [];
}

const networkErrors =
  (list: string) =>
  (text: string, index: number): FieldError[] => {
    const isRight = parseNetwork(text) !== undefined || parseAddress(text) !== undefined;
    return isRight ? [] : [wrong(`${list}[${index}]`, text)("must be a valid CIDR or IP address")];
  };

const domainErrors =
  (list: string) =>
  (domain: JsonObject, index: number): FieldError[] => {
    const isSet = textAt(domain, "matchName") !== "" || textAt(domain, "matchPattern") !== "";
    return isSet ? [] : [missing(`${list}[${index}]`, "must set matchName or matchPattern")];
  };

const portErrors =
  (list: string) =>
  (of: JsonObject, index: number): FieldError[] => {
    const [port, protocol] = [textAt(of, "port"), textAt(of, "protocol")];
    const at = `${list}[${index}]`;
    return [
      ...(port === "" ? [] : portProblems(port).map(wrong(`${at}.port`, port))),
      ...(protocol === "" || protocols.includes(protocol.toUpperCase())
        ? []
        : [
            {
              type: "FieldValueNotSupported",
              field: `${at}.protocol`,
              value: protocol,
              detail: `supported values: ${protocols.map((each) => `"${each}"`).join(", ")}`,
            } as const,
          ]),
    ];
  };

function portProblems(port: string): readonly string[] {
  if (!/^[+-]?\d+$/.test(port)) return portName(port);
  const isRight = Number(port) >= 1 && Number(port) <= 65_535;
  return isRight ? [] : ["port number must be between 1 and 65535"];
}

/** Validates only the group's own fields. The backing cluster validates the resulting policy. */
export function securityGroupLifecycle({ nameSuffix }: Pick<ServerHost, "nameSuffix">): Lifecycle {
  return {
    unconditionalUpdate: true,
    begin(caller, sent) {
      const group = withName(sent, maxLabelLength, nameSuffix);
      check(group);
      for (const warning of securityGroupWarnings(group)) caller.warn(warning);
      return group;
    },
    change(caller, next) {
      check(next);
      for (const warning of securityGroupWarnings(next)) caller.warn(warning);
      return next;
    },
    end: () => undefined,
    isOver: () => false,
  };
}
