/** Carries out `annotate` and `keepClaim` on the rendered children, after the author's patches. */
import type { JsonObject } from "@slipway/objects";
import { dataPathAnnotation, fillName, matchName, unmountAnnotation } from "../record/name-patterns.ts";
import type { Selection } from "./protocol.ts";

export interface KeptClaim {
  readonly workload: string;
  readonly volume: string;
  readonly earlier: { readonly claim?: string; readonly template?: string; readonly statefulSet?: string };
}

export interface Amendments {
  /** The instance's name. */
  readonly name: string;
  readonly annotations: { readonly children: string; readonly annotations: Readonly<Record<string, string>> }[];
  readonly keptClaims: KeptClaim[];
}

type Named = { name: string };
type Container = { volumeMounts?: Named[]; volumeDevices?: Named[] };

/** What is edited in a child. The readers of `@slipway/objects` would make every bundle larger. */
type Child = {
  apiVersion?: string;
  kind: string;
  metadata: Named & { namespace?: string | undefined; annotations?: Record<string, string> };
  spec?: {
    replicas?: number;
    template?: Child;
    jobTemplate?: Child;
    volumeClaimTemplates?: Child[];
    scaleTargetRef?: Named & { kind: string };
    volumes?: (Named & { persistentVolumeClaim?: { claimName: string } })[];
    containers?: Container[];
    initContainers?: Container[];
  };
};

const claimKind = "PersistentVolumeClaim";

/** Returns the children in their order, followed by the claims that take the place of templates. */
export function amendChildren(
  rendered: readonly JsonObject[],
  { name, annotations, keptClaims }: Amendments,
  onSelection?: (selection: Selection) => void,
): readonly JsonObject[] {
  if (annotations.length + keptClaims.length === 0) return rendered;
  const all: Child[] = JSON.parse(JSON.stringify(rendered));
  const given = all.map(({ metadata }) => metadata.name);
  // A line goes on matching a child that another line has renamed.
  const select = (selector: string): (readonly [Child, string])[] => {
    const [kind, pattern = "*"] = selector.split("/");
    return all.flatMap((child, index) => {
      const star = matchName(pattern, given[index] ?? "", name) ?? matchName(pattern, child.metadata.name ?? "", name);
      return child.kind === kind && star !== undefined ? [[child, star] as const] : [];
    });
  };
  for (const { workload, volume, earlier } of keptClaims) {
    let matches: Selection["matches"] = "nothing";
    for (const [child, star] of select(workload)) {
      const fill = (pattern: string): string => fillName(pattern, star, name);
      const template = child.spec?.volumeClaimTemplates?.find(({ metadata }) => metadata.name === fill(volume));
      const neighbours = all.filter(({ metadata }) => metadata.namespace === child.metadata.namespace);
      const hasClaim = volumesOf(child).some((each) => each.name === fill(volume) && each.persistentVolumeClaim);
      if (matches !== "all") matches = template || (earlier.claim && hasClaim) ? "all" : "workload";
      if (template && earlier.claim) all.push(detachTemplate(child, template, fill(earlier.claim)));
      else if (earlier.claim) renameClaim(child, fill(volume), fill(earlier.claim), neighbours);
      if (template && earlier.template) renameTemplate(child, template, fill(earlier.template));
      if (template && earlier.statefulSet) renameWorkload(child, fill(earlier.statefulSet), neighbours);
    }
    onSelection?.({ selector: workload, volume, needsTemplate: !earlier.claim, matches });
  }
  for (const { children, annotations: added } of annotations) {
    const selected = select(children);
    onSelection?.({ selector: children, matches: selected.length > 0 ? "all" : "nothing" });
    for (const [{ metadata }] of selected) {
      const lists = [unmountAnnotation, dataPathAnnotation]
        .map((key) => [key, [metadata.annotations, added].flatMap((each) => each?.[key] ?? []).join()])
        .filter(([, list]) => list !== "");
      metadata.annotations = { ...metadata.annotations, ...added, ...Object.fromEntries(lists) };
    }
  }
  return all;
}

function podOf(child: Child): NonNullable<Child["spec"]> {
  return ((child.spec?.jobTemplate ?? child).spec?.template ?? child).spec ?? {};
}

function volumesOf(child: Child): NonNullable<NonNullable<Child["spec"]>["volumes"]> {
  const { volumes } = podOf(child);
  return Array.isArray(volumes) ? volumes : [];
}

/** Gives a volume's claim its earlier name. If the earlier claim is still rendered, only this volume goes back to it. */
function renameClaim(workload: Child, volume: string, earlier: string, all: readonly Child[]): void {
  const source = volumesOf(workload).find(({ name }) => name === volume)?.persistentVolumeClaim;
  if (source === undefined) return;
  const present = source.claimName;
  const find = (name: string): Child | undefined =>
    all.find(({ kind, metadata }) => kind === claimKind && metadata.name === name);
  const [claim, kept] = [find(present), find(earlier)];
  // A claim that the kind does not render is a tenant's own choice.
  if (claim === undefined && kept === undefined) return;
  source.claimName = earlier;
  if (claim === undefined || kept !== undefined) return;
  claim.metadata.name = earlier;
  for (const { persistentVolumeClaim: other } of all.flatMap(volumesOf))
    if (other?.claimName === present) other.claimName = earlier;
}

/** Replaces a claim template of a StatefulSet by one claim, and returns that claim. */
function detachTemplate(set: Child, template: Child, claimName: string): Child {
  const { name } = template.metadata;
  if ((set.spec?.replicas ?? 1) > 1) {
    throw new Error(
      `keepClaim: the replicas of StatefulSet/${set.metadata.name} cannot share the claim ${claimName}. Render one replica.`,
    );
  }
  const templates = set.spec?.volumeClaimTemplates ?? [];
  templates.splice(templates.indexOf(template), 1);
  podOf(set).volumes = [
    ...volumesOf(set).filter((each) => each.name !== name),
    { name, persistentVolumeClaim: { claimName } },
  ];
  const metadata = { ...template.metadata, name: claimName, namespace: set.metadata.namespace };
  return { apiVersion: "v1", kind: claimKind, metadata, spec: template.spec ?? {} };
}

function renameTemplate(set: Child, { metadata }: Child, earlier: string): void {
  const { containers, initContainers } = podOf(set);
  const mounts = [containers, initContainers]
    .flat()
    .flatMap((each) => [each?.volumeMounts, each?.volumeDevices].flat());
  for (const mount of mounts) if (mount?.name === metadata.name) mount.name = earlier;
  metadata.name = earlier;
}

function renameWorkload({ kind, metadata }: Child, earlier: string, all: readonly Child[]): void {
  for (const target of all.map(({ spec }) => spec?.scaleTargetRef))
    if (target?.kind === kind && target.name === metadata.name) target.name = earlier;
  metadata.name = earlier;
}

/** The name under which a child reaches the cluster. */
export function amendedName(child: JsonObject, others: readonly JsonObject[], amendments: Amendments): string {
  return (amendChildren([child, ...others], amendments)[0] as Child).metadata.name;
}
