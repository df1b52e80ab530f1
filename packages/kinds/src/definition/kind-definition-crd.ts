import type { JsonObject, KubernetesObject, ObjectRef } from "@slipway/objects";
import { bundleTitle, formatAnnotation, formatTitle } from "./format.ts";
import { kindDefinitionKind } from "./kind-definition.ts";
import { maxWaitSeconds } from "./stage-problems.ts";
import { conditionsSchema, readyColumns } from "./status-schema.ts";

const text = { type: "string" } as const;
const texts = { type: "array", items: text } as const;
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true } as const;
/** Gives an object one field manager, so that two cannot each contribute a part of it. */
const atomic = { "x-kubernetes-map-type": "atomic" } as const;

function described(description: string, schema: JsonObject): JsonObject {
  return { description, ...schema };
}

const spec: JsonObject = {
  type: "object",
  required: ["format", "group", "version", "kind", "plural", "scope", "schema", "creates", "bundle"],
  properties: {
    format: described("The version of this format.", { type: "integer", title: formatTitle }),
    group: text,
    version: text,
    formerVersions: described("The versions that are still served, with a warning.", texts),
    renamed: described("The former names of the spec's fields, the oldest first.", {
      type: "array",
      items: { type: "object", required: ["from", "to"], properties: { from: text, to: text } },
    }),
    kind: text,
    plural: text,
    shortNames: texts,
    categories: texts,
    scale: {
      type: "object",
      properties: { specReplicasPath: text, statusReplicasPath: text, labelSelectorPath: text },
      ...atomic,
    },
    scope: { type: "string", enum: ["Namespaced", "Cluster"] },
    schema: { type: "object", required: ["spec"], properties: { spec: open, status: open, name: open }, ...atomic },
    protectedBy: described("The boolean field that protects an instance from deletion.", text),
    columns: { type: "array", items: open },
    creates: described("The resources of the children, such as deployments.apps.", texts),
    reads: described("The resources that the code may look up.", texts),
    fixedReads: described("The resources that the code may look up in one namespace, for any instance.", {
      type: "array",
      items: { type: "object", required: ["resource", "namespace"], properties: { resource: text, namespace: text } },
    }),
    clusterCreates: described("The cluster-scoped resources that a namespaced kind may create.", texts),
    clusterReads: described("The cluster-scoped resources that a namespaced kind may look up.", texts),
    charts: described("The Helm charts in the bundle, with their versions.", texts),
    hasUniqueValues: described("Whether the code marks values as unique.", { type: "boolean" }),
    holdsData: described("The resources whose children no revision may delete.", texts),
    rollout: {
      type: "object",
      properties: {
        maxWave: described("The most instances that move at once.", { type: "integer", minimum: 1 }),
        hold: described("Namespaces whose instances stay on their revision.", texts),
        pruneLimit: { type: "number", minimum: 0, maximum: 1 },
        minReadySeconds: described("How long a wave must stay ready.", { type: "integer", minimum: 0 }),
        progressDeadlineSeconds: described("When a waiting instance stalls.", { type: "integer", minimum: 1 }),
        returnOnFailure: described("Whether an instance that a release breaks goes back by itself.", {
          type: "boolean",
        }),
        stages: described("The order in which namespaces get a revision.", {
          type: "array",
          items: {
            type: "object",
            properties: {
              namespaceSelector: text,
              waitSeconds: { type: "integer", minimum: 0, maximum: maxWaitSeconds },
              approval: { type: "boolean" },
            },
          },
        }),
      },
    },
    catalog: open,
    credentials: texts,
    bundle: described("The module: JavaScript, gzipped, in base64.", { ...text, title: bundleTitle }),
    sourceMap: text,
    config: { ...open, ...atomic },
    readiness: { type: "array", items: open },
  },
};

/** The fields of `status.rollout`. The CRD of an earlier version would drop a new one, so add new fields to `release`. */
export const rolloutSchemas: JsonObject = {
  revision: text,
  isChecked: { type: "boolean" },
  waves: { type: "integer" },
  wave: texts,
  isWatched: { type: "boolean" },
  readySince: text,
  waitsFor: text,
  skipped: texts,
  down: texts,
  excused: texts,
  restartedAt: text,
  stopped: { type: "object", properties: { reason: text, message: text, lacksProof: { type: "boolean" } } },
  gate: described("What the rollout waits for between two waves.", open),
  stage: { type: "integer" },
  stages: { type: "array", items: open },
  passed: texts,
  approved: texts,
  watched: { type: "object", properties: { stage: text, since: text } },
  isHurried: { type: "boolean" },
  paused: text,
  lost: texts,
  tried: { type: "object", properties: { key: text, wasSettling: { type: "boolean" } } },
  unchanged: texts,
  isReturn: { type: "boolean" },
  interrupted: texts,
  release: described("The revisions of linked kinds that went out together.", open),
};

const status: JsonObject = {
  type: "object",
  default: { observedGeneration: -1 },
  properties: {
    observedGeneration: { type: "integer", format: "int64" },
    conditions: conditionsSchema,
    revision: described("The latest revision that was accepted.", text),
    completedRevisions: described("The revisions whose rollout was completed, the newest last.", texts),
    instances: { type: "integer" },
    updatedInstances: { type: "integer" },
    removesUsedField: { type: "boolean" },
    history: described("What has happened to the revisions, and by whose decision.", open),
    rollout: { type: "object", properties: rolloutSchemas },
  },
};

const { group, version, kind } = kindDefinitionKind;

export const kindDefinitionCrdRef: ObjectRef = {
  group: "apiextensions.k8s.io",
  version: "v1",
  kind: "CustomResourceDefinition",
  namespace: "",
  name: `kinddefinitions.${group}`,
};

/** The CRD of KindDefinition itself. */
export const kindDefinitionCrd: KubernetesObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: kindDefinitionCrdRef.name, annotations: { [formatAnnotation]: "2" } },
  spec: {
    group,
    scope: "Cluster",
    names: { kind, plural: "kinddefinitions", singular: "kinddefinition", listKind: `${kind}List` },
    versions: [
      {
        name: version,
        served: true,
        storage: true,
        subresources: { status: {} },
        additionalPrinterColumns: readyColumns([
          { name: "Revision", type: "string", jsonPath: ".status.revision" },
          { name: "Instances", type: "integer", jsonPath: ".status.instances" },
          { name: "Up-to-date", type: "integer", jsonPath: ".status.updatedInstances" },
        ]),
        schema: {
          openAPIV3Schema: {
            description: "A kind written in TypeScript. `slipway apply` and `slipway synth` make one from a module.",
            type: "object",
            required: ["spec"],
            properties: { spec, status },
          },
        },
      },
    ],
  },
};
