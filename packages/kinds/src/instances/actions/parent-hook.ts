/**
 * Keeps a parent's hooks apart from the actions of the nested instances that it offers. The parent notes its hook on them. The
 * note and the start of a run are conditional writes of the same object, so the API server decides which is first.
 */
import { formatReference, formatTime, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { actionRunsOf, isInstance, metadataPatch } from "@slipway/objects/facts";
import { controllerFieldManager } from "../../definition/names.ts";
import { jsonAnnotationOf } from "../../definition/rollout-record.ts";
import { runningActionOf } from "../../record/action-record.ts";
import { isManagedBy } from "../../record/owners.ts";
import { ifForbidden, isWriteRefusal } from "../cluster/faults.ts";
import { noteWrittenObject, type PassContext } from "../context.ts";
import { actionNamesIn } from "../render/action-marks.ts";
import type { ChildWait } from "../timing.ts";
import { stepsOfAction } from "./action-steps.ts";

const annotation = "slipway/parent-hook";
const format = 1;

/** How long after its deadline a note lapses, because a parent that is paused or gone does not remove it. */
const lapseMs = 3_600_000;

export const parentHookWait: ChildWait = {
  message: "it starts when the hook of its parent has finished",
  hasFailed: false,
};

/** Whether a hook of an instance's parent is due or running. */
export function awaitsParentHook(instance: KubernetesObject, now: Date): boolean {
  const note = jsonAnnotationOf(instance, annotation);
  if (note?.format !== format || note.uid !== instance.metadata.uid) return false;
  return now.getTime() < Date.parse(textAt(note, "deadline")) + lapseMs;
}

/** Keeps the nested instances from beginning actions, and returns the wait for one that has begun. */
export async function announceHookToNested(context: PassContext): Promise<ChildWait | undefined> {
  const { rendered, parent, client, host, kind, signal } = context;
  const steps = actionNamesIn(rendered.actionMarks?.filter(({ isNested }) => isNested))
    .flatMap((action) => stepsOfAction(action, context))
    .filter(({ isNested }) => isNested);
  let wait: ChildWait | undefined;
  for (const ref of new Map(steps.map(({ target }) => [target.key, target.ref])).values()) {
    const live = await client.get(ref, { signal }).catch(ifForbidden(() => undefined));
    if (live === undefined || !isManagedBy(parent, live)) continue;
    const deadline = formatTime(new Date(host.now().getTime() + kind.deadlineMs));
    if (!awaitsParentHook(live, host.now()))
      await writeNote(live, JSON.stringify({ format, uid: live.metadata.uid, deadline }), context);
    const run = runningActionOf(live);
    if (run === undefined) continue;
    const reported = actionRunsOf(live).find(({ state }) => state === "Running")?.message;
    const message = `it starts when the action ${run.action} of ${formatReference(ref)} has finished`;
    wait ??= { message: reported ? `${message}: ${reported}` : message, hasFailed: false };
  }
  return wait;
}

/** Lets the nested instances begin actions again. */
export async function withdrawHookFromNested(context: PassContext): Promise<void> {
  const { cached, written, parent } = context;
  for (const live of new Map([...cached, ...written].map((each) => [each.metadata.uid, each])).values()) {
    if (live.metadata.annotations?.[annotation] !== undefined && isInstance(live) && isManagedBy(parent, live))
      await writeNote(live, undefined, context);
  }
}

/** Writes or removes the note on a nested instance. A refusal by admission is ignored, so that the hook does not fail. */
async function writeNote(live: KubernetesObject, note: string | undefined, context: PassContext): Promise<void> {
  const { client, signal } = context;
  const { [annotation]: _, ...others } = live.metadata.annotations ?? {};
  const patch = metadataPatch(live, { annotations: note === undefined ? others : { ...others, [annotation]: note } });
  try {
    noteWrittenObject(
      await client.patch(refOf(live), patch, { fieldManager: controllerFieldManager, signal }),
      context,
    );
  } catch (error) {
    if (!isWriteRefusal(error)) throw error;
  }
}
