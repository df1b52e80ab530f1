import type { DeploySet, Target } from "@slipway/deploy";
import {
  type ApplyOrder,
  checksum,
  createTarget,
  keyOf,
  orderTargets,
  prepare,
  whyUnusable,
  withGeneratedName,
} from "@slipway/deploy/engine";
import { type Compiled, SlipwayError } from "@slipway/objects";
import { withOwner } from "../../../record/owners.ts";
import type { ReconcileOptions } from "./options.ts";

export interface PreparedPass {
  readonly targets: readonly Target[];
  readonly hooks: readonly Target[];
  readonly order: ApplyOrder;
}

/**
 * Splits an input into children and hooks, and marks both as the parent's.
 *
 * @throws {SlipwayError} if the input is invalid.
 */
export function preparePass(compiled: readonly Compiled[], options: ReconcileOptions): PreparedPass {
  const { parent, cached, kinds } = options;
  const live = new Map(cached.map((object) => [keyOf(object), object]));
  const prepared = prepare(compiled, { set: setOf(options), kinds, labels: parent.labels });
  const given = prepared.givenHooks.filter(({ events }) => whyUnusable(events) === undefined);
  const problems = given.flatMap(({ problem }) => problem ?? []);
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
  const owned = (target: Target): Target => ({ ...target, body: withOwner(target.body, live.get(target.key), parent) });
  // A later pass must find a hook again, so a generated name is the same each time.
  const named = (hook: Target): Target => {
    const { key, ref, body } = createTarget(withGeneratedName(hook.body, checksum(parent.fieldManager).slice(0, 5)));
    return { ...hook, key, ref, body };
  };
  const targets = prepared.targets.map(owned);
  const hooks = given.flatMap(({ target }) => (target === undefined ? [] : owned(named(target))));
  return { targets, hooks, order: orderTargets(targets, new Map(), undefined) };
}

export function setOf({ parent }: ReconcileOptions): DeploySet {
  const { name = "", namespace = "default" } = parent.object.metadata;
  return { name, namespace };
}
