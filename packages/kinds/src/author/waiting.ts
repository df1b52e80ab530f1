/** How `render` says what an instance waits for. A bundle that has one of these functions needs format 2. */
import type { Chart } from "@slipway/core";
import { currentRender } from "../guest/render-state.ts";
import type { Observed } from "./render-context.ts";

/**
 * Returns `value`, or ends the render if it is `undefined` or `null`. The instance then says "waiting for `what`". Until
 * the value is there, only the children that were passed to `observed` and their dependencies (`addDependency`) are
 * applied. The others stay as they are, and nothing is pruned.
 *
 * @example
 * const vpc = new VPC(chart, "vpc", { spec: { cidrBlocks: ["10.0.0.0/16"] } });
 * const vpcID = need(observed(vpc)?.status?.vpcID, "the VPC's id");
 * new Subnet(chart, "subnet", { spec: { vpcID, cidrBlock: "10.0.1.0/24" } });
 */
export function need<Value>(value: Value, what: string): NonNullable<Value> {
  const state = currentRender("need");
  if (typeof what !== "string" || what === "") {
    throw new Error('need takes a value and what to call it, such as need(id, "the VPC\'s id").');
  }
  if (value !== undefined && value !== null) return value;
  state.needs ??= what;
  const error = new Error(`waiting for ${what}`);
  state.needsStack ??= error.stack ?? "";
  throw error;
}

/**
 * Decides when a child is ready, in place of the built-in rules and the kind's `readiness`. `rule` gets the live object
 * and returns `true`, or a text that says why it is not ready.
 *
 * @example
 * readyWhen(cluster, (live) => live.status?.phase === "Cluster in healthy state" || "it is starting");
 */
export function readyWhen<Child extends Chart["node"]["root"]>(
  child: Child,
  rule: (live: Observed<Child>) => boolean | string | undefined,
): void {
  const state = currentRender("readyWhen");
  if (typeof rule !== "function" || child?.node === undefined) {
    throw new Error("readyWhen takes a construct and a function, such as readyWhen(child, (live) => …).");
  }
  state.rules.push({ child, rule });
}
