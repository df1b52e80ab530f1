import { type ApiResource, ApiStatusError, type KubeClient, type ObjectKey, SlipwayError } from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import type { DefinedVersion } from "../live/definitions.ts";
import type { DeployHost } from "../live/timing.ts";
import { explain } from "../live/verdict.ts";
import type { Change } from "../model/change.ts";
import type { Conflict, ConflictPolicy } from "../model/conflicts.ts";
import type { DeploySet } from "../model/set.ts";
import type { Target } from "../model/target.ts";

export interface ExamineContext {
  readonly client: KubeClient;
  /** Reads CustomResourceDefinitions. @default `client` */
  readonly definitionReader?: KubeClient | undefined;
  readonly host: DeployHost;
  readonly signal?: AbortSignal | undefined;
  readonly manager: string;
  readonly homeNamespace: string;
  readonly kinds: readonly ApiResource[];
  /** Whether to dry-run new objects too. */
  readonly checksCreations: boolean;
  /** Whether a change is estimated if the user lacks the right to try it out. @default false */
  readonly estimates?: boolean | undefined;
  /** Whether only the input can mark an object to be left alone. @default false */
  readonly ignoresLiveMarks?: boolean | undefined;
  /** Whether to adopt objects from tools that would otherwise reclaim them. */
  readonly adopts: boolean;
  readonly adoptsFrom?: ((set: DeploySet) => boolean) | undefined;
  /** The members that another tool has taken, and that are adopted again. @default none */
  readonly takesBack?: ReadonlySet<ObjectKey> | undefined;
  /** Field managers whose fields are taken over besides those of kubectl apply. */
  readonly takesFrom: ReadonlySet<string>;
  /** Says how to get the right to patch claims. @default advice for a user */
  readonly claimRightsAdvice?: string | undefined;
  readonly mayRecreate: (target: Target) => boolean;
  /** Whether the object is treated as if it had `slipway/replace-on-change`. @default false */
  readonly countsAsMarked?: boolean | undefined;
  /** Whether only that mark can consent to a recreation, so that one which it would not allow is blocked. @default false */
  readonly hasOnlyMarks?: boolean | undefined;
  /** Whether differences leave out the items that have only shifted. A set cannot, because saved plans have digests by position. */
  readonly alignsLists?: boolean;
  /** Whether to recreate the object even if it could stay. @default never */
  readonly recreates?: ((target: Target) => boolean) | undefined;
  readonly policyOf: (conflict: Conflict, target: Target) => ConflictPolicy;
  /** All objects in the input. A missing dependency may be created by the same run. */
  readonly desired: ReadonlySet<ObjectKey>;
  /** Namespaces that the run creates. */
  readonly newNamespaces: ReadonlySet<string>;
  /** Versions of the definitions that the run creates or changes. The server cannot check against them yet. */
  readonly defined: readonly DefinedVersion[];
}

/** Turns a refusal into a blocked change, and throws any other error. */
export function blocked(target: Target, error: unknown): Extract<Change, { action: "blocked" }> {
  if (!ApiStatusError.isApiStatusError(error) && !SlipwayError.isSlipwayError(error)) throw error;
  return { action: "blocked", target, reason: explain(error, target.body), conflicts: [] };
}

/** For `catch`: makes a refusal by the server a result. */
export function asRefusal(error: unknown): ApiStatusError {
  if (ApiStatusError.isApiStatusError(error)) return error;
  throw error;
}

/** Why an object is only estimated, if it is. A dry run needs the right to write, whose lack shows only in the message. */
export function whyEstimated(error: unknown, { estimates }: ExamineContext): string | undefined {
  const lacksRight = hasStatusCode(error, 403) && /cannot (?:patch|create) resource/.test(explain(error));
  return estimates === true && lacksRight ? "you may not write it" : undefined;
}
