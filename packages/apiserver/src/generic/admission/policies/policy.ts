import type { Environment } from "@slipway/cel";
import { structType, Type, types } from "@slipway/cel/internal";
import type { GroupVersionKind, JsonObject, KubernetesObject } from "@slipway/objects";
import {
  admissionEnvironment,
  type Expression,
  type MatchCondition,
  readConditions,
  readExpression,
} from "../expressions.ts";
import type { MatchConstraints } from "../matching.ts";

/** What validating and mutating policies have in common, with their expressions compiled. */
export interface Policy {
  readonly name: string;
  /** `Fail` or `Ignore`: how to handle a request when the policy cannot be evaluated. */
  readonly failurePolicy: string;
  readonly constraints: MatchConstraints;
  readonly conditions: readonly MatchCondition[];
  readonly variables: readonly PolicyVariable[];
  /** Absent if the policy has no parameters. */
  readonly paramKind?: ParamKind | undefined;
}

/** Available to other expressions as `variables.NAME`. */
export interface PolicyVariable {
  readonly name: string;
  readonly expression: Expression;
}

export interface ParamKind {
  readonly apiVersion: string;
  readonly kind: string;
}

/** A binding of a validating or mutating admission policy. */
export interface Binding {
  readonly name: string;
  readonly policyName: string;
  readonly constraints: MatchConstraints;
  readonly paramRef?: ParamRef | undefined;
  /** `Deny`, `Warn`, `Audit`. Only bindings of validating policies have them. */
  readonly actions: readonly string[];
}

export interface ParamRef {
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
  readonly selector?: JsonObject | undefined;
  readonly parameterNotFoundAction?: string | undefined;
}

/** Formats a kind as in Kubernetes' messages: `apps/v1, Kind=Deployment`, `/v1, Kind=Pod`. */
export function formatKind({ group, version, kind }: GroupVersionKind): string {
  return `${group}/${version}, Kind=${kind}`;
}

/** The spec fields shared by validating and mutating policies. */
interface PolicySpec {
  readonly failurePolicy?: string;
  readonly matchConstraints?: MatchConstraints;
  readonly matchConditions?: readonly JsonObject[];
  readonly variables?: readonly { readonly name: string; readonly expression: string }[];
  readonly paramKind?: ParamKind;
}

/** The name of the type of `variables`. */
export const variablesType = "kubernetes.variables";

/** @param base the CEL environment for this kind of policy; defaults to the one for validating policies */
export function readPolicy(
  { metadata, spec }: KubernetesObject,
  base: Environment = admissionEnvironment,
): { readonly policy: Policy; readonly environment: Environment } {
  // The cast is safe because stored objects have been validated.
  const { failurePolicy = "Fail", matchConstraints = {}, ...rest } = (spec ?? {}) as unknown as PolicySpec;
  const { environment, variables } = withVariables(rest, base);
  const policy: Policy = {
    name: metadata.name ?? "",
    failurePolicy,
    constraints: matchConstraints,
    conditions: readConditions(rest.matchConditions, withParams(base, rest)),
    variables,
    paramKind: rest.paramKind,
  };
  return { policy, environment };
}

function withParams(base: Environment, { paramKind }: PolicySpec): Environment {
  if (paramKind === undefined || base.variables.has("params")) return base;
  return { ...base, variables: new Map([...base.variables, ["params", types.dyn]]) };
}

/** A variable can refer to earlier variables. Match conditions cannot refer to any. */
function withVariables(
  spec: PolicySpec,
  base: Environment,
): { readonly environment: Environment; readonly variables: readonly PolicyVariable[] } {
  const { variables = [] } = spec;
  const known = withParams(base, spec);
  if (variables.length === 0) return { environment: known, variables: [] };
  const fields = new Map<string, Type>();
  const environment: Environment = {
    ...known,
    variables: new Map([...known.variables, ["variables", structType(variablesType)]]),
    structs: {
      fieldsOf: (name) =>
        name === variablesType ? { typeOf: (field) => fields.get(field) } : base.structs.fieldsOf(name),
    },
  };
  const read = variables.map(({ name, expression: source }) => {
    const expression = readExpression(source, environment);
    fields.set(name, expression.program === undefined ? types.dyn : typeOfVariable(expression.program.type));
    return { name, expression };
  });
  return { environment, variables: read };
}

/** Keeps primitive, list and map types. Structs and other types become `dyn`. */
function typeOfVariable(type: Type): Type {
  if (type.kind === "list" || type.kind === "map") {
    return new Type(type.kind, type.name, type.parameters.map(typeOfVariable));
  }
  return type.kind === "struct" || type.kind === "opaque" || type.kind === "type" ? types.dyn : type;
}

export function readBinding({ metadata, spec }: KubernetesObject): Binding {
  const {
    policyName = "",
    matchResources = {},
    paramRef,
    validationActions = [],
    // The cast is safe because stored objects have been validated.
  } = (spec ?? {}) as unknown as {
    readonly policyName?: string;
    readonly matchResources?: MatchConstraints;
    readonly paramRef?: ParamRef;
    readonly validationActions?: readonly string[];
  };
  return {
    name: metadata.name ?? "",
    policyName,
    constraints: matchResources,
    paramRef,
    actions: validationActions,
  };
}
