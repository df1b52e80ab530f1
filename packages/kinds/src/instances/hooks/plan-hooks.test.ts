import { createTarget, orderTargets } from "@slipway/deploy/engine";
import { createValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { type HookRecord, hookPhaseOwing } from "../../record/hook-record.ts";
import { planHooks } from "./plan-hooks.ts";

const events = { seed: "post-install", migrate: "pre-install,pre-upgrade", dump: "pre-delete" };
const hooks = Object.entries(events).map(([name, event]) =>
  createTarget({ apiVersion: "batch/v1", kind: "Job", metadata: { name, annotations: { "helm.sh/hook": event } } }),
);

interface Given {
  readonly stored?: HookRecord;
  /** The metadata of the only child, if it exists without a record. */
  readonly found?: object;
  readonly changedField?: string;
  readonly isTaken?: true;
  readonly isPartial?: true;
}

function plan({ stored, found, changedField = "metadata.labels", isTaken, isPartial }: Given) {
  const target = createTarget({ apiVersion: "v1", kind: "Service", metadata: { name: "web", ...found } });
  const pass = {
    hooks,
    changes: [{ action: found ? "change" : "create", target, differences: [{ path: changedField }] }],
    live: new Map(found && [[target.key, target.body]]),
    entries: new Map(),
    order: orderTargets([target], new Map(), undefined),
    problems: isTaken ? [{ is: "foreign", live: target.body }] : [],
  };
  const rendered = {
    extent: isPartial ? "unfinished" : "whole",
    children: [target, ...hooks].map(({ body }) => ({ value: createValue(body) })),
  };
  const parent = { object: { metadata: { uid: "new" } } };
  return planHooks(
    stored,
    pass as never,
    {
      parent,
      rendered,
      kind: { state: { definition: { spec: {} } } },
      revision: {},
      cause: { by: new Set(["tenant"]), isWholeRender: !isPartial },
    } as never,
  );
}

const installed = { ...plan({}).record, phase: hookPhaseOwing([]) };
const install = ["pre-install migrate", "post-install seed"];

test.for<[string, Given, string[], boolean]>([
  ["a new instance", {}, install, true],
  ["a repair", { stored: installed }, [], true],
  ["another render", { stored: { ...installed, input: "other" } }, ["pre-upgrade migrate"], true],
  ["a partial render", { isPartial: true }, [], false],
  ["a possible duplicate", { isTaken: true }, install, false],
  ["an adoption that changes labels", { found: {} }, [], true],
  ["an adoption that changes a spec", { found: {}, changedField: "spec.ports" }, ["pre-upgrade migrate"], true],
  ["a kept child", { found: { annotations: { "helm.sh/resource-policy": "keep" } } }, install, true],
  ["a predecessor's child", { found: { ownerReferences: [{ uid: "old", controller: true }] } }, install, true],
])("the hooks for %s", ([, given, expected, owesDump]) => {
  const { due, record } = plan(given);
  expect(due.map(({ event, target }) => `${event} ${target.ref.name}`)).toEqual(expected);
  expect(record.onDelete).toEqual(owesDump ? ["pre-delete"] : undefined);
});
