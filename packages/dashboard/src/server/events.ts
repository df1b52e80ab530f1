import { ApiStatusError, byCodeUnit, type KubeClient, numberAt, type ObjectRef, textAt } from "@slipway/objects";

const maxEvents = 50;

/** The events of the objects in one namespace, newest first; `null` if the user may not read events. */
export async function eventsOf(
  objects: readonly ObjectRef[],
  namespace: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<object[] | null> {
  const names = new Set(objects.map(({ kind, name }) => `${kind} ${name}`));
  const only = objects.length === 1 ? objects[0] : undefined;
  const options = {
    namespace: namespace || "default", // where Kubernetes records the events of cluster-scoped objects
    signal,
    ...(only && { fieldSelector: `involvedObject.name=${only.name.replace(/[\\,=]/g, "\\$&")}` }),
  };
  try {
    const { items } = await client.list({ group: "", version: "v1", kind: "Event" }, options);
    return items
      .map((event) => ({
        source: `${textAt(event, "involvedObject", "kind")} ${textAt(event, "involvedObject", "name")}`,
        isWarning: event.type === "Warning",
        reason: textAt(event, "reason"),
        message: textAt(event, "message"),
        count: numberAt(event, "count") ?? 1,
        time: textAt(event, "lastTimestamp") || textAt(event, "metadata", "creationTimestamp"),
      }))
      .filter(({ source }) => names.has(source))
      .sort((a, b) => byCodeUnit(b.time, a.time))
      .slice(0, maxEvents);
  } catch (error) {
    if (isForbidden(error)) return null;
    throw error;
  }
}

export function isForbidden(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && error.status.code === 403;
}

/** Resolves to `null` if the user lacks the right. */
export function ifAllowed<Value>(result: Promise<Value>): Promise<Value | null> {
  return result.catch((error: unknown) => (isForbidden(error) ? null : Promise.reject(error)));
}
