/** Writes definitions as a sync from Git does. */
import type { Live } from "../support/live.ts";
import type { Fleet } from "./fleet.ts";
import type { Commit } from "./history.ts";
import {
  type Code,
  type Codes,
  canShareTree,
  deadlineSeconds,
  definitionNameOf,
  group,
  type KindName,
  nested,
  revisionOf,
} from "./kinds.ts";
import { publishedCodes, publishedOf } from "./view.ts";

const releaseAnnotation = "slipway/release";

export async function publish(fleet: Fleet, commit: Commit, afterFirst?: () => Promise<void>): Promise<void> {
  const { kinds, isUnannotated } = fleet.history;
  const isAnnotated = !isUnannotated && !commit.isApart && kinds.length > 1;
  const codes = { ...publishedCodes(fleet), ...commit.codes };
  const changed = changedBy(commit, fleet);
  const order = isAnnotated ? [...new Set([...(commit.first ?? []), ...changed, ...kinds])] : changed;
  for (const [index, kind] of order.entries()) {
    if (index > 0 && commit.gapSeconds) await fleet.clock.pass(commit.gapSeconds * 1000);
    deliver(fleet, kind, codes[kind] as Code, isAnnotated ? annotationOf(kind, codes, kinds) : undefined);
    if (index === 0) await afterFirst?.();
  }
}

export function changedBy({ codes }: Commit, { definitions }: Fleet): KindName[] {
  return (Object.entries(codes) as [KindName, Code][]).flatMap(([kind, code]) => {
    const present = definitions.get(kind);
    return present && publishedOf(present) === revisionOf(kind, code) ? [] : kind;
  });
}

export function setHold(fleet: Fleet, kind: KindName, hold: readonly string[]): void {
  const { metadata, spec, ...rest } = fleet.definitionOf(kind);
  const generation = (metadata.generation ?? 0) + 1;
  fleet.storeDefinition({
    ...rest,
    metadata: { ...metadata, generation },
    spec: { ...spec, rollout: { ...spec.rollout, hold } },
  });
}

function annotationOf(kind: KindName, codes: Codes, built: readonly KindName[]): string {
  const digestOf = (each: KindName) => `digest-of-${revisionOf(each, codes[each] as Code)}`;
  const others = built.filter((each) => each !== kind && canShareTree(each, kind));
  const digests = Object.fromEntries(others.map((each) => [definitionNameOf(each), digestOf(each)]));
  return JSON.stringify({ format: 1, digest: digestOf(kind), with: digests });
}

function deliver(fleet: Fleet, kind: KindName, config: Code, release: string | undefined): void {
  const [present, revision] = [fleet.definitions.get(kind), revisionOf(kind, config)];
  const isChanged = present === undefined || publishedOf(present) !== revision;
  const { metadata, spec, ...rest } = present ?? emptyDefinition(kind, fleet);
  const { [releaseAnnotation]: before, ...others } = metadata.annotations ?? {};
  if (!isChanged && before === release) return;
  fleet.log(isChanged ? `${revision} arrives` : `the annotation of ${kind} arrives`);
  fleet.codes.set(revision, config);
  const annotations = release === undefined ? others : { ...others, [releaseAnnotation]: release };
  const generation = (metadata.generation ?? 0) + Number(isChanged);
  fleet.storeDefinition({ ...rest, metadata: { ...metadata, annotations, generation }, spec: { ...spec, config } });
}

function emptyDefinition(
  kind: KindName,
  { history: { staged, waitSeconds, minReadySeconds = 0, maxWave, returns } }: Fleet,
): Live {
  const stages = [
    { namespaceSelector: "tier=lab", ...(waitSeconds && { waitSeconds }) },
    { namespaceSelector: "tier=free" },
    { approval: true },
  ];
  return {
    apiVersion: "kinds.slipway/v1alpha1",
    kind: "KindDefinition",
    metadata: { name: definitionNameOf(kind), uid: kind },
    spec: {
      ...{ format: 4, group, version: "v1", kind, plural: `${kind.toLowerCase()}s`, scope: "Namespaced", schema: {} },
      creates: ["deployments.apps", ...nested[kind].map(definitionNameOf)],
      rollout: {
        progressDeadlineSeconds: deadlineSeconds,
        minReadySeconds,
        hold: [],
        ...(maxWave && { maxWave }),
        ...(returns && { returnOnFailure: true }),
        ...(staged?.includes(kind) && { stages }),
      },
    },
  };
}
