import type { KindCode } from "../../definition/kind-definition.ts";
import type { RenderInput } from "../../render/renderer.ts";
import type { RenderSideEffects } from "./host-calls.ts";

/** A message to a sandbox thread. Without `input`, it asks for the module's description. */
export interface SandboxJob {
  readonly revision: string;
  readonly code: KindCode;
  readonly input?: RenderInput | undefined;
}

/** A job as it is sent. The bundle and its source map are large, so they are left out while they stay the same. */
export interface SandboxJobMessage extends Omit<SandboxJob, "code"> {
  readonly code: Partial<KindCode>;
  /** Whether the sender is new to the worker, so that the names of earlier revisions mean nothing to it. */
  readonly isFirst: boolean;
}

/** What a worker says about a job: `loaded` once its revision is ready to be called, and then the result. */
export type WorkerMessage = "loaded" | SandboxJobResult;

export type SandboxJobResult = { readonly effects?: RenderSideEffects } & (
  | { readonly text: string }
  | {
      readonly failure: string;
      readonly isOverLimit: boolean;
      /** Whether the code asked for something that the kind may not read. */
      readonly isNotAllowed?: boolean;
      /** Whether `failure` begins with the author's file and line. */
      readonly hasPlace?: boolean;
    }
);
