/** Finds the claims that an instance has stopped using. They are never pruned, so they still hold data and fill a quota. */

import { type Mount, mountsOf, readClaims } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  findUses,
  formatObjectKey,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, keyOf } from "@slipway/objects/facts";
import { instanceLabel } from "../../definition/names.ts";
import type { ChildRecords } from "../../record/children.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { WrittenChildren } from "../apply/write-children.ts";
import { claimKind } from "../cache/resources.ts";
import { ifForbidden } from "../cluster/faults.ts";
import { podAndClaimListerOf } from "../consequences/claims.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { lastingFindingsOf } from "../status/store-findings.ts";
import { unwatchedFinding } from "../timing.ts";

/** The names of a StatefulSet's claims without their ordinals, if it has any. */
export function claimStemsOf(set: KubernetesObject): readonly string[] | undefined {
  const templates = set.kind === "StatefulSet" ? objectsAt(set, "spec", "volumeClaimTemplates") : [];
  const stems = templates.map((each) => `${textAt(each, "metadata", "name")}-${set.metadata.name}`);
  return stems.length > 0 ? stems : undefined;
}

function stemOf(claimName = ""): string {
  return /^(.*)-\d+$/.exec(claimName)?.[1] ?? "";
}

/** Finds the claims among `objects` that nothing will delete, and that nothing in the plan is, makes or mounts. */
export function leftClaimsAmong(objects: readonly KubernetesObject[], plan: PassPlan): Findings {
  const claims = objects.filter(
    ({ kind, metadata }) => kind === claimKind.kind && !metadata.deletionTimestamp && !metadata.ownerReferences?.length,
  );
  if (claims.length === 0) return [];
  const wanted = [...plan.changes.map(({ target }) => target), ...plan.hooks].map(({ body }) => body);
  const mounted = findUses([...claims, ...wanted]).map(({ before }) => before);
  const used = new Set([...wanted, ...mounted, ...plan.dropped.map(({ live }) => live)].map(keyOf));
  const isMade = ({ name, namespace }: ObjectRef): boolean =>
    wanted.some((each) => each.metadata.namespace === namespace && claimStemsOf(each)?.includes(stemOf(name)));
  return [...new Map(claims.map((each) => [keyOf(each), refOf(each)]))]
    .sort(([a], [b]) => byCodeUnit(a, b))
    .flatMap(([key, child]) => (used.has(key) || isMade(child) ? [] : { reason: "ClaimLeftBehind", child }));
}

export async function findLeftClaims(written: WrittenChildren, children: ChildRecords): Promise<Findings> {
  const { parent, cause } = written.context;
  const known = lastingFindingsOf(parent.object);
  if (!cause.isWholeRender) return known;
  const left = await findUnwanted(known, children, written);
  return [...left, ...(await findUnmountedClaims(known, left, written))];
}

/** Finds the claims that have lost their mounts, even rendered ones and a tenant's own. Each is named until it is gone or mounted again. */
async function findUnmountedClaims(known: Findings, left: Findings, written: WrittenChildren): Promise<Findings> {
  const { plan, problems, context } = written;
  const lost = plan.costs
    .flatMap((each) => (each.reason === "ClaimUnmounted" ? each.mount : []))
    .filter(({ workload }) => !problems.some(({ target }) => target.key === keyOf(workload)));
  const named = [...known, ...lost.map(findingOfUnmount)].filter((each) => each.reason === "ClaimUnmounted");
  if (named.length === 0) return [];
  const mounts = plan.targets.flatMap(({ body }) => mountsOf(body));
  const open = new Map<ObjectKey, Finding & { readonly child: ObjectRef }>();
  for (const finding of named) {
    const key = formatObjectKey(finding.child);
    const isBack = mounts.some(
      ({ claim, isServed }) => formatObjectKey(claim) === key && (isServed || finding.by === "job"),
    );
    if (!isBack && !left.some(({ child }) => child && formatObjectKey(child) === key)) open.set(key, finding);
  }
  const refs = [...open.values()].map(({ child }) => child);
  const existing = await readClaims(refs, podAndClaimListerOf(context));
  const findings = [...open].flatMap(([key, finding]) => (existing.has(key) ? finding : []));
  return findings.length > 0 ? [...findings, unwatchedFinding] : [];
}

function findingOfUnmount({ claim, isServed }: Mount): Finding {
  return { reason: "ClaimUnmounted", child: claim, by: isServed ? "server" : "job" };
}

/**
 * Finds the claims that are no longer wanted. Those of a StatefulSet are in no cache, so they are listed once it has
 * gone, and while one is left.
 */
async function findUnwanted(
  known: Findings,
  children: ChildRecords,
  { plan, context }: WrittenChildren,
): Promise<Findings> {
  const { parent, cached, recorded, reader, signal } = context;
  const gone = [...recorded].filter(([key]) => !children.has(key));
  const sought = [
    ...gone.flatMap(([key, { namespace, claimStems }]) => {
      const live = plan.live.get(key);
      return ((live ? claimStemsOf(live) : claimStems) ?? []).map((stem) => ({ namespace, stem }));
    }),
    ...known.flatMap(({ reason, child }) =>
      reason === "ClaimLeftBehind" && !plan.live.has(formatObjectKey(child))
        ? { ...child, stem: stemOf(child.name) }
        : [],
    ),
  ].filter(({ stem }) => stem !== "");
  const listed: KubernetesObject[] = [];
  for (const [namespace, some] of groupBy(sought, (each) => each.namespace ?? "")) {
    // The role of an earlier installation may not list claims.
    const { items } = await reader.list(claimKind, { namespace, signal }).catch(ifForbidden(() => ({ items: [] })));
    const unlabelled = items.filter(({ metadata }) => metadata.labels?.[instanceLabel] === undefined);
    listed.push(...unlabelled.filter(({ metadata }) => some.some(({ stem }) => stem === stemOf(metadata.name))));
  }
  const findings = leftClaimsAmong([...cached.filter((each) => isManagedBy(parent, each)), ...listed], plan);
  return listed.length > 0 ? [...findings, unwatchedFinding] : findings;
}
