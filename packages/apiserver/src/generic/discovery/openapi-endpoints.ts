import type { JsonObject } from "@slipway/objects";
import { schemaRef } from "./meta-schemas.ts";
import type { OpenApiInfo } from "./openapi-v3.ts";

/** An endpoint that describes the server instead of serving a resource. Client generators read its OpenAPI document. */
export interface Endpoint {
  readonly path: string;
  readonly tag: string;
  readonly operationId: string;
  readonly description: string;
  /** The schema of the response, followed by those it refers to. */
  readonly types: readonly [TypeName, ...TypeName[]];
}

type TypeName =
  | "Info"
  | "APIVersions"
  | "APIGroupList"
  | "APIGroup"
  | "GroupVersionForDiscovery"
  | "ServerAddressByClientCIDR";

const groupTypes = ["APIGroup", "GroupVersionForDiscovery", "ServerAddressByClientCIDR"] as const;

export function discoveryEndpoints(groups: Iterable<string>): Endpoint[] {
  return [
    {
      path: "version",
      tag: "version",
      operationId: "getCodeVersion",
      description: "get the version information for this server",
      types: ["Info"],
    },
    {
      path: "apis",
      tag: "apis",
      operationId: "getAPIVersions",
      description: "get available API versions",
      types: ["APIGroupList", ...groupTypes],
    },
    ...Array.from(groups, groupEndpoint),
  ];
}

function groupEndpoint(group: string): Endpoint {
  if (group === "") {
    return {
      path: "api",
      tag: "core",
      operationId: "getCoreAPIVersions",
      description: "get available API versions",
      types: ["APIVersions", "ServerAddressByClientCIDR"],
    };
  }
  const tag = group.replace(/\.k8s\.io$/, "").replace(/[.-]+(.)/g, (_match, letter: string) => letter.toUpperCase());
  const operationId = `get${tag.charAt(0).toUpperCase()}${tag.slice(1)}APIGroup`;
  return { path: `apis/${group}`, tag, operationId, description: "get information of a group", types: groupTypes };
}

export function endpointDocument(
  { path, tag, operationId, description, types }: Endpoint,
  info: OpenApiInfo,
): JsonObject {
  const body = { schema: schemaRef(schemaName(types[0])) };
  const content = { "application/json": body, ...(path === "version" ? {} : { "application/yaml": body }) };
  const get = { tags: [tag], description, operationId, responses: { 200: { description: "OK", content } } };
  return {
    openapi: "3.0.0",
    info: { ...info },
    paths: { [`/${path}/`]: { get } },
    components: { schemas: Object.fromEntries(types.map((type) => [schemaName(type), schemas[type]])) },
  };
}

function schemaName(type: TypeName): string {
  return `io.k8s.apimachinery.pkg.${type === "Info" ? "version" : "apis.meta.v1"}.${type}`;
}

const text = { type: "string", default: "" };
const optionalText = { type: "string" };
const reference = (type: TypeName): JsonObject => ({ default: {}, allOf: [schemaRef(schemaName(type))] });
const listOf = (items: JsonObject): JsonObject => ({ type: "array", items, "x-kubernetes-list-type": "atomic" });

function struct(required: JsonObject, optional: JsonObject = {}): JsonObject {
  return { type: "object", required: Object.keys(required), properties: { ...required, ...optional } };
}

function kindSchema(kind: TypeName, required: JsonObject, optional: JsonObject = {}): JsonObject {
  return {
    ...struct(required, { ...optional, apiVersion: optionalText, kind: optionalText }),
    "x-kubernetes-group-version-kind": [{ group: "", kind, version: "v1" }],
  };
}

const serverAddressByClientCIDRs = listOf(reference("ServerAddressByClientCIDR"));
const buildFields = [
  "major",
  "minor",
  "gitVersion",
  "gitCommit",
  "gitTreeState",
  "buildDate",
  "goVersion",
  "compiler",
  "platform",
];
const compatibilityFields = ["emulationMajor", "emulationMinor", "minCompatibilityMajor", "minCompatibilityMinor"];

const schemas: Readonly<Record<TypeName, JsonObject>> = {
  Info: struct(
    Object.fromEntries(buildFields.map((name) => [name, text])),
    Object.fromEntries(compatibilityFields.map((name) => [name, optionalText])),
  ),
  APIVersions: kindSchema("APIVersions", { versions: listOf(text), serverAddressByClientCIDRs }),
  APIGroupList: kindSchema("APIGroupList", { groups: listOf(reference("APIGroup")) }),
  APIGroup: kindSchema(
    "APIGroup",
    { name: text, versions: listOf(reference("GroupVersionForDiscovery")) },
    { preferredVersion: reference("GroupVersionForDiscovery"), serverAddressByClientCIDRs },
  ),
  GroupVersionForDiscovery: struct({ groupVersion: text, version: text }),
  ServerAddressByClientCIDR: struct({ clientCIDR: text, serverAddress: text }),
};
