import { stepsOf } from "@slipway/deploy/engine";
import type { ObjectKey } from "@slipway/objects";
import { preparePass } from "../apply/prepare-pass.ts";
import type { PassContext } from "../context.ts";
import { type DueHook, dueHooks } from "../hooks/due-hooks.ts";
import { childrenNamedBy } from "../hooks/hook-needs.ts";

export interface DeleteHooks {
  readonly pre: readonly DueHook[];
  readonly post: readonly DueHook[];
  /** The children that stay until the `post-delete` hooks have run. */
  readonly named: ReadonlySet<ObjectKey>;
}

/** @throws {SlipwayError} if the input is invalid. */
export function planDeleteHooks(context: PassContext): DeleteHooks {
  const { targets, hooks, order } = preparePass(context);
  const [pre = [], post = []] = (["pre-delete", "post-delete"] as const).map((event) =>
    dueHooks(stepsOf(event, hooks, order), 0, context.parent),
  );
  // A hook with the name of a child stands for that child.
  const isChild = ({ target }: DueHook): boolean => targets.some(({ key }) => key === target.key);
  const named = post.flatMap((hook) =>
    isChild(hook) ? hook.target.key : [...childrenNamedBy(hook.target, targets, order)],
  );
  return {
    pre: pre.filter((each) => !isChild(each)),
    post: post.filter((each) => !isChild(each)),
    named: new Set(named),
  };
}
