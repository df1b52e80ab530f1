import type { ServerHost } from "@slipway/apiserver/generic";
import {
  ApiStatusError,
  conditionOf,
  formatTime,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  SlipwayError,
} from "@slipway/objects";
import { definitionKind, type ReadDefinition } from "./definition.ts";
import { ownerOf } from "./definition-admission.ts";

interface Reporter {
  readonly client: KubeClient;
  readonly host: ServerHost;
  readonly signal: AbortSignal;
  /** The last message sent for each definition, which the object being reported may not show yet. */
  readonly sent: Map<string, string>;
}

/** Writes the status, and records an Event if there is anything new to report. */
export async function reportStatus(
  object: KubernetesObject,
  { problems, warnings }: ReadDefinition,
  { client, host, signal, sent }: Reporter,
): Promise<void> {
  const { name = "" } = object.metadata;
  const before = conditionOf(object, accepted);
  const isRight = problems.length === 0;
  const status = isRight ? "True" : "False";
  const message = isRight ? ["the kind is served", ...warnings].join("; ") : problems.join("; ");
  if (before?.status === status && before.message === message && (sent.get(name) ?? message) === message) return;
  sent.set(name, message);
  const now = formatTime(host.now());
  const lastTransitionTime = before?.status === status ? before.lastTransitionTime : now;
  const reason = isRight ? "Served" : "Refused";
  const condition: JsonObject = { type: accepted, status, lastTransitionTime, reason, message };
  const options = { fieldManager: "slipway", signal };
  const ref = { ...definitionKind, namespace: "", name, subresource: "status" };
  try {
    await client.patch(ref, [{ op: "add", path: "/status", value: { conditions: [condition] } }], options);
    if (!isRight) await client.create(eventAbout(object, message, now, host.nameSuffix()), options);
  } catch (error) {
    if (!signal.aborted && !isExpected(error)) host.logError(`${ownerOf(name)}: its status cannot be written`, error);
  }
}

/** The definition was deleted, has no status subresource here, or the server may not write it and said so at its start. */
function isExpected(error: unknown): boolean {
  if (ApiStatusError.isApiStatusError(error)) return [403, 404].includes(error.status.code ?? 0);
  // A client in the server's own process refuses a subresource that is not served, without a request.
  return SlipwayError.isSlipwayError(error) && error.code === "INVALID_OBJECT";
}

const accepted = "Accepted";

export function isAccepted(object: KubernetesObject): boolean {
  return conditionOf(object, accepted)?.status === "True";
}

function eventAbout(object: KubernetesObject, message: string, time: string, suffix: string): KubernetesObject {
  const { apiVersion, kind, metadata } = object;
  const { name = "", uid } = metadata;
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: `${name}.${suffix}`, namespace: "default" },
    involvedObject: { apiVersion, kind, name, uid },
    type: "Warning",
    reason: "Refused",
    message: message.slice(0, 1_000),
    source: { component: "slipway" },
    firstTimestamp: time,
    lastTimestamp: time,
    count: 1,
  };
}
