/** A request runs once, alone, to its end, and only for the instance to which it was made. */

import { type Live, stateOf } from "../support/live.ts";
import { isOfAction } from "./hooks.ts";
import { withdrawnOf } from "./moves.ts";
import { controllerOf, isGoing, isHeld, keyOf } from "./objects.ts";
import type { World } from "./world.ts";

const runsOf = (app: Live): Live[] => app.status?.reconciled.actions.runs ?? [];

// reference/annotations.md: "The command and the dashboard request an action with `slipway/request-ID: ACTION`"
const sentIdsOf = ({ metadata }: Live) =>
  Object.keys(metadata.annotations ?? {}).flatMap((name) => /^slipway\/request-(.*)/.exec(name)?.[1] ?? []);
const requestsOf = (app: Live) => [
  ...sentIdsOf(app),
  ...[app.metadata.annotations?.["slipway/run-backup"] ?? []].flat(),
];

interface Life {
  readonly seen: Set<string>;
  /** How many requests were made in this life. */
  made: number;
  /** How many Jobs the action has had. */
  started: number;
  /** The requests that it has reported as succeeded. */
  readonly succeeded: Set<string>;
  /** The uids of the Jobs of its hooks and its action. */
  readonly jobs: Set<string | undefined>;
}

function sparesActions(world: World): void {
  const isAtWork = (job: Live) => isOfAction(job) && !job.status?.succeeded && !isGoing(job);
  world.onChange((before, after) => {
    if (before?.kind !== "Job" || !isAtWork(before) || (after && !isGoing(after))) return;
    const app = world.all("App").find(({ metadata }) => metadata.uid === controllerOf(before));
    if (app === undefined || world.removed.has(before.metadata.uid)) return;
    // known-faults.md: "An action whose Job is taken ends unfinished."
    if (app.metadata.finalizers?.includes("foregroundDeletion") && !isHeld(before))
      return world.log(`${keyOf(before.metadata)} is taken before it has its second owner`);
    const { uid } = app.metadata;
    // reference/hooks.md: "Edits and deletions without hooks do not wait."
    const owesHook = app.metadata.finalizers?.includes("slipway/hooks") && !world.skipsHooks.has(uid);
    if (!isGoing(app) || owesHook) world.fail("nothing ends a running action", `${keyOf(before.metadata)} is deleted`);
  });
  world.moves.onMove(({ instance, key, from, revision }) => {
    if (instance.kind !== "App" || from === undefined || isGoing(instance)) return;
    // reference/stages.md: "An undo does not wait, but its hooks do."
    if (withdrawnOf(world.definition).includes(from) || revision !== world.definition.status.revision) return;
    if (world.all("Job").some((job) => isAtWork(job) && controllerOf(job) === instance.metadata.uid))
      world.fail("an instance with a running action joins no wave", `${key} gets ${revision}`);
  });
}

export function runsActions(world: World): void {
  sparesActions(world);
  /** By the uid of an App. */
  const lives = new Map<string | undefined, Life>();
  const births = new Set<string>();

  const onApp = (app: Live, isNew: boolean) => {
    const { uid } = app.metadata;
    const life = lives.get(uid) ?? { seen: new Set(), made: 0, started: 0, succeeded: new Set(), jobs: new Set() };
    lives.set(uid, life);
    // known-faults.md: "If an instance is ordered, gets a request for an action, is backed up and is restored within one second, the request may run"
    const birth = `${keyOf(app.metadata)} ${app.metadata.creationTimestamp}`;
    const mayCount = !isNew || births.has(birth);
    births.add(birth);
    for (const request of requestsOf(app)) {
      if (mayCount && !life.seen.has(request)) life.made += 1;
      life.seen.add(request);
    }
    for (const { request, state } of runsOf(app)) if (state === "Succeeded") life.succeeded.add(request);
    if (life.succeeded.size > life.started)
      world.fail("a request runs once", `${keyOf(app.metadata)} reports a run without a Job`);
  };

  const onNewJob = (job: Live, life: Life) => {
    life.jobs.add(job.metadata.uid);
    const active = world.all("Job").filter(({ metadata, status }) => life.jobs.has(metadata.uid) && !status?.succeeded);
    if (active.length > 1 && active.some(isOfAction))
      world.fail("an action runs alone", active.map(({ metadata }) => keyOf(metadata)).join(" and "));
    if (isOfAction(job) && ++life.started > life.made)
      world.fail("a request runs once", `${keyOf(job.metadata)} has no new request`);
  };

  world.onChange((before, after) => {
    if (!world.published.hasAction || after === undefined) return;
    if (after.kind === "App") onApp(after, before === undefined);
    // A Job that a restore creates has no owner.
    const life = after.kind === "Job" && before === undefined ? lives.get(controllerOf(after)) : undefined;
    if (life !== undefined && (isOfAction(after) || after.metadata.labels?.hook)) onNewJob(after, life);
  });
}

export function checkActionsAtRest(world: World): void {
  // reference/hooks.md: "A request waits while the instance is paused or cannot be rendered in full, while a name or unique value is taken, while the server refuses a hook, and until the install hooks and the action's dependencies are done."
  for (const app of world.all("App").filter((each) => stateOf(each) === "True Ready")) {
    const runs = runsOf(app);
    const open =
      runs.find(({ state }) => state === "Waiting" || state === "Running")?.request ??
      sentIdsOf(app).find((id) => !runs.some(({ request }) => request === id));
    if (open !== undefined) world.fail("a request gets a result", `${keyOf(app.metadata)} has none for ${open}`);
  }
}
