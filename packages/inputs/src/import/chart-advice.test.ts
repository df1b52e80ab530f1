import { expect, test } from "vitest";
import { suggestSettings } from "./chart-advice.ts";

test("claim templates need the right to patch claims, unless the kind creates claims", () => {
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: {} };
  const store = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: {}, spec: { volumeClaimTemplates: [claim] } };
  expect(suggestSettings([store]).join()).toContain('resources: ["persistentvolumeclaims"], verbs: ["patch"]');
  expect(suggestSettings([store, claim]).join()).not.toContain("rules");
  expect(suggestSettings([{ ...store, spec: {} }]).join()).not.toContain("rules");
});
