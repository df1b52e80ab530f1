import {
  type FieldManager,
  KindFieldManager,
  MirroredObjects,
  type ObjectReader,
  type ObjectStore,
  type ServedKind,
  singleField,
} from "@slipway/apiserver/generic";
import { formatApiVersion, type JsonObject } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import type { ApplicationBackend, KindBackend } from "./backend.ts";
import type { Definition } from "./definition.ts";
import { applicationGroup, applicationVersion } from "./derived-names.ts";
import { type ApplicationOptions, applicationLifecycle } from "./lifecycle.ts";
import { conditionName, dialectWithStatus, publishedCondition, readableSchema, reference } from "./published.ts";
import { publishedSpec } from "./published-spec.ts";
import { applicationColumns } from "./table.ts";
import { unknownFieldsOfSpec } from "./unknown-fields.ts";
import { shownSpec } from "./values.ts";

export interface ApplicationKind extends ServedKind {
  readonly definition: Definition;
}

export function isApplicationKind(kind: ServedKind): kind is ApplicationKind {
  return "definition" in kind;
}

/** Builds the served kind for a definition. It supersedes any kind built from an earlier state of that definition. */
export function applicationKind(
  definition: Definition,
  backend: ApplicationBackend,
  options: ApplicationOptions,
): ApplicationKind {
  const { kind, plural, singular } = definition;
  const cache = new MirroredObjects({
    resource: { group: applicationGroup, resource: plural },
    namespaced: true,
    knownFieldsOnly: true,
    version: () => opened.source.version,
    fill: () => opened.source.start(),
    laggingSource: () => opened.source.lagging,
  });
  const opened: KindBackend = backend.open(definition, cache);
  const envelope = envelopeSchema();
  const apiVersion = formatApiVersion(applicationGroup, applicationVersion);
  const schemaName = `com.github.cozystack.cozystack.pkg.apis.apps.v1alpha1.${kind}`;
  return {
    definition,
    group: applicationGroup,
    version: applicationVersion,
    names: { kind, plural, singular },
    namespaced: true,
    verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"],
    reader: applicationReader(cache.reader, opened.store),
    store: opened.store,
    lifecycle: applicationLifecycle(definition, opened, options),
    fieldManager: seeingDefaults(
      definition,
      new KindFieldManager({
        ...options,
        kind,
        apiVersion,
        versions: [{ apiVersion, schema: envelope, resetFields: singleField(["f:status"]) }],
      }),
    ),
    schema: envelope,
    unknownFields:
      options.cozystackCompatibility === true ? undefined : (object) => unknownFieldsOfSpec(definition, object),
    dialect: dialectWithStatus,
    explicitGroupVersion: true,
    table: applicationColumns,
    openApi: {
      schemaName,
      schema: {
        description: `${kind} is an application: its spec becomes the values of a Helm release.`,
        type: "object",
        properties: {
          appVersion: { description: "Accepted and ignored.", type: "string" },
          spec: publishedSpec(definition.rawSchema),
          status: reference(`${schemaName}Status`),
        },
      },
      definitions: { [`${schemaName}Status`]: publishedStatus, [conditionName]: publishedCondition },
    },
  };
}

function applicationReader(cache: ObjectReader, store: ObjectStore): ObjectReader {
  return {
    async get(caller, key, notOlderThan = "") {
      // The store has the current object. Only the cache can tell whether a requested version exists.
      const found = await store.read(caller, key);
      if (found !== undefined && notOlderThan !== "") await cache.get(caller, key, notOlderThan);
      return found?.object;
    },
    list: (caller, request) => cache.list(caller, request),
    watch(caller, request) {
      // As in Cozystack, a watch without a resourceVersion starts with the current state even if it opts out.
      const { resourceVersion = "", sendInitialEvents } = request;
      const isOverridden = (resourceVersion === "" || resourceVersion === "0") && sendInitialEvents === false;
      return cache.watch(caller, isOverridden ? { ...request, sendInitialEvents: undefined } : request);
    },
  };
}

/** The schema for fields other than apiVersion, kind and metadata. The storage layer handles the spec. */
function envelopeSchema(): StructuralSchema {
  return readableSchema(
    {
      type: "object",
      properties: {
        appVersion: { type: "string" },
        spec: { "x-kubernetes-preserve-unknown-fields": true },
        status: publishedStatus,
      },
    },
    { [conditionName]: publishedCondition },
  );
}

const statusProperties: JsonObject = {
  version: { description: "Version of the chart that was last tried.", type: "string" },
  conditions: {
    description: "Ready and Released come from the release, WorkloadsReady from its workload monitors.",
    type: "array",
    items: reference(conditionName),
  },
  namespace: { description: "The namespace of the tenant. Tenants only.", type: "string" },
  externalIPsCount: {
    description: "The number of Services with an external address. Tenants only.",
    type: "integer",
    format: "int32",
  },
};

const publishedStatus: JsonObject = {
  description: "The observed state of the application.",
  type: "object",
  properties: statusProperties,
};

/** Defaults are shown but not stored, so omitting them from a list does not count as a change. */
function seeingDefaults(definition: Definition, managers: FieldManager): FieldManager {
  return {
    apply: (current, applied, options) => managers.apply(current, applied, options),
    merge: (current, patch) => managers.merge(current, patch),
    async update(current, next, manager) {
      const spec = current && shownSpec(definition, next.spec);
      const { metadata } = await managers.update(current, spec === undefined ? next : { ...next, spec }, manager);
      return { ...next, metadata };
    },
  };
}
