/** What a tenant or an operator can rely on. The world shows every object through this, so no check can read more. */
import type { Live } from "../support/live.ts";

const pick = (from: Live | undefined, ...names: string[]) =>
  from && Object.fromEntries(names.map((name) => [name, from[name]]));

/** The names that revisions of App give to their own field. */
export const statusFields = ["host", "address", "url"];

/** The manual names these annotations, but their content is the controller's own. */
const isRecord = (name: string) => /^slipway\/(rollout|hook-run|parent-hook|awaited-holds|(.*-)?record)$/.test(name);

// reference/instances.md: "`status.revision` names the revision that the instance runs"
// reference/instances.md: "`status.reconciled.findings` repeats the message of the instance's conditions as data"
// reference/hooks.md: "`status.reconciled.actions` show the offered actions and the recent runs"
const ofInstance = ({ reconciled, ...status }: Live) => ({
  ...pick(status, "observedGeneration", "conditions", "revision", ...statusFields),
  reconciled: {
    findings: pick(reconciled?.findings, "items"),
    actions: { runs: reconciled?.actions?.runs?.map((run: Live) => pick(run, "action", "request", "state")) },
  },
});

// reference/instances.md: "`status.revision` names its latest revision, and `status.completedRevisions` lists those that have become stable"
// troubleshooting.md: "the definition's `status.rollout.gate` has one of these reasons"
const ofDefinition = (status: Live) => ({
  ...pick(status, "observedGeneration", "conditions", "revision", "completedRevisions"),
  rollout: { gate: pick(status.rollout?.gate, "reason") },
});

export function documented(object: Live): Live {
  const { managedFields: _, ...metadata } = object.metadata;
  const annotations =
    metadata.annotations &&
    Object.fromEntries(Object.entries(metadata.annotations).map(([name, text]) => [name, isRecord(name) ? "" : text]));
  const shown: Live = { ...object, metadata: { ...metadata, ...(annotations && { annotations }) } };
  // reference/unique-values.md: "VALUE:.data.value"
  if (object.kind === "ControllerRevision") return { ...shown, data: pick(object.data, "value") };
  if (object.status === undefined) return shown;
  if (object.kind === "KindDefinition") return { ...shown, status: ofDefinition(object.status) };
  return object.apiVersion.startsWith("acme.example/") ? { ...shown, status: ofInstance(object.status) } : shown;
}
