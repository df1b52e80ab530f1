import {
  byCodeUnit,
  dns1123Label,
  type FieldError,
  formatJson,
  goQuote,
  isJsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  type ObjectMeta,
  type OwnerReference,
  parseApiVersion,
  sortMembers,
  tellFirst,
  validateAnnotations,
  validateFinalizers,
  validateLabels,
} from "@slipway/objects";

/** Validates `metadata.name` and returns one message per problem. */
export type NameRule = (name: string) => readonly string[];

export interface MetadataRules {
  readonly namespaced: boolean;
  readonly name: NameRule;
}

function invalidValue(field: string, value: string, detail: string): FieldError {
  return { type: "FieldValueInvalid", field, value, detail };
}

/**
 * Validates object metadata on create and update. `at` is the field path used in errors.
 * @see Kubernetes, apimachinery's ValidateObjectMeta
 */
export function validateMetadata(metadata: ObjectMeta, rules: MetadataRules, at = "metadata"): FieldError[] {
  const errors: FieldError[] = [];
  const { name = "", generateName = "", namespace = "" } = metadata;
  if (generateName !== "") {
    // Unlike a name, a prefix may end in "-". Masking the dash shortens it by one character, as in Kubernetes.
    for (const detail of rules.name(generateName.replace(/.-$/s, "a"))) {
      errors.push(invalidValue(`${at}.generateName`, generateName, detail));
    }
  }
  if (name === "") {
    errors.push({
      type: "FieldValueRequired",
      field: `${at}.name`,
      detail: "name or generateName is required",
    });
  } else {
    for (const detail of rules.name(name)) errors.push(invalidValue(`${at}.name`, name, detail));
  }
  errors.push(...namespaceErrors(namespace, rules, `${at}.namespace`));
  const { generation = 0 } = metadata;
  if (generation < 0) {
    const detail = "must be greater than or equal to 0";
    errors.push({ type: "FieldValueInvalid", field: `${at}.generation`, value: generation, detail });
  }
  // Avoid `push(...more)`: the number of errors can exceed the argument limit.
  return [
    ...errors,
    ...attachmentErrors(metadata, at),
    ...validateFinalizers(metadata.finalizers ?? [], `${at}.finalizers`),
  ];
}

/** Labels, annotations and owners. */
function attachmentErrors(
  { labels = {}, annotations = {}, ownerReferences = [] }: ObjectMeta,
  at: string,
): FieldError[] {
  return [
    ...validateLabels(labels, `${at}.labels`),
    ...validateAnnotations(annotations, `${at}.annotations`),
    ...ownerReferenceErrors(ownerReferences, `${at}.ownerReferences`),
  ];
}

/** Kubernetes requires every name, of any kind, to be a valid URL path segment. */
export function pathSegmentProblems(name: string): readonly string[] {
  if (name === "." || name === "..") return [`may not be '${name}'`];
  return ["/", "%"].filter((part) => name.includes(part)).map((part) => `may not contain '${part}'`);
}

function namespaceErrors(namespace: string, { namespaced }: MetadataRules, field: string): FieldError[] {
  if (!namespaced) {
    return namespace === "" ? [] : [{ type: "FieldValueForbidden", field, detail: "not allowed on this type" }];
  }
  if (namespace === "") return [{ type: "FieldValueRequired", field, detail: "" }];
  return dns1123Label(namespace).map((detail) => invalidValue(field, namespace, detail));
}

function ownerReferenceErrors(ownerReferences: readonly OwnerReference[], field: string): FieldError[] {
  const errors: FieldError[] = [];
  let controller: string | undefined;
  for (const reference of ownerReferences) {
    const { apiVersion, kind, name, uid, controller: controls } = reference;
    const { version } = parseApiVersion(apiVersion);
    if (version === "" || version.includes("/")) {
      errors.push(invalidValue(`${field}.apiVersion`, apiVersion, "version must not be empty"));
    }
    if (kind === "") errors.push(invalidValue(`${field}.kind`, kind, "must not be empty"));
    if (name === "") errors.push(invalidValue(`${field}.name`, name, "must not be empty"));
    if (uid === "") errors.push(invalidValue(`${field}.uid`, uid, "must not be empty"));
    if (apiVersion === "v1" && kind === "Event") {
      errors.push({
        type: "FieldValueInvalid",
        field,
        value: reference,
        detail: "/v1, Kind=Event is disallowed from being an owner",
      });
    }
    if (controls !== true) continue;
    const label = `${kind}/${name}`;
    if (controller !== undefined) {
      errors.push({
        type: "FieldValueInvalid",
        field,
        value: ownerReferences,
        detail:
          "Only one reference can have Controller set to true. " +
          `Found "true" in references for ${controller} and ${label}`,
      });
    }
    controller ??= label;
  }
  return errors;
}

/**
 * Validates the metadata of an embedded resource at `field`. Its kind is not known here, so the name is optional and
 * only has to be a valid path segment.
 */
export function embeddedMetadataErrors(metadata: JsonValue, field: string): FieldError[] {
  if (!isJsonObject(metadata)) return [];
  const { name = "", namespace = "" } = metadata as ObjectMeta;
  const named = name === "" ? { ...metadata, name: "fakename" } : metadata;
  return validateMetadata(named, { namespaced: namespace !== "", name: pathSegmentProblems }, field);
}

const immutable = ["name", "namespace", "uid", "deletionTimestamp", "deletionGracePeriodSeconds"] as const;

/**
 * Validates changes to metadata. Repeats part of {@link validateMetadata}, as Kubernetes does.
 * @see Kubernetes, apimachinery's ValidateObjectMetaUpdate
 */
export function validateMetadataUpdate(metadata: ObjectMeta, old: ObjectMeta): FieldError[] {
  const errors: FieldError[] = [];
  if (old.deletionTimestamp !== undefined) {
    const known = new Set(old.finalizers ?? []);
    const added = new Set((metadata.finalizers ?? []).filter((finalizer) => !known.has(finalizer)));
    if (added.size > 0) {
      const list = [...added].sort(byCodeUnit).map(goQuote).join(", ");
      errors.push({
        type: "FieldValueForbidden",
        field: "metadata.finalizers",
        detail: `no new finalizers can be added if the object is being deleted, found new finalizers []string{${list}}`,
      });
    }
  }
  for (const name of immutable) {
    if (jsonEquals(metadata[name], old[name])) continue;
    errors.push({
      type: "FieldValueInvalid",
      field: `metadata.${name}`,
      value: metadata[name] ?? null,
      detail: "field is immutable",
    });
  }
  return [...errors, ...attachmentErrors(metadata, "metadata")];
}

/**
 * Drops exact duplicates from ownerReferences, with the same warnings as Kubernetes.
 *
 * @param at whether the object is a request body or the result of a patch
 */
export function dedupeOwnerReferences(
  object: KubernetesObject,
  at: "body" | "patch",
  warn: (text: string) => void,
): KubernetesObject {
  const references = object.metadata.ownerReferences;
  if (references === undefined || references.length < 2) return object;
  const kept = new Map<string, OwnerReference>();
  const uids: string[] = [];
  for (const reference of references) {
    const text = formatJson(sortMembers(reference));
    if (kept.has(text)) uids.push(reference.uid);
    else kept.set(text, reference);
  }
  if (uids.length === 0) return object;
  warn(
    `.metadata.ownerReferences contains duplicate entries${at === "body" ? "" : " after mutating admission happens"}; ` +
      "API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your " +
      `requests; duplicate UID(s) observed: ${tellFirst(uids).join(", ")}`,
  );
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...kept.values()] } };
}
