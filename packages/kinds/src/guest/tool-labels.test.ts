import { expect, test } from "vitest";
import { withPruneGuards } from "./tool-labels.ts";

test("a controller without hooks gets guarded claims, but unchanged claim templates", () => {
  const labels = { "app.kubernetes.io/instance": "shop" };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { labels } };
  const store = { apiVersion: "apps/v1", kind: "StatefulSet", spec: { volumeClaimTemplates: [claim] } };
  expect(withPruneGuards(store, { labels })).toEqual(store);
  expect(JSON.stringify(withPruneGuards(claim, { labels }))).toContain("Prune=false");
  expect(JSON.stringify(withPruneGuards(store, { labels, runsHooks: true }))).toContain("Prune=false");
});
