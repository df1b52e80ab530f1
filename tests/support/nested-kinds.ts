/**
 * Builds stored states of nested kinds for the scheduler. The cluster-scoped `mall` nests all shops, and the `shop` of a namespace
 * nests its stores and fronts. An instance whose parent is not in the scene was ordered directly.
 */
import type { KindDefinition, RolloutSettings } from "../../packages/kinds/src/definition/kind-definition.ts";
import { parseInstanceKey } from "../../packages/kinds/src/definition/names.ts";
import {
  formatPublication,
  type Publication,
  releaseAnnotation,
} from "../../packages/kinds/src/definition/publication.ts";
import { releaseRecordFormat, type Turn } from "../../packages/kinds/src/definition/release-record.ts";
import { instanceIdOf } from "../../packages/kinds/src/record/parent.ts";
import type { RevisionChange } from "../../packages/kinds/src/record/revision-change.ts";
import type { Verification } from "../../packages/kinds/src/record/verifications.ts";
import { type ScheduledRelease, schedule } from "../../packages/kinds/src/release/decide/schedule.ts";
import type { RolloutInstance } from "../../packages/kinds/src/release/stored/instance.ts";
import type { InstanceEffects, KindFacts } from "../../packages/kinds/src/release/stored/kind.ts";
import { formatReleaseState, type ReleaseState } from "../../packages/kinds/src/release/stored/release-state.ts";

const kindNames = ["store", "front", "shop", "mall"] as const;
type KindName = (typeof kindNames)[number];
const parents: Partial<Record<KindName, KindName>> = { store: "shop", front: "shop", shop: "mall" };

/** How an instance differs from one that has long been ready on its kind's `old` revision. */
const traits = [
  "new", // it runs the latest revision
  "wave", // it has been told to move in the present turn
  "starting", // it has been down for 5 seconds
  "down", // for 100 seconds
  "stalled", // for 600 seconds, which is the deadline
  "throws", // it has stalled, because its render fails
  "justReady", // it has been ready for 5 seconds
  "wasDown", // it was down when it moved
  "edited", // a tenant has edited it since it moved
  "paused",
  "restoring", // it runs an action
  "unseen", // its status does not take the last change into account yet
  "idle", // the revision changes only a workload without pods
  "sameSecond", // it has moved in an earlier turn, but in the same second as the wave
  "verifies", // it has a verification, which has passed before the release
  "postponed", // the last run of that verification has had no result
] as const;

/** Takes some kinds from `KIND-old` to `KIND-new`. Each of them stores the other fields. It has a turn if it has a wave. */
interface Release extends Partial<Omit<ReleaseState, "turn">> {
  readonly kinds: readonly KindName[];
  /** Whether the new revisions are stable already, so that the instances which lack them are catching up. */
  readonly isStable?: boolean;
  readonly turn?: Partial<Turn>;
}

interface KindDetails extends Pick<KindFacts, "refusal" | "isRecent"> {
  readonly settings?: RolloutSettings;
  readonly publication?: Publication;
}

export interface Scene extends Partial<Record<KindName, KindDetails>> {
  /** The release that the scene is about. */
  readonly release: Release;
  readonly otherRelease?: Release;
  /** Such as `a/store2 new down`: a key that names the kind, and {@link traits}. */
  readonly instances: readonly string[];
  readonly isLeaderNew?: boolean;
}

/** A row of a table: the rule, a scene in which it matters, and the result of {@link stepIn}. */
export interface Rule extends Scene {
  readonly title: string;
  readonly step: string;
}

const nowMs = Date.parse("2027-01-01T12:00Z"); // a Friday

export function secondsAgo(seconds: number): number {
  return nowMs - seconds * 1000;
}

/** The next step of the scene's release, such as `move a/store, b/store`, `wait for wave` or `stop: late`. */
export function stepIn(scene: Scene): string {
  const step = scheduleOf(scene).find(({ release }) =>
    release.kinds.some(({ name }) => name === scene.release.kinds[0]),
  )?.step;
  if (step?.do === "move") return `move ${step.members.map(({ instance }) => instance.key).join(", ")}`;
  if (step?.do === "wait") return `wait for ${step.for}`;
  return step?.do === "stop" ? `stop: ${step.why}` : `${step?.do}`;
}

/** Each namespace has its name in the label `name`. The maintenance window of `shut` is closed. */
export function scheduleOf(scene: Scene): readonly ScheduledRelease[] {
  const all = scene.instances.map(parse);
  const kinds = kindNames.filter((kind) => all.some((each) => each.kind === kind));
  return schedule(
    kinds.map((kind) => factsOf(kind, scene, all)),
    {
      nowMs,
      informedMs: scene.isLeaderNew ? nowMs + 3_000 : 0,
      hasSeen: ({ instance }) => !all.some(({ key, has }) => key === instance.key && has("unseen")),
      findNamespace: (name) => ({
        labels: { name },
        annotations: name === "shut" ? { "slipway/maintenance-window": "Fri 10:00-12:00 UTC" } : {},
      }),
    },
  );
}

interface Described {
  readonly key: string;
  readonly namespace: string;
  readonly kind: KindName;
  readonly has: (trait: (typeof traits)[number]) => boolean;
}

function parse(text: string): Described {
  const [key = "", ...words] = text.split(" ");
  const { namespace, name } = parseInstanceKey(key);
  const kind = kindNames.find((each) => name.startsWith(each));
  if (kind === undefined || !words.every((word) => traits.some((each) => each === word)))
    throw new Error(`"${text}" has an unknown kind or trait`);
  return { key, namespace, kind, has: (trait) => words.includes(trait) };
}

function releaseOf(kind: KindName, { release, otherRelease }: Scene): Release | undefined {
  return [release, otherRelease].find((each) => each?.kinds.includes(kind));
}

function factsOf(kind: KindName, scene: Scene, all: readonly Described[]): KindFacts {
  const { settings, publication, ...facts } = scene[kind] ?? {};
  const release = releaseOf(kind, scene);
  const state = stateOf(kind, release, all);
  const definition = {
    metadata: { name: kind, annotations: publication && { [releaseAnnotation]: formatPublication(publication) } },
    spec: { kind, creates: kindNames.filter((each) => parents[each] === kind), rollout: settings },
    status: {
      revision: state.revision,
      completedRevisions: release?.isStable ? [`${kind}-old`, `${kind}-new`] : [`${kind}-old`],
      rollout: formatReleaseState(state),
    },
  } as unknown as KindDefinition; // it has only the fields that the scheduler reads
  const own = all.filter((each) => each.kind === kind);
  const effects = new Map(own.map((each) => [each.key, effectsOn(each)]));
  return { ...facts, definition, effects, instances: own.map((each) => instanceOf(each, scene, all)) };
}

function stateOf(kind: KindName, release: Release | undefined, all: readonly Described[]): ReleaseState {
  const format = releaseRecordFormat;
  if (release === undefined) return { format, revision: `${kind}-old`, revisions: [`${kind}-old`] };
  const { kinds, isStable: _, turn, ...stored } = release;
  const own = all.filter((each) => each.kind === kind);
  const moved = kinds.filter((name) => all.some((each) => each.kind === name && each.has("wave")));
  const usualTurn = { number: 1, health: "ready", target: kinds, moved, sinceMs: secondsAgo(100) } as const;
  return {
    format,
    revision: `${kind}-new`,
    revisions: kinds.map((each) => `${each}-new`),
    isChecked: !stored.isArriving,
    waves: own.some(({ has }) => has("new") || has("wave")) ? 1 : undefined,
    wave: own.filter(({ has }) => has("wave")).map(({ key }) => key),
    turn: moved.length > 0 ? { ...usualTurn, ...turn } : undefined,
    ...stored,
  };
}

function effectsOn({ kind, has }: Described): InstanceEffects {
  const change = `image of ${kind}`;
  return has("idle")
    ? { changes: [], idle: [{ change, workload: "Deployment/web" }], changesStatus: false }
    : { changes: [change], idle: [], changesStatus: false };
}

function instanceOf(described: Described, scene: Scene, all: readonly Described[]): RolloutInstance {
  const { key, namespace, kind, has } = described;
  const parent = all.find((each) => each.kind === parents[kind] && [namespace, ""].includes(each.namespace));
  const isStalled = has("stalled") || has("throws");
  const downSeconds = has("starting") ? 5 : has("stalled") ? 600 : has("down") || has("throws") ? 100 : 0;
  const reason = has("throws") ? "RenderFailed" : "Waiting";
  const health =
    downSeconds === 0
      ? { isReady: true, readySinceMs: secondsAgo(has("justReady") ? 5 : 1000) }
      : { isReady: false, downSinceMs: secondsAgo(downSeconds), trouble: { reason, message: "", isStalled } };
  const canBeInTree = parent !== undefined || all.some((each) => parents[each.kind] === kind);
  return {
    ...health,
    key,
    namespace,
    specId: key,
    parentId: parent && instanceIdOf(parseInstanceKey(parent.key), parent.kind),
    revision: has("new") ? `${kind}-new` : `${kind}-old`,
    change: has("new") ? changeOf(described, scene, canBeInTree) : undefined,
    isActive: !has("paused"),
    stall: isStalled ? reason : undefined,
    action: has("restoring") ? { name: "restore", kind, key } : undefined,
    verifications: has("verifies") ? [verificationOf(described, scene)] : undefined,
  };
}

function changeOf({ kind, has }: Described, scene: Scene, canBeInTree: boolean): RevisionChange {
  const state = has("wasDown") ? "WasNotReady" : "Changed";
  const wasTreeDown = has("wasDown") || (has("wave") && releaseOf(kind, scene)?.turn?.health === "down");
  const movedAt = new Date(secondsAgo(has("wave") || has("sameSecond") ? 100 : 1000)).toISOString();
  const note = wasTreeDown ? ({ was: "Down", judges: 0 } as const) : ({ was: "Ready" } as const);
  return { state: has("edited") ? "Edited" : state, tree: canBeInTree ? { ...note, state, movedAt } : undefined };
}

function verificationOf({ key, kind, has }: Described, { release }: Scene): Verification {
  const target = release.kinds.map((each) => `${each}-new`);
  return {
    name: "verify.request",
    form: "job",
    before: { revisions: `${kind}-old`, spec: key, target, endMs: secondsAgo(1000) },
    postponed: has("postponed") ? { why: "exceeded quota", untilMs: nowMs + 60_000 } : undefined,
  };
}
