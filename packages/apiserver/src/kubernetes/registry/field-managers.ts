import { formatApiVersion, isJsonArray, isJsonObject, type JsonObject } from "@slipway/objects";
import { type KubernetesKind, kubernetesKinds, kubernetesSchema } from "@slipway/objects/kubernetes";
import type { ServerHost } from "../../generic/host.ts";
import type { Form, ServedKind, Subresource } from "../../generic/kinds/kind.ts";
import type { FieldManager } from "../../generic/kinds/objects.ts";
import { KindFieldManager } from "../../generic/managed-fields/field-manager.ts";
import { type FieldSet, NO_FIELDS, singleField, unionFields } from "../../generic/managed-fields/field-set.ts";
import type { FieldSetPool } from "../../generic/managed-fields/field-set-pool.ts";
import { withScaleManagers } from "../../generic/managed-fields/scale-fields.ts";
import { families } from "../validation/conversion.ts";

interface FieldManagersOptions {
  readonly host: Pick<ServerHost, "now">;
  /** Shared with the storage of the kind. */
  readonly fieldSets: FieldSetPool;
}

/** Adds `metadata.managedFields` tracking and server-side apply to a built-in kind and its subresources. */
export function withFieldManagers(
  kind: ServedKind,
  { type, resetFields, subresources }: KubernetesKind,
  options: FieldManagersOptions,
): ServedKind {
  const withManager = (subresource: Subresource): Subresource => {
    const { name, verbs, form = kind, lens, perform, connectionOptions } = subresource;
    if (perform !== undefined && verbs.includes("create") && connectionOptions === undefined) {
      const task = `${form.group.split(".", 1)[0] || "core"}.${form.version}.${form.names.kind}`;
      const endpoint = { form, type: task, subresource: name, resetFields: [] };
      return { ...subresource, fieldManager: fieldManager(endpoint, options) };
    }
    if (!verbs.includes("update")) return subresource;
    const reset = subresources.find((each) => each.name === name)?.resetFields ?? [];
    if (lens === undefined) {
      return {
        ...subresource,
        fieldManager: fieldManager({ form, type, subresource: name, resetFields: reset }, options),
      };
    }
    const scale = { form, type: "autoscaling.v1.Scale", subresource: name, resetFields: reset };
    const apiVersion = formatApiVersion(kind.group, kind.version);
    return {
      ...subresource,
      lens: withScaleManagers(lens, { ...options, apiVersion, path: ["f:spec", "f:replicas"] }),
      fieldManager: fieldManager(scale, options),
    };
  };
  return {
    ...kind,
    fieldManager: fieldManager({ form: kind, type, subresource: "", resetFields }, options),
    subresources: kind.subresources?.map(withManager),
  };
}

interface Endpoint {
  readonly form: Form;
  /** `apps.v1.Deployment` */
  readonly type: string;
  /** Empty for the object itself. */
  readonly subresource: string;
  /** Paths that this endpoint cannot change, such as `spec` or `metadata.labels`. */
  readonly resetFields: readonly string[];
}

/** Creates the field manager for one endpoint. */
export function fieldManager(
  { form, type, subresource, resetFields }: Endpoint,
  options: FieldManagersOptions,
): FieldManager {
  const { group, version, names, dialect } = form;
  const { kind } = names;
  const make = (): KindFieldManager => {
    const apiVersion = formatApiVersion(group, version);
    return new KindFieldManager({
      ...options,
      kind,
      apiVersion,
      versions: [{ group, version, type }, ...siblingsOf(type)].map((each) => ({
        apiVersion: formatApiVersion(each.group, each.version),
        schema: kubernetesSchema(each.type),
        resetFields: fieldSetOf(resetFields),
      })),
      inVersion: families.get(type)?.inVersion,
      subresource,
      emptyObject: dialect.arrange({ kind, apiVersion, metadata: {} }),
      emptyListResets: true,
    });
  };
  // Created lazily, because a server has hundreds of field managers and uses few of them.
  let made: KindFieldManager | undefined;
  const fields = (): KindFieldManager => {
    made ??= make();
    return made;
  };
  return {
    apply: (live, applied, how) => fields().apply(live, applied, how),
    merge: (live, patch) => fields().merge(live, patch),
    update(live, next, manager) {
      // A manager owns every field that Go serializes, including those that the client did not send.
      const printed = dialect.arrange(next);
      const { managedFields } = next.metadata;
      const sent = { ...withEmptyLists(printed, next), metadata: { ...printed.metadata, managedFields } };
      return { ...printed, metadata: fields().update(live, sent, manager).metadata };
    },
  };
}

/**
 * Restores empty lists that were serialized as null, so that the client that sent one owns it. This only matters in the
 * top two levels, where the zero object also has null.
 */
function withEmptyLists<Printed extends JsonObject>(printed: Printed, sent: JsonObject, levels = 2): Printed {
  let result = printed;
  for (const name of Object.keys(printed)) {
    const [own, given] = [printed[name], sent[name]];
    const isNested = levels > 1 && isJsonObject(own) && isJsonObject(given);
    const next = isNested ? withEmptyLists(own, given, levels - 1) : own === null && isJsonArray(given) ? given : own;
    if (next !== own) result = { ...result, [name]: next };
  }
  return result;
}

/** The other versions in which objects of a type are served. */
function siblingsOf(type: string): readonly KubernetesKind[] {
  const family = families.get(type);
  return family === undefined
    ? []
    : kubernetesKinds().filter((kind) => kind.type !== type && families.get(kind.type) === family);
}

function fieldSetOf(paths: readonly string[]): FieldSet {
  return paths
    .map((path) => singleField(path.split(".").map((name) => `f:${name}`)))
    .reduce((all, one) => unionFields(all, one), NO_FIELDS);
}
