/** No hook is skipped, and none that has succeeded is repeated. */

import { type Live, stateOf } from "../support/live.ts";
import { containerOf, events } from "./hooks.ts";
import { isHeld, keyOf } from "./objects.ts";
import type { World } from "./world.ts";

const versionOf = (workload: Live) => `${containerOf(workload).image} ${containerOf(workload).env[0].value}`;

interface Life {
  /** Whether it has begun without any object of an earlier life. */
  isNew: boolean;
  wasReady?: boolean;
  isDeleted?: boolean;
  /** Whether it was deleted in a way that lets its delete hooks be left out. */
  isExcused?: boolean;
  /** Whether it was deleted in the foreground while its Deployment had no second owner. */
  isExposed?: boolean;
  /** Whether a foreground deletion is taking its objects right now. */
  isCollecting?: boolean;
  /** The delete hook whose Job a foreground deletion has taken before it had the second owner. It may run once more. */
  taken?: string | undefined;
  /** By hook, the versions for which it has succeeded. */
  readonly runs: Record<string, string[]>;
}

export function runsHooks(world: World): void {
  const lives = new Map<string | undefined, Life>();
  const skipped = (object: Live, fact: string) => world.fail("no hook is skipped", `${keyOf(object.metadata)} ${fact}`);

  const onApp = (app: Live, isGone: boolean) => {
    const { uid, annotations, finalizers = [], deletionTimestamp } = app.metadata;
    const hasObjects = ["ConfigMap", "Secret", "Deployment"].some((kind) => world.find(kind, app.metadata));
    // reference/hooks.md: "No install hooks run if an instance is adopted, restored or copied under its name, or if a revision adds them."
    const life = lives.get(uid) ?? { isNew: annotations === undefined && !hasObjects, runs: {} };
    lives.set(uid, life);
    const web = world.find("Deployment", app.metadata);
    // known-faults.md: "A child gets its second owner a moment after it is created or restored, and a foreground deletion in that moment takes it before the hooks."
    life.isExposed ||= finalizers.includes("foregroundDeletion") && !life.isDeleted && !(web && isHeld(web));
    // reference/hooks.md: "`--cascade=orphan`, or the finalizers are removed by hand | Does not run | Does not run"
    // reference/hooks.md: "with `slipway/hook=skip` to go on without that hook"
    life.isExcused ||= finalizers.includes("orphan") || world.stripped.has(uid) || world.skipsHooks.has(uid);
    life.isCollecting = finalizers.includes("foregroundDeletion");
    life.isDeleted = deletionTimestamp !== undefined;
    // reference/hooks.md: "wait for the instance to be ready before you delete it"
    if (isGone && life.wasReady && !life.isExcused && !(life.runs.dump && life.runs.clean))
      skipped(app, "is gone without its delete hooks");
    if (stateOf(app) !== "True Ready") return;
    life.wasReady = true;
    if (life.isNew && !(life.runs.seed && life.runs.smoke)) skipped(app, "is ready without its install hooks");
  };

  const onJob = (before: Live | undefined, job: Live, hook: string, life: Life) => {
    const { runs, taken } = life;
    if (before === undefined && taken === hook) life.taken = undefined;
    // reference/hooks.md: "If an instance changes before it was ever ready, a hook like `migrate` above runs again, because it is also an upgrade hook."
    else if (before === undefined && runs[hook] && !events[hook as keyof typeof events].includes("upgrade"))
      world.fail("no hook is repeated", `${keyOf(job.metadata)} had succeeded`);
    if (job.status?.succeeded === 1) runs[hook] = [...(runs[hook] ?? []), versionOf(job)];
  };

  // known-faults.md: "A delete hook whose Job is taken in that way runs again."
  const onJobGone = (job: Live, hook: string, life: Life) => {
    const isDeleteHook = events[hook as keyof typeof events].includes("delete");
    if (life.isCollecting && isDeleteHook && !isHeld(job)) life.taken = hook;
  };

  const onDeployment = (web: Live, isGoing: boolean, life: Life) => {
    const isPrepared = life.runs.prepare?.includes(versionOf(web)) || containerOf(web).image === "edited";
    if (life.isNew && !isPrepared) skipped(web, `has ${versionOf(web)} before its hook`);
    const isProtected = life.wasReady && !life.isExcused && !life.isExposed;
    if (isGoing && isProtected && !life.runs.dump && !world.removed.has(web.metadata.uid))
      skipped(web, "was deleted before its dump");
  };

  world.onChange((before, after) => {
    if (!world.published.hasHooks) return;
    const object = (after ?? before) as Live;
    const { uid, labels, deletionTimestamp } = object.metadata;
    if (object.kind === "App") return onApp(object, after === undefined);
    const life = lives.get(
      labels?.legacy ? world.find("App", object.metadata)?.metadata.uid : world.lastOwners.get(uid),
    );
    if (life === undefined) return;
    if (labels?.legacy) life.isNew = false;
    else if (labels?.hook && !after) onJobGone(object, labels.hook, life);
    else if (labels?.hook) onJob(before, object, labels.hook, life);
    else if (object.kind === "Deployment") onDeployment(object, !after || deletionTimestamp !== undefined, life);
  });
}
