import { compilePredicate } from "@slipway/cel";
import type { ReadinessRule, ReadinessRules } from "@slipway/deploy";
import { compileReadinessRules } from "@slipway/deploy/internal";
import { groupOf, type KubernetesObject } from "@slipway/objects";
import type { SecretValues } from "@slipway/objects/secrets";
import type { KindCode } from "../../definition/kind-definition.ts";
import type { Verdict } from "../../guest/protocol.ts";

/** Turns what `readyWhen` has said into a rule. A verdict is valid only for the version of the child that it is about. */
export function readyWhenRuleOf(
  verdicts: readonly Verdict[],
  child: KubernetesObject,
  secrets: SecretValues,
): ReadinessRule | undefined {
  const own = verdicts.filter(
    ({ key: [group, kind, namespace, name] }) =>
      group === groupOf(child.apiVersion) &&
      kind === child.kind &&
      name === child.metadata.name &&
      namespace === (child.metadata.namespace || namespace),
  );
  if (own.length === 0) return undefined;
  return ({ metadata }) => {
    const isCurrent = own.every(({ version }) => version === metadata.resourceVersion);
    const waits = isCurrent ? own.find((each) => each.waits !== undefined)?.waits : "it has just been written";
    return waits === undefined ? { state: "ready", message: "" } : { state: "waiting", message: secrets.mask(waits) };
  };
}

const compiledRules = new WeakMap<object, ReadinessRules>();

/**
 * The compiled rules of a revision's setting `readiness`.
 * @throws {Error} if a rule is invalid.
 */
export function readinessRulesOf({ readiness }: KindCode): ReadinessRules | undefined {
  if (readiness === undefined) return undefined;
  const rules = compiledRules.get(readiness) ?? compileReadinessRules(readiness, compilePredicate);
  compiledRules.set(readiness, rules);
  return rules;
}
