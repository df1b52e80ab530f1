import { hostWithTimers } from "@slipway/controller";
import { type KindState, RunningKind, type RunningKindOptions } from "../instances/cache/running-kind.ts";

/** Watches a kind with a user's rights, for a preview. Resolves once the watches are complete, have failed or are aborted. */
export async function openKind(
  state: KindState,
  options: Omit<RunningKindOptions, "childClient" | "host">,
  onListed?: () => void,
): Promise<RunningKind> {
  const host = hostWithTimers({ now: () => new Date(), logError: () => {} });
  let onState = (): void => {};
  const listener = { changed() {}, lookupChanged() {}, stateChanged: () => onState() };
  const kind = new RunningKind(state, { ...options, childClient: options.client, host }, listener);
  if (options.watches === "nothing") return kind;
  kind.instances.onChange(() => kind.isListing && onListed?.());
  await new Promise<void>((resolve) => {
    onState = () => void ((options.signal.aborted || !kind.isListing) && resolve());
    // The kind's own signal ends with it, so a plan of many kinds leaves no listeners behind.
    kind.options.signal.addEventListener("abort", onState, { once: true });
    onState();
  });
  return kind;
}
