import { ApiObject, App, Chart } from "@slipway/core";
import type { LiveObject, Observed } from "./render-context.ts";

/** What an operator would make of an object. */
interface Reaction<Live> {
  /** Replaces the object's status. @default it stays as it is */
  readonly status?: Live["status" & keyof Live];
  /** Objects that the operator would create, such as a Secret. They get the object as their owner, and its namespace. */
  readonly objects?: readonly LiveObject[];
}

type React<Live> = (
  live: Live & { readonly metadata: { readonly name: string } },
  context: { readonly now: string },
) => Reaction<Live>;

/** Plays the operator of one resource in `slipway dev` and test clusters. See {@link defineStandIn}. */
export interface StandIn {
  readonly standsInFor: { readonly apiVersion: string; readonly kind: string };
  /** Says what the operator would make of a live object. */
  readonly react: (live: never, context: { readonly now: string }) => object;
}

/**
 * Declares what an operator would do with each object of a resource. `react` runs when an object is created or edited,
 * and `now` is the time, as conditions write it. To play a failure, return the status that the operator would report.
 *
 * Make the result, or a list of them, the default export of a file in the folder of `slipway dev`, or put
 * it among the `definitions` of `startTestCluster`. It is never published.
 *
 * @param resource a class of `slipway import`, which gives the types, or `{ apiVersion, kind }`
 * @example
 * export default defineStandIn(Cluster, ({ metadata, spec }) => ({
 *   status: { phase: "Cluster in healthy state", readyInstances: spec.instances },
 *   objects: [{ apiVersion: "v1", kind: "Secret", metadata: { name: `${metadata.name}-app` } }],
 * }));
 */
export function defineStandIn<Child = unknown>(
  resource: StandIn["standsInFor"] | (new (scope: Chart, id: string, props: never) => Child),
  react: NoInfer<React<Observed<Child>>>,
): StandIn {
  const { apiVersion, kind } =
    typeof resource === "function"
      ? ApiObject.of(new resource(new Chart(new App(), "stand-in"), "object", {} as never) as ApiObject)
      : (resource ?? {});
  if (typeof apiVersion !== "string" || typeof kind !== "string" || typeof react !== "function") {
    throw new Error("defineStandIn takes a class of slipway import, or { apiVersion, kind }, and a function.");
  }
  return { standsInFor: { apiVersion, kind }, react };
}
