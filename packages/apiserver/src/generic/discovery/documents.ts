import type { JsonObject } from "@slipway/objects";
import { formatJson, parseJson } from "@slipway/objects";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import { encodeOpenApiV2 } from "../go/protobuf/openapi-v2.ts";
import { encodeOpenApiV3 } from "../go/protobuf/openapi-v3.ts";
import type { ServedKind } from "../kinds/kind.ts";
import type { ApiRequest, ApiResponse } from "../request/request.ts";
import { jsonResponse } from "../serializer/answer.ts";
import { acceptedType, negotiateDocument, parseAccept } from "../serializer/negotiate.ts";
import { aggregatedDiscovery, apiGroup, apiGroupList, apiResourceList, type GroupVersion } from "./discovery.ts";
import { discoveryEndpoints, endpointDocument } from "./openapi-endpoints.ts";
import { openApiV2Document } from "./openapi-v2.ts";
import { type OpenApiInfo, openApiV3Document, openApiV3Index } from "./openapi-v3.ts";
import { type Document, serveDocument } from "./serve-document.ts";

const aggregatedType = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

const protobufEncoders = { v2: encodeOpenApiV2, v3: encodeOpenApiV3 } as const;
type OpenApiVersion = keyof typeof protobufEncoders;

/** The content type to respond with, if any is acceptable. Protobuf has two spellings; the response uses the newer. */
function openApiType({ headers }: ApiRequest, version: OpenApiVersion): string | undefined {
  const protobuf = (separator: string): string =>
    `application/com.github.proto-openapi.spec.${version}${separator}v1.0+protobuf`;
  return acceptedType(headers.accept, {
    "application/json": "application/json",
    [protobuf("@")]: protobuf("."),
    [protobuf(".")]: protobuf("."),
  });
}

/**
 * Everything that describes what is served: discovery and OpenAPI. Built on first use and kept until the
 * kinds change.
 */
export class Documents {
  readonly #kinds: () => readonly ServedKind[];
  /** Published even while they have no kinds. */
  readonly #permanent: readonly GroupVersion[];
  readonly #info: OpenApiInfo;
  readonly #now: () => Date;
  /** Keyed by the kinds that the documents describe, so that both are released when the kinds change. */
  readonly #kept = new WeakMap<readonly ServedKind[], Map<string, Promise<Document>>>();
  readonly #protobuf = new WeakMap<Document, Uint8Array>();

  constructor(
    served: () => readonly ServedKind[],
    info: OpenApiInfo,
    now: () => Date,
    permanent: readonly GroupVersion[] = [],
  ) {
    this.#permanent = permanent;
    this.#kinds = served;
    this.#info = info;
    this.#now = now;
  }

  /** The answer for a discovery path, `undefined` when nothing is served there. */
  async discovery(request: ApiRequest, path: string, query: URLSearchParams): Promise<ApiResponse | undefined> {
    const parts = path.split("/").filter((part) => part !== "");
    if (parts[0] === "api" && parts.length <= 2) return this.#legacy(parts[1], request, query);
    if (parts[0] !== "apis" || parts.length > 3) return undefined;
    const [, group, version] = parts;
    if (group === undefined) return this.#root(request, query, false);
    const served = this.#groupVersions().filter((resource) => resource.group === group);
    if (served.length === 0) return undefined;
    if (version === undefined) return plain(apiGroup(group, served), request, query);
    if (!served.some((resource) => resource.version === version)) return undefined;
    return plain(await apiResourceList({ group, version }, this.#kinds()), request, query);
  }

  /** The answer for `/openapi/v2` and what is below `/openapi/v3`; `undefined` for any other path. */
  async openApi(request: ApiRequest, path: string, query: URLSearchParams): Promise<ApiResponse | undefined> {
    if (path === "/openapi/v2") return this.#openApiV2(request);
    if (path !== "/openapi/v3" && !path.startsWith("/openapi/v3/")) return undefined;
    const rest = path.replace(/^\/openapi\/v3\/?/, "").replace(/\/$/, "");
    if (rest === "") return this.#openApiIndex(request);
    const build = this.#openApiBuilders().get(rest);
    if (build === undefined) return { status: 404, headers: {} };
    const type = openApiType(request, "v3");
    if (type === undefined) return { status: 406, headers: { vary: "Accept" } };
    const document = this.#encoded(await this.#keep(`openapi ${rest}`, build), type, "v3");
    const headers = { vary: "Accept", "content-type": type };
    const asked = query.get("hash") ?? "";
    if (asked === "") return serveDocument(document, request, headers);
    if (asked !== document.hash) {
      const location = `/openapi/v3/${rest}?hash=${document.hash}`;
      return { status: 301, headers: { ...headers, etag: `"${document.hash}"`, location } };
    }
    // The URL is content-addressed, so the response can be cached forever.
    const expires = new Date(this.#now());
    expires.setUTCFullYear(expires.getUTCFullYear() + 1);
    return serveDocument(document, request, {
      ...headers,
      "cache-control": "public, immutable",
      expires: expires.toUTCString(),
    });
  }

  /** JSON, and the protobuf that kubectl asks for. */
  async #openApiV2(request: ApiRequest): Promise<ApiResponse> {
    const vary = ["Accept-Encoding", "Accept"];
    const type = openApiType(request, "v2");
    if (type === undefined) return { status: 406, headers: { vary } };
    const document = await this.#keep("openapi v2", () =>
      Promise.all(this.#groupVersions().map((groupVersion) => this.#buildOpenApi(groupVersion))).then(
        openApiV2Document,
      ),
    );
    return serveDocument(this.#encoded(document, type, "v2"), request, { vary, "content-type": type });
  }

  #encoded(document: Document, type: string, version: OpenApiVersion): Document {
    if (type === "application/json") return document;
    const body = this.#protobuf.get(document) ?? protobufEncoders[version](parseJson(document.text) as JsonObject);
    this.#protobuf.set(document, body);
    return { ...document, body };
  }

  /** The paths of all discovery and OpenAPI endpoints. */
  paths(): string[] {
    return [...this.#openApiBuilders().keys(), "openapi/v2", "openapi/v3", "openapi/v3/"].map((path) => `/${path}`);
  }

  #groupVersions(): readonly GroupVersion[] {
    const seen = new Map<string, GroupVersion>();
    for (const { group, version } of [...this.#kinds(), ...this.#permanent])
      seen.set(openApiKey({ group, version }), { group, version });
    return [...seen.values()];
  }

  /** The index is always JSON, regardless of `Accept`. */
  async #openApiIndex(request: ApiRequest): Promise<ApiResponse> {
    const documents = await Promise.all(
      Array.from(this.#openApiBuilders(), async ([path, build]) => ({
        path,
        hash: (await this.#keep(`openapi ${path}`, build)).hash,
      })),
    );
    const index = await this.#keep("openapi v3", () => openApiV3Index(documents));
    return serveDocument(index, request, { "content-type": "application/json" });
  }

  /** How to build each OpenAPI v3 document, by its path below `/openapi/v3/`. */
  #openApiBuilders(): ReadonlyMap<string, () => JsonObject | Promise<JsonObject>> {
    const builders = new Map<string, () => JsonObject | Promise<JsonObject>>();
    // kube-apiserver does not describe the discovery endpoint of a group that only has custom resources.
    const groups = new Set(this.#kinds().flatMap(({ group, dialect }) => (dialect.hasOwnRoutes ? group : [])));
    for (const endpoint of discoveryEndpoints(groups))
      builders.set(endpoint.path, () => endpointDocument(endpoint, this.#info));
    for (const each of this.#groupVersions()) builders.set(openApiKey(each), () => this.#buildOpenApi(each));
    return builders;
  }

  async #buildOpenApi(groupVersion: GroupVersion): Promise<JsonObject> {
    const kinds = this.#kinds();
    return openApiV3Document(groupVersion, kinds, this.#info, await loadDescriptions());
  }

  async #root(request: ApiRequest, query: URLSearchParams, core: boolean): Promise<ApiResponse> {
    const resources = this.#kinds().filter(({ group }) => (group === "") === core);
    const versions = this.#groupVersions().filter(({ group }) => (group === "") === core);
    for (const { type, parameters } of parseAccept(request.headers.accept)) {
      const as = parameters.get("as");
      const isJson = ["application/json", "application/*", "*/*"].includes(type);
      if (as === undefined && (isJson || type === "application/yaml")) break;
      const aggregated = isJson && as === "APIGroupDiscoveryList" && parameters.get("v") === "v2";
      if (!aggregated || parameters.get("g") !== "apidiscovery.k8s.io") continue;
      const { text, hash } = await this.#keep(`discovery ${core}`, () => aggregatedDiscovery(resources, versions));
      const headers = { etag: `"${hash}"`, vary: "Accept", "cache-control": "public" };
      if (request.headers["if-none-match"] === headers.etag) return { status: 304, headers };
      return { status: 200, headers: { ...headers, "content-type": aggregatedType }, body: text };
    }
    return plain(core ? apiVersions(request) : apiGroupList(versions), request, query);
  }

  async #legacy(
    version: string | undefined,
    request: ApiRequest,
    query: URLSearchParams,
  ): Promise<ApiResponse | undefined> {
    const core = this.#kinds().filter(({ group }) => group === "");
    if (core.length === 0) return undefined;
    if (version === undefined) return this.#root(request, query, true);
    if (!core.some((resource) => resource.version === version)) return undefined;
    const { apiVersion: _, ...list } = await apiResourceList({ group: "", version }, core);
    return plain(list, request, query); // as Kubernetes 1.1 had it, for clients of that time
  }

  #keep(name: string, build: () => JsonObject | Promise<JsonObject>): Promise<Document> {
    const documents = this.#kept.get(this.#kinds()) ?? new Map<string, Promise<Document>>();
    this.#kept.set(this.#kinds(), documents);
    const kept = documents.get(name);
    if (kept !== undefined) return kept;
    const made = Promise.resolve(build()).then((value) => hashed(`${formatJson(value)}\n`, this.#now()));
    documents.set(name, made);
    return made;
  }
}

function openApiKey({ group, version }: GroupVersion): string {
  return group === "" ? `api/${version}` : `apis/${group}/${version}`;
}

async function hashed(text: string, builtAt: Date): Promise<Document> {
  const digest = await crypto.subtle.digest("SHA-512", new TextEncoder().encode(text));
  const hash = Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, "0"))
    .join("")
    .toUpperCase();
  return { text, hash, builtAt };
}

function plain(value: JsonObject, request: ApiRequest, query: URLSearchParams): ApiResponse {
  return jsonResponse(
    200,
    value,
    negotiateDocument(request.headers, query, { hasProtobuf: value.kind === "APIResourceList" }),
  );
}

/** `GET /api`: the core group has one version. */
function apiVersions(request: ApiRequest): JsonObject {
  const address = request.headers.host ?? "";
  return {
    kind: "APIVersions",
    versions: ["v1"],
    serverAddressByClientCIDRs: [{ clientCIDR: "0.0.0.0/0", serverAddress: address }],
  };
}
