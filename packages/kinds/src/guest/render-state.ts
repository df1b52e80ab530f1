import type { ApiObject, Chart } from "@slipway/core";
import type { JsonObject } from "@slipway/objects";
import type { Amendments } from "./amend-children.ts";

export type AnyConstruct = Chart["node"]["root"];

/** What `need`, `readyWhen` and Helm charts have noted during one render. */
export interface RenderState extends Amendments {
  readonly releases: Set<string>;
  /** By the path of its construct, renders a Helm chart again with its tests. */
  readonly charts: Map<string, () => { releaseName: string; namespace: string; objects: readonly JsonObject[] }>;
  /** Names the first value that was lacking. */
  needs?: string;
  /** The stack trace of that call of `need`. */
  needsStack?: string;
  readonly unique: { readonly child: ApiObject; readonly value: string }[];
  readonly rules: { readonly child: AnyConstruct; readonly rule: (live: never) => unknown }[];
}

let current: RenderState | undefined;

/** Begins the state of a render. It needs no end, because each render starts from a snapshot of the sandbox. */
export function beginRender(name: string): RenderState {
  current = { name, releases: new Set(), charts: new Map(), rules: [], unique: [], annotations: [], keptClaims: [] };
  return current;
}

export function currentRender(caller: string): RenderState {
  if (current === undefined)
    throw new Error(`${caller} works only while a kind's render runs. In a test, use renderKind.`);
  return current;
}
