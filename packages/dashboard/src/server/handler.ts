/** The dashboard's routes: its page, the Kubernetes API, and under `/slipway/` what would take the page many requests. */

import type { IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { createKubeClient, type HttpMethod, type Transport } from "@slipway/deploy/client";
import type { ConnectOptions } from "@slipway/deploy/node";
import { actOnRollout, describeDataHolders } from "@slipway/kinds/operations";
import { ApiStatusError, type GroupVersionKind, SlipwayError } from "@slipway/objects";
import { readCatalog } from "./catalog.ts";
import { isControllerAbsent } from "./controller.ts";
import { describeInstance } from "./describe-instance.ts";
import { describeObject } from "./describe-object.ts";
import { describeSecret } from "./describe-secret.ts";
import { explainRelease } from "./explain-release.ts";
import { findParent } from "./find-parent.ts";
import { checkHost, checkToken, forwardedToken, Refusal } from "./guard.ts";
import { findLeftVolumes } from "./left-volumes.ts";
import { type LoginOptions, personExtra } from "./login/options.ts";
import { readPerson } from "./person.ts";
import { commonHeaders, sendFile, sendJson } from "./responses.ts";
import { type SchemaCache, schemaFinder } from "./served-schemas.ts";
import { streamInstances } from "./stream-instances.ts";
import { openUpstream, type Upstream, withToken } from "./upstream.ts";

export interface HandlerOptions {
  readonly connection: ConnectOptions;
  /** Whoever has this token acts as the kubeconfig's user. Without it, each request acts as its own user. */
  readonly token: string | undefined;
  /** Without `token`: signs users in. @default a login proxy adds a bearer token to each request */
  readonly login?: LoginOptions | undefined;
  /** A watch that is silent for this long is reopened. */
  readonly watchIdleMs: number;
  logError(error: unknown): void;
}

export interface Handler extends AsyncDisposable {
  answer(request: IncomingMessage, response: ServerResponse): Promise<void>;
}

const methods: readonly HttpMethod[] = ["GET", "POST", "PUT", "PATCH", "DELETE"];
/** kube-apiserver's limit on the body of a request. */
const maxBodyBytes = 3 * 1024 * 1024;

export async function createHandler(options: HandlerOptions): Promise<Handler> {
  const { connection, token, watchIdleMs, logError } = options;
  const login = options.login && new (await import("./login/login.ts")).Login(options.login, logError);
  const upstream = await openUpstream(
    connection,
    token !== undefined ? "user" : options.login?.impersonation ? "impersonator" : "anonymous",
  );
  const schemas: SchemaCache = new Map();

  async function route(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
    if (token !== undefined) checkHost(request);
    if (request.url?.startsWith("/") !== true) throw new Refusal(400, "The request has no path.");
    const url = new URL(`http://dashboard${request.url}`);
    // The public address may have a path. The page's relative links need the slash at its end.
    const base = login?.home.pathname ?? "/";
    if (`${url.pathname}/` === base) return void response.writeHead(303, { location: login?.home.href }).end();
    if (url.pathname.startsWith(base)) url.pathname = url.pathname.slice(base.length - 1);
    if (url.pathname === "/healthz") return sendJson(response, {});
    if (login !== undefined && url.pathname.startsWith("/auth/")) return login.answer(url, response);
    if (!/^\/(?:api|apis|slipway)\//.test(url.pathname)) return sendFile(response, url.pathname);
    if (token !== undefined) checkToken(request, token);
    const user = token === undefined ? login?.asUser(upstream.transport, response) : undefined;
    const transport =
      token === undefined
        ? (user?.transport ?? withToken(upstream.transport, forwardedToken(request)))
        : upstream.transport;
    if (url.pathname.startsWith("/slipway/"))
      return answerSlipwayRoute(
        url,
        { ...upstream, transport, watchIdleMs, untilMs: user?.untilMs },
        schemas,
        response,
        signal,
      );
    return proxy(url, transport, response, signal);
  }

  return {
    async answer(request, response) {
      const left = new AbortController();
      response.once("close", () => left.abort());
      for (const [name, value] of Object.entries(commonHeaders)) response.setHeader(name, value);
      try {
        await route(request, response, left.signal);
      } catch (error) {
        if (left.signal.aborted || response.headersSent) return void response.destroy();
        const code = statusOf(error);
        if (code === undefined) logError(error);
        response.statusCode = code ?? 500;
        const message = code === undefined ? "The dashboard has failed. See its log." : (error as Error).message;
        await sendJson(response, { kind: "Status", status: "Failure", code: response.statusCode, message });
      }
    },
    [Symbol.asyncDispose]: () => upstream[Symbol.asyncDispose](),
  };
}

function statusOf(error: unknown): number | undefined {
  if (error instanceof Refusal) return error.status;
  if (ApiStatusError.isApiStatusError(error)) return error.status.code ?? 500;
  if (!SlipwayError.isSlipwayError(error)) return undefined;
  if (error.code === "USAGE") return 409;
  return error.code === "INVALID_OBJECT" ? 404 : 502;
}

async function answerSlipwayRoute(
  url: URL,
  upstream: Upstream & Pick<HandlerOptions, "watchIdleMs"> & { readonly untilMs: number | undefined },
  schemas: SchemaCache,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const { transport, server, watchIdleMs, untilMs } = upstream;
  const client = createKubeClient({ transport, watchIdleMs });
  const kinds = url.searchParams.getAll("kind").map(parseKind);
  const namespace = url.searchParams.get("namespace") ?? "";
  const name = url.searchParams.get("name") ?? "";
  const findSchema = schemaFinder(schemas, transport, signal);
  if (url.pathname === "/slipway/context")
    return sendJson(response, { server, namespace: upstream.namespace, personExtra });
  if (url.pathname === "/slipway/catalog") return sendJson(response, await readCatalog(client, findSchema, signal));
  if (url.pathname === "/slipway/controller")
    return sendJson(response, { isAbsent: await isControllerAbsent(client, signal) });
  if (url.pathname === "/slipway/rollout") {
    if (response.req.method !== "POST") throw new Refusal(405, "A release is changed with POST.");
    const { action = "", revision = "", stage = "", reason = "" } = Object.fromEntries(url.searchParams);
    await actOnRollout({ name, action, revision, stage, reason }, client, signal, await readPerson(client, signal));
    return sendJson(response, {});
  }
  if (url.pathname === "/slipway/release") return sendJson(response, await explainRelease(name, client, signal));
  if (url.pathname === "/slipway/volumes")
    return sendJson(response, { volumes: await findLeftVolumes(namespace, client, signal) });
  if (url.pathname === "/slipway/instances")
    return streamInstances({ kinds, namespace, name, untilMs }, client, findSchema, response, signal);
  if (url.pathname === "/slipway/object" && kinds[0] !== undefined)
    return sendJson(response, await describeObject({ ...kinds[0], namespace, name }, client, signal));
  if (url.pathname === "/slipway/secret")
    return sendJson(response, await describeSecret({ namespace, name }, client, signal));
  if (
    !["/slipway/instance", "/slipway/parent", "/slipway/data-holders"].includes(url.pathname) ||
    kinds[0] === undefined
  )
    throw new Refusal(404, "There is no such route.");
  const object = await client.get({ ...kinds[0], namespace, name }, { signal });
  if (object === undefined) throw new Refusal(404, `${kinds[0].kind} ${name} does not exist.`);
  if (url.pathname === "/slipway/parent")
    return sendJson(response, { parent: await findParent(object, client, signal) });
  if (url.pathname === "/slipway/data-holders")
    return sendJson(response, { holders: await describeDataHolders(object, client, signal) });
  return sendJson(response, await describeInstance(object, client, signal));
}

/** Parses `GROUP/VERSION/KIND`, in which the core group is empty. */
function parseKind(text: string): GroupVersionKind {
  const [, group = "", version, kind] = /^(\w[\w.-]*)?\/(\w+)\/([\w-]+)$/.exec(text) ?? [];
  if (version && kind) return { group, version, kind };
  throw new Refusal(400, "A kind is written GROUP/VERSION/KIND.");
}

/** Forwards a request with only the headers named here, so that it cannot bring cookies or impersonate anybody. */
async function proxy(url: URL, transport: Transport, response: ServerResponse, signal: AbortSignal): Promise<void> {
  const { req: request } = response;
  const method = methods.find((each) => each === request.method);
  if (method === undefined) throw new Refusal(405, "The dashboard does not pass this method on.");
  const { accept = "application/json", "content-type": type } = request.headers;
  const isOpenEnded = url.searchParams.has("watch") || url.searchParams.has("follow");
  const answer = await transport.send({
    method,
    path: url.pathname + url.search,
    headers: { accept, "user-agent": "slipway-dashboard", ...(type !== undefined && { "content-type": type }) },
    body: await readBody(request),
    isOpenEnded,
    signal,
  });
  const { warning } = answer.headers;
  if (isOpenEnded) response.setHeader("x-accel-buffering", "no");
  response.writeHead(answer.status, warning === undefined ? {} : { warning }).flushHeaders();
  await pipeline(answer.body, response);
}

async function readBody(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size <= maxBodyBytes) chunks.push(chunk);
  }
  if (size > maxBodyBytes) throw new Refusal(413, "The request is larger than 3 MiB.");
  return size === 0 ? undefined : Buffer.concat(chunks).toString();
}
