import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { OperationOptions } from "@slipway/apiserver";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import {
  applicationGroup,
  applicationKind,
  applicationVersion,
  type Definition,
  defaultReleaseFlags,
  Releases,
  readDefinition,
} from "@slipway/applications";
import { isJsonObject, type KubeClient, type KubernetesObject } from "@slipway/objects";
import { readYamlDocuments } from "@slipway/objects/yaml";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The 31 real kinds on a cluster in process. */
export interface Platform extends TestCluster {
  readonly definitions: readonly Definition[];
}

export interface PlatformOptions {
  /** @default ["tenant-root"] */
  readonly namespaces?: readonly string[];
  /** Stands between the applications and the cluster. @default the cluster's own client */
  readonly throughClient?: (client: KubeClient) => KubeClient;
  readonly operation?: OperationOptions;
  readonly nameSuffix?: () => string;
}

export async function startPlatform(options: PlatformOptions = {}): Promise<Platform> {
  const cluster = await startTestCluster({
    definitions: readObjects("packages/applications/crds"),
    operation: options.operation,
    namespaces: ["default", ...(options.namespaces ?? ["tenant-root"])],
  });
  const definitions = shippedDefinitions();
  const client = options.throughClient?.(cluster.client) ?? cluster.client;
  const host = { now: () => new Date(), nameSuffix: options.nameSuffix ?? (() => "x2v4b") };
  const releases = new Releases({ client, host: { ...host, logError: () => {} } });
  const kinds = definitions.map((definition) => applicationKind(definition, releases, { host }));
  cluster.server.catalog.offer("applications", kinds);
  return {
    ...cluster,
    definitions,
    async [Symbol.asyncDispose]() {
      releases[Symbol.dispose]();
      await cluster[Symbol.asyncDispose]();
    },
  };
}

export function shippedDefinitions(): Definition[] {
  return readObjects("packages/cli/examples/platform/definitions").map((object) => {
    const { definition, problems, warnings } = readDefinition(object, defaultReleaseFlags);
    const wrong = [...problems, ...warnings];
    if (definition === undefined || wrong.length > 0)
      throw new TypeError(`${object.metadata.name}: ${wrong.join("; ")}`);
    return definition;
  });
}

const parsedFolders = new Map<string, readonly KubernetesObject[]>();

/** Parsing takes longer than starting a cluster, so each folder is parsed once. */
export function readObjects(folder: string): KubernetesObject[] {
  const objects = parsedFolders.get(folder) ?? parseFolder(folder);
  parsedFolders.set(folder, objects);
  return [...objects];
}

function parseFolder(folder: string): KubernetesObject[] {
  return readdirSync(`${root}/${folder}`)
    .filter((file) => file.endsWith(".yaml"))
    .flatMap((file) => readYamlDocuments(readFileSync(`${root}/${folder}/${file}`, "utf8"), { source: file }))
    .map(({ value }) => {
      if (!isJsonObject(value)) throw new TypeError(`${folder}: a document that is no object`);
      return value as KubernetesObject;
    });
}

export const releaseKind = { group: "helm.toolkit.fluxcd.io", version: "v2", kind: "HelmRelease" } as const;
export const monitorKind = { group: "cozystack.io", version: "v1alpha1", kind: "WorkloadMonitor" } as const;

/** The address of a collection of applications, or of one. */
export function applicationPath(plural: string, namespace: string, name?: string): string {
  const all = `/apis/${applicationGroup}/${applicationVersion}`;
  return `${all}/namespaces/${namespace}/${plural}${name === undefined ? "" : `/${name}`}`;
}
