import { type JsonObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { ApiError, request } from "../api.ts";
import { type Kind, keyOf, pathOf } from "../catalog/kind.ts";
import type { Parent } from "../instances/description.ts";
import { shownSpec } from "./former-names.ts";

/** An instance as it was read. */
export interface Saved {
  readonly uid: string;
  readonly resourceVersion: string;
  readonly metadata: JsonObject;
  /** As the form shows it. */
  readonly spec: JsonObject;
  readonly storedSpec: JsonObject;
}

export interface Target {
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
}

export async function readSaved({ kind, namespace, name }: Target): Promise<Saved> {
  const object = (await request("GET", pathOf(kind, namespace, name), { isExact: true })).body as JsonObject;
  const spec = objectAt(object, "spec");
  return {
    uid: textAt(object, "metadata", "uid"),
    resourceVersion: textAt(object, "metadata", "resourceVersion"),
    metadata: objectAt(object, "metadata"),
    spec: shownSpec(spec, kind),
    storedSpec: spec,
  };
}

export async function readParent({ kind, namespace, name }: Target): Promise<Parent | undefined> {
  const query = new URLSearchParams({ kind: keyOf(kind), namespace, name });
  return (await request<{ parent?: Parent }>("GET", `/slipway/parent?${query}`)).body.parent;
}

export async function readDataHolders({ kind, namespace, name }: Target, signal: AbortSignal): Promise<string[]> {
  const query = new URLSearchParams({ kind: keyOf(kind), namespace, name });
  return (await request<{ holders: string[] }>("GET", `/slipway/data-holders?${query}`, { signal })).body.holders;
}

/**
 * Creates an instance, or patches `saved` unless it has changed since. Resolves to the server's warnings.
 *
 * @param spec all of it for a new instance, otherwise a merge patch
 */
export async function write(
  target: Target,
  spec: JsonObject,
  saved: Saved | undefined,
  isDryRun: boolean,
): Promise<string[]> {
  const { kind, namespace, name } = target;
  if (isDryRun && !(await honoursDryRuns(target))) return ["This server cannot check a change before it is saved."];
  const query = `?fieldManager=slipway-dashboard&fieldValidation=Strict${isDryRun ? "&dryRun=All" : ""}`;
  const { warnings } =
    saved === undefined
      ? await request("POST", pathOf(kind, namespace) + query, {
          body: { apiVersion: `${kind.group}/${kind.version}`, kind: kind.kind, metadata: { name, namespace }, spec },
        })
      : await request("PATCH", pathOf(kind, namespace, name) + query, {
          body: { metadata: { uid: saved.uid, resourceVersion: saved.resourceVersion }, spec },
          contentType: "application/merge-patch+json",
        });
  return warnings;
}

/** Cozystack's own server carries out a dry run. It is also the only one that accepts a made-up continue token. */
async function honoursDryRuns({ kind, namespace }: Target): Promise<boolean> {
  if (kind.group !== "apps.cozystack.io") return true;
  try {
    await request("GET", `${pathOf(kind, namespace)}?fieldSelector=metadata.name%3D-&limit=1&continue=-`);
    return false;
  } catch (error) {
    if (error instanceof ApiError && (error.code === 400 || error.code === 403)) return error.code === 400;
    throw error;
  }
}

export interface Choice {
  readonly value: string;
  readonly label: string;
}

/** The values that the platform offers for a field. Empty if they cannot be read; the field then takes any text. */
export async function readOption(namespace: string, source: string): Promise<Choice[]> {
  const path = `/apis/core.cozystack.io/v1alpha1/namespaces/${encodeURIComponent(namespace)}/options/${encodeURIComponent(source)}`;
  const answer = await request("GET", path).catch(() => undefined);
  return objectsAt(answer?.body as JsonObject | undefined, "spec", "items").map((item) => {
    const value = textAt(item, "value");
    const label = textAt(item, "label") || value;
    return { value, label: item.default === true && !label.includes("default") ? `${label} (default)` : label };
  });
}
