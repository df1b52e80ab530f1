import type { Target } from "@slipway/deploy";
import { eventsOf, isHookEvent, isVerification } from "@slipway/objects/facts";
import type { DeclaredHook } from "../../record/declared-hooks.ts";
import { digestOf, digestOfAll } from "../cause/digests.ts";
import type { PassContext } from "../context.ts";
import { type ActionMark, actionNamesIn, isMarkOfAction } from "../render/action-marks.ts";
import { hookHasResult } from "./hook-ids.ts";

const maxDeclared = 30;

export function declareHooks(
  hooks: readonly Target[],
  { rendered, parent, secrets }: PassContext,
): readonly DeclaredHook[] {
  return hooks
    .filter(hookHasResult)
    .slice(0, maxDeclared)
    .map((target) => {
      const [{ kind, name, namespace }, { metadata: _, ...content }] = [target.ref, target.body];
      return {
        kind,
        name: secrets.mask(name),
        ...(namespace !== parent.object.metadata.namespace && { namespace: secrets.mask(namespace) }),
        events: eventsOf(target.body).filter(isHookEvent),
        actions: rendered.actionMarks?.find((mark) => isMarkOfAction(mark, target))?.actions ?? [],
        form: digestOf(content),
      };
    });
}

/** By the name of each verification, a hash of its objects. */
export function hashesOfVerifications(marks: readonly ActionMark[] = []): ReadonlyMap<string, string> {
  const formOf = (name: string): string =>
    digestOfAll(marks.flatMap(({ actions, body }) => (actions.includes(name) ? body : [])));
  return new Map(
    actionNamesIn(marks)
      .filter(isVerification)
      .map((name) => [name, formOf(name)]),
  );
}
