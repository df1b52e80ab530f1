import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { connect } from "@slipway/deploy/node";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, vi } from "vitest";
import { type RealCluster, type RealClusterOptions, runProgram, startRealCluster } from "../../../testbed/src/index.ts";
import { startBalancer } from "../../support/balancer.ts";
import { HttpsClient, type HttpsResponse } from "../../support/control-plane-process.ts";
import { Pods } from "./pods.ts";
import { type Replica, slipwayBin } from "./replica.ts";

export const repository: string = resolve(import.meta.dirname, "../../..");
export const apiVersion = "apps.cozystack.io/v1alpha1";
export const postgreses: string = `/apis/${apiVersion}/namespaces/default/postgreses`;

/** The real cluster of a test file, set by {@link usePlatform}. `client` and `https` act as its administrator. */
export let cluster: RealCluster;
export let client: KubeClient & AsyncDisposable;
export let https: HttpsClient;
export let pods: Pods;
export let folder: string;

/** Gives the tests of a file one real cluster in which the pods of `slipway install` run. */
export function usePlatform(options: RealClusterOptions = {}): void {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "slipway-serve-"));
    cluster = await startRealCluster(options);
    client = await connect({ kubeconfig: cluster.kubeconfig });
    https = await HttpsClient.fromKubeconfig(cluster.kubeconfig);
    const balancer = await startBalancer();
    pods = new Pods({ cluster, client, balancer, folder });
    return () => balancer[Symbol.dispose]();
  });
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => {
      for (const [name, replica] of pods.running)
        process.stderr.write(`log of ${name}:\n${replica.log().slice(-2_000)}`);
    });
  });
  afterAll(async () => {
    https?.close();
    for (const each of [pods, client, cluster]) await each?.[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });
}

/** Waits until `check` passes. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: 150_000, interval: 250 });
}

/** Runs kubectl with the words of `line`. The objects are passed as `-f -`. */
export function kubectl(line: string, ...objects: readonly object[]): Promise<string> {
  const input = objects.map((object) => JSON.stringify(object)).join("\n");
  return cluster.run([...line.split(" "), ...(input === "" ? [] : ["-f", "-"])], { input, cwd: repository });
}

export function slipway(line: string): Promise<string> {
  return runProgram(process.execPath, [slipwayBin, ...line.split(" ")], { env: { KUBECONFIG: cluster.kubeconfig } });
}

export async function applyCrds(path: string): Promise<void> {
  await kubectl(`apply --server-side -f ${path}`);
  await eventually(() => kubectl("wait --for=condition=Established crd --all"));
}

/** Installs the server, and waits until the aggregator has discovered all its groups. */
export async function install(replicas: number): Promise<void> {
  await slipway(`install --image=example.com/slipway:1 --replicas=${replicas} --yes --timeout=200`);
  await discovered();
}

export async function discovered(): Promise<void> {
  await eventually(async () => {
    const kinds = (await client.kinds({ refresh: true })).map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(["Postgres", "TenantSecret", "SecurityGroup"]));
    for (const group of ["apps", "core", "sdn"]) await send("GET", `/apis/${group}.cozystack.io/v1alpha1`);
  });
}

/** Sends a request to kube-apiserver, expects success, and returns the body. */
export async function send(...request: Parameters<HttpsClient["send"]>): Promise<HttpsResponse["body"]> {
  const { status, text, body } = await https.send(...request);
  expect(status, text).toBeLessThan(300);
  return body;
}

/** A client that bypasses the aggregator, for the current test. */
export async function direct({ url }: Replica): Promise<HttpsClient> {
  const connection = await HttpsClient.fromKubeconfig(cluster.kubeconfig, url);
  onTestFinished(() => connection.close());
  return connection;
}

export interface SeenEvent {
  readonly type: string;
  readonly object: KubernetesObject;
}

/** Collects the events of a watch in the returned array, until the watch or its connection ends. */
export function watch(connection: HttpsClient, path: string): SeenEvent[] {
  const events: SeenEvent[] = [];
  const read = async (): Promise<void> => {
    for await (const event of connection.lines(path)) events.push(event as SeenEvent);
  };
  read().catch(() => {}); // the test notices missing events
  return events;
}

export function postgres(name: string, spec: JsonObject = { replicas: 2 }): KubernetesObject {
  return { apiVersion, kind: "Postgres", metadata: { name }, spec };
}

/** Declares a kind whose releases use the HelmChart `default/hello`. */
export function definition(kind: string, openAPISchema = '{"type":"object"}'): KubernetesObject {
  const name = kind.toLowerCase();
  return {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name },
    spec: {
      application: { kind, plural: `${name}s`, singular: name, openAPISchema },
      release: { prefix: `${name}-`, chartRef: { kind: "HelmChart", name: "hello", namespace: "default" } },
    },
  };
}
