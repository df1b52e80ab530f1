import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { formatObjectKey, groupOf, identityOf, objectKey } from "../meta/identity.ts";
import type { Edge } from "./graph.ts";

/** A field that holds the name of another object. */
interface NameField {
  /** A dotted field path, where `[]` means every item of a list. */
  readonly path: string;
  readonly group: string;
  readonly kind: string;
  /** Whether the referenced object is cluster-scoped rather than in the referrer's namespace. */
  readonly clusterWide?: boolean;
}

const podFields: readonly NameField[] = [
  { path: "serviceAccountName", group: "", kind: "ServiceAccount" },
  { path: "imagePullSecrets[].name", group: "", kind: "Secret" },
  { path: "priorityClassName", group: "scheduling.k8s.io", kind: "PriorityClass", clusterWide: true },
  { path: "runtimeClassName", group: "node.k8s.io", kind: "RuntimeClass", clusterWide: true },
  { path: "volumes[].configMap.name", group: "", kind: "ConfigMap" },
  { path: "volumes[].secret.secretName", group: "", kind: "Secret" },
  { path: "volumes[].persistentVolumeClaim.claimName", group: "", kind: "PersistentVolumeClaim" },
  { path: "volumes[].projected.sources[].configMap.name", group: "", kind: "ConfigMap" },
  { path: "volumes[].projected.sources[].secret.name", group: "", kind: "Secret" },
  ...["containers[]", "initContainers[]", "ephemeralContainers[]"].flatMap((containers) => [
    { path: `${containers}.env[].valueFrom.configMapKeyRef.name`, group: "", kind: "ConfigMap" },
    { path: `${containers}.env[].valueFrom.secretKeyRef.name`, group: "", kind: "Secret" },
    { path: `${containers}.envFrom[].configMapRef.name`, group: "", kind: "ConfigMap" },
    { path: `${containers}.envFrom[].secretRef.name`, group: "", kind: "Secret" },
  ]),
  // A volume's driver logs in with these Secrets.
  ...[
    "azureFile.secretName",
    "csi.nodePublishSecretRef.name",
    ...["cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"].map(
      (each) => `${each}.secretRef.name`,
    ),
  ].map((path) => ({ path: `volumes[].${path}`, group: "", kind: "Secret" })),
];

function inPod(podSpec: string): NameField[] {
  return podFields.map((field) => ({ ...field, path: `${podSpec}.${field.path}` }));
}

const ingressBackend = { group: "", kind: "Service" };

/** Keyed by the referrer's group and kind. */
const nameFields: ReadonlyMap<string, readonly NameField[]> = new Map([
  ["/Pod", inPod("spec")],
  ["/ReplicationController", inPod("spec.template.spec")],
  ["apps/Deployment", inPod("spec.template.spec")],
  ["apps/DaemonSet", inPod("spec.template.spec")],
  ["apps/ReplicaSet", inPod("spec.template.spec")],
  ["apps/StatefulSet", [...inPod("spec.template.spec"), { path: "spec.serviceName", group: "", kind: "Service" }]],
  ["batch/Job", inPod("spec.template.spec")],
  ["batch/CronJob", inPod("spec.jobTemplate.spec.template.spec")],
  [
    "/PersistentVolumeClaim",
    [
      { path: "spec.storageClassName", group: "storage.k8s.io", kind: "StorageClass", clusterWide: true },
      { path: "spec.volumeName", group: "", kind: "PersistentVolume", clusterWide: true },
    ],
  ],
  [
    "networking.k8s.io/Ingress",
    [
      { path: "spec.ingressClassName", group: "networking.k8s.io", kind: "IngressClass", clusterWide: true },
      { path: "spec.tls[].secretName", group: "", kind: "Secret" },
      { path: "spec.defaultBackend.service.name", ...ingressBackend },
      { path: "spec.rules[].http.paths[].backend.service.name", ...ingressBackend },
    ],
  ],
]);

/** A field that holds a whole reference: a kind, a name, perhaps a group or apiVersion and a namespace. */
const referenceFields: ReadonlyMap<string, readonly string[]> = new Map([
  ["rbac.authorization.k8s.io/RoleBinding", ["roleRef", "subjects[]"]],
  ["rbac.authorization.k8s.io/ClusterRoleBinding", ["roleRef", "subjects[]"]],
  ["autoscaling/HorizontalPodAutoscaler", ["spec.scaleTargetRef"]],
  ["autoscaling.k8s.io/VerticalPodAutoscaler", ["spec.targetRef"]],
]);

/** A field that holds the name and namespace of a service. */
const serviceFields: ReadonlyMap<string, string> = new Map([
  ["admissionregistration.k8s.io/ValidatingWebhookConfiguration", "webhooks[].clientConfig.service"],
  ["admissionregistration.k8s.io/MutatingWebhookConfiguration", "webhooks[].clientConfig.service"],
  ["apiregistration.k8s.io/APIService", "spec.service"],
]);

/**
 * Finds references between objects: from a binding to its role, a workload to its ConfigMaps, a webhook to its Service,
 * a custom resource to its definition, and an object to its Namespace. References to objects outside the set are
 * ignored.
 */
export function findUses<Item extends JsonObject>(objects: readonly Item[]): Edge<Item>[] {
  const present = new Map<string, Item>();
  const definitions = new Map<string, Item>();
  for (const object of objects) {
    const identity = identityOf(object);
    if (identity === undefined) continue;
    present.set(objectKey(identity), object);
    if (identity.kind !== "CustomResourceDefinition" || groupOf(identity.apiVersion) !== "apiextensions.k8s.io")
      continue;
    const [group] = readAll(object, "spec.group");
    const [kind] = readAll(object, "spec.names.kind");
    if (typeof group === "string" && typeof kind === "string") definitions.set(`${group}/${kind}`, object);
  }
  return objects.flatMap((object) => usesOf(object, present, definitions));
}

function usesOf<Item extends JsonObject>(
  after: Item,
  present: ReadonlyMap<string, Item>,
  definitions: ReadonlyMap<string, Item>,
): Edge<Item>[] {
  const identity = identityOf(after);
  if (identity === undefined) return [];
  const { kind, namespace } = identity;
  const groupKind = `${groupOf(identity.apiVersion)}/${kind}`;
  const edges = new Map<Item, Edge<Item>>();
  const use = (before: Item | undefined, reason: string): void => {
    if (before !== undefined && before !== after && !edges.has(before)) edges.set(before, { before, after, reason });
  };
  const find = (group: string, usedKind: string, usedNamespace: string, name: unknown): Item | undefined =>
    typeof name === "string"
      ? present.get(formatObjectKey({ group, kind: usedKind, namespace: usedNamespace, name }))
      : undefined;

  if (namespace !== "") use(find("", "Namespace", "", namespace), "metadata.namespace");
  use(definitions.get(groupKind), "its definition");
  for (const field of nameFields.get(groupKind) ?? []) {
    for (const name of readAll(after, field.path)) {
      use(find(field.group, field.kind, field.clusterWide === true ? "" : namespace, name), field.path);
    }
  }
  for (const path of referenceFields.get(groupKind) ?? []) {
    for (const reference of readAll(after, path)) {
      if (!isJsonObject(reference)) continue;
      const text = (member: string): string => {
        const value = getMember(reference, member);
        return typeof value === "string" ? value : "";
      };
      const group = text("apiGroup") === "" ? groupOf(text("apiVersion")) : text("apiGroup");
      const isClusterWide = text("kind") === "ClusterRole";
      const usedNamespace = isClusterWide ? "" : text("namespace") || namespace;
      use(find(group, text("kind"), usedNamespace, getMember(reference, "name")), path);
    }
  }
  const servicePath = serviceFields.get(groupKind);
  for (const service of servicePath === undefined ? [] : readAll(after, servicePath)) {
    if (!isJsonObject(service)) continue;
    const usedNamespace = getMember(service, "namespace");
    if (typeof usedNamespace === "string") {
      use(find("", "Service", usedNamespace, getMember(service, "name")), servicePath ?? "");
    }
  }
  return [...edges.values()];
}

/** A field's reference to another object. */
export interface NameUse extends Pick<NameField, "group" | "kind"> {
  /** With indexes: `spec.volumes[0].configMap.name`. */
  readonly field: string;
  readonly namespace: string;
  readonly name: string;
  /** The object that has the field. It may also have a `key`, or be `optional`. */
  readonly holder: JsonObject;
}

/** Finds the fields of a built-in object that name another object, whether that exists or not. */
export function findNameUses(object: JsonObject): NameUse[] {
  const identity = identityOf(object);
  if (identity === undefined) return [];
  const uses: NameUse[] = [];
  for (const { path, group, kind, clusterWide } of nameFields.get(`${groupOf(identity.apiVersion)}/${identity.kind}`) ??
    []) {
    const namespace = clusterWide === true ? "" : identity.namespace;
    visit(object, stepsOf(path), (name, holder, indexes) => {
      if (typeof name !== "string" || !isJsonObject(holder)) return;
      const field = indexes.reduce<string>((text, index) => text.replace("[]", `[${index}]`), path);
      uses.push({ group, kind, namespace, name, field, holder });
    });
  }
  return uses;
}

/** The paths are the constants above, so the cache stays small. */
const parsedPaths = new Map<string, readonly string[]>();

function stepsOf(path: string): readonly string[] {
  const known = parsedPaths.get(path);
  if (known !== undefined) return known;
  const steps = path.replaceAll("[]", ".[]").split(".");
  parsedPaths.set(path, steps);
  return steps;
}

/** All values that a path of members leads to, with `[]` for each item of a list. */
function readAll(object: JsonObject, path: string): JsonValue[] {
  const found: JsonValue[] = [];
  visit(object, stepsOf(path), (value) => found.push(value));
  return found;
}

/** @param indexes of the items on the way to the value */
type Visitor = (value: JsonValue, holder: JsonValue, indexes: readonly number[]) => void;

function visit(
  holder: JsonValue,
  steps: readonly string[],
  onValue: Visitor,
  depth = 0,
  indexes: readonly number[] = [],
): void {
  const step = steps[depth] ?? "";
  const isLast = depth === steps.length - 1;
  if (step !== "[]") {
    const member = isJsonObject(holder) ? getMember(holder, step) : undefined;
    if (member === undefined) return;
    if (isLast) onValue(member, holder, indexes);
    else visit(member, steps, onValue, depth + 1, indexes);
  } else if (isJsonArray(holder)) {
    for (const [index, item] of holder.entries()) {
      if (isLast) onValue(item, holder, [...indexes, index]);
      else visit(item, steps, onValue, depth + 1, [...indexes, index]);
    }
  }
}
