import { createPlan, type DeployOptions, deploy, type Plan } from "@slipway/deploy";
import { type Compiled, type JsonObject, type KubeClient, type KubernetesObject, mergePatch } from "@slipway/objects";
import { test as base } from "vitest";
import { collect, compiled, Home, member, type Run } from "../deploy-contract.ts";
import { fastHost } from "../fast-host.ts";

type Input = readonly (JsonObject | Compiled)[];

/** A set whose runs wait until its objects are ready. */
export class Shop extends Home {
  get set(): DeployOptions["set"] {
    return { name: "shop", namespace: this.namespace };
  }

  launch(input: Input, options: Partial<DeployOptions> = {}, client = this.client): Promise<Run> {
    this.writes.length = 0;
    return collect(
      deploy(input.map(toCompiled), client, { set: this.set, host: fastHost(), timeoutMs: Infinity, ...options }),
    );
  }

  plan(input: Input, options: Partial<DeployOptions> = {}): Promise<Plan> {
    return createPlan(input.map(toCompiled), this.client, { set: this.set, ...options });
  }

  /** A field of the live state of `object`. */
  async read(object: JsonObject, ...path: string[]): Promise<unknown> {
    const { apiVersion, kind, metadata } = object as KubernetesObject;
    return member(await this.get(apiVersion, kind, metadata.name ?? ""), ...path);
  }

  /** As somebody else. */
  create(object: JsonObject, fieldManager = "somebody"): Promise<KubernetesObject> {
    return this.client.create(patched(object, { metadata: { namespace: this.namespace } }), { fieldManager });
  }

  /** The writes to members, without those to the record and the lease. */
  get memberWrites(): string[] {
    return this.writes.filter((write) => !write.endsWith("/slipway-shop"));
  }
}

export function testsOn(connect: () => Promise<KubeClient>) {
  // biome-ignore lint/correctness/noEmptyPattern: Vitest reads the dependencies of a fixture from this pattern
  return base.extend<{ shop: Shop }>({ shop: async ({}, use) => use(await new Shop(await connect(), "rule").open()) });
}

export type ShopTest = ReturnType<typeof testsOn>;

function toCompiled(item: JsonObject | Compiled): Compiled {
  return "transformer" in item ? (item as Compiled) : compiled(item);
}

/** Like `addDependency`. The result has the dependencies too. */
export function dependent(object: JsonObject, ...dependencies: JsonObject[]): Compiled[] {
  const dependsOn = dependencies.map(compiled);
  return [{ ...compiled(object), dependsOn }, ...dependsOn];
}

export const patched = (object: JsonObject, patch: JsonObject): KubernetesObject =>
  mergePatch(object, patch) as KubernetesObject;

export const annotated = (object: JsonObject, annotations: JsonObject): JsonObject =>
  patched(object, { metadata: { annotations } });

export const secret = (name: string, stringData: JsonObject = { password: "not-real" }): JsonObject => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name },
  stringData,
});

export const account = (name: string): JsonObject => ({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name } });

export function workload(
  name: string,
  { kind = "Deployment", spec = {}, pod = {}, container = {}, annotations = {} } = {},
): JsonObject {
  const labels = { app: name };
  const containers = [{ name: "main", image: "example.invalid/web:1", ...container }];
  const template = {
    metadata: { labels, annotations },
    spec: { terminationGracePeriodSeconds: 0, containers, ...pod },
  };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

export function job(name: string, script = "exit 0", spec: JsonObject = {}): JsonObject {
  const containers = [{ name: "main", image: "example.invalid/job:1", command: ["sh", "-c", script] }];
  const template = { spec: { restartPolicy: "Never", containers } };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec: { backoffLimit: 0, template, ...spec } };
}

export const autoscaler = (name: string, minReplicas: number): JsonObject => ({
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata: { name },
  spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name }, minReplicas, maxReplicas: 8 },
});

export const mounting = (claimName: string): JsonObject => ({
  volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
});

export const brokenImage = { "slipway/failure": "ImagePullBackOff" };
