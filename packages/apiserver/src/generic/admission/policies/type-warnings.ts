import type { Environment } from "@slipway/cel";
import { structsIn, types } from "@slipway/cel/internal";
import { byCodeUnit, formatApiVersion, type KubernetesObject } from "@slipway/objects";
import type { ServedKind } from "../../kinds/kind.ts";
import { admissionEnvironment, readExpression } from "../expressions.ts";
import { typeOfObjects } from "./object-types.ts";
import { formatKind, type ParamKind, readPolicy } from "./policy.ts";

/** An entry of `status.typeChecking.expressionWarnings`. */
export interface ExpressionWarning {
  /** `spec.validations[0].expression` */
  readonly fieldRef: string;
  /** The type errors for each matched kind. */
  readonly warning: string;
}

interface CheckedSpec {
  readonly matchConstraints?: { readonly resourceRules?: readonly ResourceRule[] };
  readonly paramKind?: ParamKind;
  readonly validations?: readonly { readonly expression: string; readonly messageExpression?: string }[];
}

interface ResourceRule {
  readonly apiGroups?: readonly string[];
  readonly apiVersions?: readonly string[];
  readonly resources?: readonly string[];
}

/**
 * Type-checks the validations of a ValidatingAdmissionPolicy against the kinds it matches. Rules with wildcards are
 * skipped.
 *
 * @see Kubernetes, k8s.io/apiserver/pkg/admission/plugin/policy/validating/typechecking.go
 */
export function findTypeWarnings(policy: KubernetesObject, kinds: readonly ServedKind[]): readonly ExpressionWarning[] {
  // The cast is safe because stored objects have been validated.
  const { matchConstraints, paramKind, validations = [] } = (policy.spec ?? {}) as unknown as CheckedSpec;
  const params = kinds.find(
    ({ group, version, names }) =>
      formatApiVersion(group, version) === paramKind?.apiVersion && names.kind === paramKind.kind,
  );
  const checked = kindsToCheck(matchConstraints?.resourceRules ?? [], kinds).map((kind) => ({
    name: formatKind({ ...kind, kind: kind.names.kind }),
    environment: readPolicy(policy, environmentFor(kind, params)).environment,
  }));
  const warningsFor = (fieldRef: string, source: string): readonly ExpressionWarning[] => {
    const found = checked.flatMap(({ name, environment }) => {
      const { problem } = readExpression(source, environment);
      return problem === undefined ? [] : [`${name}: ${problem.replace(/^compilation failed: /, "")}\n`];
    });
    return found.length === 0 ? [] : [{ fieldRef, warning: found.join("\n") }];
  };
  return validations.flatMap(({ expression, messageExpression = "" }, index) => [
    ...warningsFor(`spec.validations[${index}].expression`, expression),
    ...(messageExpression === "" ? [] : warningsFor(`spec.validations[${index}].messageExpression`, messageExpression)),
  ]);
}

/** Returns an environment in which `object`, `oldObject` and `params` have schema types instead of `dyn`. */
function environmentFor(kind: ServedKind, params: ServedKind | undefined): Environment {
  const [object, parameter] = [typeOfObjects(kind), params && typeOfObjects(params)];
  const structs = [object, parameter].flatMap((type) => (type === undefined ? [] : [structsIn(type)]));
  const { functions, variables, structs: own } = admissionEnvironment;
  return {
    functions,
    variables: new Map([
      ...variables,
      ["object", object?.type ?? types.dyn],
      ["oldObject", object?.type ?? types.dyn],
      ...(parameter === undefined ? [] : [["params", parameter.type] as const]),
    ]),
    structs: {
      fieldsOf: (name) => {
        for (const each of structs) {
          const fields = each.fieldsOf(name);
          if (fields !== undefined) return fields;
        }
        return own.fieldsOf(name);
      },
    },
  };
}

/** Maximum number of kinds checked per rule. */
const maxKinds = 10;

function kindsToCheck(rules: readonly ResourceRule[], kinds: readonly ServedKind[]): readonly ServedKind[] {
  const found = new Set<ServedKind>();
  for (const { apiGroups = [], apiVersions = [], resources = [] } of rules) {
    if ([...apiGroups, ...apiVersions].some((name) => name.includes("*"))) continue;
    const named = apiGroups.toSorted(byCodeUnit).flatMap((group) =>
      apiVersions.toSorted(byCodeUnit).flatMap((version) =>
        resources.toSorted(byCodeUnit).flatMap((resource) =>
          // As in Kubernetes, an empty group matches any group.
          kinds.filter(
            (kind) =>
              (group === "" || kind.group === group) && kind.version === version && kind.names.plural === resource,
          ),
        ),
      ),
    );
    for (const kind of named.slice(0, maxKinds)) found.add(kind);
    if (named.length >= maxKinds) break;
  }
  return [...found].sort(
    (a, b) =>
      byCodeUnit(a.group, b.group) || byCodeUnit(a.version, b.version) || byCodeUnit(a.names.kind, b.names.kind),
  );
}
