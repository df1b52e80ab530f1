import {
  ageOf,
  aggregatedDialect,
  KindFieldManager,
  type ObjectReader,
  type ServedKind,
  type ServerHost,
  type TableColumns,
} from "@slipway/apiserver/generic";
import { formatApiVersion, type GroupVersionKind, isJsonArray, isJsonObject, type JsonObject } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import { conditionName, dialectWithStatus, publishedCondition, readableSchema, reference } from "../published.ts";
import { column, moduleColumns } from "../table.ts";
import { group, version } from "./names.ts";
import { Options } from "./options.ts";
import { securityGroupLifecycle } from "./security-group-rules.ts";
import { securityGroupName, securityGroupSchema, securityGroupTypes } from "./security-group-schema.ts";
import { securityGroup, securityGroups } from "./security-groups.ts";
import { tenantModules } from "./tenant-modules.ts";
import { ignoringLabelSelectors, TenantNamespaces } from "./tenant-namespaces.ts";
import { secretSchema, tenantSecretLifecycle, tenantSecrets } from "./tenant-secrets.ts";
import { ViewStore } from "./view-store.ts";
import { Views, type ViewsOptions } from "./views.ts";

export interface TenantKindsOptions extends ViewsOptions {
  readonly host: ViewsOptions["host"] & Pick<ServerHost, "nameSuffix" | "now">;
  /** Whether lists of TenantNamespaces ignore label selectors, with a warning. @default false */
  readonly cozystackCompatibility?: boolean | undefined;
}

export interface TenantKinds extends Disposable {
  readonly kinds: readonly ServedKind[];
}

const secretKind: GroupVersionKind = { group, version, kind: "TenantSecret" };
const schemaPrefix = "com.github.cozystack.cozystack.pkg.apis.core.v1alpha1";

/** The tenant-facing kinds other than applications. All are backed by objects in the cluster. */
export function tenantKinds(options: TenantKindsOptions): TenantKinds {
  const { client, host } = options;
  const namespaces = new TenantNamespaces(options);
  const modules = new Views(tenantModules(host.now), options);
  const secrets = new Views(tenantSecrets, options);
  const groups = new Views(securityGroups, options);
  const choices = new Options(options);
  return {
    kinds: [
      readable(
        "TenantNamespace",
        options.cozystackCompatibility === true ? ignoringLabelSelectors(namespaces) : namespaces,
        {
          namespaced: false,
          table: { columns: [column("NAME", ""), column("AGE", "")], cells: nameAndAge() },
          openApi: {
            schemaName: `${schemaPrefix}.TenantNamespace`,
            schema: {
              description: "TenantNamespace is the namespace of a tenant, for those who may see it.",
              type: "object",
            },
          },
        },
      ),
      readable("TenantModule", modules, {
        namespaced: true,
        table: moduleColumns,
        dialect: dialectWithStatus,
        openApi: {
          schemaName: `${schemaPrefix}.TenantModule`,
          schema: {
            description: "TenantModule is a release that the platform runs for a tenant.",
            type: "object",
            properties: {
              appVersion: { description: "Version of the chart.", type: "string" },
              status: reference(`${schemaPrefix}.TenantModuleStatus`),
            },
          },
          definitions: {
            [`${schemaPrefix}.TenantModuleStatus`]: moduleStatus,
            [conditionName]: publishedCondition,
          },
        },
      }),
      readable("Option", choices, {
        namespaced: true,
        table: {
          columns: [column("NAME", ""), { ...column("ITEMS", ""), type: "integer" }],
          cells: ({ metadata, spec }) => {
            const items = isJsonObject(spec) ? spec.items : undefined;
            return [metadata.name ?? "", isJsonArray(items) ? items.length : 0];
          },
        },
        openApi: {
          schemaName: `${schemaPrefix}.Option`,
          schema: {
            description: "Option is a list of choices for a form, computed when it is read.",
            type: "object",
            properties: { spec: reference(`${schemaPrefix}.OptionSpec`) },
          },
          definitions: {
            [`${schemaPrefix}.OptionSpec`]: {
              description: "The available choices.",
              type: "object",
              properties: { items: { type: "array", items: reference(`${schemaPrefix}.OptionItem`) } },
            },
            [`${schemaPrefix}.OptionItem`]: optionItem,
          },
        },
      }),
      {
        ...readable("TenantSecret", secrets, {
          namespaced: true,
          table: {
            columns: [column("NAME", ""), column("TYPE", ""), column("AGE", "")],
            cells: nameAndAge(({ type }) => (typeof type === "string" ? type : "")),
          },
          openApi: { schemaName: `${schemaPrefix}.TenantSecret`, schema: secretSchema },
        }),
        ...writable(secretKind, readableSchema(secretSchema), options),
        store: new ViewStore(tenantSecrets, client, secrets),
        lifecycle: tenantSecretLifecycle,
      },
      {
        ...readable("SecurityGroup", groups, {
          namespaced: true,
          table: { columns: [column("NAME", ""), column("AGE", "")], cells: nameAndAge() },
          openApi: { schemaName: securityGroupName, schema: securityGroupSchema, definitions: securityGroupTypes },
        }),
        ...writable(securityGroup, readableSchema(securityGroupSchema, securityGroupTypes), options),
        store: new ViewStore(securityGroups, client, groups),
        lifecycle: securityGroupLifecycle(host),
        returnsDeleted: true,
      },
    ],
    [Symbol.dispose]() {
      for (const reader of [namespaces, modules, secrets, groups, choices]) reader[Symbol.dispose]();
    },
  };
}

function readable(
  kind: string,
  reader: ObjectReader,
  rest: Pick<ServedKind, "namespaced" | "table" | "openApi"> & Partial<Pick<ServedKind, "dialect">>,
): ServedKind {
  const singular = kind.toLowerCase();
  return {
    group,
    version,
    names: { kind, plural: `${singular}s`, singular },
    verbs: ["get", "list", "watch"],
    reader,
    lifecycle: tenantSecretLifecycle,
    dialect: aggregatedDialect,
    explicitGroupVersion: true,
    ...rest,
  };
}

/** The settings shared by all writable kinds. */
function writable(
  { group, version, kind }: GroupVersionKind,
  schema: StructuralSchema,
  { host }: TenantKindsOptions,
): Pick<ServedKind, "group" | "version" | "verbs" | "schema" | "fieldManager"> {
  const apiVersion = formatApiVersion(group, version);
  return {
    group,
    version,
    verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"],
    schema,
    fieldManager: new KindFieldManager({ host, kind, apiVersion, versions: [{ apiVersion, schema }] }),
  };
}

function nameAndAge(...between: ((object: JsonObject) => string)[]): TableColumns["cells"] {
  return (object, now) => [
    object.metadata.name ?? "",
    ...between.map((cell) => cell(object)),
    ageOf(object.metadata.creationTimestamp, now),
  ];
}

const moduleStatus: JsonObject = {
  description: "The observed state of the module.",
  type: "object",
  properties: {
    version: { description: "Version of the chart that was last tried.", type: "string" },
    conditions: { type: "array", items: reference(conditionName) },
  },
};

const optionItem: JsonObject = {
  description: "One choice.",
  type: "object",
  required: ["value"],
  properties: {
    value: { description: "What the field is set to.", type: "string", default: "" },
    label: { description: "The text to display. Defaults to the value.", type: "string" },
    description: { description: "Additional details about the choice.", type: "string" },
    default: { description: "Whether this choice is preselected.", type: "boolean" },
  },
};
