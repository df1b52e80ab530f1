import type { HookEvent } from "@slipway/deploy/engine";
import type { Wait } from "../apply/child-readiness.ts";

/** The hook that holds up a parent. A failed one has no `live` if its delete policy has removed it. */
export interface HookWait extends Wait {
  readonly event: HookEvent;
  /** Present if the hook's object cannot be created, which each pass tries again. */
  readonly refusal?: { readonly error?: unknown } | undefined;
}
