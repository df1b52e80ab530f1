import type { ApiObject } from "@slipway/core";

/** Annotates an object as a part of an action. The controller takes the mark off before it compares or writes anything. */
export function markAction({ metadata }: ApiObject, name: string): void {
  const earlier: string[] = metadata.toJson()?.annotations?.["slipway/action"]?.split(",") ?? [];
  metadata.addAnnotation("slipway/action", [...new Set([...earlier, name])].join(","));
}
