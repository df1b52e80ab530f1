import { findSyntaxError } from "@slipway/cel";
import { dns1123Subdomain, type KubernetesObject, objectsAt, textMapAt, textsAt, valueAt } from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { annotationKeys, type Definition, examineDefinition } from "../definition.ts";
import { applicationGroup, applicationLabels, isTenant, storedKeyPrefix, tenantPrefix } from "../derived-names.ts";
import { errorAt, type Finding, warningAt } from "../finding.ts";
import { defaultReleaseFlags } from "../release-flags.ts";
import { schemaField } from "../spec-schema.ts";
import { hint } from "./hint.ts";
import { lintSchema } from "./lint-schema.ts";

/** Checks ApplicationDefinitions that are meant to be served together. Returns the findings of each, in input order. */
export function lintDefinitions(objects: readonly KubernetesObject[]): Finding[][] {
  const all = objects.map((object) => ({ object, ...examineDefinition(object, defaultReleaseFlags) }));
  return all.map(({ object, draft, findings }, index) => [
    ...findings,
    ...lintNames(draft),
    ...[...lintSchema(draft)].filter(({ field }) => !findings.some((known) => known.field === field)),
    ...lintRelease(draft),
    ...lintHealthChecks(draft),
    ...lintIgnoredFields(object),
    ...lintSelectors(object),
    ...all.slice(0, index).flatMap((earlier) => [...lintPair(draft, earlier.draft)]),
  ]);
}

function* lintNames({ name, plural }: Definition): Generator<Finding> {
  for (const detail of name === "" ? ["Required value"] : dns1123Subdomain(name))
    yield errorAt("metadata.name", detail);
  if (kubernetesKinds().some((builtIn) => builtIn.plural === plural)) {
    yield warningAt(
      "spec.application.plural",
      `Kubernetes also has "${plural}", so users must write ${plural}.${applicationGroup} in kubectl.`,
    );
  }
}

function* lintPair(definition: Definition, other: Definition): Generator<Finding> {
  if (definition.name !== "" && definition.name === other.name) {
    yield errorAt("metadata.name", `"${other.name}" is defined twice, and one would replace the other. Rename one.`);
    return;
  }
  const holder = `ApplicationDefinition/${other.name}`;
  const kindNames = ({ kind }: Definition): string[] => [kind, `${kind}List`, `${kind}Status`];
  const taken = {
    kind: kindNames(definition).some((name) => kindNames(other).includes(name)),
    plural: [other.plural, other.singular].includes(definition.plural),
    singular: [other.plural, other.singular].includes(definition.singular),
  };
  for (const field of ["kind", "plural", "singular"] as const) {
    if (definition[field] === "" || !taken[field]) continue;
    yield errorAt(
      `spec.application.${field}`,
      `"${definition[field]}" conflicts with ${holder}, and only one of them is served. Rename one.`,
    );
  }
  // An empty prefix overlaps with every other. It is the convention for singletons, so it is not reported.
  const [own, theirs] = [definition.release.prefix, other.release.prefix];
  if (own !== "" && theirs !== "" && (own.startsWith(theirs) || theirs.startsWith(own))) {
    yield warningAt(
      "spec.release.prefix",
      `"${own}" overlaps with "${theirs}" of ${holder}. When two applications get the same release name, the second is refused.`,
    );
  }
}

function* lintRelease({ kind, release: { prefix, labels, chartRef } }: Definition): Generator<Finding> {
  if (isTenant({ kind }) && prefix !== tenantPrefix) {
    yield errorAt("spec.release.prefix", `the kind Tenant needs the prefix "${tenantPrefix}".`);
  }
  if (chartRef.name !== "" && chartRef.namespace === undefined) {
    yield warningAt(
      "spec.release.chartRef",
      "without a namespace, Flux looks for the chart in the namespace of each application. Set namespace.",
    );
  }
  for (const key of Object.keys(labels)) {
    if (!key.startsWith(storedKeyPrefix) && !Object.values<string>(applicationLabels).includes(key)) continue;
    yield warningAt(`spec.release.labels[${key}]`, "the server manages this label and can overwrite it. Remove it.");
  }
}

function* lintHealthChecks({
  release: { healthCheckExprs, disableWait, waitStrategy },
}: Definition): Generator<Finding> {
  const field = "spec.release.healthCheckExprs";
  if (healthCheckExprs.length > 0 && (disableWait || waitStrategy === "legacy")) {
    const cause = disableWait ? `the annotation ${annotationKeys.disableWait}` : 'waitStrategy "legacy"';
    yield warningAt(field, `Flux never evaluates them because of ${cause}. Remove one or the other.`);
  }
  for (const [index, check] of healthCheckExprs.entries()) {
    for (const name of ["current", "inProgress", "failed"] as const) {
      const issue = check[name] ? findSyntaxError(check[name]) : undefined;
      if (issue !== undefined) yield { ...errorAt(`${field}[${index}].${name}`, issue.message), offset: issue.at };
    }
  }
}

function* lintIgnoredFields(object: KubernetesObject): Generator<Finding> {
  const known = Object.values<string>(annotationKeys);
  for (const key of Object.keys(textMapAt(object, "metadata", "annotations"))) {
    if (!key.startsWith("release.cozystack.io/") || known.includes(key)) continue;
    yield warningAt(
      `metadata.annotations[${key}]`,
      `unknown annotation, which is ignored. ${hint(key, known, "Remove it.")}`,
    );
  }
  if (valueAt(object, "spec", "release", "chartRef", "apiVersion") !== undefined) {
    yield warningAt("spec.release.chartRef.apiVersion", "this field is not copied to releases. Remove it.");
  }
  const schema = valueAt(object, ...schemaField.split("."));
  if (typeof schema === "string" && schema.trim() === "") {
    yield warningAt(schemaField, "the schema is empty, so every spec is accepted. Describe the chart's values.");
  }
}

/** The selectors that decide which Secrets, Services and Ingresses of an application its tenant may see. */
function* lintSelectors(object: KubernetesObject): Generator<Finding> {
  const lists = ["secrets", "services", "ingresses"].flatMap((of) => [`spec.${of}.include`, `spec.${of}.exclude`]);
  for (const list of lists) {
    for (const [index, selector] of objectsAt(object, ...list.split(".")).entries()) {
      const field = `${list}[${index}]`;
      for (const [key, value] of Object.entries(textMapAt(selector, "matchLabels"))) {
        if (!value.includes("{{")) continue;
        yield warningAt(
          `${field}.matchLabels[${key}]`,
          "templates are not rendered in labels, so this never matches. Use resourceNames.",
        );
      }
      yield* textsAt(selector, "resourceNames").flatMap((name, at) =>
        lintTemplate(name, `${field}.resourceNames[${at}]`),
      );
    }
  }
}

function lintTemplate(template: string, field: string): Finding[] {
  return template
    .split("{{")
    .slice(1)
    .flatMap((rest) => {
      const end = rest.indexOf("}}");
      if (end === -1) return errorAt(field, 'the template has "{{" without "}}".');
      const unknown = /(?:^|[\s(])(\.(?!(?:name|kind|namespace)\b)\w+)/.exec(rest.slice(0, end))?.[1];
      return unknown === undefined
        ? []
        : errorAt(field, `unknown variable ${unknown}. Use .name, .kind or .namespace.`);
    });
}
