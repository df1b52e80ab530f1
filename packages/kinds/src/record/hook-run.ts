/** The note by which the object of a hook or an action says which run has created it. */

import type { Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import type { HookEvent } from "@slipway/objects/facts";
import { isHookEvent } from "@slipway/objects/facts";

export interface HookRun {
  readonly event: HookEvent | "action";
  /** The id of the run, which stays the same for as long as one success is enough. */
  readonly id: string;
  /** A hash that changes with anything that may fix a failure: the children, or a hook of the same event. */
  readonly attempt: string;
}

/** On the object of a hook: the run for which it was created, and the parent's uid. */
export const hookRunAnnotation = "slipway/hook-run";

export function formatHookRun({ event, id, attempt }: HookRun, { object }: Parent): string {
  return [event, id, attempt, object.metadata.uid].join(" ");
}

/** The run that has created an object. It is `undefined` for a child, and for a hook of an earlier parent of the same name. */
export function hookRunOf({ metadata }: KubernetesObject, parent: KubernetesObject): HookRun | undefined {
  const [event, id = "", attempt = "", uid] = metadata.annotations?.[hookRunAnnotation]?.split(" ") ?? [];
  return (isHookEvent(event) || event === "action") && uid === parent.metadata.uid ? { event, id, attempt } : undefined;
}

/** The `attempt` of an action's object that has a name of its own. No render has that name, so it is never pruned. */
export const renamedAttempt = "renamed";

export function isOfRenamedRun({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[hookRunAnnotation]?.includes(` ${renamedAttempt} `) === true;
}

/** The `attempt` of a verification's object. It may be of the next revision, so the runner of actions removes it, and pruning does not. */
export const verifyingAttempt = "verification";

export function isOfVerification({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[hookRunAnnotation]?.includes(` ${verifyingAttempt} `) === true;
}
