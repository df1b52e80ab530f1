import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { rolloutInstanceOf } from "../../release/stored/instance.ts";
import { RevisionEffects } from "./revision-effects.ts";

const plain: JsonObject[] = [];
const growing = [{ reason: "ClaimsGrowing", facts: { size: "3Gi" }, message: "the claims grow" }];
const reworded = [{ ...growing[0], message: "the claims are growing" }];

const readyWith = (items: JsonObject[]) =>
  rolloutInstanceOf({
    apiVersion: "acme.example/v1",
    kind: "Vault",
    metadata: { namespace: "a", name: "x", uid: "1", generation: 1 },
    status: {
      revision: "old",
      conditions: [{ type: "Ready", status: "True", observedGeneration: 1 }],
      reconciled: { findings: { format: 1, items } },
    },
  });

test.for([
  { at: growing, later: plain, again: true },
  { at: growing, later: growing, again: false },
  { at: growing, later: reworded, again: false },
  { at: plain, later: growing, again: false },
])("an instance is checked again only if work that it reported has ended: %j", ({ at, later, again }) => {
  const effects = new RevisionEffects("new");
  effects.note([readyWith(at)], { unaffected: new Set(), failures: [] });
  const instances = [readyWith(later)];
  effects.forgetOutdated(instances);
  expect(effects.isChecked("a/x")).toBe(!again);
});
