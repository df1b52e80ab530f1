/**
 * Restarts marked workloads when content changes that the parent does not render: a tenant's Secret, or what an operator
 * writes into a child. The content is first noted in the child's record, so that only a later change restarts pods.
 */

import type { Target } from "@slipway/deploy";
import { checksum, hasMark, RESTART_ON_CONFIG_CHANGE, withPodAnnotation } from "@slipway/deploy/engine";
import {
  formatJson,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  objectAt,
  sortMembers,
  textAt,
  textMapAt,
} from "@slipway/objects";
import { appliedBy, isPullSecretOf, rollsOut, treeAt } from "@slipway/objects/facts";
import type { LiveObjects } from "../../record/children.ts";
import { isByEditOrRevision } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";
import {
  type ConfigChecksums,
  changedConfigSources,
  configChecksumOf,
  configSourcesOf,
  equivalentChecksums,
  readConfigSources,
} from "./config-sources.ts";

/** The annotation in a pod template that restarts the pods once followed content has changed. */
const liveChecksum = "slipway/live-config-checksum";

/** Returns the targets with the annotation that restarts their pods, and the checksums to record once they are applied. */
export async function followConfig(
  given: readonly Target[],
  live: LiveObjects,
  context: PassContext,
): Promise<{ readonly targets: readonly Target[]; readonly followed: ReadonlyMap<ObjectKey, ConfigChecksums> }> {
  const [targets, followed] = [[...given], new Map<ObjectKey, ConfigChecksums>()];
  for (const [index, target] of given.entries()) {
    if (!rollsOut(target.ref) || !hasMark(target, RESTART_ON_CONFIG_CHANGE)) continue;
    const before = { ...textMapAt(context.recorded.get(target.key), "followedConfig") };
    const now: Record<string, string> = {};
    for (const source of configSourcesOf(target.body)) {
      const rendered = given.find(({ key }) => key === source.key)?.body;
      const found = live.get(source.key) ?? (rendered ? "absent" : await readConfigSources(source.ref, true, context));
      const object = found === "absent" ? undefined : found;
      const counts = (entry: string): boolean =>
        source.reads(entry) && !isRendered(entry, rendered, object, context.parent.fieldManager);
      const present = configChecksumOf(object, counts);
      // A source or a required entry that has gone restarts nothing, because new pods might not start without it.
      const startsWithout = found === "absent" && (rendered !== undefined || source.isOptional);
      const hasRequired =
        object !== undefined && source.required.every((entry) => !counts(entry) || hasEntry(object, entry));
      const sum = hasRequired ? present : (before[source.name] ?? (startsWithout ? present : undefined));
      if (sum !== undefined) now[source.name] = sum;
      const forgetIfSame = (name: string, content: KubernetesObject | undefined, isRead: typeof counts): void => {
        if (equivalentChecksums(source.key, content, isRead, context.kind.secretUids).includes(before[name] ?? ""))
          delete before[name];
      };
      forgetIfSame(source.name, object, counts);

      // The checksum of the rendered content leaves out a Secret that also pulls images, so that content is followed here.
      if (rendered === undefined || !isPullSecretOf(target.body, source.ref)) continue;
      const name = `${source.name} as rendered`;
      if (object !== undefined) {
        const wanted = { ...object, data: objectAt(rendered, "data") };
        // A live value that merely differs, as one does that others rotate, must not restart pods when the controller is upgraded.
        if (live.has(target.key) && isByEditOrRevision(context.cause))
          before[name] ??= configChecksumOf(object, (entry) => source.reads(entry) && !counts(entry));
        now[name] = configChecksumOf(wanted, source.reads);
        forgetIfSame(name, wanted, source.reads);
      } else if (before[name] !== undefined) now[name] = before[name];
    }
    if (Object.keys(now).length > 0) followed.set(target.key, now);
    const value =
      changedConfigSources(before, now).length > 0
        ? checksum(formatJson(sortMembers([before, now])))
        : textAt(live.get(target.key), "spec", "template", "metadata", "annotations", liveChecksum);
    if (value !== "") targets[index] = withPodAnnotation(target, liveChecksum, value);
  }
  return { targets, followed };
}

function hasEntry(object: KubernetesObject | undefined, entry: string): boolean {
  return ["data", "binaryData"].some((map) => memberAt(object, map, entry) !== undefined);
}

/** Whether the parent sets an entry or is about to remove it. The checksum of the rendered content covers those. */
function isRendered(
  entry: string,
  rendered: KubernetesObject | undefined,
  live: KubernetesObject | undefined,
  manager: string,
): boolean {
  const applied = live && appliedBy(live, manager)?.fieldsV1;
  return hasEntry(rendered, entry) || ["f:data", "f:binaryData"].some((map) => treeAt(applied, [map, `f:${entry}`]));
}
