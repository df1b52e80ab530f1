import {
  formatJson,
  goQuote,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  readJson,
} from "@slipway/objects";
import { maxBodyDepth, notAnObject } from "../../serializer/read-body.ts";
import { type HttpsAnswer, type HttpsClient, type HttpsCredentials, HttpsError } from "./https-client.ts";

/** Where a webhook is, as its configuration says: with a `url` or a `service`. */
export interface WebhookAddress {
  readonly url?: string | undefined;
  readonly service?:
    | {
        readonly namespace: string;
        readonly name: string;
        /** @default none */
        readonly path?: string | undefined;
        /** @default 443 */
        readonly port?: number | undefined;
      }
    | undefined;
  /** PEM in base64. @default the authorities that the runtime trusts */
  readonly caBundle?: string | undefined;
}

interface WebhookCall {
  /** A whole review: `apiVersion`, `kind` and `request`. */
  readonly review: JsonObject;
  /** Whether a mutating admission webhook is called. @default false */
  readonly mutating?: boolean | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Why a webhook gave no answer that can be used, in the words of kube-apiserver. */
export class WebhookError extends Error {}

/** The webhook is to run in pods that are simulated: there is nobody to ask. */
export class SimulatedWebhook extends WebhookError {}

/** Sends reviews to webhooks. Rejects with a {@link WebhookError}. */
export type CallWebhook = (address: WebhookAddress, call: WebhookCall) => Promise<JsonObject>;

/** Returns the credentials to present to a webhook, if there are any. */
export type WebhookCredentials = (url: URL, mutating: boolean) => Promise<HttpsCredentials | undefined>;

export interface WebhooksOptions {
  /** @default none */
  readonly credentials?: WebhookCredentials | undefined;
  readonly https: HttpsClient;
  /** Finds Services and their EndpointSlices. */
  readonly client: Pick<KubeClient, "get" | "list">;
  /** At least 0, less than 1: chooses among the endpoints of a service. */
  readonly random: () => number;
  /** Whether cluster IPs are routed, as in a pod. EndpointSlices are then needed for headless Services only. @default false */
  readonly reachesClusterIps?: boolean | undefined;
}

/** An object is at most a tenth of this. */
const maxAnswerBytes = 16 * 1024 * 1024;

export function createWebhooks(options: WebhooksOptions): CallWebhook {
  const { https } = options;
  return async ({ url, service, caBundle = "" }, { review, mutating = false, timeoutMs, signal }) => {
    const ca = readBundle(caBundle);
    const base = url ?? (service === undefined ? "" : serviceUrl(service));
    if (base === "") throw new WebhookError("webhook configuration must have either service or URL");
    const target = `${base}?timeout=${Math.ceil(timeoutMs / 1000)}s`;
    const fail = (error: unknown): never => {
      if (error instanceof SimulatedWebhook) throw error;
      throw new WebhookError(`Post ${goQuote(target)}: ${messageOf(error)}`, { cause: error });
    };
    const address = service && (await findEndpoint(service, options).catch(fail));
    const credentials = await options.credentials?.(new URL(base), mutating).catch(fail);
    try {
      const body = formatJson(review);
      return readAnswer(
        await https.post({ url: target, body, ca, address, credentials, timeoutMs, maxAnswerBytes, signal }),
        review,
      );
    } catch (error) {
      if (error instanceof HttpsError) throw new WebhookError(error.message, { cause: error });
      throw error;
    }
  };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Blank ones count as none. */
function readBundle(caBundle: string): string | undefined {
  const pem = atob(caBundle);
  if (pem.trim() === "") return undefined;
  if (pem.includes("-----BEGIN CERTIFICATE-----")) return pem;
  throw new WebhookError("unable to load root certificates: unable to parse bytes as PEM block");
}

type ServiceReference = NonNullable<WebhookAddress["service"]>;

function serviceUrl({ namespace, name, port = 443, path = "" }: ServiceReference): string {
  return `https://${name}.${namespace}.svc:${port}${path}`;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/**
 * Resolves a Service to an address. Its cluster IP can only be used where kube-proxy routes it.
 *
 * @see Kubernetes, ResolveEndpoint in apiserver/pkg/util/proxy
 */
async function findEndpoint(
  { namespace, name, port = 443 }: ServiceReference,
  { client, random, reachesClusterIps = false }: WebhooksOptions,
): Promise<Endpoint> {
  const service = (await client.get({ group: "", version: "v1", kind: "Service", namespace, name })) as
    | (KubernetesObject & { readonly spec: ServiceSpec })
    | undefined;
  if (service === undefined) throw new Error(`service ${goQuote(name)} not found`);
  const { type, externalName = "", clusterIP = "None", ports = [] } = service.spec;
  if (type === "ExternalName") return { host: externalName, port };
  const servicePort = ports.find((each) => each.port === port);
  if (servicePort === undefined) throw new Error(`no service port ${port} found for service ${goQuote(name)}`);
  if (reachesClusterIps && clusterIP !== "None") return { host: clusterIP, port };
  const { items } = await client.list(
    { group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice" },
    { namespace, labelSelector: `kubernetes.io/service-name=${name}` },
  );
  const ready = (items as readonly (KubernetesObject & EndpointSlice)[]).flatMap((slice) => {
    const target = (slice.ports ?? []).find((each) => (each.name ?? "") === (servicePort.name ?? ""))?.port;
    const endpoints = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    return target === undefined
      ? []
      : endpoints.map(({ addresses: [host = ""], nodeName }) => ({ host, port: target, nodeName }));
  });
  const chosen = ready[Math.floor(random() * ready.length)];
  if (chosen === undefined) throw new Error(`no endpoints available for service ${goQuote(name)}`);
  if (chosen.nodeName !== undefined && (await isSimulated(chosen.nodeName, client))) {
    throw new SimulatedWebhook(
      `service ${goQuote(name)} leads to simulated pods, which run no containers: a Service of type ExternalName can lead ` +
        "to a webhook that runs elsewhere",
    );
  }
  return chosen;
}

async function isSimulated(name: string, client: WebhooksOptions["client"]): Promise<boolean> {
  const node = (await client.get({ group: "", version: "v1", kind: "Node", namespace: "", name })) as
    | (KubernetesObject & { readonly status?: { readonly nodeInfo?: { readonly containerRuntimeVersion?: string } } })
    | undefined;
  return node?.status?.nodeInfo?.containerRuntimeVersion?.startsWith("simulated:") === true;
}

interface ServiceSpec {
  readonly type?: string;
  readonly externalName?: string;
  readonly clusterIP?: string;
  readonly ports?: readonly { readonly name?: string; readonly port: number }[];
}

interface EndpointSlice {
  readonly ports?: readonly { readonly name?: string; readonly port?: number }[] | null;
  readonly endpoints?:
    | readonly {
        readonly addresses: readonly string[];
        readonly conditions?: { readonly ready?: boolean };
        readonly nodeName?: string;
      }[]
    | null;
}

const answers: Readonly<Record<number, string>> = {
  400: "the server rejected our request for an unknown reason",
  401: "the server has asked for the client to provide credentials",
  404: "the server could not find the requested resource",
  405: "the server does not allow this method on the requested resource",
  409: "the server reported a conflict",
  422: "the server rejected our request due to an error in our request",
  429: "the server has received too many requests and has asked us to try again later",
  503: "the server is currently unable to handle the request",
  504: "the server was unable to return a response in the time allotted, but may still be processing the request",
};

/** @see client-go, NewGenericServerResponse */
function refusal({ status, type, body }: HttpsAnswer): string {
  const told = type === "" || type.startsWith("text/") ? body.slice(0, 2048).trim() : "unknown";
  if (status === 403 || status === 415) return told;
  if (status === 406) {
    return told === "" || told === "unknown"
      ? "the server was unable to respond with a content type that the client supports"
      : told;
  }
  const known = answers[status];
  if (known !== undefined) return known;
  return status >= 500
    ? `an error on the server (${goQuote(told)}) has prevented the request from succeeding`
    : `the server responded with the status code ${status} but did not return more information`;
}

/** The review in the answer. A Status in its place is a refusal. */
function readAnswer(answer: HttpsAnswer, { apiVersion, kind }: JsonObject): JsonObject {
  const { status, type, body } = answer;
  const isRefused = status < 200 || status > 206;
  if (body === "" && !isRefused) {
    throw new WebhookError(`0-length response with status code: ${status} and content type: ${type}`);
  }
  const value = isRefused ? undefined : readBody(body);
  if (value === undefined) throw new WebhookError(refusal(answer));
  const found = { apiVersion: value.apiVersion ?? "", kind: value.kind ?? "" };
  const isUntyped = found.apiVersion === "" && found.kind === "";
  if (!isUntyped && (found.apiVersion !== apiVersion || found.kind !== kind)) {
    const typeOf = (of: JsonObject): string => `(${asText(of.apiVersion).split("/").at(-1)}.${asText(of.kind)})`;
    throw new WebhookError(
      `converting ${typeOf(found)} to ${typeOf({ apiVersion, kind } as JsonObject)}: unknown conversion`,
    );
  }
  return value;
}

function readBody(body: string): JsonObject {
  const value = parseLoosely(body);
  if (value === null) return {};
  if (isJsonObject(value)) return value;
  throw new WebhookError(notAnObject(value));
}

/** What does not begin as JSON is YAML for Kubernetes, and so a text at best. */
function parseLoosely(body: string): JsonValue {
  try {
    return readJson(body, { maxDepth: maxBodyDepth }).value;
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    if (!body.trimStart().startsWith("{")) return body;
    throw new WebhookError(`couldn't get version/kind; json parse error: ${error.reason}`, { cause: error });
  }
}

/** A field of a webhook's response as text. `String` would throw for an object that has a field called `toString`. */
export function asText(value: JsonValue | undefined): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : formatJson(value);
}
