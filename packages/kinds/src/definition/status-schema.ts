import { type JsonObject, objectAt } from "@slipway/objects";

const text = { type: "string" } as const;
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true } as const;
const integer = { type: "integer", format: "int64" } as const;

export const conditionsSchema: JsonObject = {
  type: "array",
  "x-kubernetes-list-type": "map",
  "x-kubernetes-list-map-keys": ["type"],
  items: {
    type: "object",
    required: ["type", "status"],
    properties: {
      type: text,
      status: text,
      reason: text,
      message: text,
      lastTransitionTime: { type: "string", format: "date-time" },
      observedGeneration: integer,
    },
  },
};

/** The fields of an instance's status that the controller writes. */
export const controllerStatusFields: Readonly<Record<string, JsonObject>> = {
  observedGeneration: integer,
  conditions: conditionsSchema,
  revision: { type: "string", description: "The revision of the kind's code that this instance runs." },
  children: {
    type: "array",
    description: "The objects that were made for this instance, in the order of applying.",
    items: open,
  },
  reconciled: {
    type: "object",
    description: "The generation and revision from which the children were last made.",
    properties: {
      generation: integer,
      revision: text,
      otherInput: text,
      hooks: text,
      charts: text,
      findings: open,
      actions: open,
      failingPod: open,
    },
  },
};

/** The schema of `status.revisionChange`. The controller writes it unless the kind has a field of that name, as version 0.1 allowed. */
export const revisionChangeSchema: JsonObject = {
  type: "object",
  description: "What the last change of revision has done to this instance.",
  properties: { state: text, stable: text, rollout: text, replicasPath: text, specHash: text, move: open, tree: open },
};

/** Puts Ready before a kind's own columns, and Age after them. */
export function readyColumns(own: readonly JsonObject[]): readonly JsonObject[] {
  const ready = '.status.conditions[?(@.type=="Ready")]';
  return [
    { name: "Ready", type: "string", jsonPath: `${ready}.status` },
    ...own,
    { name: "Reason", type: "string", jsonPath: `${ready}.reason`, priority: 1 },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
  ];
}

/** Whether the schema of an object is that of a kind written in TypeScript, which shows in the controller's status fields. */
export function isInstanceSchema(schema: JsonObject): boolean {
  const status = objectAt(schema, "properties", "status", "properties");
  return ["children", "reconciled", "revision"].every((name) => name in status);
}
