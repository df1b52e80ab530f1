import { text as readText } from "node:stream/consumers";
import { createKubeClient, type Transport } from "@slipway/deploy/client";
import {
  type ApiResource,
  formatGroupKind,
  groupOf,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  objectsAt,
  parseJson,
} from "@slipway/objects";
import { groupBy, hasStatusCode } from "@slipway/objects/facts";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { crdLabel } from "../../definition/instance-crd.ts";
import { kindDefinitionKind } from "../../definition/kind-definition.ts";
import { isInstanceSchema } from "../../definition/status-schema.ts";
import { isKindDefinition } from "../../operations/definitions.ts";
import { type OfferedKind, unknownActions } from "../../tenants/offered-kind.ts";
import { crdFromPublished } from "../../tenants/published-crd.ts";
import { findActions } from "./find-actions.ts";

interface ReadOptions {
  readonly transport: Transport;
  readonly signal: AbortSignal;
  /** Called with a right that the user lacks, and with what the kinds are therefore without. */
  readonly onForbidden: (resource: string, missing: string) => void;
  /** Called with each group whose schemas the cluster does not give. It may have kinds. */
  readonly onUnavailable: (group: string) => void;
}

const crdKind = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" };

/** Reads the kinds as a cluster serves them, which a refused definition does not change. It needs no right, and uses those that it has. */
export async function readOfferedKinds(options: ReadOptions): Promise<readonly OfferedKind[]> {
  const { transport, signal, onForbidden } = options;
  const client = createKubeClient({ transport });
  const listed = await unlessForbidden(client.list(crdKind, { labelSelector: crdLabel, signal }));
  const crds = listed?.items ?? (await readPublishedCrds(client, options));
  if (crds.length === 0) return [];
  const definitions = await unlessForbidden(client.list(kindDefinitionKind, { signal }));
  if (listed === undefined) onForbidden("CustomResourceDefinitions", "the limits of names");
  if (definitions === undefined) onForbidden("KindDefinitions", "the actions");
  const kinds: OfferedKind[] = [];
  for (const crd of crds) {
    const definition = definitions?.items
      .filter(isKindDefinition)
      .find(({ metadata }) => metadata.name === crd.metadata.name);
    kinds.push({ crd, actions: definition === undefined ? unknownActions : await findActions(definition.spec) });
  }
  return kinds;
}

function unlessForbidden<Result>(request: Promise<Result>): Promise<Result | undefined> {
  return request.catch((error: unknown) => (hasStatusCode(error, 403) ? undefined : Promise.reject(error)));
}

async function readPublishedCrds(client: KubeClient, options: ReadOptions): Promise<KubernetesObject[]> {
  const { signal, onUnavailable } = options;
  const builtIn = new Set(kubernetesKinds().map(({ group }) => group));
  const served = await client.kinds({
    signal,
    refresh: true,
    onUnavailable: (apiVersion) => onUnavailable(groupOf(apiVersion)),
  });
  const documents = new Map<string, readonly JsonObject[]>();
  const crds: KubernetesObject[] = [];
  for (const resources of groupBy(served, formatGroupKind).values()) {
    const [preferred] = resources;
    if (preferred === undefined || builtIn.has(preferred.group)) continue;
    const apiVersion = `${preferred.group}/${preferred.version}`;
    const schemas = documents.get(apiVersion) ?? (await readInstanceSchemas(preferred, options));
    documents.set(apiVersion, schemas);
    const schema = schemas.find((each) =>
      objectsAt(each, "x-kubernetes-group-version-kind").some(({ kind }) => kind === preferred.kind),
    );
    const versions = resources.map(({ version }) => version);
    if (schema !== undefined) crds.push(crdFromPublished(preferred, versions, schema));
  }
  return crds;
}

async function readInstanceSchemas(
  { group, version }: ApiResource,
  { transport, signal, onUnavailable }: ReadOptions,
): Promise<readonly JsonObject[]> {
  const path = `/openapi/v3/apis/${group}/${version}`;
  const { status, body } = await transport.send({
    method: "GET",
    path,
    headers: { accept: "application/json" },
    signal,
  });
  const text = await readText(body);
  if (status !== 200) {
    onUnavailable(group);
    return [];
  }
  const schemas = Object.values(objectAt(parseJson(text), "components", "schemas"));
  return schemas.map((schema) => objectAt(schema)).filter(isInstanceSchema);
}
