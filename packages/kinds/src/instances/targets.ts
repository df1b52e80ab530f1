import type { DeploySet, Target } from "@slipway/deploy";
import { type ApplyOrder, checksum, createTarget, orderTargets, prepare, withOwner } from "@slipway/deploy/engine";
import { formatReference, SlipwayError } from "@slipway/objects";
import { keyOf, whyUnusable, withGeneratedName } from "@slipway/objects/facts";
import { uniqueValuesOf } from "../record/unique-values.ts";
import type { PassContext } from "./context.ts";
import { withRestoredChecksums } from "./restore/config-checksums.ts";

export interface PreparedPass {
  readonly targets: readonly Target[];
  /** The hooks and actions of the render, which are no children. */
  readonly hooks: readonly Target[];
  readonly order: ApplyOrder;
}

/**
 * Splits an input into children and hooks, and marks both as the parent's.
 *
 * @throws {SlipwayError} if the input is invalid.
 */
export function preparePass(context: PassContext): PreparedPass {
  const { parent, cached, rendered, kind } = context;
  const live = new Map(cached.map((object) => [keyOf(object), object]));
  const prepared = prepare(rendered.children, {
    set: deploySetOf(context),
    kinds: kind.state.kinds,
    labels: parent.labels,
  });
  const given = prepared.givenHooks.filter(
    ({ events }) => whyUnusable(events) === undefined || (rendered.actionMarks && events[0] === "action"),
  );
  const problems = given.flatMap(({ problem }) => problem ?? []);
  for (const { ref, body } of given.flatMap(({ target }) => target ?? [])) {
    if (uniqueValuesOf(body).length > 0)
      problems.push(`${formatReference(ref)}: a hook or an action cannot have a unique value. Mark a child instead.`);
  }
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
  const owned = (target: Target): Target => ({ ...target, body: withOwner(target.body, live.get(target.key), parent) });
  // A later pass must find a hook again, so a generated name is the same each time.
  const named = (hook: Target): Target => {
    const { key, ref, body } = createTarget(withGeneratedName(hook.body, checksum(parent.fieldManager).slice(0, 5)));
    return { ...hook, key, ref, body };
  };
  const targets = withRestoredChecksums(prepared.targets, live, parent.object).map(owned);
  const hooks = given.flatMap(({ target }) => (target === undefined ? [] : owned(named(target))));
  return { targets, hooks, order: orderTargets(targets, new Map(), undefined) };
}

/** Like {@link preparePass}, but an invalid render gives neither children nor hooks, and `invalid` says what is wrong. */
export function preparePassIfValid(context: PassContext): PreparedPass & { readonly invalid?: string } {
  try {
    return preparePass(context);
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return { targets: [], hooks: [], order: orderTargets([], new Map(), undefined), invalid: error.message };
  }
}

export function deploySetOf({ parent }: PassContext): DeploySet {
  const { name = "", namespace = "default" } = parent.object.metadata;
  return { name, namespace };
}
