/** What `plan`, `diff` and `apply` show in addition when they edit or delete an instance, or change what kinds read. */

import { changesOf, type Plan } from "@slipway/deploy";
import { findSharedReads, printable } from "@slipway/kinds/operations";
import type { JsonObject, KubeClient } from "@slipway/objects";
import type { CliHost } from "../host.ts";
import { deletedRefs } from "../plan/format-plan.ts";
import { mayHaveInstance, noteDeletedData } from "./deletion-notes.ts";
import { totalRequests } from "./format-requests.ts";
import { openRenderer } from "./renderer.ts";
import { type KindSection, type Subject, sectionOf } from "./subjects.ts";

/** Adds what a plan's edits and deletions of instances cost to the section of its kinds. It writes nothing. */
export async function withEdits(
  section: KindSection | undefined,
  plan: Plan,
  client: KubeClient,
  host: CliHost,
): Promise<KindSection | undefined> {
  const edited = await addReaders(await addEdits(section, plan, client, host), plan, client, host);
  const recreated = changesOf(plan).flatMap(({ action, target }) => (action === "recreate" ? [target.ref] : []));
  const notes = await noteDeletedData([...recreated, ...deletedRefs(plan.removals)], client, host.interrupted);
  if (notes.length === 0) return edited;
  const show = (whole: Plan): Plan => {
    const shown = edited?.show(whole) ?? whole;
    return { ...shown, notes: [...notes, ...shown.notes] };
  };
  return sectionOf(edited?.subjects ?? [], edited?.data ?? {}, show);
}

async function addReaders(
  section: KindSection | undefined,
  plan: Plan,
  client: KubeClient,
  host: CliHost,
): Promise<KindSection | undefined> {
  const written = changesOf(plan).flatMap(({ action, target }) => (action === "unchanged" ? [] : target.ref));
  const readers = await findSharedReads([...written, ...deletedRefs(plan.removals)], client, host.interrupted);
  if (readers.length === 0) return section;
  const withoutWaves = readers.map(({ kind, text }) => `${kind}: ${text}`);
  const subject = { title: "what kinds read", heading: "", instances: [], withoutWaves, after: () => [] };
  const data = { ...section?.data, readers: readers.map((each) => ({ ...each })) };
  return sectionOf([...(section?.subjects ?? []), subject], data, section?.show ?? ((whole) => whole));
}

async function addEdits(
  section: KindSection | undefined,
  plan: Plan,
  client: KubeClient,
  host: CliHost,
): Promise<KindSection | undefined> {
  const signal = host.interrupted;
  const updated = changesOf(plan).flatMap((change) => ("body" in change ? [change.target.ref] : []));
  if (!(await mayHaveInstance(updated, client, signal))) return section;
  const { previewEdits } = await import("@slipway/kinds/controller");
  await using renderer = await openRenderer(host);
  const edits = await previewEdits(plan, client, renderer, signal);
  if (edits.length === 0) return section;
  const subjects = edits.map(
    ({ kind, instances, isEstimated }): Subject => ({
      ...{ title: `the edit of ${kind}`, heading: `Edit of ${printable(kind)}`, instances },
      after: () =>
        isEstimated ? ["You may not write these children, so the server has not checked their changes.\n"] : [],
    }),
  );
  const summed = edits.map((each) => ({ ...each, ...totalRequests(each.instances) }));
  const data = { ...section?.data, edits: summed } as unknown as JsonObject; // previews are plain data
  return sectionOf([...(section?.subjects ?? []), ...subjects], data, section?.show ?? ((whole) => whole));
}
