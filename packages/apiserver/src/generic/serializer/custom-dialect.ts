import {
  type ApiStatusError,
  badRequest,
  byCodeUnit,
  type FieldError,
  formatApiVersion,
  getMember,
  internalError,
  invalid,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  parseApiVersion,
  sortMembers,
  unclassified,
  wireJson,
} from "@slipway/objects";
import { prune } from "@slipway/objects/schema";
import type { Dialect, Form, ReadObject } from "../kinds/kind.ts";
import { unsupportedMediaType } from "./body.ts";
import { decodeMetadata } from "./metadata.ts";
import { commonPatches } from "./patches.ts";
import {
  cannotBeHandled,
  isOfForm,
  missingKind,
  notAnObject,
  parseText,
  protobufType,
  readFields,
  readIdentity,
  textTypes,
  unknownField,
  unrecognized,
} from "./read-body.ts";
import { refuseShape } from "./shapes.ts";

/** The dialect that kube-apiserver uses for custom resources. */
export const customDialect: Dialect = {
  hasOwnRoutes: false,
  patches: commonPatches,
  published: {
    verbs: ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"],
    listing: "list",
    namesSelectableFields: true,
  },

  readBody({ bytes, type, validation }, form) {
    if (type === protobufType) throw unsupportedMediaType(textTypes);
    const refuse = (why: string): Error => badRequest(unrecognized(form, bytes, why));
    const text = (): string => new TextDecoder().decode(bytes);
    const { value, problems } = parseText(bytes, type, refuse);
    if (value === null) throw refuse(missingKind(text()));
    if (!isJsonObject(value)) throw refuse(notAnObject(value));
    // Kubernetes' lenient decoder detects a missing kind later than the strict one, and with a different message.
    if (validation === "Ignore" && (getMember(value, "kind") ?? "") === "") {
      throw badRequest(cannotBeHandled(value, form, missingKind(text())));
    }
    if (readIdentity(value, refuse).kind === "") throw refuse(missingKind(text()));
    const read = readVersion(value, form);
    return {
      ...read,
      problems: [...problems, ...read.problems],
      // The strict decoder reports errors after decoding, so its message uses the object's own kind.
      refuse: (why) =>
        badRequest(cannotBeHandled(read.object, { ...form, names: { ...form.names, kind: read.object.kind } }, why)),
    };
  },

  readPatched(patched, form) {
    if (!isJsonObject(patched)) throw badRequest(unrecognized(form, new Uint8Array(), notAnObject(patched)));
    const other = wrongType(patched, form);
    if (other !== undefined) return other;
    if ((getMember(patched, "kind") ?? "") === "") throw badRequest(missingKind(wireJson(patched)));
    if ((getMember(patched, "apiVersion") ?? "") === "") throw missingApiVersion();
    readIdentity(patched, badRequest);
    const { object, unknown } = readFields(patched, form, "ObjectMeta", (why) => why);
    return { object, problems: unknown.map(unknownField) };
  },

  readApplied: (applied, form) => readFields(applied, form, "ObjectMeta", (why) => why, "keep").object,
  arrange: (object) => sortMembers(object) as KubernetesObject,
  printList: ({ apiVersion, kind }, metadata, items) => ({
    apiVersion,
    items,
    kind,
    metadata: sortMembers({ continue: "", ...metadata }),
  }),
  printItem: (text) => text,
  printBookmark: ({ apiVersion, kind }, metadata) => sortMembers({ apiVersion, kind, metadata }) as KubernetesObject,
  refuseShape: (asked) =>
    asked === "PartialObjectMetadataList"
      ? unclassified("content is not a list")
      : refuseShape(asked, "a list (*unstructured.UnstructuredList)"),
};

type ReadAlone = Omit<ReadObject, "refuse">;

/** An object of another version is decoded as far as possible and then rejected. */
function readVersion(value: JsonObject, form: Form): ReadAlone {
  const refusal = otherVersion(value, form);
  if (refusal === undefined) {
    const read = readFields(value, form, "ObjectMeta", (why) => cannotBeHandled(value, form, why));
    return { object: read.object, problems: read.unknown.map(unknownField) };
  }
  const { version } = parseApiVersion(String(value.apiVersion ?? ""));
  const metadata = decodeMetadata(
    getMember(value, "metadata"),
    "ObjectMeta",
    (why) => `${value.kind} in version "${version}" cannot be handled as a ${form.names.kind}: ${why}`,
  );
  const problems = [...metadata.unknown.map(unknownField), ...unknownInVersion(value, form)];
  return { object: value as KubernetesObject, problems, refusal };
}

/** Returns the fields unknown to the object's own version. For a nonexistent version, only metadata is known. */
function unknownInVersion(object: JsonObject, { group, names, versions }: Form): string[] {
  const { apiVersion, kind, metadata: _, ...members } = object;
  const sent = parseApiVersion(String(apiVersion ?? ""));
  if (sent.group !== group || kind !== names.kind) return [];
  const schema = versions?.get(sent.version);
  const unknown =
    schema === undefined
      ? Object.keys(members).sort(byCodeUnit)
      : prune(object, schema, { isResourceRoot: true }).unknown;
  return unknown.map(unknownField);
}

function otherVersion({ apiVersion = "" }: JsonObject, { group, version }: Form): Error | undefined {
  const expected = formatApiVersion(group, version);
  if (apiVersion === expected) return undefined;
  return badRequest(
    `the API version in the data (${apiVersion}) does not match the expected API version (${expected})`,
  );
}

/** Handles a patch result with a different kind or version. A missing kind or version is rejected elsewhere. */
function wrongType(patched: JsonObject, form: Form): ReadAlone | undefined {
  const { apiVersion, kind, metadata } = patched;
  if (typeof apiVersion !== "string" || typeof kind !== "string" || kind === "" || isOfForm(patched, form)) {
    return undefined;
  }
  const mismatch = (field: string, value: string, right: string): FieldError[] =>
    value === right ? [] : [{ type: "FieldValueInvalid", field, value, detail: `must be ${right}` }];
  const name = isJsonObject(metadata) ? getMember(metadata, "name") : undefined;
  return {
    object: patched as KubernetesObject,
    problems: unknownInVersion(patched, form),
    refusal: invalid({ group: parseApiVersion(apiVersion).group, kind }, typeof name === "string" ? name : "", [
      ...mismatch("kind", kind, form.names.kind),
      ...mismatch("apiVersion", apiVersion, formatApiVersion(form.group, form.version)),
    ]),
  };
}

/** Kubernetes detects this too late and reports it as an internal error. */
function missingApiVersion(): ApiStatusError {
  return internalError("Object 'apiVersion' is missing in 'object has no apiVersion field'");
}
