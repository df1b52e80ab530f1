import type { Kind } from "../author/define-kind.ts";
import { describe } from "./describe.ts";
import { GUEST_FUNCTION, type GuestRequest, NOT_ALLOWED } from "./protocol.ts";
import { render } from "./render.ts";

/** Makes the author's kind callable by the sandbox. It runs last in every bundle. */
export function serve({ default: kind }: { readonly default?: Kind }): void {
  if (typeof kind?.render !== "function") {
    throw new Error(
      "this module defines no kind. Write: export default defineKind({ …, render(chart, context) { … } }).",
    );
  }
  Reflect.set(globalThis, GUEST_FUNCTION, (text: string): string => {
    const request: GuestRequest = JSON.parse(text);
    try {
      return request.call === "describe" ? JSON.stringify(describe(kind)) : render(kind, request);
    } catch (error) {
      if (!(error instanceof Error))
        throw new Error(`${JSON.stringify(error)} was thrown. Throw an Error to get its line.`, { cause: error });
      // Core wraps what a Lazy value throws, and only the cause has been in the author's code.
      if (error.cause instanceof Error) error.stack = `${error.cause.stack}${error.stack}`;
      if (error.cause instanceof Error && error.cause.name === NOT_ALLOWED) error.name = NOT_ALLOWED;
      throw error;
    }
  });
}
