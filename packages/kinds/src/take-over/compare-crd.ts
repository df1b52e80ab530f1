/** Compares the API that a kind would serve with the one that tenants use today. */
import {
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import { parseStructuralSchema, prune } from "@slipway/objects/schema";
import { instanceCrd, instancesServedBy, rootSchemaOf, servedVersions } from "../definition/instance-crd.ts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { formatKey, listSome } from "../definition/names.ts";
import { controllerStatusFields } from "../definition/status-schema.ts";
import { findIncompatibility } from "../preview/definitions/compatibility.ts";
import { formatPath, pathsOf, schemaAt } from "../schema/field-paths.ts";

/** Says why the kind cannot serve the CRD's names and versions. */
export function findMismatches(spec: KindSpec, crd: KubernetesObject): readonly string[] {
  const title = `the CRD ${crd.metadata.name}`;
  const present = { ...objectAt(crd, "spec", "names"), scope: textAt(crd, "spec", "scope") };
  const mismatches = (["kind", "plural", "scope"] as const)
    .filter((setting) => textAt(present, setting) !== spec[setting])
    .map(
      (setting) =>
        `its ${setting} is ${spec[setting]}, unlike that of ${title}. Write ${setting}: "${textAt(present, setting)}".`,
    );
  const group = textAt(crd, "spec", "group");
  if (group !== spec.group)
    mismatches.push(
      `its group is ${spec.group}, unlike that of ${title}. Write ${group} in apiVersion, or publish a new kind without --adopt.`,
    );
  const missing = servedVersions(crd).filter((version) => !servedVersions(instanceCrd(spec)).includes(version));
  if (missing.length > 0)
    mismatches.push(
      `${title} serves ${missing.join(" and ")}, which the kind does not. Add ${JSON.stringify(missing).slice(1, -1)} to formerVersions.`,
    );
  if (textAt(crd, "spec", "conversion", "strategy") === "Webhook")
    mismatches.push(
      `${title} has a conversion webhook, and all versions of a kind share one schema. First store all instances in one version, stop serving the others, and remove the webhook.`,
    );
  if (crd.metadata.deletionTimestamp !== undefined)
    mismatches.push(`${title} is being deleted, with all its instances. Publish the kind once it is gone.`);
  return mismatches;
}

/** Says why the kind's schema would lose or reject something that is stored. */
export function findMisfit(
  spec: KindSpec,
  crd: KubernetesObject,
  instances: readonly KubernetesObject[],
): string | undefined {
  const fields = new Set(
    [objectAt(rootSchemaOf(crd), "properties"), ...instances].flatMap((each) => Object.keys(each)),
  );
  const others = [...fields].filter((field) => !["apiVersion", "kind", "metadata", "spec", "status"].includes(field));
  if (others.length > 0)
    return `the instances have ${listSome(others)} beside spec and status, which a kind cannot serve. Move that into spec first, or choose another plural or group.`;
  // Unlike a revision, a take-over drops no field that has its default, because a tenant's manifest may name it.
  const { schema } = parseStructuralSchema(instancesServedBy(instanceCrd(spec, crd)).specSchema, { rules: "lenient" });
  const unknown = instances.flatMap((each) => {
    const [path] = schema ? prune(objectAt(each, "spec"), schema, { path: "spec" }).unknown : [];
    return path === undefined ? [] : `${formatKey(each.metadata)}: ${path}`;
  });
  if (unknown.length > 0) return `its spec lacks fields that instances have. Add them: ${listSome(unknown, "; ")}`;
  return findIncompatibility(spec, crd, instances)?.message;
}

export function hasStatusSubresource(crd: KubernetesObject): boolean {
  return memberAt(storedVersionOf(crd), "subresources", "status") !== undefined;
}

function storedVersionOf(crd: KubernetesObject): JsonObject {
  return objectsAt(crd, "spec", "versions").find(({ storage }) => storage === true) ?? {};
}

/** What tenants and their tools can use today, and the kind does not offer. */
export function findLostFeatures(spec: KindSpec, crd: KubernetesObject): readonly string[] {
  const next = instanceCrd(spec, crd);
  const lost = (read: (from: KubernetesObject) => readonly string[]): readonly string[] =>
    read(crd).filter((name) => !read(next).some((each) => each.toLowerCase() === name.toLowerCase()));
  const inVersion = (list: string, member: string) => (from: KubernetesObject) =>
    objectsAt(storedVersionOf(from), list).map((each) => textAt(each, member));
  const lists = {
    "spec fields": lostFieldsOf(instancesServedBy(crd).specSchema, instancesServedBy(next).specSchema),
    "status fields": lostFieldsOf(objectAt(rootSchemaOf(crd), "properties", "status"), spec.schema.status ?? {}).filter(
      (field) => field !== "conditions" && field !== "observedGeneration",
    ),
    "short names": lost((from) => textsAt(from, "spec", "names", "shortNames")),
    categories: lost((from) => textsAt(from, "spec", "names", "categories")),
    columns: lost(inVersion("additionalPrinterColumns", "name")),
    "selectable fields": lost(inVersion("selectableFields", "jsonPath")),
    "rules outside spec": objectsAt(rootSchemaOf(crd), "x-kubernetes-validations").map((each) => textAt(each, "rule")),
  };
  const scale = memberAt(storedVersionOf(crd), "subresources", "scale");
  return [
    ...Object.entries(lists).flatMap(([what, names]) => (names.length === 0 ? [] : `${what}: ${names.join(", ")}`)),
    ...(scale === undefined || jsonEquals(scale, spec.scale)
      ? []
      : [`scale, which autoscalers use: ${JSON.stringify(scale)}`]),
  ];
}

/** The outermost fields of one schema that another lacks. */
function lostFieldsOf(before: JsonObject, after: JsonObject): readonly string[] {
  return pathsOf(before)
    .filter((path) => {
      const parent = schemaAt(after, path.slice(0, -1));
      return (
        parent !== undefined && !parent["x-kubernetes-preserve-unknown-fields"] && schemaAt(after, path) === undefined
      );
    })
    .map(formatPath);
}

/** An instance's status without the fields that the controller would take for its own. */
export function clearedStatusOf(instance: KubernetesObject): JsonObject {
  const reserved = [...Object.keys(controllerStatusFields), "revisionChange"];
  return Object.fromEntries(Object.entries(objectAt(instance, "status")).filter(([name]) => !reserved.includes(name)));
}
