/** The context of a pass over the instance `Shop/n/shop`, for the tables beside the decisions. Its cluster is a list of objects, and its deadline ten minutes. */
import type { ChildRecord } from "@slipway/deploy/engine";
import { ApiStatusError, createValue, failure, type KubernetesObject, parseApiVersion } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { PassCause } from "../../packages/kinds/src/instances/cause/pass-cause.ts";
import type { PassContext } from "../../packages/kinds/src/instances/context.ts";
import { instanceAsParent } from "../../packages/kinds/src/record/parent.ts";

export const nowMs = Date.parse("2026-01-01T12:00:00Z");
export const secondsAgo = (seconds: number): string => new Date(nowMs - seconds * 1000).toISOString();

const apiVersions: Record<string, string> = {
  CronJob: "batch/v1",
  Deployment: "apps/v1",
  HelmRelease: "helm.toolkit.fluxcd.io/v2",
  Application: "argoproj.io/v1alpha1",
  Inner: "acme.example/v1",
  Job: "batch/v1",
  KindDefinition: "kinds.slipway/v1",
  Shop: "acme.example/v1",
  StatefulSet: "apps/v1",
  Store: "operator.example/v1",
};

/** An object in the namespace `n`, whose uid is its `Kind/name`. */
export function object(reference: string, fields: object = {}, metadata: object = {}): KubernetesObject {
  const [kind = "", name] = reference.split("/");
  const apiVersion = apiVersions[kind] ?? "v1";
  return { apiVersion, kind, ...fields, metadata: { namespace: "n", name, uid: reference, ...metadata } };
}

export function withMetadata(base: KubernetesObject, metadata: object): KubernetesObject {
  return { ...base, metadata: { ...base.metadata, ...metadata } };
}

export const annotated = (base: KubernetesObject, annotations: object) => withMetadata(base, { annotations });

export function ownedBy({ apiVersion, kind, metadata: { name, uid } }: KubernetesObject, base: KubernetesObject) {
  return withMetadata(base, { ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] });
}

export const parent = instanceAsParent(object("Shop/shop"), "shops.acme.example");

/** An object with the labels and the field manager of the instance. */
export function child(base: KubernetesObject): KubernetesObject {
  return withMetadata(base, {
    labels: parent.labels,
    managedFields: [{ manager: parent.fieldManager, apiVersion: base.apiVersion, operation: "Apply" }],
  });
}

/** A workload whose pods mount a claim as the volume `data`. A StatefulSet without one has a claim template of that name. */
export function mounting(reference: string, claimName?: string, spec = {}, list = "containers"): KubernetesObject {
  const volumes = claimName ? [{ name: "data", persistentVolumeClaim: { claimName } }] : [];
  const template = { spec: { volumes, [list]: [{ name: "a", volumeMounts: [{ name: "data", mountPath: "/data" }] }] } };
  const templates = !claimName && { volumeClaimTemplates: [{ metadata: { name: "data" } }] };
  return object(reference, { spec: { template, ...templates, ...spec } });
}

export function recordOf({ apiVersion, kind, metadata }: KubernetesObject, more: object = {}): ChildRecord {
  return { apiVersion, kind, namespace: metadata.namespace, name: metadata.name ?? "", uid: metadata.uid, ...more };
}

export interface Scene {
  /** What has changed since the last pass. @default nothing */
  readonly by?: readonly ("tenant" | "parent" | "revision" | "reads")[];
  readonly cause?: Partial<PassCause>;
  /** The live children. */
  readonly cached?: readonly KubernetesObject[];
  /** @default one for each of `cached` */
  readonly records?: readonly ChildRecord[];
  /** The other objects of the cluster. */
  readonly cluster?: readonly KubernetesObject[];
  /** The kinds that nobody may list. */
  readonly forbidden?: readonly string[];
  readonly wanted?: readonly KubernetesObject[];
  readonly rendered?: object;
  readonly revision?: string;
  /** The spec of the kind's definition, and the fields of the instance. */
  readonly definition?: object;
  readonly instance?: object;
  readonly options?: object;
}

const kinds = ["Shop", "Inner", "Store", "ConfigMap", "Service", "Secret", "Job", "Deployment"].map((kind) => ({
  ...parseApiVersion(apiVersions[kind] ?? "v1"),
  kind,
  resource: `${kind.toLowerCase()}s`,
  namespaced: true,
}));

export function fakePass(scene: Scene = {}): PassContext {
  const { by = [], cached = [], cluster = [], forbidden = [], wanted = [], revision = "one" } = scene;
  const records = scene.records ?? cached.map((each) => recordOf(each));
  const list = async ({ kind }: { kind: string }, { fieldSelector = "" } = {}) => {
    if (forbidden.includes(kind)) throw new ApiStatusError(failure("Forbidden", `User "a" cannot list ${kind}`));
    const all = [...cached, ...cluster].filter((each) => each.kind === kind);
    return { items: all.filter(({ metadata }) => ["", `metadata.name=${metadata.name}`].includes(fieldSelector)) };
  };
  const get = async (ref: { kind: string; name: string }) =>
    (await list(ref, { fieldSelector: `metadata.name=${ref.name}` })).items[0];
  const client = { list, listMetadata: list, get, kinds: async () => kinds };
  const host = { now: () => new Date(nowMs) };
  const definition = { metadata: {}, spec: { creates: [], ...scene.definition } };
  const kind = {
    name: "shops.acme.example",
    served: { kind: { kind: "Shop" } },
    state: { definition, kinds },
    deadlineMs: 600_000,
    options: { client, childClient: client, host, ...scene.options },
    children: { of: () => cached, packedOf: () => cached },
  };
  const status = { children: records };
  return {
    parent: { ...parent, object: { ...parent.object, status, ...scene.instance } },
    cause: { by: new Set(by), isWholeRender: true, direction: "forward", ...scene.cause },
    recorded: new Map(records.map((each) => [keyOf({ ...each, metadata: each } as never), each])),
    rendered: { extent: "whole", reads: [], children: compiled(wanted), ...scene.rendered },
    revision: { name: revision, code: {} },
    secrets: { maskDifference: (difference: unknown) => difference },
    reader: client,
    ...{ cached, client, host, kind },
  } as never;
}

export function compiled(objects: readonly KubernetesObject[]): PassContext["rendered"]["children"] {
  return objects.map((each) => ({ value: createValue(each) })) as never;
}
