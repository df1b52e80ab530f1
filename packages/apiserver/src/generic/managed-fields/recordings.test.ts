import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  parseJson,
} from "@slipway/objects";
import { applyDefaults, parseStructuralSchema, prune, type StructuralSchema } from "@slipway/objects/schema";
import { readYaml } from "@slipway/objects/yaml";
import { describe, expect, test } from "vitest";
import { KindFieldManager } from "./field-manager.ts";
import { singleField, unionFields } from "./field-set.ts";
import { keepTimes } from "./managed-fields.ts";

// What a real kube-apiserver answered, against the functions that decide it. Each step begins with the object as the
// step before left it; see the README of the recordings.

const recordings = resolve(import.meta.dirname, "../../../../../tests/recordings/kube");

interface Step {
  readonly id: string;
  readonly about: string;
  readonly request: {
    readonly method: string;
    readonly path: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body?: JsonValue;
    readonly text?: string;
  };
  readonly sent?: { readonly path?: string; readonly body?: JsonValue };
  readonly response: { readonly status: number; readonly body: JsonObject };
}

/** The recorder writes every line in this form, which the compiler cannot know. */
function readSteps(file: string): Step[] {
  const lines = readFileSync(resolve(recordings, "http", file), "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => parseJson(line) as unknown as Step);
}

function readSchema(kind: string): StructuralSchema {
  const text = readFileSync(resolve(recordings, "crds", `${kind}s.yaml`), "utf8");
  const definition = readYaml(text, { source: kind }) as {
    spec: { versions: [{ schema: { openAPIV3Schema: JsonObject } }] };
  };
  const { schema, problems } = parseStructuralSchema(definition.spec.versions[0].schema.openAPIV3Schema);
  if (schema === undefined) throw new Error(problems.join("\n"));
  return schema;
}

const schemas = { Widget: readSchema("widget"), Blob: readSchema("blob") };
const apiVersion = "record.example.dev/v1";
const metadataAndSpec = unionFields(singleField(["f:metadata"]), singleField(["f:spec"]));

function fieldManager(kind: keyof typeof schemas, subresource: string, now: string): KindFieldManager {
  const resetFields = subresource === "status" ? metadataAndSpec : singleField(["f:status"]);
  return new KindFieldManager({
    host: { now: () => new Date(now) },
    kind,
    subresource,
    apiVersion,
    versions: [{ apiVersion, schema: schemas[kind], resetFields: kind === "Widget" ? resetFields : undefined }],
  });
}

function withoutManagers(object: KubernetesObject): KubernetesObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** The latest time in the entries: when the step was recorded. A refusal has none. */
function timeOf(object: JsonObject): string {
  const { managedFields = [] } = (object as KubernetesObject).metadata;
  const times = managedFields.map((entry) => (isJsonObject(entry) ? String(getMember(entry, "time") ?? "") : ""));
  return times.sort().at(-1) ?? "2026-01-01T00:00:00Z";
}

/** What the step makes of `live`, as far as it is decided here. */
function replay(step: Step, live: KubernetesObject | undefined): KubernetesObject {
  const url = new URL(step.request.path, "http://server");
  const [, , , , , , , , subresource = ""] = url.pathname.split("/");
  const answer = step.response.body as KubernetesObject;
  const kind = url.pathname.includes("/blobs/") ? "Blob" : "Widget";
  const { "User-Agent": agent = "" } = step.request.headers;
  const manager = url.searchParams.get("fieldManager") ?? agent.split("/")[0] ?? "";
  const fields = fieldManager(kind, subresource, timeOf(answer));
  const sent = (step.sent?.body ?? step.request.body ?? {}) as JsonObject;
  if (step.request.headers["Content-Type"] === "application/apply-patch+yaml") {
    const force = url.searchParams.get("force") === "true";
    const body =
      step.request.text === undefined ? sent : (readYaml(step.request.text, { source: "the body" }) as JsonObject);
    const applied = fields.apply(live, body, { manager, force });
    const { value } = prune(applied, schemas[kind], { isResourceRoot: true });
    const filled = applyDefaults(value, schemas[kind]) as KubernetesObject;
    return live === undefined ? filled : keepTimes(filled, live);
  }
  const metadata = getMember(sent, "metadata");
  const entries = isJsonObject(metadata) ? getMember(metadata, "managedFields") : undefined;
  const next = withoutManagers(answer);
  const managedFields = isJsonArray(entries) ? entries : live?.metadata.managedFields;
  const written = { ...next, metadata: { ...next.metadata, managedFields } };
  const updated = fields.update(live, written, manager);
  return live === undefined ? updated : keepTimes(updated, live);
}

/** Refused by others: who reads the body, checks the name, stores the object. */
const refusedElsewhere =
  /does not match the (name|namespace)|undeterminable|error decoding YAML|has been modified|Kind=$/;

const files = ["basics", "conflicts", "lists", "maps", "ownership", "time"];

describe.for(files)("apply-%s", (file) => {
  const objects = new Map<string, KubernetesObject>();
  for (const step of readSteps(`apply-${file}.jsonl`)) {
    const { method, path } = step.request;
    const { status, body } = step.response;
    if (method === "GET" || !path.includes("record.example.dev") || status === 422) continue;
    if (refusedElsewhere.test(String(body.message ?? ""))) continue;
    const name = /(widgets|blobs)\/([^/?]+)/.exec(path)?.[2] ?? "a";
    const live = objects.get(name);
    if (status < 300) objects.set(name, body as KubernetesObject);

    test(`${step.id} ${step.about}`, () => {
      if (status >= 300) {
        expect(() => replay(step, live)).toThrow(expect.objectContaining({ status: body }));
        return;
      }
      const result = replay(step, live);
      expect(result.metadata.managedFields).toEqual((body as KubernetesObject).metadata.managedFields);
      const part = path.includes("/status") ? "status" : "spec";
      expect(result[part]).toEqual(body[part]);
    });
  }
});
