/** What the page of a release shows: its view, with commands that can be pasted and the last lines of what has failed. */
import { readTerminations } from "@slipway/deploy/internal";
import { readFailedVerificationJobs, readFailedVerifications, readRelease } from "@slipway/kinds/operations";
import type { ReleaseReading, ReleaseView } from "@slipway/kinds/release";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import type { Termination } from "@slipway/objects/internal";
import { withKindGroups } from "./kind-groups.ts";

type Served = Awaited<ReturnType<KubeClient["kinds"]>>;

export async function explainRelease(
  name: string,
  client: KubeClient,
  signal: AbortSignal,
): Promise<ReleaseReading & { readonly terminations: readonly Termination[] }> {
  const { view, ...reading } = await readRelease(name, client, new Date(), signal);
  const served = await client.kinds({ signal });
  // Logs only add detail, so the page does without those that cannot be read.
  const jobs = view.failure ? await readFailedJobs(view, served, client, signal).catch(() => []) : [];
  return { ...reading, view: withGroups(view, served), terminations: await readTerminations(jobs, client, { signal }) };
}

/** The Jobs of the first instance that has failed a verification. */
async function readFailedJobs(
  { trees, lead }: ReleaseView,
  served: Served,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly KubernetesObject[]> {
  const harm = trees.find((each) => each.harm?.verification !== undefined)?.harm;
  if (harm !== undefined) return readFailedVerificationJobs(harm, client, signal);
  if (!trees.some(({ verification }) => verification === "failed")) return [];
  const all = await readFailedVerifications(lead.definition, client, signal);
  const failed = all.find(({ hadFailedBefore }) => !hadFailedBefore) ?? all[0];
  if (failed === undefined) return [];
  const { instance, message } = failed;
  const kind = served.find((each) => each.group === instance.group && each.kind === instance.kind);
  const key = [instance.namespace, instance.name].filter(Boolean).join("/");
  return kind ? readFailedVerificationJobs({ kind: definitionOf(kind), key, message }, client, signal) : [];
}

function withGroups(view: ReleaseView, served: Served): ReleaseView {
  const { kinds, others, trees, message, next, failure, failures } = view;
  const definitions = new Set([...kinds, ...others, ...trees, ...failures].map(({ definition }) => definition));
  const meant = served.filter((each) => definitions.has(definitionOf(each)));
  const qualify = (text: string): string => withKindGroups(text, meant, served);
  return {
    ...view,
    message: qualify(message),
    next: next && { ...next, command: next.command && qualify(next.command) },
    failure: failure && {
      ...failure,
      causes: failure.causes.map(qualify),
      steps: failure.steps?.map((step) => ({ ...step, text: qualify(step.text) })),
    },
    failures: failures.map((group) => ({ ...group, message: qualify(group.message), next: qualify(group.next) })),
  };
}

function definitionOf({ resource, group }: Served[number]): string {
  return `${resource}.${group}`;
}
