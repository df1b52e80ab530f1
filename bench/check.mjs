// @ts-check
/**
 * `slipway check` beside kubeconform with local schemas, whole processes. `KUBECONFORM` names its program; see README.md.
 * A quarter each of Deployments, Services, ConfigMaps and Jobs, all different, in 40 files.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { formatYamlStream } from "@slipway/objects";
import { findKind, openApiName, openApiSchemas } from "@slipway/objects/kubernetes";
import { row } from "./lib/statistics.mjs";

const bin = fileURLToPath(new URL("../packages/cli/dist/bin.js", import.meta.url));
const files = 40;

export const sizes = [40, 16_000];

/**
 * @param {number} index
 * @returns {import("@slipway/objects").KubernetesObject}
 */
function objectAt(index) {
  const name = `web-${Math.floor(index / 4)}`;
  const labels = { app: name };
  const metadata = { name, labels };
  const container = {
    name: "web",
    image: `registry.example.com/web:1.${index}.0`,
    ports: [{ name: "http", containerPort: 8080 }],
    envFrom: [{ configMapRef: { name } }],
    resources: { requests: { cpu: `${100 + (index % 7) * 50}m`, memory: "128Mi" } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const once = { spec: { restartPolicy: "Never", containers: [container] } };
  const objects = [
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ port: 80, targetPort: "http" }] },
    },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { index: `${index}` } },
    { apiVersion: "batch/v1", kind: "Job", metadata, spec: { template: once } },
  ];
  return /** @type {import("@slipway/objects").KubernetesObject} */ (objects[index % 4]);
}

/**
 * Writes a strict JSON Schema for each kind, with only the definitions that it uses.
 *
 * @param {string} folder
 */
function writeSchemas(folder) {
  mkdirSync(folder);
  for (const { apiVersion, kind } of [0, 1, 2, 3].map(objectAt)) {
    const { type = "" } = findKind(apiVersion.split("/").at(-2) ?? "", "v1", kind) ?? {};
    const schemas = Object.fromEntries(openApiSchemas([type]));
    const schema = { $ref: `#/components/schemas/${openApiName(type)}`, components: { schemas } };
    const text = JSON.stringify(schema, (_, value) =>
      value?.type === "object" && value.properties ? { ...value, additionalProperties: false } : value,
    );
    writeFileSync(join(folder, `${kind.toLowerCase()}.json`), text);
  }
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 * @returns {number} milliseconds
 */
function time(command, args) {
  const start = performance.now();
  execFileSync(command, args, { stdio: "pipe" });
  return performance.now() - start;
}

/** @param {{ size: number, turns: number }} options */
export async function run({ size, turns }) {
  const work = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  try {
    const [input, schemas] = [join(work, "manifests"), join(work, "schemas")];
    mkdirSync(input);
    writeSchemas(schemas);
    for (let file = 0; file < files; file++) {
      const objects = Array.from({ length: size / files }, (_, index) => objectAt((file * size) / files + index));
      writeFileSync(join(input, `${file}.yaml`), formatYamlStream(objects));
    }
    const peerArgs = ["-strict", "-schema-location", join(schemas, "{{.ResourceKind}}.json"), input];
    const [ours, peer] = /** @type {[number[], number[]]} */ ([[], []]);
    for (let turn = 0; turn < turns; turn++) {
      ours.push(time(process.execPath, [bin, "check", "--strict", input]));
      peer.push(time(process.env.KUBECONFORM ?? "kubeconform", peerArgs));
    }
    return [row({ name: "slipway check", size, unit: "ms", peerName: "kubeconform 0.8.0", ours, peer })];
  } finally {
    rmSync(work, { recursive: true });
  }
}
