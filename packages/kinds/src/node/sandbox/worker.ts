/** The sandbox's thread: loads revisions, keeps their snapshots, and runs one job at a time. */
import { Buffer } from "node:buffer";
import { parentPort, workerData } from "node:worker_threads";
import { gunzipSync } from "node:zlib";
import { type GuestRequest, NOT_ALLOWED } from "../../guest/protocol.ts";
import { type AuthorFrame, createFrameFinder } from "./author-frames.ts";
import { createHostCallHandler, type RenderSideEffects, toJson } from "./host-calls.ts";
import type { SandboxJob, SandboxJobMessage, SandboxJobResult, WorkerMessage } from "./job.ts";
import {
  HEAP_MIB,
  type MachineRunResult,
  type MachineSnapshot,
  type SandboxEngine,
  SandboxMachine,
} from "./machine.ts";

/** The work that a render may do, in interrupt checks: about a second of ordinary code. */
const RENDER_CHECKS = 2000;
const LOAD_CHECKS = 5000;
const MAX_CACHED_BYTES = 64 * 1024 * 1024;
const MAX_UNPACKED_BYTES = 16 * 1024 * 1024;

/** The errors whose name adds nothing to their message. */
const plainErrors: readonly string[] = ["Error", "InternalError", "SlipwayError", NOT_ALLOWED];

/** The text of the plain Error with which early bundles refuse a lookup. It is part of stored code, and cannot change. */
const storedRefusal = /(?:^|: )lookup cannot read /;

type FrameFinder = (stack: string) => AuthorFrame[];
type Loaded = { readonly size: number } & (
  | { readonly snapshot: MachineSnapshot; readonly findFrames: FrameFinder }
  | { readonly refusal: SandboxJobResult }
);

// The engine takes its time zone from here, and a render must not depend on the machine.
Date.prototype.getTimezoneOffset = () => 0;

const engine = workerData as SandboxEngine;
/** The loaded revisions, the most recently used last. */
const revisions = new Map<string, Loaded>();
let machine: SandboxMachine | undefined;
/** The last code that has loaded without printing anything. Loading it under another name would give the same. */
let lastLoad: { readonly code: SandboxJob["code"]; readonly loaded: Loaded } | undefined;
let latest: SandboxJob["code"] = { bundle: "" };

parentPort?.on("message", ({ code, isFirst, ...job }: SandboxJobMessage) => {
  if (isFirst) revisions.clear();
  latest = code.bundle === undefined ? { ...latest, config: code.config } : { ...code, bundle: code.bundle };
  void answer({ ...job, code: latest });
});

async function answer(job: SandboxJob): Promise<void> {
  const outcome = await run(job).catch((error) => ({
    failure: `the code cannot be loaded: ${(error as Error).message}`,
    isOverLimit: false,
  }));
  parentPort?.postMessage(outcome);
}

async function run(job: SandboxJob): Promise<SandboxJobResult> {
  const { code, input } = job;
  const revision = `${job.revision} ${code.sourceMap}`; // lines that move make no new revision
  const effects: RenderSideEffects = { generated: new Map(), logs: [], observed: new Map() };
  const loaded = revisions.get(revision) ?? (await load(job, effects));
  keep(revision, loaded);
  if ("refusal" in loaded) return loaded.refusal;
  if (machine === undefined || machine.isSpent) machine = await SandboxMachine.create(engine);
  parentPort?.postMessage("loaded" satisfies WorkerMessage);
  const request: GuestRequest =
    input === undefined
      ? { call: "describe" }
      : {
          call: "render",
          runsHooks: true,
          name: input.name,
          namespace: input.namespace,
          uid: input.uid || "00000000-0000-0000-0000-000000000000",
          labels: input.labels ?? {},
          annotations: input.annotations ?? {},
          spec: input.spec,
          config: code.config ?? {},
        };
  const ending = machine.call(loaded.snapshot, toJson(request), {
    checks: input === undefined ? LOAD_CHECKS : RENDER_CHECKS,
    answer: createHostCallHandler(input, effects, loaded.findFrames),
  });
  return { ...resultOf(ending, "the render", loaded.findFrames), effects };
}

async function load({ code }: SandboxJob, effects: RenderSideEffects): Promise<Loaded> {
  if (lastLoad?.code.bundle === code.bundle && lastLoad.code.sourceMap === code.sourceMap) return lastLoad.loaded;
  const findFrames = createFrameFinder(code.sourceMap === undefined ? undefined : unpack(code.sourceMap));
  machine = await SandboxMachine.create(engine);
  const answer = createHostCallHandler(undefined, effects, findFrames);
  const ending = machine.load(unpack(code.bundle), { checks: LOAD_CHECKS, answer });
  if (ending.ended !== "returned") {
    return { refusal: { ...resultOf(ending, "loading the module", findFrames), effects }, size: 1024 * 1024 };
  }
  const snapshot = machine.snapshot();
  const loaded = { snapshot, findFrames, size: snapshot.parts.reduce((sum, { bytes }) => sum + bytes.length, 0) };
  if (effects.logs.length === 0) lastLoad = { code, loaded };
  return loaded;
}

function keep(revision: string, loaded: Loaded): void {
  revisions.delete(revision);
  let size = [...revisions.values()].reduce((sum, each) => sum + each.size, loaded.size);
  for (const [oldest, each] of revisions) {
    if (size <= MAX_CACHED_BYTES) break;
    revisions.delete(oldest);
    size -= each.size;
  }
  revisions.set(revision, loaded);
}

function unpack(packed: string): string {
  return gunzipSync(Buffer.from(packed, "base64"), { maxOutputLength: MAX_UNPACKED_BYTES }).toString();
}

function resultOf(ending: MachineRunResult, activity: string, findFrames: FrameFinder): SandboxJobResult {
  if (ending.ended === "returned") return { text: ending.text };
  const { name = "Error", message = "", stack = "" } = ending.thrown;
  const fact = {
    work: `${activity} exceeded its limit of about a second of work. Look for a loop that does not end.`,
    memory: `${activity} exceeded its limit of ${HEAP_MIB} MiB of memory.`,
    threw: plainErrors.includes(name) ? message : `${name}: ${message}`,
  }[ending.ended];
  // The constructor of an imported class only passes on what its caller has written.
  const frames = findFrames(stack);
  const frame = frames.find(({ place }) => !/(?:^|\/)imports\/[^/]+$/.test(place)) ?? frames[0];
  return {
    failure: frame === undefined ? fact : `${frame.place}: ${fact}`,
    isOverLimit: ending.ended !== "threw",
    isNotAllowed: ending.ended === "threw" && (name === NOT_ALLOWED || storedRefusal.test(message)),
    hasPlace: frame !== undefined,
  };
}
