import type { Environment } from "@slipway/cel";
import { listOf, mutationEnvironment, structType } from "@slipway/cel/internal";
import type { KubernetesObject } from "@slipway/objects";
import { admissionEnvironment, type Expression, readExpression } from "../expressions.ts";
import { type Policy, readPolicy, variablesType } from "./policy.ts";

/** A MutatingAdmissionPolicy with its expressions compiled. */
export interface MutatingPolicy extends Policy {
  readonly mutations: readonly Mutation[];
  /** Whether the policy runs again after a later mutation (`reinvocationPolicy: IfNeeded`). */
  readonly isReinvoked: boolean;
}

export interface Mutation {
  readonly patchType: "ApplyConfiguration" | "JSONPatch";
  readonly expression: Expression;
}

interface MutatingSpec {
  readonly mutations?: readonly {
    readonly patchType: Mutation["patchType"];
    readonly applyConfiguration?: { readonly expression: string };
    readonly jsonPatch?: { readonly expression: string };
  }[];
  readonly reinvocationPolicy?: string;
}

const environment: Environment = {
  functions: mutationEnvironment.functions,
  variables: new Map([...admissionEnvironment.variables, ["variables", structType(variablesType)]]),
  structs: {
    fieldsOf: (name) =>
      name === variablesType
        ? { typeOf: () => undefined }
        : (mutationEnvironment.structs.fieldsOf(name) ?? admissionEnvironment.structs.fieldsOf(name)),
  },
};

const results = {
  ApplyConfiguration: [structType("Object")],
  JSONPatch: [listOf(structType("JSONPatch"))],
} as const;

export function readMutatingPolicy(object: KubernetesObject): MutatingPolicy {
  // The cast is safe because stored objects have been validated.
  const { mutations = [], reinvocationPolicy } = (object.spec ?? {}) as unknown as MutatingSpec;
  const { policy, environment: own } = readPolicy(object, environment);
  return {
    ...policy,
    mutations: mutations.map(({ patchType, applyConfiguration, jsonPatch }) => {
      const { expression = "" } = (patchType === "JSONPatch" ? jsonPatch : applyConfiguration) ?? {};
      return { patchType, expression: readExpression(expression.trim(), own, results[patchType]) };
    }),
    isReinvoked: reinvocationPolicy === "IfNeeded",
  };
}
