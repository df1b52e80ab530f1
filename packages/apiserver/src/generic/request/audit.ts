import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  shorten,
  type UserInfo,
} from "@slipway/objects";
import { type AuditRule, readAuditRules, ruleMatches } from "./audit-policy.ts";
import type { RequestInfo, ResourceRequestInfo } from "./request-info.ts";
import { backendObjectAnnotation, isSensitive, type RequestLog, type RequestLogEntry } from "./request-log.ts";

export interface AuditLogOptions {
  /** A `Policy` of `audit.k8s.io/v1`. */
  readonly policy: JsonValue;
  readonly now: () => Date;
  /** Receives one line of JSON, including its newline. It must not throw. */
  readonly write: (line: string) => void;
  /**
   * Returns the user as whom the server writes backing objects, such as the HelmRelease of an application.
   * @default "system:apiserver", the user of an embedded cluster
   */
  readonly serverUser?: (() => string) | undefined;
}

const stage = "ResponseComplete";

/** In characters. A longer event is written without its bodies. */
const maxEventLength = 8 * 1024 * 1024;
/** Limits what a client can put into the metadata of an event, so that a few requests cannot push other events out of a log. */
const maxTextLength = 2_048;

const brief = (text: JsonValue | undefined): string | undefined =>
  typeof text === "string" && text !== "" ? shorten(text, maxTextLength) : undefined;

/**
 * A request log that writes one audit event for each request that the policy selects. Requests for Secrets and tokens are never
 * logged above the level `Metadata`, whatever the policy says.
 *
 * @throws {SlipwayError} `USAGE` if the policy is invalid
 * @see Kubernetes, k8s.io/apiserver/pkg/audit
 */
export function auditLog({ policy, now, write, serverUser = () => "system:apiserver" }: AuditLogOptions): RequestLog {
  const rules = readAuditRules(policy);
  return (entry) => {
    const { info, sender } = entry;
    // Rules match the authenticated user, so that nobody escapes the log by impersonating an exempt one.
    const rule = info && rules.find((each) => ruleMatches(each, info, sender));
    if (info === undefined || rule === undefined || rule.level === "None" || rule.omitStages.includes(stage)) return;
    const level = isSensitive(info) ? "Metadata" : rule.level;
    const event = { kind: "Event", apiVersion: "audit.k8s.io/v1", level, ...describeRequest(entry, info, now()) };
    const annotations = annotationsOf(entry, info, serverUser());
    const bodies = info.isResource ? bodiesOf(entry, { ...rule, level }) : {};
    const rest = isTooLong(bodies)
      ? { annotations: { ...annotations, "audit.k8s.io/truncated": "true" } }
      : { ...bodies, annotations };
    write(`${formatJson({ ...event, ...rest })}\n`);
  };
}

function describeRequest(entry: RequestLogEntry, info: RequestInfo, now: Date): JsonObject {
  const { user, sender, sourceAddress, userAgent } = entry;
  const isImpersonated = sender !== undefined && user !== undefined && sender !== user;
  return {
    auditID: brief(entry.auditId),
    stage,
    requestURI: brief(entry.uri),
    verb: brief(info.verb),
    user: describeUser(sender),
    impersonatedUser: isImpersonated ? describeUser(user) : undefined,
    sourceIPs: sourceAddress === "" ? undefined : [sourceAddress.replace(/:\d+$/, "").replace(/^\[|\]$/g, "")],
    userAgent: brief(userAgent),
    objectRef: info.isResource ? describeObject(entry, info) : undefined,
    responseStatus: describeStatus(entry, info),
    requestReceivedTimestamp: microTime(new Date(now.getTime() - entry.latencyMs)),
    stageTimestamp: microTime(now),
  };
}

function describeUser(user: UserInfo | undefined): JsonObject {
  if (user === undefined) return {};
  const { name, uid, groups, extra } = user;
  return { username: name, uid: uid || undefined, groups, extra };
}

function describeObject(entry: RequestLogEntry, info: ResourceRequestInfo): JsonObject {
  const { resource, namespace, apiGroup, apiVersion, subresource } = info;
  // The URL of a create has no name.
  const name = info.name || (info.verb === "create" && (nameIn(entry.responseObject) || nameIn(entry.requestObject)));
  const described = { resource, namespace, name, apiGroup, apiVersion, subresource };
  return Object.fromEntries(Object.entries(described).map(([field, value]) => [field, brief(value)]));
}

function nameIn(body: RequestLogEntry["requestObject"]): JsonValue | undefined {
  const object = body?.();
  return isJsonObject(object) && isJsonObject(object.metadata) ? object.metadata.name : undefined;
}

function describeStatus({ status: code, responseObject }: RequestLogEntry, info: RequestInfo): JsonObject {
  const failure = code >= 400 ? responseObject?.() : undefined;
  if (!isJsonObject(failure)) return { metadata: {}, code };
  const { status, message, reason, details } = failure;
  const isShort = formatJson(details ?? null).length <= maxTextLength;
  const explanation = { message: brief(message), details: isShort ? details : undefined };
  // Error messages quote values.
  return { metadata: {}, status, reason, ...(isSensitive(info) ? {} : explanation), code };
}

function annotationsOf(entry: RequestLogEntry, info: RequestInfo, serverUser: string): JsonObject {
  const { annotations, decision } = entry;
  const backendObject = annotations?.[backendObjectAnnotation];
  return {
    // Policies and webhooks can copy values of the object into their annotations.
    ...(isSensitive(info) ? {} : annotations),
    ...(decision && {
      "authorization.k8s.io/decision": decision.allowed ? "allow" : "forbid",
      "authorization.k8s.io/reason": brief(decision.reason) ?? "",
    }),
    ...(backendObject && { [backendObjectAnnotation]: backendObject, "slipway/backend-user": serverUser }),
  };
}

function bodiesOf(entry: RequestLogEntry, { level, omitManagedFields }: AuditRule): JsonObject {
  if (level === "Metadata") return {};
  const logged = (body: JsonValue | undefined) => (body && omitManagedFields ? withoutManagedFields(body) : body);
  const sent = entry.requestObject?.();
  return {
    // A Secret that was sent to the wrong URL is still a Secret.
    requestObject: isJsonObject(sent) && sent.kind === "Secret" ? undefined : logged(sent),
    responseObject: level === "RequestResponse" ? logged(entry.responseObject?.()) : undefined,
  };
}

function withoutManagedFields(body: JsonValue): JsonValue {
  if (!isJsonObject(body) || !isJsonObject(body.metadata)) return body;
  const items = isJsonArray(body.items) ? body.items.map(withoutManagedFields) : body.items;
  return { ...body, metadata: { ...body.metadata, managedFields: undefined }, items };
}

/** Only lists have no size limit. They are measured item by item, because one can exceed the longest possible string. */
function isTooLong({ responseObject }: JsonObject): boolean {
  const items = isJsonObject(responseObject) && isJsonArray(responseObject.items) ? responseObject.items : [];
  let length = 0;
  return items.some((item) => {
    length += formatJson(item).length;
    return length > maxEventLength;
  });
}

function microTime(time: Date): string {
  return time.toISOString().replace("Z", "000Z");
}
