import {
  formatApiVersion,
  formatJson,
  type GroupVersionKind,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  type ObjectMeta,
  objectAt,
  objectsAt,
  parseJson,
  textAt,
  textMapAt,
  textsAt,
} from "@slipway/objects";
import { applicationGroup, applicationLabels, managedFieldsAnnotation } from "../derived-names.ts";
import { storedManagers } from "../managed-fields.ts";
import type { WritableViews } from "./view-store.ts";
import { viewedMetadata, withoutKeys } from "./views.ts";

export const securityGroup: GroupVersionKind = {
  group: "sdn.cozystack.io",
  version: "v1alpha1",
  kind: "SecurityGroup",
};

const policyKind: GroupVersionKind = { group: "cilium.io", version: "v2", kind: "CiliumNetworkPolicy" };
const marker = "sdn.cozystack.io/securitygroup";
/** Holds the members as JSON: a policy has no place for them. */
const attachmentsAnnotation = "sdn.cozystack.io/attachments";
/** An external controller puts this label on member pods, and keeps this finalizer on the policy while they have it. */
export const membershipPrefix = "securitygroup.sdn.cozystack.io/";
const membershipFinalizer = "sdn.cozystack.io/securitygroup-membership";

/** Tenant firewalls. Each is backed by a Cilium policy that tenants cannot read or write directly. */
export const securityGroups: WritableViews = {
  resource: { group: securityGroup.group, resource: "securitygroups" },
  namespaced: true,
  viewed: { kind: policyKind, labelSelector: `${marker}=true` },
  marker,
  show: (policy) => (policy.metadata.labels?.[marker] === "true" ? showGroup(policy) : undefined),
  store: storeGroup,
};

/**
 * Cilium rejects a policy without rules, so a group that only has members gets an empty one. That rule allows nothing, and
 * without the default denial it denies nothing either.
 */
function withPlaceholder(spec: JsonObject): JsonObject {
  if (["ingress", "ingressDeny", "egress", "egressDeny"].some((list) => objectsAt(spec, list).length > 0)) return spec;
  return { ...spec, ingress: [{}], enableDefaultDeny: { ...objectAt(spec, "enableDefaultDeny"), ingress: false } };
}

function withoutPlaceholder(spec: JsonObject): JsonObject {
  const { ingress, enableDefaultDeny: _, ...rest } = spec;
  const { ingress: deniesIngress, ...others } = objectAt(spec, "enableDefaultDeny");
  if (deniesIngress !== false || !jsonEquals(ingress, [{}])) return spec;
  return Object.keys(others).length === 0 ? rest : { ...rest, enableDefaultDeny: others };
}

function showGroup(policy: KubernetesObject): KubernetesObject {
  const spec = withoutPlaceholder(objectAt(policy, "spec"));
  const { ownerReferences, finalizers } = policy.metadata;
  const attachments = shownAttachments(policy.metadata.annotations?.[attachmentsAnnotation]);
  return {
    kind: securityGroup.kind,
    apiVersion: formatApiVersion(securityGroup.group, securityGroup.version),
    metadata: {
      ...viewedMetadata(policy, [marker, attachmentsAnnotation]),
      ...(ownerReferences === undefined ? {} : { ownerReferences }),
      ...(finalizers === undefined ? {} : { finalizers }),
    },
    spec: {
      ...listed("attachments", attachments),
      ...listed("ingress", objectsAt(spec, "ingress").map(showRule("from"))),
      ...listed("egress", objectsAt(spec, "egress").map(showRule("to"))),
    },
  };
}

/** Others may have changed the text. */
function shownAttachments(text: string | undefined): readonly JsonObject[] {
  if (text === undefined) return [];
  try {
    const attachments = parseJson(text);
    return isJsonArray(attachments) ? attachments.filter(isJsonObject) : [];
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return [];
  }
}

const listed = (name: string, list: readonly JsonValue[]): JsonObject => (list.length === 0 ? {} : { [name]: list });

/** The prefix of a rule's field names, in both policies and groups. */
type Direction = "from" | "to";

const showRule =
  (direction: Direction) =>
  (rule: JsonObject): JsonObject => {
    const peers = objectsAt(rule, `${direction}Endpoints`).map((selector) => textMapAt(selector, "matchLabels"));
    return {
      ...listed(`${direction}App`, peers.flatMap(shownApplication)),
      ...listed(`${direction}SG`, peers.flatMap(shownGroup)),
      ...copied(rule, direction),
    };
  };

type Labels = Readonly<Record<string, string>>;

function shownApplication(labels: Labels): JsonObject[] {
  const {
    [applicationLabels.group]: apiGroup,
    [applicationLabels.kind]: kind,
    [applicationLabels.name]: name,
  } = labels;
  return apiGroup === undefined || kind === undefined || name === undefined ? [] : [{ apiGroup, kind, name }];
}

function shownGroup(labels: Labels): string[] {
  const [key = "", ...others] = Object.keys(labels);
  return others.length === 0 && key.startsWith(membershipPrefix) ? [key.slice(membershipPrefix.length)] : [];
}

/** Copies the rule fields that have the same form in policies and groups. */
function copied(rule: JsonObject, direction: Direction): JsonObject {
  const ports = objectsAt(rule, "toPorts").map((each) => listed("ports", objectsAt(each, "ports").map(inCapitals)));
  return {
    ...listed(`${direction}CIDR`, textsAt(rule, `${direction}CIDR`)),
    ...(direction === "to" ? listed("toFQDNs", objectsAt(rule, "toFQDNs")) : {}),
    ...listed("toPorts", ports),
  };
}

function inCapitals(port: JsonObject): JsonObject {
  const protocol = textAt(port, "protocol").toUpperCase();
  return protocol === "" ? port : { ...port, protocol };
}

/** Preserves the policy's other fields and its unchanged rules, which others may have extended. */
function storeGroup(sent: KubernetesObject, live?: KubernetesObject): KubernetesObject {
  const { name = "" } = sent.metadata;
  const stored = withoutPlaceholder(objectAt(live, "spec"));
  const rules = (list: "ingress" | "egress", direction: Direction): readonly JsonObject[] => {
    const [present, wanted] = [objectsAt(stored, list), objectsAt(sent, "spec", list).map(storedRule(direction))];
    const isTheSame = jsonEquals(present.map(showRule(direction)), wanted.map(showRule(direction)));
    return isTheSame ? present : wanted;
  };
  const { egress: _, ...spec } = stored;
  return {
    apiVersion: formatApiVersion(policyKind.group, policyKind.version),
    kind: policyKind.kind,
    metadata: storedMetadata(sent, live?.metadata),
    spec: withPlaceholder({
      ...spec,
      endpointSelector: { matchLabels: { [membershipPrefix + name]: "" } },
      ingress: rules("ingress", "from"), // also when it is empty, as Cozystack writes it
      ...listed("egress", rules("egress", "to")),
    }),
  };
}

function storedMetadata(sent: KubernetesObject, live: ObjectMeta = {}): ObjectMeta {
  const { name, namespace, labels, ownerReferences, finalizers = [] } = sent.metadata;
  const { uid, resourceVersion } = live;
  const attachments = objectsAt(sent, "spec", "attachments").map(storedReference);
  const annotations = {
    ...withoutKeys(sent.metadata.annotations, [attachmentsAnnotation, managedFieldsAnnotation]),
    ...(attachments.length === 0 ? {} : { [attachmentsAnnotation]: formatJson(attachments) }),
    ...storedManagers(sent.metadata),
  };
  const held = live.finalizers?.includes(membershipFinalizer) === true ? [membershipFinalizer] : [];
  const allFinalizers = [...new Set([...finalizers, ...held])];
  return {
    ...(uid === undefined ? {} : { uid, resourceVersion }),
    name,
    namespace,
    labels: { ...labels, [marker]: "true" },
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ...(ownerReferences === undefined ? {} : { ownerReferences }),
    ...(allFinalizers.length === 0 ? {} : { finalizers: allFinalizers }),
  };
}

function storedReference(reference: JsonObject): JsonObject {
  const { apiGroup, kind, name } = reference;
  return { apiGroup: apiGroup || applicationGroup, kind, name };
}

const storedRule =
  (direction: Direction) =>
  (rule: JsonObject): JsonObject => {
    const applications = objectsAt(rule, `${direction}App`).map((reference) => ({
      [applicationLabels.group]: textAt(reference, "apiGroup") || applicationGroup,
      [applicationLabels.kind]: textAt(reference, "kind"),
      [applicationLabels.name]: textAt(reference, "name"),
    }));
    const groups = textsAt(rule, `${direction}SG`).map((name) => ({ [membershipPrefix + name]: "" }));
    return {
      ...copied(rule, direction),
      ...listed(
        `${direction}Endpoints`,
        [...applications, ...groups].map((matchLabels) => ({ matchLabels })),
      ),
    };
  };
