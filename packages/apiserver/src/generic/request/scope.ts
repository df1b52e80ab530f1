import { ApiStatusError, Budget, type UserInfo } from "@slipway/objects";
import type { ServerHost } from "../host.ts";
import { auditIdOf, shortAuditId } from "./audit-id.ts";
import { clientGone, deadlineExceeded, deadlineMs } from "./deadline.ts";
import { InFlight, type InFlightCounts, type RequestKind } from "./in-flight.ts";
import { type RequestSeries, reportedVerb, requestLabels, type ServerMetrics } from "./metrics.ts";
import type { ApiRequest, ApiResponse } from "./request.ts";
import { type RequestInfo, type ResourceRequestInfo, requestInfo } from "./request-info.ts";
import { loggedUri, type RequestLog, type RequestLogEntry } from "./request-log.ts";
import { type WorkAccount, WorkShares } from "./work-shares.ts";

/** A server's limits, metrics and logging. */
export interface OperationOptions {
  /**
   * The request timeout in milliseconds; slower requests get a 504. The `timeout` parameter can lower it, and watches
   * have a separate timeout. @default 60_000
   */
  readonly requestTimeoutMs?: number | undefined;
  /**
   * Maximum concurrent read-only requests, or 0 for no limit. Excess requests get a 429, unless the user is in
   * `system:masters`. Watches, health checks, metrics and the version do not count. @default 400
   */
  readonly maxRequestsInFlight?: number | undefined;
  /** The same limit for mutating requests. @default 200 */
  readonly maxMutatingRequestsInFlight?: number | undefined;
  /**
   * `createMetrics` of `@slipway/apiserver/node`.
   * @default nothing is counted, and there is no `/metrics`
   */
  readonly metrics?: ServerMetrics | undefined;
  /** @default no logging */
  readonly requestLog?: RequestLog | undefined;
  /** A monotonic clock in milliseconds. @default () => performance.now() */
  readonly monotonicMs?: (() => number) | undefined;
}

/** The requests currently in flight. */
export interface OpenRequests extends InFlightCounts {
  /** Watches. */
  readonly longRunning: number;
}

const defaults = {
  requestTimeoutMs: 60_000,
  maxRequestsInFlight: 400,
  maxMutatingRequestsInFlight: 200,
  monotonicMs: () => performance.now(),
} as const satisfies OperationOptions;

/** The limits, metrics and logging shared by all of a server's requests. */
export class Operation {
  readonly requestTimeoutMs: number;
  readonly inFlight: InFlight;
  readonly workShares: WorkShares = new WorkShares();
  readonly metrics: ServerMetrics | undefined;
  readonly requestLog: RequestLog | undefined;
  readonly nowMs: () => number;
  readonly host: Pick<ServerHost, "logError" | "uuid">;
  longRunning = 0;
  readonly #series = new Map<string, RequestSeries>();

  constructor(options: OperationOptions, host: Pick<ServerHost, "logError" | "uuid">) {
    this.requestTimeoutMs = options.requestTimeoutMs ?? defaults.requestTimeoutMs;
    this.inFlight = new InFlight({
      readOnly: options.maxRequestsInFlight ?? defaults.maxRequestsInFlight,
      mutating: options.maxMutatingRequestsInFlight ?? defaults.maxMutatingRequestsInFlight,
    });
    this.metrics = options.metrics;
    this.requestLog = options.requestLog;
    this.nowMs = options.monotonicMs ?? defaults.monotonicMs;
    this.host = host;
  }

  openRequests(): OpenRequests {
    return { ...this.inFlight.present(), longRunning: this.longRunning };
  }

  /** Handles `request` with `work`, which must not reject. Records metrics and logs once the response is sent. */
  async serve(request: ApiRequest, work: (scope: RequestScope) => Promise<ApiResponse>): Promise<ApiResponse> {
    const scope = new RequestScope(this, request);
    return scope.answer(await work(scope));
  }

  /** @internal */
  seriesOf(request: ApiRequest, info: RequestInfo, isServed: boolean): RequestSeries | undefined {
    if (this.metrics === undefined) return undefined;
    const labels = requestLabels(request.method, info, request.headers["content-type"], isServed);
    const { verb, dryRun, group, version, resource, subresource, scope } = labels;
    const key = `${verb} ${dryRun} ${group} ${version} ${resource} ${subresource} ${scope}`;
    let series = this.#series.get(key);
    if (series === undefined) {
      series = this.metrics.series(labels);
      this.#series.set(key, series);
    }
    return series;
  }
}

type AuditDetails = Pick<RequestLogEntry, "decision" | "requestObject" | "responseObject">;

const readOnlyVerbs: ReadonlySet<string> = new Set(["get", "list", "watch"]);

/** The work budget of one request. Creating the largest allowed object uses a third of it. */
const maxSteps = 4_000_000;

/** Bytes per budget step, charged on top of the steps that the work itself counts. */
const bytesReadPerStep = 2;
const bytesSentPerStep = 512;

/** Per-request state: the ID, the deadline and the in-flight slot. */
export class RequestScope {
  readonly auditId: string;
  readonly #operation: Operation;
  readonly #request: ApiRequest;
  readonly #startedMs: number;
  #info: RequestInfo | undefined;
  #place: RequestKind | undefined;
  #account: WorkAccount | undefined;
  #budget: Budget | undefined;
  #isPrivileged = false;
  #isServed = false;
  #isWatch = false;
  #isLongRunning = false;
  #series: RequestSeries | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #abort: AbortController | undefined;
  /** Why the request was abandoned. */
  #givenUp: "deadline" | "gone" | undefined;
  #isAnswered = false;
  #sender: UserInfo | undefined;
  #user: UserInfo | undefined;
  #details: AuditDetails | undefined;
  #client = "";
  /** Created on first use, because every open watch holds a scope. */
  #annotations: Map<string, string> | undefined;
  #giveUp: (response: ApiResponse) => void = () => {};
  readonly #onGone = (): void => this.#stop("gone");

  constructor(operation: Operation, request: ApiRequest) {
    this.#operation = operation;
    this.#request = request;
    this.#startedMs = operation.nowMs();
    this.auditId = auditIdOf(request.headers["audit-id"], operation.host.uuid);
  }

  /** The id as errors and logs name it. */
  get requestId(): string {
    return shortAuditId(this.auditId);
  }

  /**
   * Aborts on disconnect or deadline. Reuses the connection's signal if there is one, because signals are expensive to
   * create.
   */
  get signal(): AbortSignal {
    if (this.#isWatch || this.#request.connection !== undefined) return this.#request.signal;
    this.#abort ??= new AbortController();
    if (this.#givenUp !== undefined) this.#abort.abort();
    return this.#abort.signal;
  }

  /**
   * Parses the request and starts its deadline.
   *
   * @param isServed Whether the kind exists. Only then are its names safe to use as metric labels.
   * @throws {ApiStatusError} `BadRequest` for an invalid path or `timeout`.
   */
  begin(isServed: (info: ResourceRequestInfo) => boolean): RequestInfo {
    const { method, url } = this.#request;
    const info = requestInfo(method, url);
    this.#info = info;
    this.#isServed = info.isResource && isServed(info);
    this.#isWatch = info.isResource && info.verb === "watch";
    if (!this.#isWatch) {
      const ms = deadlineMs(info.query, this.#operation.requestTimeoutMs);
      this.#timer = setTimeout(() => this.#stop("deadline"), ms);
    }
    return info;
  }

  /**
   * Resolves to the result of `work`, to a 504 if the deadline passes first, or to a placeholder if the client
   * disconnects. Failures after the deadline are only logged.
   */
  withinDeadline(work: Promise<ApiResponse>): Promise<ApiResponse> {
    if (this.#isWatch) return work;
    return new Promise((resolve, reject) => {
      this.#giveUp = resolve;
      work.then(resolve, (error: unknown) => {
        if (this.#givenUp === "deadline" && !isExpected(error)) this.#logError("after its deadline", error);
        reject(error);
      });
      const { connection, signal } = this.#request;
      if (connection !== undefined) void connection.sent.then(this.#onGone);
      else signal.addEventListener("abort", this.#onGone);
      if (signal.aborted) this.#onGone();
    });
  }

  /**
   * Cancels the deadline. Used for responses such as documents, which never block and are computed once for all
   * clients.
   */
  liftDeadline(): void {
    clearTimeout(this.#timer);
  }

  /** The request's work budget, charged to the sender's share. */
  get budget(): Budget {
    this.#budget ??= new Budget({ steps: maxSteps, payer: this.#account });
    return this.#budget;
  }

  /** @throws {ApiStatusError} `TooManyRequests` if other request bodies have used up the sender's share meanwhile */
  payForBody(bytes: number): void {
    this.budget.spend(bytes / bytesReadPerStep);
    this.#requireShare();
  }

  /** The name under which the sender gets a fair share. */
  get client(): string {
    return this.#client;
  }

  #requireShare(): void {
    const { workShares, nowMs } = this.#operation;
    if (this.#account !== undefined && !this.#isPrivileged) workShares.requireShare(this.#account, nowMs());
  }

  /**
   * Admits the request. All throttling is decided here: each client has a fair share of the work, and all clients share
   * the in-flight slots. Watches need no slot.
   *
   * @param sender the user to charge, regardless of impersonation
   * @returns `false` if no slot is free
   * @throws {ApiStatusError} `TooManyRequests` if the sender has exceeded their share
   */
  enter(user: UserInfo, sender: UserInfo, info: RequestInfo): boolean {
    const { inFlight, nowMs, workShares } = this.#operation;
    this.#isPrivileged = sender.groups.includes("system:masters");
    this.#client = clientOf(sender);
    this.#account = workShares.accountOf(this.#client);
    this.#requireShare();
    if (this.#isWatch) {
      this.#isLongRunning = this.#isServed;
      if (!this.#isLongRunning) return true;
      this.#operation.longRunning += 1;
      this.#seriesNow()?.longRunning(1);
      return true;
    }
    const kind: RequestKind = readOnlyVerbs.has(info.verb) ? "readOnly" : "mutating";
    const isPrivileged = user.groups.includes("system:masters");
    if (this.#givenUp !== undefined || this.#isAnswered) return true; // authenticated too late: nobody waits
    if (!inFlight.enter(kind, { client: this.#client, isPrivileged, nowMs: nowMs() })) {
      this.#seriesNow()?.terminated(429);
      return false;
    }
    this.#place = kind;
    return true;
  }

  /** Records the sender and the effective user for the request log. */
  identify(sender: UserInfo, user?: UserInfo): void {
    this.#sender = sender;
    this.#user = user;
  }

  /** Adds an annotation to the request's log entry. The first value for a key wins. */
  annotate(key: string, value: string): void {
    this.#annotations ??= new Map();
    if (!this.#annotations.has(key)) this.#annotations.set(key, value);
  }

  /** Keeps details for the request log, if there is one. */
  record(details: AuditDetails): void {
    if (this.#operation.requestLog !== undefined) this.#details = { ...this.#details, ...details };
  }

  /** Called once, when the response is ready. */
  answer({ content, ...response }: ApiResponse): ApiResponse {
    this.record({ responseObject: content });
    clearTimeout(this.#timer);
    this.#isAnswered = true;
    const { connection, signal } = this.#request;
    const { body } = response;
    if (connection !== undefined) {
      void connection.sent.then(({ bytes }) => this.#finish(response.status, bytes));
      return response;
    }
    signal.removeEventListener("abort", this.#onGone);
    // Without a connection, a response counts as sent immediately, and a stream once it has been read.
    if (typeof body === "object" && !(body instanceof Uint8Array)) {
      return { ...response, body: observed(body, () => this.#finish(response.status, 0)) };
    }
    this.#finish(response.status, body?.length ?? 0);
    return response;
  }

  #stop(why: "deadline" | "gone"): void {
    if (this.#isAnswered || this.#givenUp !== undefined) return;
    this.#givenUp = why;
    if (why === "deadline") this.#seriesNow()?.terminated(504);
    this.#giveUp(why === "deadline" ? deadlineExceeded() : clientGone());
    this.#request.connection?.abort();
    this.#abort?.abort();
  }

  #seriesNow(): RequestSeries | undefined {
    if (this.#info === undefined) return undefined;
    this.#series ??= this.#operation.seriesOf(this.#request, this.#info, this.#isServed);
    return this.#series;
  }

  #logError(when: string, error: unknown): void {
    this.#operation.host.logError(`request ${this.requestId} ${when}`, error);
  }

  #finish(status: number, bytes: number): void {
    const { inFlight, nowMs } = this.#operation;
    const now = nowMs();
    if (this.#place !== undefined) inFlight.leave(this.#place, this.#client, now);
    this.#account?.pay(bytes / bytesSentPerStep);
    if (this.#isLongRunning) this.#operation.longRunning -= 1;
    try {
      this.#tell(status, bytes, now - this.#startedMs);
    } catch (error) {
      this.#logError("could not be counted or logged", error);
    }
  }

  #tell(status: number, bytes: number, latencyMs: number): void {
    const series = this.#seriesNow();
    if (this.#isLongRunning) series?.longRunning(-1);
    series?.answered(status, latencyMs / 1_000, bytes);
    if (this.#givenUp === "gone") series?.aborted();
    const { method, url, headers, connection } = this.#request;
    this.#operation.requestLog?.({
      verb: reportedVerb(method, this.#info, headers["content-type"]),
      uri: loggedUri(url, this.#info),
      latencyMs,
      userAgent: headers["user-agent"] ?? "",
      auditId: this.requestId,
      sourceAddress: connection?.remoteAddress ?? "",
      status,
      info: this.#info,
      sender: this.#sender,
      user: this.#user,
      ...this.#details,
      ...(this.#annotations === undefined ? {} : { annotations: Object.fromEntries(this.#annotations) }),
    });
  }
}

/** Whether the error is an API rejection or the result of an abort. */
function isExpected(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) || (error instanceof Error && error.name === "AbortError");
}

/** Wraps `stream` to call `onEnd` when it ends for any reason. A stream that is never read never ends. */
function observed<T>(stream: AsyncIterable<T>, onEnd: () => void): AsyncIterable<T> {
  let isOver = false;
  const over = (): void => {
    if (!isOver) onEnd();
    isOver = true;
  };
  return {
    [Symbol.asyncIterator]: () => {
      const chunks = stream[Symbol.asyncIterator]();
      return {
        async next() {
          try {
            const next = await chunks.next();
            if (next.done === true) over();
            return next;
          } catch (error) {
            over();
            throw error;
          }
        },
        async return() {
          over();
          await chunks.return?.();
          return { done: true, value: undefined };
        },
      };
    },
  };
}

/**
 * The name under which a user gets a fair share. The ServiceAccounts of a namespace count as one client, because a tenant can
 * create any number of them. Those in kube-system are the cluster's controllers, and count separately.
 */
function clientOf({ name }: UserInfo): string {
  return /^system:serviceaccount:(?!kube-system:)[^:]+/.exec(name)?.[0] ?? name;
}
