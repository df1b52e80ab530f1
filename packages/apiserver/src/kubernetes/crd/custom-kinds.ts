import type { NamespacedName } from "@slipway/objects";
import {
  forbidden,
  formatApiVersion,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  SlipwayError,
} from "@slipway/objects";
import { formatGoValue } from "@slipway/objects/go";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import { type CallWebhook, type WebhookAddress, WebhookError } from "../../generic/admission/webhooks/call-webhook.ts";
import { pathSegments } from "../../generic/go/nested-value.ts";
import { type Form, groupResource, type KindFamily, type ServedKind } from "../../generic/kinds/kind.ts";
import type { Caller, FieldManager, ObjectStore } from "../../generic/kinds/objects.ts";
import { printerColumns } from "../../generic/kinds/printer-columns.ts";
import { compareVersions } from "../../generic/kinds/version-priority.ts";
import { convertingFieldManager } from "../../generic/managed-fields/converting-field-manager.ts";
import { KindFieldManager } from "../../generic/managed-fields/field-manager.ts";
import { type FieldSet, NO_FIELDS, singleField, unionFields } from "../../generic/managed-fields/field-set.ts";
import { FieldSetPool } from "../../generic/managed-fields/field-set-pool.ts";
import {
  type ByteConversion,
  type CustomVersion,
  convertedBytes,
  inVersion,
  objectCodec,
} from "../../generic/registry/codec.ts";
import { ConvertedStorage, convertedReader } from "../../generic/registry/converted-storage.ts";
import { type ObjectRules, ownLifecycle } from "../../generic/registry/own-lifecycle.ts";
import { keyPrefix } from "../../generic/registry/store.ts";
import {
  type StoredKind,
  type StoredKindOptions,
  type StoredKindParts,
  storedKind,
} from "../../generic/registry/stored-kind.ts";
import { customDialect } from "../../generic/serializer/custom-dialect.ts";
import { scaleForm } from "../../generic/serializer/scale-form.ts";
import { type Convert, webhookConversion } from "./conversion.ts";
import { customRules, statusRules } from "./rules.ts";
import { type ScalePaths, scaleFieldManager, scaleLens } from "./scale.ts";

export interface CustomKindOptions extends StoredKindOptions {
  /** Calls conversion webhooks. @default definitions that need one are rejected */
  readonly callWebhook?: CallWebhook | undefined;
}

/**
 * The kinds that a CustomResourceDefinition (apiextensions.k8s.io/v1) declares: one {@link ServedKind} per
 * served version, all over the same stored objects.
 *
 * @throws {SlipwayError} `INVALID_SCHEMA` when the definition cannot be read; the message names it and the field.
 */
export function customKinds(
  definition: KubernetesObject,
  { callWebhook, ...options }: CustomKindOptions,
): ServedKind[] {
  const name = definition.metadata.name ?? "";
  const read = reader(definition, `CustomResourceDefinition/${name}`);
  const group = read.string("spec", "group");
  const names = {
    kind: read.string("spec", "names", "kind"),
    listKind: read.optionalString("spec", "names", "listKind"),
    plural: read.string("spec", "names", "plural"),
    singular: read.optionalString("spec", "names", "singular") ?? read.string("spec", "names", "kind").toLowerCase(),
    shortNames: read.strings("spec", "names", "shortNames"),
    categories: read.strings("spec", "names", "categories"),
  };
  const namespaced = read.string("spec", "scope") === "Namespaced";
  const versions = read.objects("spec", "versions").map((version, index) => readVersion(read, version, index));
  const stored = versions.find(({ isStored }) => isStored);
  if (stored === undefined) throw read.refuse("spec.versions has none whose storage is true");
  const convert = readConversion(definition, { callWebhook, uuid: options.host.uuid });
  const isEnding = definition.metadata.deletionTimestamp !== undefined;
  const schemas = new Map(versions.map(({ name: version, schema }) => [version, schema]));
  const inGroup = ({ name: version, schema }: DefinedVersion): CustomVersion => ({
    apiVersion: formatApiVersion(group, version),
    schema,
  });
  const fieldSets = new FieldSetPool();
  const fieldManagerOf = (own: DefinedVersion, subresource: "" | "status"): FieldManager => {
    const tracked = versions.map((version) => ({
      ...inGroup(version),
      resetFields: resetFields(version, { own, subresource }),
    }));
    const apiVersion = formatApiVersion(group, own.name);
    const parts = { ...options, kind: names.kind, apiVersion, versions: tracked, subresource, fieldSets };
    if (convert === undefined) return new KindFieldManager(parts);
    return convertingFieldManager((inVersion) => new KindFieldManager({ ...parts, inVersion }), convert);
  };
  const all = versions.map(inGroup);
  const family: KindFamily = {
    async convert(object, to) {
      const apiVersion = formatApiVersion(to.group, to.version);
      if (convert !== undefined) return (await convert([object], apiVersion))[0] ?? object;
      const version = all.find((each) => each.apiVersion === apiVersion);
      return version === undefined ? object : inVersion(object, version);
    },
  };
  return versions
    .filter((version) => version.isServed)
    .map((version): ServedKind => {
      const { schema, hasStatus, scale, raw, fieldPaths } = version;
      const form: Form = {
        group,
        version: version.name,
        names,
        namespaced,
        schema,
        versions: schemas,
        dialect: customDialect,
        table: printerColumns(getMember(raw, "additionalPrinterColumns") ?? []),
      };
      const rules = customRules({ kind: names.kind, schema, statusSubresource: hasStatus, scale });
      const parts = { ...options, fieldSets, selectableFields: selectableFields(fieldPaths) };
      const inVersions = { served: inGroup(version), stored: inGroup(stored), all };
      const kind =
        convert === undefined
          ? storedKind(form, rules, { ...parts, versions: inVersions })
          : convertedKind(form, rules, parts, convertedBytes(customDialect, inVersions, fieldSets, convert));
      const verbs = ["get", "patch", "update"] as const;
      const statusLifecycle = ownLifecycle(form, statusRules(rules), options);
      return {
        ...form,
        ...kind,
        ...(isEnding ? { store: { ...kind.store, create: refuseInEnding(form) } } : {}),
        verbs: customDialect.published.verbs,
        fieldManager: fieldManagerOf(version, ""),
        subresources: [
          ...(hasStatus
            ? [{ name: "status", verbs, lifecycle: statusLifecycle, fieldManager: fieldManagerOf(version, "status") }]
            : []),
          ...(scale === undefined
            ? []
            : [
                {
                  name: "scale",
                  verbs,
                  form: scaleForm,
                  lens: scaleLens(scale, { apiVersion: formatApiVersion(group, version.name), fieldSets }),
                  lifecycle: kind.lifecycle,
                  fieldManager: scaleFieldManager({ ...options, fieldSets }),
                },
              ]),
        ],
        storageVersion: stored.name,
        family,
        selectableFields: fieldPaths,
        deprecationWarning: deprecationWarning(version, versions, { group, kind: names.kind }),
        openApi: { schemaName: schemaName(group, version.name, names.kind), schema: version.openApiSchema },
      };
    });
}

/** Returns `undefined` if the versions need no conversion beyond changing apiVersion. */
function readConversion(
  definition: KubernetesObject,
  { callWebhook: call, uuid }: Pick<CustomKindOptions, "callWebhook"> & Pick<StoredKindOptions["host"], "uuid">,
): Convert | undefined {
  if (memberAt(definition, "spec", "conversion", "strategy") !== "Webhook") return undefined;
  const { clientConfig = {}, conversionReviewVersions = [] } = memberAt(
    definition,
    "spec",
    "conversion",
    "webhook",
  ) as {
    readonly clientConfig?: WebhookAddress;
    readonly conversionReviewVersions?: readonly string[];
  };
  return webhookConversion({
    clientConfig,
    reviewVersions: conversionReviewVersions,
    uuid,
    call: call ?? (() => Promise.reject(new WebhookError("this server calls no webhooks"))),
  });
}

function convertedKind(
  form: Form,
  rules: ObjectRules,
  options: Omit<StoredKindParts, "versions">,
  conversion: ByteConversion,
): StoredKind {
  const storage = new ConvertedStorage(options.storage, keyPrefix(form), conversion);
  const codec = objectCodec(form.dialect, { fieldSets: options.fieldSets ?? new FieldSetPool() });
  const open = (): StoredKind => storedKind(form, rules, { ...options, storage, codec });
  const kind = open();
  const read = async (caller: Caller, key: NamespacedName): Promise<KubernetesObject | undefined> => {
    const live = await kind.store.read(caller, key);
    if (live?.damage !== undefined) throw live.damage;
    return live?.object;
  };
  return { ...kind, reader: convertedReader(storage, () => open().reader, read) };
}

export const terminatingMessage = "create not allowed while custom resource definition is terminating";

function refuseInEnding(form: Form): ObjectStore["create"] {
  return async (_caller, { metadata: { name = "" } }) => {
    throw forbidden(groupResource(form), name, terminatingMessage);
  };
}

const statusOnly = singleField(["f:status"]);
const metadataAndSpec = unionFields(singleField(["f:metadata"]), singleField(["f:spec"]));

/** Returns the fields, in terms of `version`, that an endpoint of version `own` does not write. */
function resetFields(
  version: DefinedVersion,
  { own, subresource }: { readonly own: DefinedVersion; readonly subresource: "" | "status" },
): FieldSet {
  if (!version.hasStatus) return NO_FIELDS;
  if (subresource === "status") return metadataAndSpec;
  return version === own ? statusOnly : NO_FIELDS;
}

interface DefinedVersion {
  readonly name: string;
  readonly isServed: boolean;
  readonly isStored: boolean;
  readonly hasStatus: boolean;
  readonly scale: ScalePaths | undefined;
  /** The paths from `selectableFields`, without leading dots. */
  readonly fieldPaths: readonly string[];
  readonly schema: StructuralSchema;
  readonly openApiSchema: JsonObject;
  readonly raw: JsonObject;
}

function readVersion(read: Reader, version: JsonObject, index: number): DefinedVersion {
  const name = getMember(version, "name");
  if (typeof name !== "string") throw read.refuse(`spec.versions[${index}].name is not a string`);
  const openApiSchema = memberAt(version, "schema", "openAPIV3Schema") ?? { type: "object" };
  const { schema, problems } = parseStructuralSchema(openApiSchema, { rules: "structural" });
  if (schema === undefined || !isJsonObject(openApiSchema)) {
    throw read.refuse(`spec.versions[${index}].schema.openAPIV3Schema: ${problems.join("; ")}`);
  }
  return {
    name,
    isServed: getMember(version, "served") === true,
    isStored: getMember(version, "storage") === true,
    hasStatus: memberAt(version, "subresources", "status") !== undefined,
    scale: readScale(read, version, index),
    fieldPaths: readFieldPaths(read, version, index),
    schema,
    openApiSchema,
    raw: version,
  };
}

function readScale(read: Reader, version: JsonObject, index: number): ScalePaths | undefined {
  const scale = memberAt(version, "subresources", "scale");
  if (!isJsonObject(scale)) return undefined;
  const path = (name: string): string | undefined => {
    const value = getMember(scale, name);
    if (value === undefined || value === "") return undefined;
    if (typeof value === "string" && isFieldPath(value)) return value;
    throw read.refuse(
      `spec.versions[${index}].subresources.scale.${name} is not a path of members such as .spec.replicas`,
    );
  };
  const [specReplicasPath, statusReplicasPath] = [path("specReplicasPath"), path("statusReplicasPath")];
  if (specReplicasPath === undefined || statusReplicasPath === undefined) {
    throw read.refuse(`spec.versions[${index}].subresources.scale lacks specReplicasPath or statusReplicasPath`);
  }
  return { specReplicasPath, statusReplicasPath, labelSelectorPath: path("labelSelectorPath") };
}

function readFieldPaths(read: Reader, version: JsonObject, index: number): readonly string[] {
  const fields = getMember(version, "selectableFields");
  return (isJsonArray(fields) ? fields : []).map((entry, at) => {
    const path = memberAt(entry, "jsonPath");
    if (typeof path === "string" && isFieldPath(path)) return path.slice(1);
    throw read.refuse(
      `spec.versions[${index}].selectableFields[${at}].jsonPath is not a path of members such as .spec.mode`,
    );
  });
}

/** Kubernetes allows only field names in these paths, without indexes or wildcards. */
function isFieldPath(path: string): boolean {
  return /^(?:\.[^.[\](){}'"*@?\s\\]+)+$/.test(path);
}

/** Returns the definition's own warning, or Kubernetes' default one, which names the best replacement version. */
function deprecationWarning(
  { name, raw }: DefinedVersion,
  versions: readonly DefinedVersion[],
  { group, kind }: { readonly group: string; readonly kind: string },
): string | undefined {
  if (!isDeprecated(raw)) return undefined;
  const text = getMember(raw, "deprecationWarning");
  if (typeof text === "string") return text;
  const [better] = versions
    .filter((other) => other.isServed && !isDeprecated(other.raw) && compareVersions(other.name, name) < 0)
    .map((other) => other.name)
    .sort(compareVersions);
  const instead = better === undefined ? "" : `; use ${formatApiVersion(group, better)} ${kind}`;
  return `${formatApiVersion(group, name)} ${kind} is deprecated${instead}`;
}

function isDeprecated(version: JsonObject): boolean {
  return getMember(version, "deprecated") === true;
}

/** `io.example.apps.v1.Widget` for `apps.example.io/v1`: the group reversed, so that names are unique and sort together. */
export function schemaName(group: string, version: string, kind: string): string {
  return [...group.split(".").reverse(), version, kind].join(".");
}

/** A member that is missing counts as `""`. */
function selectableFields(paths: readonly string[]): Record<string, (object: KubernetesObject) => string> {
  return Object.fromEntries(
    paths.map((path) => {
      const segments = pathSegments(path);
      const read = (object: KubernetesObject): string => {
        const found = memberAt(object, ...segments) ?? null;
        return found === null ? "" : formatGoValue(found);
      };
      return [path, read];
    }),
  );
}

interface Reader {
  string(...path: readonly string[]): string;
  optionalString(...path: readonly string[]): string | undefined;
  strings(...path: readonly string[]): readonly string[] | undefined;
  objects(...path: readonly string[]): readonly JsonObject[];
  refuse(why: string): SlipwayError;
}

function reader(definition: KubernetesObject, reference: string): Reader {
  const refuse = (why: string): SlipwayError =>
    new SlipwayError(`${reference}: ${why}. Correct the definition.`, { code: "INVALID_SCHEMA" });
  return {
    refuse,
    string(...path) {
      const value = memberAt(definition, ...path);
      if (typeof value !== "string" || value === "") throw refuse(`${path.join(".")} is missing or not a string`);
      return value;
    },
    optionalString(...path) {
      const value = memberAt(definition, ...path);
      if (value === undefined) return undefined;
      if (typeof value !== "string") throw refuse(`${path.join(".")} is not a string`);
      return value;
    },
    strings(...path) {
      const value = memberAt(definition, ...path);
      if (value === undefined) return undefined;
      if (!isJsonArray(value) || !value.every((item) => typeof item === "string")) {
        throw refuse(`${path.join(".")} is not a list of strings`);
      }
      return value;
    },
    objects(...path) {
      const value = memberAt(definition, ...path);
      if (!isJsonArray(value) || !value.every(isJsonObject)) throw refuse(`${path.join(".")} is not a list of objects`);
      return value;
    },
  };
}
