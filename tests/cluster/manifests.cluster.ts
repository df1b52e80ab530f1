import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  formatApiVersion,
  formatJson,
  type GroupVersionKind,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  parseApiVersion,
  stages,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { readYamlDocuments } from "@slipway/objects/yaml";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { formatDifference } from "../replay/difference.ts";
import { httpsSender, readKubeconfig } from "../replay/https-sender.ts";
import { readRecording } from "../replay/read-recording.ts";
import { recordSequence } from "../replay/record-sequence.ts";
import { replayInProcess } from "../replay/replay-file.ts";
import { findTestData, listTestData } from "../support/test-data.ts";

let cluster: RealCluster;
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-manifests-"));
  cluster = await startRealCluster();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test.for(["kube-prometheus", "argo-cd", "ingress-nginx"])(
  "%s, applied in stages, becomes the objects that kube-apiserver makes of it",
  { timeout: 600_000 },
  async (name, context) => {
    findTestData(`manifests/${name}`, context);
    const lines = applies(name, readObjects(name));
    expect(lines.length).toBeGreaterThan(15);
    const sender = httpsSender(readKubeconfig(cluster.kubeconfig));
    const recorded = await recordSequence(lines, sender);
    sender.close();
    const file = join(folder, `${name}.jsonl`);
    await writeFile(file, `${recorded.join("\n")}\n`);
    const recording = readRecording(file, `built-in/${name}`);
    expect(recording.steps.map((step) => step.type === "http" && step.status)).toEqual(lines.map(() => 201));
    const { results, failures } = await replayInProcess(recording);
    expect(failures).toEqual([]);
    const different = results.filter(({ differences }) => differences.length > 0);
    expect(
      different.map(({ about, differences }) => [about, ...differences.map(formatDifference)].join("\n")).join("\n"),
    ).toBe("");
  },
);

function readObjects(name: string): JsonObject[] {
  return listTestData(`manifests/${name}`)
    .flatMap((file) => readYamlDocuments(readFileSync(file, "utf8"), { source: file }))
    .flatMap(({ value }) => (isJsonObject(value) && isJsonArray(value.items) ? value.items : [value]))
    .filter(isJsonObject);
}

/** An apply for each object, in the format of recordings. The kinds of definitions are there a moment after them. */
function applies(name: string, objects: readonly JsonObject[]): string[] {
  const addresses = addressesOf(objects);
  const ordered = stages(objects, gvkOf).flatMap(({ items }) => items);
  return ordered.map((object, index) => {
    const { group, version, kind } = gvkOf(object);
    const address = addresses.get(`${group}/${kind}`);
    if (address === undefined) throw new TypeError(`${group}/${kind}: no such kind`);
    const { name: own = "", namespace = "default" } = object.metadata as { name?: string; namespace?: string };
    const root = group === "" ? "/api" : "/apis";
    const place = address.namespaced ? `/namespaces/${namespace}` : "";
    const path = `${root}/${formatApiVersion(group, version)}${place}/${address.plural}/${own}`;
    return formatJson({
      id: `${name}-${String(index).padStart(3, "0")}`,
      about: `${kind} ${own} (repeated until so)`,
      request: {
        method: "PATCH",
        path: `${path}?fieldManager=test&force=true`,
        headers: { "User-Agent": "record/1", "Content-Type": "application/apply-patch+yaml" },
        body: object,
      },
      response: { status: 201 },
    });
  });
}

interface Address {
  readonly plural: string;
  readonly namespaced: boolean;
}

/** By group and kind: Kubernetes' own, and those that the objects define. */
function addressesOf(objects: readonly JsonObject[]): ReadonlyMap<string, Address> {
  const defined = objects.flatMap(({ kind, spec }): [string, Address][] => {
    if (kind !== "CustomResourceDefinition") return [];
    const { group, names, scope } = spec as { group: string; names: { kind: string; plural: string }; scope: string };
    return [[`${group}/${names.kind}`, { plural: names.plural, namespaced: scope === "Namespaced" }]];
  });
  return new Map([...kubernetesKinds().map((kind) => [`${kind.group}/${kind.kind}`, kind] as const), ...defined]);
}

function gvkOf({ apiVersion, kind }: JsonObject): GroupVersionKind {
  return { ...parseApiVersion(String(apiVersion)), kind: String(kind) };
}
