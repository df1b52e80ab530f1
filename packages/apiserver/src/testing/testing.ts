import type { JsonValue, KubeClient, KubernetesObject, ObjectRef, UserInfo } from "@slipway/objects";
import { expired, parseJson, SlipwayError } from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import { type Cluster, type ClusterOptions, startCluster } from "../cluster.ts";
import type { Access } from "../generic/auth/authorization.ts";
import { createSigningKey, readSigningKey } from "../generic/auth/signing-key.ts";
import { ResourceReader } from "../generic/cacher/reader.ts";
import type { ApiRequest, ApiResponse, RequestHandler } from "../generic/request/request.ts";
import type { OperationOptions } from "../generic/request/scope.ts";
import { scopedWatch } from "../generic/request/scoped-watch.ts";
import type { ApiServer } from "../generic/server.ts";
import { createMemoryStorage } from "../generic/storage/memory-storage.ts";
import type { ObjectStorage } from "../generic/storage/storage.ts";
import type { SimulatedChart } from "../simulator/charts.ts";
import { type ControllerSet, startControllers } from "../start-controllers.ts";
import { type StorageFaults, withFaults } from "./faulty-storage.ts";
import { createTestClock, type TestClock } from "./test-clock.ts";

export type { StorageVerb } from "./faulty-storage.ts";

export interface TestClusterOptions {
  /** @default an empty one in memory */
  readonly storage?: ObjectStorage | undefined;
  /** CustomResourceDefinitions to serve. @default none */
  readonly definitions?: readonly KubernetesObject[] | undefined;
  /** Namespaces that exist at the start. @default ["default"] */
  readonly namespaces?: readonly string[] | undefined;
  /** See `ApiServerOptions.operation`. */
  readonly operation?: OperationOptions | undefined;
  /** See `ClusterOptions.admission`. @default nothing */
  readonly admission?: ClusterOptions["admission"];
  /** See `ClusterOptions.https`. @default webhooks cannot be called */
  readonly https?: ClusterOptions["https"];
  /**
   * Also runs the Kubernetes controllers, on the test clock; see `startControllers`. @default only the namespace and
   * definition controllers run
   */
  readonly controllers?: ControllerSet | undefined;
  /** See `ControllersOptions.chart`. */
  readonly chart?: SimulatedChart | undefined;
  /** See `ClusterOptions.garbageCollection`. @default true if `controllers` is set */
  readonly garbageCollection?: boolean | undefined;
  /**
   * Enables RBAC and ServiceAccount tokens. Requests run as an administrator, who can impersonate any user: `headers: {
   * "impersonate-user": "jane" }`. @default false: the administrator is the only user
   */
  readonly roles?: boolean | undefined;
  /** Which requests the administrator may make when `roles` is off. @default all */
  readonly allows?: ((access: Access) => boolean) | undefined;
  /** The clock's initial time. @default 2026-01-01T00:00:00Z */
  readonly startTime?: Date | undefined;
  /** Awaited before `reach` moves the clock, so that work on other threads takes no time on it. @default nothing */
  readonly whenIdle?: (() => Promise<unknown>) | undefined;
}

/**
 * The options of a test cluster's `request` and `stream`.
 *
 * @example await cluster.request("POST", "/api/v1/namespaces", { body: { metadata: { name: "shop" } } });
 */
export interface TestRequest {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** A string is sent as is; any other value is sent as JSON. */
  readonly body?: JsonValue | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Without credentials. @default false */
  readonly anonymous?: boolean | undefined;
}

/**
 * What a test cluster's `request` returns, whatever the status.
 *
 * @example assert.equal((await cluster.request("GET", "/api/v1/namespaces/missing")).status, 404);
 */
export interface TestResponse {
  readonly status: number;
  readonly headers: ApiResponse["headers"];
  readonly text: string;
  /** Parses the body as JSON. Throws if it is invalid. */
  json(): JsonValue;
}

/**
 * How to interrupt a watch: `connection` simulates a lost connection, `end` a timeout, and `expired` sends a 410 ERROR
 * event.
 *
 * @example cluster.cutWatches("expired");
 */
export type WatchCut = "connection" | "end" | "expired";

/**
 * An in-process cluster for tests, with direct calls to the handler, a frozen clock and fault injection. Generated
 * names and UIDs are sequential, so runs are reproducible.
 */
export interface TestCluster extends Cluster {
  /** The server's storage. Injected faults apply to it. */
  readonly storage: ObjectStorage;
  /** The only clock of the server. */
  readonly clock: TestClock;
  readonly faults: StorageFaults;
  /** Errors logged because of injected faults. Any other logged error is thrown immediately. */
  readonly logged: readonly unknown[];
  /** Sends one request as an administrator and reads the whole answer. */
  request(method: string, path: string, options?: TestRequest): Promise<TestResponse>;
  /** Opens a stream, such as a watch; leaving the loop closes it. A rejected request throws with the response body. */
  stream(path: string, options?: TestRequest): AsyncIterable<JsonValue>;
  /**
   * Ends all open watches, including those of `client`, after they deliver their pending events. Later watches are not
   * affected.
   *
   * @param how @default "connection"
   * @returns the number of watches ended
   */
  cutWatches(how?: WatchCut): number;
  /**
   * Advances the clock one second at a time until the object satisfies `isThere`.
   *
   * @throws {Error} with the object's last status, after ten seconds of real time, or more on a busy machine
   */
  reach(ref: ObjectRef, isThere: (object: KubernetesObject) => boolean): Promise<KubernetesObject>;
  /**
   * Compacts all history. Lists and watches at an earlier resourceVersion get 410, as do continue tokens if anything
   * has changed since they were issued. Open watches keep running.
   */
  expireHistory(): Promise<void>;
}

const patienceMs = 10_000;
/** No step of the clock uses up more of that patience, so that a busy machine fails no test. */
const longestStepMs = 50;
const defaultStartTime = "2026-01-01T00:00:00Z";

export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const { storage, faults, isInjected } = withFaults(options.storage ?? createMemoryStorage());
  const clock = createTestClock(options.startTime ?? new Date(defaultStartTime));
  const logged: unknown[] = [];
  const watches = new OpenWatches();
  let count = 0;
  const logError = (message: string, error: unknown): void => {
    if (!isInjected(error)) throw new Error(`the server logged an error: ${message}`, { cause: error });
    logged.push(error);
  };
  const cluster = startCluster({
    storage,
    definitions: options.definitions ?? [],
    garbageCollection: options.garbageCollection ?? options.controllers !== undefined,
    admission: options.admission,
    https: options.https,
    operation: options.operation,
    host: {
      now: clock.now,
      uuid: () => `00000000-0000-4000-8000-${String(++count).padStart(12, "0")}`,
      random: () => 0,
      nameSuffix: () => String(++count).padStart(5, "b").replaceAll("0", "z").replaceAll("1", "x"),
      logError,
    },
    authenticate: async ({ headers }) =>
      headers["x-test-anonymous"] === undefined
        ? { name: "admin", groups: ["system:masters", "system:authenticated"] }
        : undefined,
    ...(options.roles === true
      ? { tokenKey: async () => readSigningKey(await createSigningKey()) }
      : {
          authorize: ({ groups }: UserInfo, access: Access) =>
            groups.includes("system:masters") && (options.allows?.(access) ?? true),
        }),
    version: { major: "1", minor: "36", gitVersion: "v1.36.0-slipway" },
  });
  for (const name of options.namespaces ?? ["default"]) {
    await cluster.client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  }
  const { controllers: set, chart } = options;
  const host = { now: clock.now, after: clock.after, logError };
  const { client, server } = cluster;
  const controllers =
    set &&
    startControllers({
      client,
      host,
      set,
      certificate: "the certificate\n",
      catalog: server.catalog,
      chart,
      issueSecretToken: cluster.issueSecretToken,
    });
  const handle = watches.behind(cluster.server.handle);
  const send = (method: string, path: string, request: TestRequest = {}): Promise<ApiResponse> =>
    handle(apiRequest(method, path, request));
  return {
    server: withHandler(cluster.server, handle),
    client: watches.of(cluster.client),
    ready: cluster.ready,
    startNamespaceController: cluster.startNamespaceController,
    storage,
    clock,
    faults,
    logged,
    async request(method, path, request) {
      const response = await send(method, path, request);
      const text = await readText(response);
      return { status: response.status, headers: response.headers, text, json: () => parseJson(text) };
    },
    async *stream(path, request) {
      const scope = abortScope(request?.signal);
      const response = await send("GET", path, { ...request, signal: scope.signal });
      if (response.status !== 200) throw new Error(await readText(response));
      try {
        yield* lines(response);
      } finally {
        scope.end();
      }
    },
    cutWatches: (how = "connection") => watches.cut(how),
    async reach(ref, isThere) {
      let end = Date.now() + patienceMs;
      for (;;) {
        const stepFrom = Date.now();
        const object = await cluster.client.get(ref);
        if (object !== undefined && isThere(object)) return object;
        if (Date.now() > end) {
          const what = `${ref.kind} ${ref.namespace}/${ref.name}`;
          const state = object === undefined ? "it does not exist" : JSON.stringify(object.status);
          throw new Error(`${what}: not as expected after ten seconds: ${state}`);
        }
        const idleFrom = Date.now();
        await options.whenIdle?.();
        const idleMs = Date.now() - idleFrom;
        end += Math.floor(idleMs * 0.9); // not all of it, or work that never ends would never time out
        clock.advance(1000);
        await new Promise((resolve) => setTimeout(resolve, 0)); // one turn of the event loop: all that is due happens
        end += Math.max(Date.now() - stepFrom - idleMs - longestStepMs, 0);
      }
    },
    async expireHistory() {
      await storage.compact(await storage.revision());
      for (const { reader } of cluster.server.catalog.kinds)
        if (reader instanceof ResourceReader) reader.forgetChanges();
    },
    async [Symbol.asyncDispose]() {
      clock[Symbol.dispose]();
      faults.clear();
      await controllers?.[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
      await storage[Symbol.asyncDispose]();
    },
  };
}

function withHandler(server: ApiServer, handle: RequestHandler): ApiServer {
  const { admission, authorize, catalog } = server;
  return {
    handle,
    authorize,
    catalog,
    admission,
    openRequests: () => server.openRequests(),
    startShutdown: () => server.startShutdown(),
  };
}

/** The watches that are open, so that they can be cut. */
class OpenWatches {
  readonly #open = new Map<AbortScope, (how: WatchCut) => void>();

  cut(how: WatchCut): number {
    const open = [...this.#open];
    for (const [scope, note] of open) {
      note(how);
      scope.end();
    }
    return open.length;
  }

  behind(handle: RequestHandler): RequestHandler {
    return async (request) => {
      const scope = abortScope(request.signal);
      const response = await handle({ ...request, signal: scope.signal });
      const { body } = response;
      if (typeof body !== "object" || body instanceof Uint8Array) return response;
      const atCut = { connection: brokenOff, end: () => [], expired: () => [expiredLine] };
      return { ...response, body: this.#cuttable(body, scope, atCut) };
    };
  }

  of(client: KubeClient): KubeClient {
    const throwExpired = (): never => {
      throw expired(expiredMessage);
    };
    const atCut = { connection: brokenOff, end: () => [], expired: throwExpired };
    return {
      ...client,
      as: (user) => this.of(client.as(user)),
      watch: (kind, options) =>
        scopedWatch(options?.signal, (scope) =>
          this.#cuttable(client.watch(kind, { ...options, signal: scope.signal }), scope, atCut),
        ),
    };
  }

  /** Yields a watch's events until it ends. If it is cut, also yields the events from `atCut`. */
  async *#cuttable<T>(
    events: AsyncIterable<T>,
    scope: AbortScope,
    atCut: Readonly<Record<WatchCut, () => readonly T[]>>,
  ): AsyncGenerator<T> {
    let cut: WatchCut | undefined;
    this.#open.set(scope, (how) => {
      cut = how;
    });
    try {
      yield* events;
    } finally {
      this.#open.delete(scope);
      scope.end();
    }
    if (cut !== undefined) yield* atCut[cut]();
  }
}

const expiredMessage = "the watch was ended by the test; list again and watch from there";
const expiredLine = `{"type":"ERROR","object":${JSON.stringify(expired(expiredMessage).status)}}\n`;

function brokenOff(): never {
  throw new SlipwayError("the connection was cut by the test. Watch again.", { code: "READ_FAILED" });
}

function apiRequest(method: string, url: string, { headers, body, signal, anonymous }: TestRequest): ApiRequest {
  const text = body === undefined ? "" : typeof body === "string" ? body : JSON.stringify(body);
  const lowered = Object.fromEntries(Object.entries(headers ?? {}).map(([name, value]) => [name.toLowerCase(), value]));
  return {
    method,
    url,
    headers: {
      ...(body === undefined ? {} : { "content-type": "application/json" }),
      ...lowered,
      ...(anonymous === true ? { "x-test-anonymous": "1" } : {}),
    },
    body: (async function* () {
      if (text !== "") yield new TextEncoder().encode(text);
    })(),
    signal: signal ?? new AbortController().signal,
  };
}

async function readText({ body }: ApiResponse): Promise<string> {
  if (body === undefined) return "";
  if (typeof body === "string") return body;
  if (body instanceof Uint8Array) return new TextDecoder().decode(body);
  let text = "";
  for await (const chunk of body) text += typeof chunk === "string" ? chunk : new TextDecoder().decode(chunk);
  return text;
}

async function* lines({ body }: ApiResponse): AsyncGenerator<JsonValue> {
  if (typeof body !== "object" || body instanceof Uint8Array) return;
  const decoder = new TextDecoder();
  let pieces: string[] = []; // of a line that is not complete yet
  for await (const chunk of body) {
    const [first = "", ...others] = (typeof chunk === "string" ? chunk : decoder.decode(chunk, { stream: true })).split(
      "\n",
    );
    pieces.push(first);
    for (const next of others) {
      const line = pieces.join("");
      if (line !== "") yield parseJson(line);
      pieces = [next];
    }
  }
}
