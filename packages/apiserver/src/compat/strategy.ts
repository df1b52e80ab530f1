import { Budget, type FieldError, type KubernetesObject } from "@slipway/objects";
import type { ObjectRules } from "../generic/registry/own-lifecycle.ts";
import { type CustomRulesOptions, customRules, statusRules } from "../kubernetes/crd/rules.ts";

/** @deprecated Use `customKinds`, and admission steps or a `Lifecycle` for rules of your own. */
export interface Strategy
  extends Pick<
    ObjectRules,
    "name" | "unconditionalUpdate" | "generation" | "prepareForUpdate" | "isHeld" | "warnings"
  > {
  readonly hasRules: boolean;
  prepareForCreate(object: KubernetesObject): KubernetesObject;
  prepareForDeletion(object: KubernetesObject): KubernetesObject;
  applyDefaults(object: KubernetesObject): KubernetesObject;
  validate(object: KubernetesObject): readonly FieldError[];
  validateUpdate(object: KubernetesObject, old: KubernetesObject): readonly FieldError[];
  validateStatusUpdate(object: KubernetesObject, old: KubernetesObject): readonly FieldError[];
}

/** @deprecated Use `customKinds`. */
export type CustomResourceRules = CustomRulesOptions;

/** @deprecated Use `customKinds`. */
export function customResourceStrategy(options: CustomResourceRules): Strategy {
  return strategyOf(customRules(options));
}

/** @deprecated Use `customKinds`. */
export function statusStrategy(main: Strategy): Strategy {
  return strategyOf(statusRules(rulesOf(main)));
}

/** The spread keeps the CEL rules with the strategy, and with copies of it. */
function strategyOf(rules: ObjectRules): Strategy {
  return {
    ...rules,
    hasRules: rules.expressions !== undefined,
    prepareForCreate: (object) => rules.prepareForCreate(object, { name: "", groups: [] }),
    prepareForDeletion: (object) => rules.prepareForDeletion(object, object),
    validateUpdate: (object, old) => rules.validateUpdate(object, old, new Budget()),
    validateStatusUpdate: (object, old) => rules.validateStatusUpdate(object, old, new Budget()),
  };
}

export function rulesOf(strategy: Strategy & Partial<Pick<ObjectRules, "expressions">>): ObjectRules {
  return {
    name: (name) => strategy.name(name),
    unconditionalUpdate: strategy.unconditionalUpdate,
    generation: strategy.generation,
    expressions: strategy.expressions,
    prepareForCreate: (object) => strategy.prepareForCreate(object),
    prepareForUpdate: (object, old) => strategy.prepareForUpdate(object, old),
    prepareForDeletion: (object) => strategy.prepareForDeletion(object),
    isHeld: (object) => strategy.isHeld(object),
    applyDefaults: (object) => strategy.applyDefaults(object),
    warnings: (object, old) => strategy.warnings(object, old),
    validate: (object) => strategy.validate(object),
    validateUpdate: (object, old) => strategy.validateUpdate(object, old),
    validateStatusUpdate: (object, old) => strategy.validateStatusUpdate(object, old),
  };
}
