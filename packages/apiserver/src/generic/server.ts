import {
  ApiStatusError,
  byCodeUnit,
  type JsonObject,
  methodNotAllowed,
  notFound,
  type UserInfo,
  unknownResource,
} from "@slipway/objects";
import type { AdmissionStep } from "./admission/chain.ts";
import { type Authenticator, isKnown, refuseForeignPage, unauthorized } from "./auth/authentication.ts";
import { type Access, type Authorizer, accessOf, accessRefused, decide } from "./auth/authorization.ts";
import { type Impersonation, impersonation } from "./auth/impersonation.ts";
import { Catalog, type Offer } from "./catalog.ts";
import type { GroupVersion } from "./discovery/discovery.ts";
import { Documents } from "./discovery/documents.ts";
import type { Handler } from "./handlers/call.ts";
import { createOne } from "./handlers/create.ts";
import { deleteMany, deleteOne } from "./handlers/delete.ts";
import { getOne } from "./handlers/get.ts";
import { listMany } from "./handlers/list.ts";
import { patchOne } from "./handlers/patch-one.ts";
import { performTask } from "./handlers/perform-task.ts";
import { requestObject } from "./handlers/request-object.ts";
import { updateOne } from "./handlers/update.ts";
import { openWatch } from "./handlers/watch.ts";
import type { ServerHost } from "./host.ts";
import { groupResource, isNamespaceKind, type ServedKind, type Subresource } from "./kinds/kind.ts";
import { formOf, requireVerb, type Target } from "./registry/write-object.ts";
import { type HealthCheck, type HealthEndpoint, healthResponse, singleHealthResponse } from "./request/health.ts";
import { tooManyRequests } from "./request/in-flight.ts";
import type { ServerGauges } from "./request/metrics.ts";
import type { ApiRequest, ApiResponse, RequestHandler } from "./request/request.ts";
import { type RequestInfo, type ResourceRequestInfo, requestInfo, type Verb } from "./request/request-info.ts";
import { type OpenRequests, Operation, type OperationOptions, type RequestScope } from "./request/scope.ts";
import { jsonResponse, statusResponse, toStatus } from "./serializer/answer.ts";
import { BodyMemory, joinChunks, mediaType } from "./serializer/body.ts";
import { checkDocumentRoute, checkRoute, unknownMethod } from "./serializer/installed-routes.ts";
import { warningHeaders } from "./serializer/warnings.ts";

export interface ApiServerOptions {
  readonly host: ServerHost;
  /**
   * Identifies the user. Unauthenticated requests get 401, except for health and version. With `orAnonymous`, they run
   * as the anonymous user instead.
   */
  readonly authenticate: Authenticator;
  /** Called for every request, and for each attribute of an impersonated user. */
  readonly authorize: Authorizer;
  /** Awaited before each request, so that caches include what other servers have written. @default no other server writes */
  readonly catchUp?: (() => Promise<void>) | undefined;
  /** Admission steps to run on every write, in order. @default none */
  readonly admission?: readonly AdmissionStep[] | undefined;
  /** The response to `/version`. kubectl uses `major` and `minor` to check for version skew. */
  readonly version: JsonObject;
  /** Title and version of OpenAPI documents. */
  readonly info: { readonly title: string; readonly version: string };
  /** Published in discovery even while they have no kinds, which keeps their APIServices available. @default none */
  readonly groupVersions?: readonly GroupVersion[] | undefined;
  /** Additional documents to serve, keyed by path. @default none */
  readonly documents?: Readonly<Record<string, ServeDocument>> | undefined;
  /** Health checks in addition to `ping`. @default none */
  readonly healthChecks?: readonly HealthCheck[] | undefined;
  /** Limits, metrics and request logging. @default see {@link OperationOptions} */
  readonly operation?: OperationOptions | undefined;
}

type ServeDocument = () => Promise<ApiResponse>;

export interface ApiServer {
  readonly handle: RequestHandler;
  readonly authorize: Authorizer;
  /** The kinds that are served. */
  readonly catalog: Catalog;
  readonly admission: readonly AdmissionStep[];
  /** Returns the requests currently in flight. */
  openRequests(): OpenRequests;
  /**
   * Makes `/readyz` fail so that load balancers stop sending new clients; other requests are unaffected. Call this
   * first, wait for the load balancer to notice, then close the listener.
   */
  startShutdown(): void;
}

const handlers = {
  get: getOne,
  list: listMany,
  watch: openWatch,
  create: createOne,
  update: updateOne,
  patch: patchOne,
  delete: deleteOne,
  deletecollection: deleteMany,
} satisfies Record<Verb, Handler>;

const versionPaths: ReadonlySet<string> = new Set(["/version", "/version/"]);
const healthEndpoints: ReadonlySet<string> = new Set(["healthz", "livez", "readyz"]);

/** Creates a server that handles requests for the kinds in its catalog as kube-apiserver does. Opens no sockets. */
export function createApiServer(options: ApiServerOptions): ApiServer {
  return new Server(options);
}

/** A request on its way through the server. */
interface Visit {
  readonly request: ApiRequest;
  readonly scope: RequestScope;
  readonly info: RequestInfo;
  /** Adds a `Warning` header to the response. Duplicates are dropped. */
  readonly warn: (text: string) => void;
}

class Server implements ApiServer {
  readonly catalog: Catalog = new Catalog();
  readonly admission: readonly AdmissionStep[];
  readonly authorize: Authorizer;
  readonly #options: ApiServerOptions;
  readonly #impersonate: Impersonation;
  readonly #operation: Operation;
  readonly #documents: Documents;
  readonly #sentEvents = new WeakMap<Offer, { count: number }>();
  readonly #bodies = new BodyMemory();
  #isStopping = false;

  constructor(options: ApiServerOptions) {
    this.#options = options;
    this.admission = options.admission ?? [];
    this.authorize = options.authorize;
    this.#impersonate = impersonation(options.authorize);
    this.#operation = new Operation(options.operation ?? {}, options.host);
    this.#documents = new Documents(() => this.catalog.kinds, options.info, options.host.now, options.groupVersions);
  }

  readonly handle: RequestHandler = (request) =>
    this.#operation.serve(request, (scope) => this.#answer(request, scope));

  openRequests(): OpenRequests {
    return this.#operation.openRequests();
  }

  startShutdown(): void {
    this.#isStopping = true;
  }

  /** The entry point for all requests. Turns every outcome, including errors, into a response. */
  async #answer(request: ApiRequest, scope: RequestScope): Promise<ApiResponse> {
    const warnings = new Set<string>();
    let query = new URLSearchParams();
    let response: ApiResponse;
    try {
      const info = scope.begin(
        ({ apiGroup, apiVersion, resource }) => this.catalog.find(apiGroup, apiVersion, resource) !== undefined,
      );
      query = info.query;
      const warn = (text: string): void => void warnings.add(text);
      response = await scope.withinDeadline(this.#route({ request, scope, info, warn }));
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error)) {
        this.#options.host.logError(`request ${scope.requestId} ${request.method} ${request.url}`, error);
      }
      response = statusResponse(toStatus(error, scope.requestId), request, query);
    }
    return {
      ...response,
      headers: {
        "audit-id": scope.auditId,
        "cache-control": "no-cache, private",
        ...warningHeaders([...warnings]),
        ...response.headers,
      },
    };
  }

  async #route(visit: Visit): Promise<ApiResponse> {
    const { request, scope, info } = visit;
    const isAboutServer = !info.isResource && (versionPaths.has(info.path) || isHealth(info.path));
    const { catchUp } = this.#options;
    if (catchUp !== undefined && !isAboutServer && info.path !== "/metrics") await catchUp();
    const sender = await this.#options.authenticate(request);
    if (sender === undefined) {
      if (isAboutServer) return this.#describeServer(visit);
      throw unauthorized();
    }
    scope.identify(sender);
    if (isKnown(sender)) request.connection?.authenticated?.();
    const access = accessOf(info);
    let user: UserInfo;
    try {
      refuseForeignPage(request);
      user = await this.#impersonate(request, sender, access);
      scope.identify(sender, user);
      if (!isAboutServer && info.path !== "/metrics" && !scope.enter(user, sender, info)) return tooManyRequests();
      // Health probes must work regardless of permissions.
      if (!healthEndpoints.has(info.path.slice(1))) await this.#requireAccess(scope, user, access);
    } catch (error) {
      return refusedAtDoor(error, visit);
    }
    if (isAboutServer) return this.#describeServer(visit);
    if (info.path.startsWith("//")) return pageNotFound();
    return info.isResource ? this.#serveKind(visit, info, user) : this.#describe(visit);
  }

  /** Serves the version and health endpoints. */
  async #describeServer({ request, info }: Visit): Promise<ApiResponse> {
    const { host, version } = this.#options;
    if (versionPaths.has(info.path)) {
      checkDocumentRoute(request, info.path, []);
      return jsonResponse(200, version, { pretty: true });
    }
    const endpoint = (info.path.split("/")[1] ?? "") as HealthEndpoint;
    const checks = this.#checksOf(endpoint);
    const rest = info.path.slice(endpoint.length + 1);
    if (rest === "") return healthResponse(endpoint, checks, info.query, host.logError);
    const name = rest.slice(1); // with slashes in it, as in `poststarthook/start-informers`
    const single = checks.find((check) => check.name === name);
    return single === undefined ? pageNotFound() : singleHealthResponse(single, host.logError);
  }

  /** Metrics, discovery and OpenAPI. */
  async #describe({ request, scope, info }: Visit): Promise<ApiResponse> {
    const { kinds } = this.catalog;
    const { metrics } = this.#operation;
    if (info.path === "/metrics" && metrics !== undefined) {
      const { contentType, body } = await metrics.expose(await this.#readGauges());
      return { status: 200, headers: { "content-type": contentType }, body };
    }
    if (info.path === "/") return jsonResponse(200, { paths: this.#paths() }, { pretty: true });
    const own = this.#options.documents?.[info.path];
    if (own !== undefined && request.method === "GET") return own();
    const unsupported = unsupportedMethod(request.method, info.path, kinds);
    if (unsupported !== undefined) return unsupported;
    checkDocumentRoute(request, info.path, kinds);
    scope.liftDeadline();
    const document =
      (await this.#documents.openApi(request, info.path, info.query)) ??
      (await this.#documents.discovery(request, info.path, info.query));
    return document ?? notServed(info, kinds);
  }

  async #requireAccess(scope: RequestScope, user: UserInfo, access: Access): Promise<void> {
    const decision = await decide(this.authorize, user, access);
    scope.record({ decision });
    if (!decision.allowed) throw accessRefused(user, access, decision.reason);
  }

  /** The index at `/`: every endpoint that is not a resource. */
  #paths(): string[] {
    const health = [...healthEndpoints].flatMap((endpoint) => [
      `/${endpoint}`,
      ...this.#checksOf(endpoint as HealthEndpoint).map(({ name }) => `/${endpoint}/${name}`),
    ]);
    const metrics = this.#operation.metrics === undefined ? [] : ["/metrics"];
    return [...this.#documents.paths(), ...Object.keys(this.#options.documents ?? {}), ...health, ...metrics].sort(
      byCodeUnit,
    );
  }

  #checksOf(endpoint: HealthEndpoint): HealthCheck[] {
    const all = [ping, ...(this.#options.healthChecks ?? []), shutdownCheck(this.#isStopping)];
    return all.filter(({ endpoints }) => endpoints?.includes(endpoint) ?? true);
  }

  async #readGauges(): Promise<ServerGauges> {
    // Versions of one kind share their objects.
    const stored = this.catalog.kinds.filter(({ reader }) => reader !== undefined);
    const counted = new Map(stored.map((kind) => [`${kind.names.plural}.${kind.group}`, kind]));
    const objects = await Promise.all(
      [...counted.values()].map(async ({ group, names, reader }) => ({
        group,
        resource: names.plural,
        count: (await reader?.count?.().catch(() => unknownCount)) ?? unknownCount,
      })),
    );
    return { inFlight: this.#operation.inFlight.peak(this.#operation.nowMs()), objects };
  }

  async #serveKind({ request, scope, warn }: Visit, asked: ResourceRequestInfo, user: UserInfo): Promise<ApiResponse> {
    const { host } = this.#options;
    const offer = this.catalog.find(asked.apiGroup, asked.apiVersion, asked.resource);
    if (offer === undefined) return notServed(asked, this.catalog.kinds);
    const { kind } = offer;
    if (kind.dialect.hasOwnRoutes) checkRoute(request, asked, kind);
    const info = isNamespaceKind(kind) ? { ...asked, namespace: "" } : asked;
    const overAll = kind.namespaced && info.namespace === "" && (info.verb === "list" || info.verb === "watch");
    if (!isNamespaceKind(kind) && kind.namespaced === (info.namespace === "") && !overAll) return pageNotFound();
    if (kind.deprecationWarning !== undefined) warn(kind.deprecationWarning);
    const target: Target = { kind, subresource: findSubresource(kind, info), admission: this.admission };
    requireVerb(target, info.verb);
    const authorizeToo = (verb: Verb): Promise<void> => this.#requireAccess(scope, user, accessOf({ ...asked, verb }));
    const handler = target.subresource?.perform === undefined ? handlers[info.verb] : performTask;
    const call = {
      info,
      caller: {
        user,
        signal: scope.signal,
        warn,
        budget: scope.budget,
        annotate: (key: string, value: string) => scope.annotate(key, value),
        authorize: authorizeToo,
      },
      target,
      offer,
      host,
      requestId: scope.requestId,
      sentEvents: info.verb === "watch" ? this.#eventCountOf(offer) : undefined,
    };
    return this.#bodies.during(
      scope.client,
      request,
      (counted) => handler({ ...call, request: counted }),
      (length, chunks) => {
        scope.payForBody(length);
        const decode = () => requestObject(info.verb, joinChunks(chunks, length), mediaType(request), formOf(target));
        scope.record({ requestObject: decode });
      },
    );
  }

  #eventCountOf(offer: Offer): { count: number } | undefined {
    const { group, version, names } = offer.kind;
    const known = this.#sentEvents.get(offer);
    const count = known ?? this.#operation.metrics?.watchEvents({ group, version, resource: names.plural });
    if (count !== undefined) this.#sentEvents.set(offer, count);
    return count;
  }
}

/** What kube-apiserver shows for kinds that it cannot count. */
const unknownCount = -1;

function isHealth(path: string): boolean {
  return healthEndpoints.has(path.split("/")[1] ?? "");
}

/** Builds the response for a request rejected before routing, marked so that browsers do not render it as a page. */
function refusedAtDoor(error: unknown, { request, info }: Visit): ApiResponse {
  if (!ApiStatusError.isApiStatusError(error)) throw error;
  const response = statusResponse(error.status, request, info.query);
  return { ...response, headers: { ...response.headers, "x-content-type-options": "nosniff" } };
}

const ping: HealthCheck = { name: "ping", check: async () => {} };

function shutdownCheck(isStopping: boolean): HealthCheck {
  const check = async (): Promise<void> => {
    if (isStopping) throw new Error("the server is shutting down");
  };
  return { name: "shutdown", endpoints: ["readyz"], isQuiet: true, check };
}

/**
 * Rejects methods such as OPTIONS on a resource URL with 405. For custom kinds, the error has an empty verb.
 *
 * @returns the response to send if no resource has that URL
 */
function unsupportedMethod(method: string, path: string, kinds: readonly ServedKind[]): ApiResponse | undefined {
  const asGet = requestInfo("GET", path);
  if (method === "GET" || method === "HEAD" || !asGet.isResource) return undefined;
  const kind = kinds.find(
    ({ group, version, names }) =>
      group === asGet.apiGroup && version === asGet.apiVersion && names.plural === asGet.resource,
  );
  if (kind === undefined) return undefined;
  if (kind.dialect.hasOwnRoutes) throw unknownMethod(asGet, kind);
  if (kind.namespaced === (asGet.namespace === "")) return pageNotFound();
  findSubresource(kind, asGet);
  throw methodNotAllowed(groupResource(kind), "");
}

/**
 * Returns `undefined` if the request targets the object itself.
 *
 * @throws {ApiStatusError} `NotFound` for the object if the subresource does not exist
 */
function findSubresource(kind: ServedKind, { subresource, rest, name }: ResourceRequestInfo): Subresource | undefined {
  if (subresource === "") return undefined;
  // For custom kinds, Kubernetes ignores any path after the subresource.
  const isWhole = rest === "" || !kind.dialect.hasOwnRoutes;
  const found = isWhole ? kind.subresources?.find((candidate) => candidate.name === subresource) : undefined;
  if (found === undefined) throw notFound(groupResource(kind), name);
  return found;
}

/** The 404 for an unknown path. It is a Status only under a group whose kinds have their own routes. */
function notServed({ path }: RequestInfo, kinds: readonly ServedKind[]): ApiResponse {
  const [root, name = ""] = path.split("/").filter((part) => part !== "");
  const group = root === "api" ? "" : root === "apis" && name !== "" ? name : undefined;
  if (kinds.some((kind) => kind.group === group && kind.dialect.hasOwnRoutes)) throw unknownResource();
  return pageNotFound();
}

function pageNotFound(): ApiResponse {
  return {
    status: 404,
    headers: { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff" },
    body: "404 page not found\n",
  };
}
