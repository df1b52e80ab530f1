import { ApiStatusError, formatReference } from "@slipway/objects";
import { deleteHooksRef, readDeleteHooks, storeDeleteHooks } from "../inventory/delete-hooks.ts";
import type { HookState } from "../inventory/hook-state.ts";
import { explain } from "../live/verdict.ts";
import type { HookStep } from "../model/hook.ts";
import type { Target } from "../model/target.ts";
import { stepsOf } from "../plan/hook-order.ts";
import type { Run } from "./run.ts";

/** Stores the delete hooks, or removes them if there are none. A deployer that may not write Secrets goes on. */
export async function keepDeleteHooks(hooks: readonly Target[], run: Run): Promise<HookState["deleteHooks"]> {
  const { set } = run.options;
  const { client, signal } = run.context;
  try {
    await storeDeleteHooks(client, set, hooks, { signal });
    return hooks.length === 0 ? undefined : "stored";
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error)) throw error;
    const secret = formatReference(deleteHooksRef(set));
    if (hooks.length === 0) {
      run.warn(`${secret} is no longer needed, but could not be deleted: ${explain(error)}`);
      return undefined;
    }
    run.warn(
      `the delete hooks are not stored, so slipway delete will not run them: ${explain(error)}. ` +
        `Apply again with the rights to get, create, patch and delete ${secret}.`,
    );
    return "unstored";
  }
}

/** Returns the hooks that deleting the set runs. Once its pre-delete hooks have succeeded, they do not run again. */
export async function planDeleteHooks(state: HookState | undefined, run: Run): Promise<readonly HookStep[]> {
  const { set, runsHooks = true } = run.options;
  const { client, signal } = run.context;
  if (!runsHooks || state?.deleteHooks === undefined) return [];
  if (state.deleteHooks === "unstored") {
    run.warn(`set ${set.name} has delete hooks, but they do not run, because its last apply could not store them`);
    return [];
  }
  const hooks = await readDeleteHooks(client, set, { signal });
  const before = state.owed.includes("post-delete") ? [] : stepsOf("pre-delete", hooks);
  return [...before, ...stepsOf("post-delete", hooks)];
}
