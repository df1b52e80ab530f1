/** Stands in for the server's verdict on a dry run: its defaults, its validation and its immutable fields, but no admission. */
import { findErrorsWithExpressions, readCustomSchema } from "@slipway/apiserver/validation";
import { definedVersions, findVersion } from "@slipway/deploy/internal";
import {
  type FieldError,
  invalid,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  objectsAt,
  withValueAt,
} from "@slipway/objects";
import { type CheckOptions, checkObjects, type ObjectProblem } from "@slipway/objects/check";
import { refOf } from "@slipway/objects/cluster";
import { immutableDifferences, isJob } from "@slipway/objects/facts";
import { findKind, withKubernetesDefaults } from "@slipway/objects/kubernetes";
import { applyDefaults, parseStructuralSchema } from "@slipway/objects/schema";

/**
 * Returns the object as the server would store it.
 *
 * @param crd that of a custom kind, if it can be read
 * @throws {ApiStatusError} `Invalid`, as the server would.
 */
export function judgeLocally(
  wanted: KubernetesObject,
  live: KubernetesObject | undefined,
  crd: KubernetesObject | undefined,
): KubernetesObject {
  const ref = refOf(wanted);
  const refuse = (errors: readonly FieldError[]): void => {
    if (errors.length > 0) throw invalid(ref, ref.name, errors);
  };
  // The cluster may be newer than our schemas, so what it has accepted before is no problem.
  const accepted = live === undefined ? [] : problemsOf(live, live, crd);
  refuse(
    problemsOf(wanted, live, crd)
      .filter(({ field, fact }) => !accepted.some((each) => each.field === field && each.fact === fact))
      .map(({ field, fact }) => ({ type: "FieldValueInvalid", field, hidesValue: true, detail: fact })),
  );
  const next = withDefaults(wanted, crd);
  const fields = live === undefined ? [] : changedImmutableFields(live, next);
  refuse(fields.map((field) => ({ type: "FieldValueInvalid", field, hidesValue: true, detail: "field is immutable" })));
  return next;
}

function problemsOf(
  object: KubernetesObject,
  old: KubernetesObject | undefined,
  crd: KubernetesObject | undefined,
): readonly ObjectProblem[] {
  const readSchema: CheckOptions["readSchema"] = (schema) => (each) => readCustomSchema(schema)(each, old);
  const options = { readSchema, findErrors: findErrorsWithExpressions };
  const problems = checkObjects([object], { ...options, findDefinitions: () => (crd === undefined ? [] : [crd]) });
  return problems.filter(({ severity }) => severity === "error");
}

function withDefaults(object: KubernetesObject, crd: KubernetesObject | undefined): KubernetesObject {
  const ref = refOf(object);
  const builtIn = findKind(ref.group, ref.version, ref.kind);
  if (builtIn !== undefined) return withTypedClaims(withKubernetesDefaults(object, builtIn.type)) as KubernetesObject; // the same identity
  const defined = crd && findVersion(definedVersions(crd), ref)?.schema;
  const schema = defined ? parseStructuralSchema(defined, { rules: "lenient" }).schema : undefined;
  return schema === undefined ? object : (applyDefaults(object, schema) as KubernetesObject); // the same identity
}

/** The server adds these when it converts a StatefulSet. */
function withTypedClaims(object: JsonObject): JsonObject {
  const path = ["spec", "volumeClaimTemplates"];
  const claims = objectsAt(object, ...path).map((each) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    ...each,
  }));
  return claims.length === 0 ? object : withValueAt(object, path, claims);
}

function changedImmutableFields(live: KubernetesObject, next: KubernetesObject): readonly string[] {
  const podOf = (job: KubernetesObject): ReturnType<typeof memberAt> => memberAt(job, "spec", "template", "spec");
  const hasOtherPod = isJob(refOf(next)) && !jsonEquals(podOf(live), podOf(next));
  return [...immutableDifferences(live, next).map(({ path }) => path), ...(hasOtherPod ? ["spec.template"] : [])];
}
