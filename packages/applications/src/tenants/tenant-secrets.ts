import type { Lifecycle } from "@slipway/apiserver/generic";
import {
  type GroupVersionKind,
  getMember,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  type ObjectMeta,
} from "@slipway/objects";
import { storedManagers } from "../managed-fields.ts";
import { apiVersion, group } from "./names.ts";
import { checkTypes } from "./typed-body.ts";
import type { WritableViews } from "./view-store.ts";
import { viewedMetadata } from "./views.ts";

const secretKind: GroupVersionKind = { group: "", version: "v1", kind: "Secret" };
const marker = "internal.cozystack.io/tenantresource";
/** Labels with this prefix belong to the platform and are kept if a client omits them. */
const platformPrefix = "internal.cozystack.io/";

/** The Secrets that a platform shows its tenants: passwords of their databases, and those that they make themselves. */
export const tenantSecrets: WritableViews = {
  resource: { group, resource: "tenantsecrets" },
  namespaced: true,
  viewed: { kind: secretKind, labelSelector: `${marker}=true` },
  marker,
  show: (secret) => (secret.metadata.labels?.[marker] === "true" ? showSecret(secret) : undefined),
  store(sent, live) {
    if (live !== undefined) {
      const { stringData: _, ...kept } = live;
      const { type = live.type } = sent;
      const metadata = sentMetadata(sent, live.metadata);
      return { ...kept, metadata, type, ...sentData(sent, dataOf(live, "data") ?? {}) };
    }
    const { name, generateName, namespace } = sent.metadata;
    const identity = { ...(name === undefined ? { generateName } : { name }), namespace };
    const { type } = sent;
    return {
      apiVersion: "v1",
      kind: "Secret",
      metadata: sentMetadata(sent, identity),
      ...(type === undefined ? {} : { type }),
      ...sentData(sent, {}),
    };
  },
};

/** `stringData` duplicates `data`, still in base64, because Cozystack clients read it there. */
function showSecret(secret: KubernetesObject): KubernetesObject {
  const data = dataOf(secret, "data");
  const { type } = secret;
  return {
    kind: "TenantSecret",
    apiVersion,
    metadata: viewedMetadata(secret, [marker]),
    ...(type === undefined ? {} : { type }),
    ...(data === undefined || Object.keys(data).length === 0 ? {} : { data, stringData: data }),
  };
}

function dataOf(object: KubernetesObject, name: "data" | "stringData"): JsonObject | undefined {
  const data = getMember(object, name);
  return isJsonObject(data) ? data : undefined;
}

/**
 * Returns the data to store. `stringData` overrides `data` unless it merely echoes the value that was shown. If neither
 * is sent, the data is unchanged.
 */
function sentData(sent: KubernetesObject, live: JsonObject): JsonObject {
  const data = dataOf(sent, "data");
  const texts = Object.entries(dataOf(sent, "stringData") ?? {});
  if (data === undefined && texts.length === 0) return { data: live };
  const isRepeated = ([key, text]: readonly [string, unknown]): boolean => text === getMember(live, key);
  const repeated = Object.fromEntries(texts.filter(isRepeated));
  const stringData = Object.fromEntries(texts.filter((entry) => !isRepeated(entry)));
  return { data: data ?? repeated, ...(Object.keys(stringData).length === 0 ? {} : { stringData }) };
}

function sentMetadata({ metadata }: KubernetesObject, live: ObjectMeta): ObjectMeta {
  const platforms = Object.entries(live.labels ?? {}).filter(([key]) => key.startsWith(platformPrefix));
  const labels = { ...Object.fromEntries(platforms), ...metadata.labels, [marker]: "true" };
  return { ...live, labels, annotations: { ...metadata.annotations, ...storedManagers(metadata) } };
}

export const secretSchema: JsonObject = {
  description: "TenantSecret is a Secret that a tenant may see.",
  type: "object",
  properties: {
    type: { description: "The type of the Secret.", type: "string" },
    data: { type: "object", additionalProperties: { type: "string", format: "byte" } },
    stringData: {
      description: "Plain-text values to store; they override data. On reads it repeats data, in base64.",
      type: "object",
      additionalProperties: { type: "string" },
    },
  },
};

/** Names, sizes and types are validated on the backing Secret. */
export const tenantSecretLifecycle: Lifecycle = {
  unconditionalUpdate: true,
  begin: (_caller, sent) => checkTypes(sent, { schema: secretSchema }),
  change: (_caller, next) => checkTypes(next, { schema: secretSchema }),
  end: () => undefined,
  isOver: () => false,
};
