/** OpenShift turns on the admission plugin that checks the rights of whoever sets an owner reference. */
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { patience } from "../kinds/support/platform.ts";
import { realWith, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(realWith({ admissionPlugins: ["OwnerReferencesPermissionEnforcement"] }));

test("the first instance of a new kind never stalls, and the deleted kind leaves no role", async () => {
  const { admin } = platform();
  // The plugin fills its cache of kinds when it first needs it, so only the second kind is missing there.
  await (await platform().publish()).ready({});
  const app = await platform().publish();
  const shop = await app.ready({});
  expect(
    (await app.list({ group: "", version: "v1", kind: "Event" })).filter(({ type }) => type === "Warning"),
  ).toEqual([]);

  const name = `slipway:instances:${app.ref.name}`;
  const role = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole", namespace: "", name };
  expect(await app.get(role)).toBeDefined();
  await admin.delete(refOf(shop));
  await admin.delete(app.ref);
  await app.gone(app.ref);
  await expect.poll(() => app.get(role), patience).toBeUndefined();
});
