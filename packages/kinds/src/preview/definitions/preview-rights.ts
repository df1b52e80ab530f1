/** What a plan says about the entries of `creates`, `reads` and `rules` that a definition drops. */

import { type KubeClient, type KubernetesObject, SlipwayError, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { gainedRights } from "@slipway/objects/facts";
import { authorsRulesIn } from "../../author/rbac.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { formatKey, listSome } from "../../definition/names.ts";
import { podRulesFor } from "../../definition/pod-rules.ts";
import type { Revision } from "../../definition/revision.ts";
import { droppedRights, rightsOf } from "../../definition/rights.ts";
import type { KindState } from "../../instances/cache/running-kind.ts";
import { ifForbidden } from "../../instances/cluster/faults.ts";
import { podCreationRule } from "../../operations/pod-right.ts";
import { readRevision, readStoredRevisions, revisionOf } from "../../operations/read-revisions.ts";
import { nameOfDefinition } from "../../release/stored/links.ts";
import type { Renderer } from "../../render/renderer.ts";
import { openKind } from "../open-kind.ts";
import { describeNeededRights, judgeDefinition, rightsNeededByChildren } from "./judge-definition.ts";

interface Access {
  readonly client: KubeClient;
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
  readonly skipsUnreadable?: boolean | undefined;
}

interface Publishing extends KindState {
  /** The revision of the new definition's code. */
  readonly revision: string;
  readonly present: KindDefinition;
  readonly instances: readonly KubernetesObject[];
}

export async function previewRights(
  { revision, present, instances, ...state }: Publishing,
  access: Access,
): Promise<Readonly<Record<"refusals" | "warnings", readonly string[]>>> {
  const revisions = await readRevisions(present, access);
  const codeOf = (instance: KubernetesObject): string => textAt(instance, "status", "revision");
  const losing = [...new Set(instances.map(codeOf))].filter(
    (name) => droppedRights(revisions.get(name)?.rights ?? present.spec, state.definition.spec).length > 0,
  );
  if (losing.length === 0 && instances.every((each) => rightsNeededByChildren(each, state).length === 0))
    return { refusals: [], warnings: [] };

  await using kind = await openKind(state, { ...access, watches: "instances" });
  access.signal.throwIfAborted();
  if (kind.failure !== undefined) throw new SlipwayError(`${kind.name}: ${kind.failure}`, { code: "READ_FAILED" });
  const { refused, tolerated, unchecked } = await judgeDefinition(kind, { revision, present, revisions });
  const unknown = instances
    .filter((each) => codeOf(each) !== "" && losing.includes(codeOf(each)) && !revisions.has(codeOf(each)))
    .map((each) => `${formatKey(each.metadata)}: its revision cannot be read`)
    .concat(unchecked);
  const consequences = {
    creates: "The kind can neither change nor delete such children until you put the entry back.",
    reads: "They take no edits until they have this revision. To avoid that, drop the entry in a later release.",
  };
  return {
    refusals: describeNeededRights(refused).map(
      ({ entry, setting, fact }) =>
        `${entry} must stay in \`${setting}\` while ${fact}. First publish code that no longer needs it, and drop it in a later release.`,
    ),
    warnings: [
      ...describeNeededRights(refused.length > 0 ? [] : tolerated).map(
        ({ entry, setting, fact }) => `${entry} is dropped from \`${setting}\`, but ${fact}. ${consequences[setting]}`,
      ),
      ...(unknown.length === 0
        ? []
        : [
            `these instances may need an entry that is dropped from \`creates\` or \`reads\`: ${listSome(unknown.sort(), "; ")}`,
          ]),
    ],
  };
}

/** Warns of each right that `rules` loses, because no render shows whether code needs it. The plan reports a role that cannot be read. */
export async function warnOfDroppedRules(
  definition: KindDefinition,
  input: readonly KubernetesObject[],
  { client, signal }: Access,
): Promise<readonly string[]> {
  const role = input.find(
    ({ kind, metadata }) => kind === "ClusterRole" && metadata.name === `slipway:kind:${nameOfDefinition(definition)}`,
  );
  if (role === undefined) return [];
  const live = await client.get(refOf(role), { signal }).catch(ifForbidden(() => undefined));
  // The rights on pods come and go with the workloads, and no code needs them.
  const dropsStatefulSets = gainedRights([role], [live ?? {}]).some((right) => right.endsWith(" statefulsets.apps"));
  const ofWorkloads = dropsStatefulSets ? podRulesFor(["statefulsets.apps"]) : [podCreationRule];
  return gainedRights([role, { rules: ofWorkloads }], [{ rules: authorsRulesIn(live, definition.spec) }]).map(
    (right) =>
      `\`rules\` no longer lets it ${right}, which reaches all instances at once. If earlier code needs that right, drop it in a later release.`,
  );
}

/** A kind's revisions with their rights, by name. A user who may not list the stored ones gets only the present definition's. */
async function readRevisions(present: KindDefinition, access: Access): Promise<ReadonlyMap<string, Revision>> {
  const stored = await readStoredRevisions(nameOfDefinition(present), access).catch(ifForbidden(() => []));
  const all = [await revisionOf(present, present, stored), ...stored.flatMap((each) => readRevision(each) ?? [])];
  return new Map(all.map((each) => [each.name, { ...each, rights: each.rights ?? rightsOf(present.spec) }]));
}
