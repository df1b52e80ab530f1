import { readdirSync, readFileSync } from "node:fs";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, parseJson } from "@slipway/objects";
import { findType, kubernetesKinds, type TypeField } from "@slipway/objects/kubernetes";
import { type Random, seededRandom } from "../replay/mutations.ts";

const recordings = "tests/recordings/built-in/http";

interface Example {
  /** With `NAMESPACE` in it. */
  readonly path: string;
  readonly type: string;
  readonly body: JsonObject;
}

/** Bodies that a real server has taken, of every kind. */
function readExamples(namespace: string): Example[] {
  const types = new Map(
    kubernetesKinds().map(({ group, version, plural, type }) => [`${group}/${version}/${plural}`, type]),
  );
  const files = readdirSync(recordings).filter((name) => /^(?:defaults|tables)-/.test(name));
  return files.flatMap((name) => {
    const lines = readFileSync(`${recordings}/${name}`, "utf8").trim().split("\n");
    return lines.flatMap((line) => {
      // An Event about an object in another namespace would always be refused, which would hide other errors.
      const moved = line.replaceAll(/"namespace":"rec-[^"]*"/g, `"namespace":"${namespace}"`);
      const { request, response } = parseJson(moved) as { request?: JsonObject; response?: JsonObject };
      const path = String(request?.path ?? "").replace(/\/namespaces\/[^/]+\//, "/namespaces/NAMESPACE/");
      const address = /^\/(?:api|apis\/([^/]+))\/([^/]+)\/(?:namespaces\/NAMESPACE\/)?([^/?]+)$/.exec(path);
      const type = types.get(`${address?.[1] ?? ""}/${address?.[2]}/${address?.[3]}`);
      const isTaken = request?.method === "POST" && response?.status === 201 && isJsonObject(request.body);
      return isTaken && type !== undefined ? [{ path, type, body: request.body as JsonObject }] : [];
    });
  });
}

const values: Readonly<Record<string, readonly JsonValue[]>> = {
  string: [
    "",
    "x",
    "Wrong_Name",
    "-a",
    "a".repeat(64),
    "a".repeat(254),
    "a.b",
    "a/b",
    "a b",
    "10.0.0.1",
    "Always",
    "None",
  ],
  bool: [true, false],
  int32: [-1, 0, 1, 70_000],
  int64: [-1, 0, 1, 70_000],
  IntOrString: [-1, 0, 5, "30%", "-1%", "abc", "a-b"],
  Quantity: ["-1", "0", "1", "1500m", "1Ki"],
  bytes: ["YQ=="],
  Time: ["2026-01-02T03:04:05Z"],
  MicroTime: ["2026-01-02T03:04:05.000000Z"],
};

interface Place {
  readonly parent: { [name: string]: JsonValue | undefined };
  readonly name: string;
  readonly field: TypeField;
}

/** All fields of an object that there are, and of each struct those that could be there. */
function placesOf(object: JsonObject, type: string): { readonly present: Place[]; readonly absent: Place[] } {
  const [present, absent]: [Place[], Place[]] = [[], []];
  const parent = object as Place["parent"];
  for (const [name, field] of findType(type)?.fields ?? []) {
    if (name === "managedFields" || name === "status") continue;
    const value = object[name];
    (value === undefined ? absent : present).push({ parent, name, field });
    const items = isJsonArray(value) ? value : field.form === "map" ? [] : [value ?? null];
    for (const item of items) {
      if (!isJsonObject(item)) continue;
      const inner = placesOf(item, field.type);
      present.push(...inner.present);
      absent.push(...inner.absent);
    }
  }
  return { present, absent };
}

function changeOne(object: JsonObject, type: string, random: Random): void {
  const one = <T>(items: readonly T[]): T | undefined => items[Math.floor(random() * items.length)];
  const { present, absent } = placesOf(object, type);
  const isNew = random() < 0.35;
  const place = one(isNew ? absent : present);
  if (place === undefined) return;
  const { parent, name, field } = place;
  const scalar = one(values[field.type] ?? []);
  const value = scalar ?? (findType(field.type) === undefined ? null : {});
  const present_ = parent[name];
  if (!isNew && random() < 0.3) delete parent[name];
  else if (field.form === "list") {
    const items = isJsonArray(present_) ? present_ : [];
    parent[name] = random() < 0.5 && items.length > 0 ? [...items, items[0] ?? null] : [value, ...items.slice(1)];
  } else if (field.form === "map") parent[name] = { [one(["a", "a/b", "-x", "cpu", "memory"]) ?? ""]: value };
  else parent[name] = value;
}

interface Step {
  readonly setup?: boolean;
  readonly about: string;
  readonly method: string;
  readonly path: string;
  readonly body: JsonObject;
}

function formatSteps(name: string, steps: readonly Step[]): string[] {
  return steps.map(({ setup, about, method, path, body }, index) => {
    const id = `${name}-${String(index).padStart(4, "0")}`;
    const headers = {
      "User-Agent": "record/1",
      "Content-Type": `application/${method === "PATCH" ? "merge-patch+json" : "json"}`,
    };
    const request = { method, path, headers, body };
    return JSON.stringify({ id, ...(setup === true ? { setup } : {}), about, request, response: { status: 0 } });
  });
}

function namespaceSteps(namespace: string): Step[] {
  const own = `/api/v1/namespaces/${namespace}/serviceaccounts`;
  return [
    {
      setup: true,
      about: "namespace",
      method: "POST",
      path: "/api/v1/namespaces",
      body: { metadata: { name: namespace } },
    },
    { setup: true, about: "account", method: "POST", path: own, body: { metadata: { name: "default" } } },
  ];
}

/** A copy of an example with one or two fields changed. */
function changed({ body, type }: Example, random: Random): JsonObject {
  const copy = structuredClone(body);
  changeOne(copy, type, random);
  if (random() < 0.3) changeOne(copy, type, random);
  return copy;
}

/** Dry runs that create objects of every kind with a random change, in the format of recordings. */
export function randomObjects(name: string, seed: string, length: number): string[] {
  const random = seededRandom(seed);
  const namespace = `rec-${name}`;
  const examples = readExamples(namespace);
  const steps = Array.from({ length }, (): Step => {
    const example = examples[Math.floor(random() * examples.length)] as Example;
    const path = `${example.path.replace("NAMESPACE", namespace)}?dryRun=All`;
    return { about: example.type, method: "POST", path, body: changed(example, random) };
  });
  return formatSteps(name, [...namespaceSteps(namespace), ...steps]);
}

/** Kinds whose objects would change how later requests are answered. */
const interfering =
  /^(?:admissionregistration|apiregistration|apiextensions|flowcontrol)\.|ResourceQuota|LimitRange|Namespace/;

/** Creates the examples, then patches them with a random change, as dry runs. */
export function randomUpdates(name: string, seed: string, length: number): string[] {
  const random = seededRandom(seed);
  const namespace = `rec-${name}`;
  const examples = readExamples(namespace)
    .filter(({ type }) => !interfering.test(type))
    .map(({ type, path, body }, index) => ({
      type,
      path: path.replace("NAMESPACE", namespace),
      body: { ...body, metadata: { name: `example-${index}` } },
    }));
  const creates = examples.map(
    ({ type, path, body }): Step => ({ setup: true, about: type, method: "POST", path, body }),
  );
  const steps = Array.from({ length }, (): Step => {
    const example = examples[Math.floor(random() * examples.length)] as (typeof examples)[number];
    const { metadata: _, status: __, ...body } = changed(example, random);
    return {
      about: example.type,
      method: "PATCH",
      path: `${example.path}/${example.body.metadata.name}?dryRun=All`,
      body,
    };
  });
  return formatSteps(name, [...namespaceSteps(namespace), ...creates, ...steps]);
}
