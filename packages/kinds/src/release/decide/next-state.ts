/** What a kind has to remember once the step of its release is taken. */

import { byCodeUnit } from "@slipway/objects";
import type { RevisionRecord } from "../../definition/definition-status.ts";
import type { ReleaseRecord } from "../../definition/release-record.ts";
import { idOf } from "../stored/calendar.ts";
import { isStopped, isUnderWay, type Kind, needsProof, unlessEmpty } from "../stored/kind.ts";
import { withoutProgress } from "../stored/rollout-status.ts";
import { describeStop } from "../view/stops.ts";
import { isAffected, judgesOf } from "./blame.ts";
import { triableIn, triedIn } from "./changes.ts";
import { findUndone } from "./halts.ts";
import { besideOf } from "./newcomers.ts";
import { type Release, waveOf } from "./release.ts";
import type { Scheduled } from "./schedule.ts";
import { findLost, isSkippedBy, lacksProof } from "./stages.ts";
import type { Step } from "./step-types.ts";
import { isDown, type Member } from "./trees.ts";
import { verifiedIn } from "./verification-steps.ts";

/** The most instances that one list of a status names. */
const maxListed = 200;

/** Whether a kind has nothing left to do after this step. */
export function isDone(kind: Kind, { release, step }: Scheduled): boolean {
  if (!release.kinds.includes(kind)) return true;
  return step.do === "complete" && !step.later.some(({ target }) => target.lagging.some((each) => each.kind === kind));
}

export function nextRecord(kind: Kind, scheduled: Scheduled): RevisionRecord {
  const { release, step } = scheduled;
  const beside = besideOf(kind, release.fleet);
  if (isDone(kind, scheduled)) return withRelease(atRest(kind, release), { beside });
  const isSkipping = isUnderWay(kind) && step.do !== "complete";
  const skipped = release.fleet.forest
    .membersOf(kind)
    .filter(({ tree }) => tree.length > 1 && isSkippedBy(release.kinds, tree));
  return withRelease(isStopped(kind) ? kind.record : afterStep(kind, scheduled), {
    beside,
    ...(step.stage !== undefined && proofsOf(scheduled)),
    dueMs: step.do === "wait" && step.for === "verification" ? step.dueMs : undefined,
    undone: unlessEmpty(findUndone(kind, release).map(({ latest }) => latest)),
    awaitsProof: (step.do === "wait" && step.for === "proof") || undefined,
    ...(release.arrival === undefined && { skipped: isSkipping ? unlessEmpty(keysOf(kind, skipped)) : undefined }),
  });
}

/** What has passed stays so although its tree is deleted, and a new leader cannot tell what a move has changed. */
function proofsOf({ release, standings }: Scheduled): Pick<ReleaseRecord, "tried" | "verified"> {
  const ahead = new Set(standings.flatMap((each) => (each.is === "behind" ? triableIn(each) : [])));
  const isKept = (id: string): boolean =>
    ahead.has(id) || release.kinds.some(({ record }) => record.release.tried?.includes(id));
  return {
    tried: unlessEmpty([...triedIn(release, standings)].filter(isKept).slice(0, maxListed)),
    verified: unlessEmpty([...verifiedIn(release, standings)].slice(0, maxListed)),
  };
}

function atRest(kind: Kind, { fleet }: Release): RevisionRecord {
  const { format, revisions, isReturn, stableWith, digest } = kind.record.release;
  // A withdrawn revision arrives anew if it is resumed.
  if (kind.isWithdrawn)
    return {
      ...withoutProgress(kind.record),
      paused: undefined,
      release: { format, revisions, isReturn, stableWith, digest, isArriving: true },
    };
  // An excuse lasts while the tree is down, because that would otherwise begin the rollout again.
  const excused = fleet.forest.membersOf(kind, kind.record.excused ?? []).filter((each) => judgesOf(each).some(isDown));
  return {
    ...withoutProgress({ ...kind.record, excused: keysOf(kind, excused) }),
    release: { format, revisions, isReturn, stableWith, digest },
  };
}

function afterStep(kind: Kind, scheduled: Scheduled): RevisionRecord {
  const { release, step } = scheduled;
  const { turn, fleet } = release;
  switch (step.do) {
    case "check":
      return kind.record;
    case "wait":
      return afterWait(kind, step, scheduled);
    case "move":
      return moved(
        step.begins ? afterTurn(kind, scheduled) : inTurn(kind, scheduled, undefined),
        kind,
        step,
        scheduled,
      );
    case "skip": {
      const late = keysOf(kind, step.members);
      const wave = waveOf(kind, turn).filter((key) => !late.includes(key));
      return {
        ...inTurn(kind, scheduled, fleet.nowMs),
        wave,
        skipped: unlessEmpty([...(kind.record.skipped ?? []), ...late]),
      };
    }
    case "stop": {
      if (step.kind !== kind) return afterTurn(kind, scheduled);
      const stopped = { reason: "RolloutStopped", message: describeStop(step, release) } as const;
      if (step.why === "lost")
        return { ...afterTurn(kind, scheduled), down: step.keys, stopped: { ...stopped, lacksProof: true } };
      const down = keysOf(
        kind,
        step.trees.flatMap((each) => (each.is === "moving" ? each.wave : each.members)),
      );
      return { ...inTurn(kind, scheduled, undefined), down: down.slice(0, maxListed), stopped };
    }
    case "complete":
      return afterTurn(kind, scheduled);
  }
}

function afterWait(kind: Kind, step: Step & { do: "wait" }, scheduled: Scheduled): RevisionRecord {
  const { release } = scheduled;
  const { turn, fleet } = release;
  switch (step.for) {
    case "firstLook":
      return kind.record;
    case "wave":
      return inTurn(kind, scheduled, turn?.sinceMs ?? fleet.nowMs);
    case "minReady":
      return {
        ...inTurn(kind, scheduled, turn?.sinceMs ?? fleet.nowMs),
        readySince: new Date(step.sinceMs).toISOString(),
      };
    case "verification": {
      // The last turn stays, because the size of the next depends on it.
      const sinceMs = step.dueMs === undefined ? turn?.sinceMs : undefined;
      const record = { ...inTurn(kind, scheduled, sinceMs), readySince: kind.record.readySince };
      return withRelease(record, { turn: turn && { ...turn, sinceMs, isSettled: true } });
    }
    case "outage":
      return {
        ...inTurn(kind, scheduled, undefined),
        down: unlessEmpty(
          keysOf(
            kind,
            step.trees.map(({ member }) => member),
          ).slice(0, maxListed),
        ),
      };
    case "pause":
      return scheduled.standings.some(({ is }) => is === "moving")
        ? inTurn(kind, scheduled, undefined)
        : afterTurn(kind, scheduled);
    case "watch": {
      const watched = {
        stage: idOf(release.settings.stages[step.stage ?? 0] ?? {}),
        since: new Date(step.sinceMs).toISOString(),
      };
      return { ...afterTurn(kind, scheduled), watched: step.kinds.includes(kind) ? watched : undefined };
    }
    case "witness":
    case "proof":
      return { ...afterTurn(kind, scheduled), down: step.kind === kind ? step.keys.slice(0, maxListed) : [] };
    case "definition":
    case "retiring":
    case "gathering":
    case "halt":
    case "return":
    case "postponed":
    case "gates":
    case "settling":
    case "release":
      return afterTurn(kind, scheduled);
  }
}

/** The turn stays. Its time runs only with `sinceMs`. */
function inTurn(kind: Kind, scheduled: Scheduled, sinceMs: number | undefined): RevisionRecord {
  const { turn } = scheduled.release;
  return withRelease(
    { ...carriedOver(kind, scheduled), wave: waveOf(kind, turn) },
    { turn: turn && { ...turn, sinceMs, isSettled: undefined } },
  );
}

/** The turn ends. Its wave is cleared, or a namesake of one of its instances would get the revision meanwhile. */
function afterTurn(kind: Kind, scheduled: Scheduled): RevisionRecord {
  return withRelease(
    { ...carriedOver(kind, scheduled), ...evidenceOf(kind, scheduled), wave: [] },
    { turn: undefined },
  );
}

/** Leaves out what each step decides anew. */
function carriedOver(kind: Kind, scheduled: Scheduled): RevisionRecord {
  return { ...withStage(kind, scheduled), stopped: undefined, down: undefined, readySince: undefined };
}

/** Notes the stages that the step has left behind. One without an instance of the kind is only passed over, and counts if it gains one. */
function withStage({ record, name }: Kind, { release, step, standings }: Scheduled): RevisionRecord {
  const { stages, hasStages } = release.settings;
  if (!hasStages) return { ...record, stage: undefined };
  const reached = step.stage ?? 0;
  const takesPart = ({ kind, leftOut }: Member): boolean => kind.name === name && leftOut === undefined;
  const left = stages.filter(
    (_, index) => index < reached && standings.some(({ members, stage }) => stage === index && members.some(takesPart)),
  );
  const passed = [...new Set([...(record.passed ?? []), ...left.map(idOf)])];
  const index = stages.findIndex((each) => idOf(each) === record.watched?.stage && !passed.includes(idOf(each)));
  // The time begins anew once a stage has recovered, or has a proof again.
  const counts =
    step.do !== "stop" &&
    !(step.do === "wait" && (step.for === "outage" || step.for === "witness")) &&
    standings.some((each) => each.stage === index && each.is === "updated" && each.proves.length > 0);
  const watched =
    index < 0 || record.watched === undefined ? undefined : counts ? record.watched : { stage: record.watched.stage };
  const stage = step.stage === undefined ? record.stage : reached < Infinity ? reached + 1 : undefined;
  return { ...record, stage, passed, watched };
}

function moved(
  record: RevisionRecord,
  kind: Kind,
  step: Step & { do: "move" },
  { release, standings }: Scheduled,
): RevisionRecord {
  const { members, turn, begins = [] } = step;
  const mends = begins.flatMap(({ tree, brokenBy }) =>
    brokenBy && turn.isUrgent && isUnderWay(kind) ? { root: tree[0].instance.specId ?? "", kind: brokenBy.name } : [],
  );
  const [tried] = (turn.health === "down" && !turn.isUrgent && lacksProof(kind, standings) ? begins : []).flatMap(
    ({ target, isSettling }) =>
      keysOf(kind, target.lagging.filter(isAffected)).map((key) => ({ key, wasSettling: isSettling })),
  );
  const next = withRelease(
    { ...record, tried: record.tried ?? tried },
    { turn, mends: unlessEmpty([...(record.release.mends ?? []), ...mends].slice(-maxListed)) },
  );
  const keys = keysOf(kind, members);
  if (keys.length === 0) return next;
  const restartedAt =
    record.waves || isUnderWay(kind) ? record.restartedAt : new Date(release.fleet.nowMs).toISOString();
  return {
    ...next,
    restartedAt,
    waves: (record.waves ?? 0) + 1,
    wave: [...new Set([...(record.wave ?? []), ...keys])],
  };
}

/** What a new leader could not tell from the instances: who has left a wave, and who has moved without a change. */
function evidenceOf(kind: Kind, { release, standings }: Scheduled): Pick<RevisionRecord, "lost" | "unchanged"> {
  if (!needsProof(kind)) return { lost: undefined, unchanged: undefined };
  const unchanged = release.fleet.forest
    .membersOf(kind, [...(kind.unaffected ?? [])])
    .filter(
      (each) =>
        each.instance.revision === kind.latest && each.instance.change?.state !== "Unchanged" && !isAffected(each),
    );
  return {
    lost: unlessEmpty(findLost(kind, release, standings)),
    unchanged: unlessEmpty(keysOf(kind, unchanged).slice(0, maxListed)),
  };
}

function withRelease(record: RevisionRecord, change: Partial<ReleaseRecord>): RevisionRecord {
  return { ...record, release: { ...record.release, ...change } };
}

function keysOf(kind: Kind, members: readonly Member[]): readonly string[] {
  return members.flatMap((each) => (each.kind === kind ? each.instance.key : [])).sort(byCodeUnit);
}
