import { builtInScope, type KubernetesObject, SlipwayError } from "@slipway/objects";
import { isWorkload } from "@slipway/objects/facts";
import { findVersion } from "../live/definitions.ts";
import type { Change } from "../model/change.ts";
import { createTarget, describeProblem, type Target } from "../model/target.ts";
import type { ExamineContext } from "./examine-context.ts";
import { type Keys, once } from "./graph.ts";
import type { ApplyOrder } from "./order.ts";
import { describeUnknownKind } from "./prepare.ts";

/** How often to look for a kind, in milliseconds. */
const PAUSE_MS = 500;

/** @throws {SlipwayError} `INVALID_OBJECT` for an unknown kind in an object that does not wait for a possible operator. */
export function refuseUnknownKinds(targets: readonly Target[], { awaits }: ApplyOrder): void {
  const unknown = targets.filter(({ awaitsKind }) => awaitsKind);
  if (unknown.length === 0) return;
  const operators = new Set(
    targets.filter(({ ref }) => isWorkload(ref) || builtInScope(ref) === undefined).map(({ key }) => key),
  );
  const hasOperator: (keys: Keys) => boolean = once((keys: Keys) =>
    keys.some((key) => operators.has(key) || hasOperator(awaits(key))),
  );
  const problems = unknown
    .filter(({ key }) => !hasOperator(awaits(key)))
    .map((target) => describeProblem(target, target.ref, describeUnknownKind(target.ref)));
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
}

/** Waits until the target's kind is served, and returns the target in the scope of that kind. */
export async function awaitKind(
  target: Target,
  { client, host, signal }: Pick<ExamineContext, "client" | "host" | "signal">,
  mayWait: () => boolean,
): Promise<Target | Change> {
  for (;;) {
    const served = findVersion(await client.kinds({ refresh: true, signal }), target.ref);
    if (served !== undefined) {
      const { namespace: _, ...metadata } = target.body.metadata;
      const { key, ref, body } = served.namespaced
        ? target
        : createTarget({ ...target.body, metadata } as KubernetesObject);
      return { ...target, key, ref, body, awaitsKind: false };
    }
    if (!mayWait()) {
      const reason = `its dependencies are ready, but ${describeUnknownKind(target.ref)}`;
      return { action: "blocked", target, reason, conflicts: [] };
    }
    await host.sleep(PAUSE_MS, signal);
  }
}
