/** Runs the operations behind `slipway kinds` on the fleet's objects. */
import { approveKind, pauseKind, resumeKind, undoKind } from "@slipway/kinds/operations";
import {
  applyJsonPatch,
  type GroupVersionKind,
  type JsonPatchOperation,
  type KubeClient,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import type { Live } from "../support/live.ts";
import type { Fleet } from "./fleet.ts";
import type { Command } from "./history.ts";
import type { KindName } from "./kinds.ts";

const operations = { approve: approveKind, pause: pauseKind, resume: resumeKind, undo: undoKind };

/** Resolves to whether the command was accepted. It takes no simulated time. */
export async function runCommand(fleet: Fleet, { do: verb, kind, ...flags }: Command): Promise<boolean> {
  const now = () => new Date(fleet.clock.nowMs);
  const options = {
    client: clientOf(fleet),
    signal: new AbortController().signal,
    now,
    onProgress() {},
    timeoutMs: 60_000,
  };
  try {
    await operations[verb](kind, flags, options);
    return true;
  } catch (error) {
    if (!(error instanceof SlipwayError) || error.code !== "USAGE") throw error;
    fleet.log(`refused: ${error.message}`);
    return false;
  }
}

function clientOf(fleet: Fleet): KubeClient {
  const all = ({ kind }: GroupVersionKind): Live[] =>
    kind === "KindDefinition"
      ? [...fleet.definitions.values()]
      : fleet.membersOf(kind as KindName).map(({ object }) => object);
  const find = (ref: ObjectRef) => all(ref).find(({ metadata }) => metadata.name === ref.name);
  return {
    kinds: async () => [{ group: "kinds.slipway" }],
    list: async (kind: GroupVersionKind) => ({ items: all(kind) }),
    get: async (ref: ObjectRef) => find(ref),
    patch: async (ref: ObjectRef, patch: readonly JsonPatchOperation[]) =>
      fleet.storeDefinition(applyJsonPatch(find(ref) as Live, JSON.parse(JSON.stringify(patch))) as Live),
    async *watch(kind: GroupVersionKind) {
      for (const object of all(kind)) yield { type: "ADDED", object };
      yield { type: "BOOKMARK", initialEventsEnd: true };
    },
  } as unknown as KubeClient; // it has only the methods that the commands call
}
