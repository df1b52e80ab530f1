import type { KubernetesObject } from "@slipway/objects";

/**
 * Whether an object does what its spec asks for. `failed` is final: waiting longer changes nothing.
 * A crash loop or an image that cannot be pulled is `waiting`, because it may still recover.
 */
export type ReadinessState = "ready" | "waiting" | "failed" | "terminating";

export interface Readiness {
  readonly state: ReadinessState;
  /** For people: `Ready: 2/3`. */
  readonly message: string;
  /**
   * What the verdict on a custom object rests on, where that is not beyond doubt: an operator's `convention`, or its
   * `silence`. @default neither
   */
  readonly basis?: "convention" | "silence" | undefined;
}

/** Decides the readiness of a kind in place of the built-in rules. */
export type ReadinessRule = (object: KubernetesObject) => Readiness;

/** Rules by group and kind, written like `Certificate.cert-manager.io` or `Service`. */
export type ReadinessRules = ReadonlyMap<string, ReadinessRule>;

export interface ReadinessContext {
  /** The object as it was applied. It tells whether a Job is meant to be suspended. @default its field managers tell */
  readonly input?: KubernetesObject | undefined;
  /** Asked before the rules for kinds and conditions. @default none */
  readonly rule?: ReadinessRule | undefined;
  /**
   * Whether a claim waits for its first consumer (its class binds late), and no pod uses it.
   * @default false
   */
  readonly awaitsConsumer?: boolean | undefined;
  /**
   * Whether the custom kind's schema has conditions. If so, an object without any is not yet reconciled. @default false
   */
  readonly reportsConditions?: boolean | undefined;
}

export function ready(message: string): Readiness {
  return { state: "ready", message };
}

export function waiting(message: string): Readiness {
  return { state: "waiting", message };
}

export function failed(message: string): Readiness {
  return { state: "failed", message };
}

/** Tells a user whom a convention or a silence holds up how to overrule it. */
export function withRemedy({ state, message, basis }: Readiness, remedy: string): string {
  return state === "ready" || basis === undefined ? message : `${message} (if it is in fact ready, ${remedy})`;
}

/** The remedy for the members of a set. */
export const overruleByFlag = "say so with --readiness FILE";
