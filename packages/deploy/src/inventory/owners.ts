import { groupOf, isJsonObject, type KubernetesObject, memberAt } from "@slipway/objects";
import { leavesOf, type ManagedFieldsEntry, managedFieldsOf, replaceField, treeAt } from "@slipway/objects/facts";
import { type DeploySet, fieldManagerOf, setOfManager } from "../model/set.ts";
import { type RecordEntry, recordedUid } from "./record.ts";

/**
 * Whether a live object is a member of the set whose field manager is `manager`.
 *
 * @param entry what the record of the set says about an object of that name
 */
export function isMember(live: KubernetesObject, entry: RecordEntry | undefined, manager: string): boolean {
  if (managedFieldsOf(live).some((each) => each.manager === manager)) return true;
  // Others may have set every field since.
  const hasMoved = otherSetOf(live, manager) !== undefined || otherParentOf(live, manager) !== undefined;
  return entry?.uid === recordedUid(live) && !hasMoved;
}

/** Whether a field manager is that of an instance of a kind: `slipway:webapp:3f9c0a17…`. */
function isParentManager(manager: string): boolean {
  return /^slipway:[^:]+:[0-9a-f]+$/.test(manager);
}

/** The field manager of another instance that has the object as a child, or had until it was deleted. */
export function otherParentOf(live: KubernetesObject, manager: string): string | undefined {
  return managedFieldsOf(live).find((entry) => entry.manager !== manager && isParentManager(entry.manager))?.manager;
}

/** Another set that applies the object. */
export function otherSetOf(live: KubernetesObject, manager: string): DeploySet | undefined {
  for (const entry of managedFieldsOf(live)) {
    const set = entry.manager === manager ? undefined : setOfManager(entry.manager);
    if (set !== undefined) return set;
  }
  return undefined;
}

/** A tool or another set that already manages an object and would reclaim it. */
export interface Owner {
  /** `helm (shop)` */
  readonly name: string;
  /** Its field managers, whose fields a take-over moves to the set. */
  readonly managers: readonly string[];
  /** What has to happen, and in which order. */
  readonly advice: string;
}

interface Mark {
  readonly tool: string;
  /** A label or annotation by which the tool finds its objects. */
  readonly label?: string;
  readonly annotation?: string;
  /** Others use the same label, so it only counts if one of `managers` is on the object. */
  readonly needsManager?: true;
  /** Whether the tool ignores this value on this object. */
  readonly ignores?: (value: string, live: KubernetesObject) => boolean;
  readonly managers: readonly string[];
  readonly advice: string;
}

const argoAdvice =
  "Annotate it with argocd.argoproj.io/sync-options: Prune=false and remove it from the Application, then take it over with --adopt.";

/**
 * Whether a tracking id, `APP:GROUP/KIND:NAMESPACE/NAME`, was copied from another object. Argo CD neither compares nor prunes
 * such a copy. The id of a cluster-scoped object has the namespace of its Application's destination.
 */
function namesOtherObject(id: string, live: KubernetesObject): boolean {
  const [, group, kind, namespace, name] = /^[^:]+:([^:/]*)\/([^:/]+):([^:/]*)\/(.+)$/.exec(id) ?? [];
  if (name === undefined) return false;
  const hasKind = Boolean(live.kind) && live.kind !== "PartialObjectMetadata";
  if (hasKind && (kind !== live.kind || group !== groupOf(live.apiVersion))) return true;
  return name !== live.metadata.name || namespace !== (live.metadata.namespace || namespace);
}

/** The label that installations of Argo CD usually choose instead of the default one. */
const argoLabel: Mark = {
  tool: "Argo CD",
  label: "argocd.argoproj.io/instance",
  managers: ["argocd-controller"],
  advice: argoAdvice,
};

/** @see github.com/open-platform-model/library, opm/k8s/labels and opm/k8s/ownership */
const opm: Mark = {
  tool: "OPM",
  managers: ["opm-cli", "opm-controller"],
  advice:
    "Stop applying the module instance, take the object over with --adopt from an input without OPM's labels, then remove it from the module.",
};

/** @see github.com/yokecd/yoke, internal/revision.go */
const yoke: Mark = {
  tool: "Yoke",
  managers: ["yoke"],
  advice: "Stop applying the release, take the object over with --adopt, then remove it from the flight.",
};

/** After the first match, a mark counts only with its manager. Objects of Flux's helm-controller also carry the marks of helm, and those of kro that of an ApplySet. */
const marks: readonly Mark[] = [
  {
    tool: "Flux",
    label: "kustomize.toolkit.fluxcd.io/name",
    managers: ["kustomize-controller"],
    advice:
      "Annotate it with kustomize.toolkit.fluxcd.io/prune: disabled and remove it from the Kustomization, then take it over with --adopt.",
  },
  {
    tool: "Flux",
    label: "helm.toolkit.fluxcd.io/name",
    managers: ["helm-controller"],
    advice:
      "Annotate it with helm.sh/resource-policy: keep and remove it from the HelmRelease's chart, then take it over with --adopt.",
  },
  {
    tool: "Argo CD",
    annotation: "argocd.argoproj.io/tracking-id",
    ignores: namesOtherObject,
    managers: ["argocd-controller"],
    advice: argoAdvice,
  },
  {
    tool: "Argo CD",
    label: "app.kubernetes.io/instance",
    needsManager: true,
    managers: ["argocd-controller"],
    advice: argoAdvice,
  },
  {
    tool: "helm",
    annotation: "meta.helm.sh/release-name",
    managers: ["helm"],
    advice: "Take it over with slipway adopt or --adopt. That removes the release and keeps its objects.",
  },
  {
    tool: "kapp",
    label: "kapp.k14s.io/app",
    managers: ["kapp-server", "kapp"],
    advice:
      "Annotate it with kapp.k14s.io/delete-strategy: orphan and deploy the app without it, then take it over with --adopt.",
  },
  { ...opm, label: "module-instance.opmodel.dev/name" },
  { ...opm, label: "module-instance.opmodel.dev/uuid" },
  {
    ...opm,
    label: "app.kubernetes.io/managed-by",
    ignores: (value) => !["opm-cli", "opm-controller", "open-platform-model"].includes(value),
  },
  {
    tool: "Timoni", // github.com/stefanprodan/timoni, internal/runtime/resources.go
    label: "instance.timoni.sh/name",
    managers: ["timoni"],
    advice:
      "Annotate it with action.timoni.sh/prune: disabled and apply the instance without it, then take it over with --adopt.",
  },
  { ...yoke, annotation: "instance.atc.yoke.cd/release" },
  { ...yoke, label: "app.kubernetes.io/yoke-release" },
  {
    tool: "kro", // github.com/kubernetes-sigs/kro, pkg/metadata/labels.go and pkg/controller/instance/applyset
    label: "kro.run/instance-name",
    managers: ["kro.run/applyset"],
    advice:
      "Suspend kro's instance, take the object over with --adopt, then remove it from the ResourceGraphDefinition.",
  },
  {
    tool: "cli-utils",
    annotation: "config.k8s.io/owning-inventory",
    managers: ["kubectl", "kpt"],
    advice: "Remove it from the inventory, then take it over with --adopt.",
  },
  {
    tool: "an ApplySet",
    label: "applyset.kubernetes.io/part-of",
    managers: ["kubectl"],
    advice: "Remove it from the ApplySet, then take it over with --adopt.",
  },
  { ...argoLabel, needsManager: true },
];

/** Whether a field manager is that of a set, of an instance, or of a tool that marks its objects. */
export function isOwnersManager(manager: string): boolean {
  const isTool = marks.some(({ managers }) => managers.includes(manager));
  return isTool || setOfManager(manager) !== undefined || isParentManager(manager);
}

/** Returns the owners, as one, that would reclaim the object from the set whose field manager is `manager`. */
export function ownerOf(live: KubernetesObject, manager: string): Owner | undefined {
  const first = owningSetOf(live, manager) ?? markedOwnerOf(live);
  return first === undefined ? unmarkedOwnerOf(live, manager) : unite([first, ...managingOwnersOf(live)]);
}

function owningSetOf(live: KubernetesObject, manager: string): Owner | undefined {
  const set = otherSetOf(live, manager);
  if (set === undefined) return undefined;
  return {
    name: `set ${set.namespace}/${set.name}`,
    managers: [fieldManagerOf(set)],
    advice: "Take it over with --adopt first. Then remove it from the input of that set, which will not delete it.",
  };
}

function markedOwnerOf(live: KubernetesObject): Owner | undefined {
  const mark = marks.find((each) => nameIn(live, each) !== undefined);
  if (mark === undefined) return undefined;
  return { name: describeMark(live, mark), managers: [...mark.managers, ...helmManagersOf(live)], advice: mark.advice };
}

/** One tool may have several marks on an object. They share their advice, and the first one names the tool. */
function unite(owners: readonly Owner[]): Owner {
  const distinct = owners.filter((owner) => owner === owners.find(({ advice }) => advice === owner.advice));
  return {
    name: distinct.map(({ name }) => name).join(" and "),
    managers: distinct.flatMap(({ managers }) => managers),
    advice: distinct.map(({ name, advice }, index) => (index === 0 ? advice : `For ${name}: ${advice}`)).join(" "),
  };
}

/**
 * Names the tools that have both their mark and their field manager on the object. A mark alone may have outlasted an adoption,
 * or have been copied by a chart or a restore.
 */
export function managingToolOf(live: KubernetesObject): string | undefined {
  const owners = managingOwnersOf(live);
  return owners.length === 0 ? undefined : unite(owners).name;
}

function managingOwnersOf(live: KubernetesObject): readonly Owner[] {
  const writes = ({ managers }: Mark): boolean =>
    managedFieldsOf(live).some((entry) => managers.includes(entry.manager) && isOfContent(entry));
  return marks
    .filter((mark) => nameIn(live, mark) !== undefined && writes(mark))
    .map((mark) => ({ name: describeMark(live, mark), managers: mark.managers, advice: mark.advice }));
}

/** Flux writes the status and the finalizer of its own kinds under the name by which it applies others. */
function isOfContent({ subresource, fieldsV1 = {} }: ManagedFieldsEntry): boolean {
  return !subresource && leavesOf(fieldsV1).some(([, field]) => field !== "f:finalizers");
}

/**
 * A program that embeds Helm writes under its own file name, which may end in a version. It is known by holding Helm's
 * annotation, or by its name if it has only upgraded the release.
 */
function helmManagersOf(live: KubernetesObject): readonly string[] {
  const annotation = "meta.helm.sh/release-name";
  if (live.metadata.annotations?.[annotation] === undefined) return [];
  const programOf = (manager: string): string => manager.replace(/[_-]v?\d.*/, "");
  const entries = managedFieldsOf(live).filter(({ manager }) => !/^(?:kubectl|slipway)\b/.test(manager));
  const installers = entries
    .filter(({ fieldsV1 }) => treeAt(fieldsV1, ["f:metadata", "f:annotations", `f:${annotation}`]) !== undefined)
    .map(({ manager }) => programOf(manager));
  return entries
    .map(({ manager }) => manager)
    .filter((manager) => installers.includes(programOf(manager)) || /\bhelm\d*\b/i.test(programOf(manager)));
}

function nameIn(
  live: KubernetesObject,
  { label, annotation, needsManager, ignores, managers }: Mark,
): string | undefined {
  if (needsManager && !managedFieldsOf(live).some((entry) => managers.includes(entry.manager))) return undefined;
  const value = label === undefined ? live.metadata.annotations?.[annotation ?? ""] : live.metadata.labels?.[label];
  return value !== undefined && ignores?.(value, live) ? undefined : value;
}

function describeMark(live: KubernetesObject, mark: Mark): string {
  const name = nameIn(live, mark);
  return name === "" ? mark.tool : `${mark.tool} (${name})`;
}

/** Flux or Argo CD, if one tracks the object, and what shows that: `the label kustomize.toolkit.fluxcd.io/name`. */
export function trackerOf(live: KubernetesObject): { readonly name: string; readonly sign: string } | undefined {
  const mark = trackingMarkOf(live) && markOf(live);
  return mark && { name: mark.name, sign: `the ${mark.field} ${mark.key}` };
}

/** A tool that has marked the object as its own, and where the mark is. Flux and Argo CD come first. */
export function markOf(
  live: KubernetesObject,
): { readonly name: string; readonly field: "label" | "annotation"; readonly key: string } | undefined {
  const mark = trackingMarkOf(live) ?? marks.find((each) => nameIn(live, each) !== undefined);
  if (mark === undefined) return undefined;
  const field = mark.label === undefined ? "annotation" : "label";
  return { name: describeMark(live, mark), field, key: mark[field] ?? "" };
}

/** A tool that applies an object from Git. */
export interface Syncer {
  /** With its Kustomization or Application: `Flux (flux-system/kinds)`, `Argo CD (platform)`. */
  readonly name: string;
  readonly manager: string;
}

/** Flux's kustomize-controller or Argo CD, if one applies the object. */
export function syncerOf(live: KubernetesObject): Syncer | undefined {
  const mark = trackingMarkOf(live);
  if (mark === undefined || mark.managers.includes("helm-controller")) return undefined;
  const [source] = (nameIn(live, mark) ?? "").split(":"); // a tracking id begins with its Application
  if (mark.tool === "Argo CD") return { name: `Argo CD (${source})`, manager: "argocd-controller" };
  const namespace = live.metadata.labels?.["kustomize.toolkit.fluxcd.io/namespace"];
  return { name: `Flux (${[namespace, source].filter(Boolean).join("/")})`, manager: "kustomize-controller" };
}

function trackingMarkOf(live: KubernetesObject): Mark | undefined {
  return [...marks, argoLabel].find(
    (each) => (each.tool === "Flux" || each.tool === "Argo CD") && nameIn(live, each) !== undefined,
  );
}

/** Terraform and Pulumi keep their state elsewhere, and controllers use owner references. */
function unmarkedOwnerOf(live: KubernetesObject, own: string): Owner | undefined {
  const advice = "Make it stop managing the object, then take it over with --adopt.";
  const tool = managedFieldsOf(live).find(({ manager }) => /^(?:terraform|hashicorp|pulumi)/i.test(manager));
  if (tool !== undefined) return { name: tool.manager, managers: [tool.manager], advice };
  const controller = live.metadata.ownerReferences?.find((owner) => owner.controller === true);
  const parent = otherParentOf(live, own);
  const managers = parent === undefined ? [] : [parent];
  if (controller !== undefined) return { name: `${controller.kind}/${controller.name}`, managers, advice };
  return parent === undefined ? undefined : { name: `an instance of ${parent.split(":")[1]}`, managers, advice };
}

/** Returns the marker that protects an existing object from changes, if any. */
export function ignoreMark({ metadata }: KubernetesObject): string | undefined {
  const annotations = metadata.annotations ?? {};
  if (annotations["client.lifecycle.config.k8s.io/mutation"] === "ignore") {
    return "client.lifecycle.config.k8s.io/mutation: ignore";
  }
  const ssa = annotations["kustomize.toolkit.fluxcd.io/ssa"] ?? "";
  if (ssa.toLowerCase() === "ifnotpresent") return `kustomize.toolkit.fluxcd.io/ssa: ${ssa}`;
  return annotations[NOOP] === undefined ? undefined : NOOP;
}

/** An object with this annotation is not even created. */
export const NOOP = "kapp.k14s.io/noop";

/** Whether the object is annotated so that Argo CD would accept it although its kind does not exist yet. */
export function expectsMissingKind({ metadata }: KubernetesObject): boolean {
  return /\bSkipDryRunOnMissingResource=true\b/.test(metadata.annotations?.["argocd.argoproj.io/sync-options"] ?? "");
}

const kappLabelPaths = [
  ["spec", "selector"],
  ["spec", "selector", "matchLabels"],
  ["spec", "template", "metadata", "labels"],
  ["spec", "jobTemplate", "spec", "template", "metadata", "labels"],
];

/** Keeps the labels that kapp once added to selectors and pod templates. Removing them would recreate or restart the workload. */
export function withKappLabels(body: KubernetesObject, live: KubernetesObject): KubernetesObject {
  return kappLabelPaths.reduce((object, path) => {
    const kept = Object.entries(memberAt(live, ...path) ?? {}).filter(([key]) => key.startsWith("kapp.k14s.io/"));
    const own = memberAt(object, ...path);
    if (kept.length === 0 || !isJsonObject(own)) return object;
    return replaceField(object, path, { ...Object.fromEntries(kept), ...own }) as KubernetesObject; // only labels differ
  }, body);
}
