import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { patience, type Visitor } from "./browser.ts";
import { slipway } from "./commands.ts";
import type { Site } from "./site.ts";

const name = "kiosks.acme.example";
const kiosksIn = (namespace: string): string => `/apis/acme.example/v1/namespaces/${namespace}/kiosks`;

const namesake = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "kiosks.other.example" },
  spec: {
    group: "other.example",
    scope: "Namespaced",
    names: { kind: "Kiosk", plural: "kiosks" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};

export function failureCases(dev: { site: Site; link: string }, open: (link: string) => Promise<Visitor>): void {
  describe("a failure can be read at a glance", () => {
    beforeAll(async () => {
      const { site } = dev;
      const module = join(import.meta.dirname, "kinds/kiosk.ts");
      await slipway(site.folder, "apply", module, "--yes", "--kubeconfig", site.kubeconfig);
      await site.waitForStatus(kiosksIn("default"), 200);
      await site.send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", namesake);
    });

    test("an instance that has returned stands out among 3 and among 2,000, and its verification keeps its log", async () => {
      const { site } = dev;
      for (const tier of ["staff", "north", "south"]) {
        await site.send("POST", "/api/v1/namespaces", { metadata: { name: tier, labels: { tier } } });
        await site.send("POST", kiosksIn(tier), {
          apiVersion: "acme.example/v1",
          kind: "Kiosk",
          metadata: { name: "shop" },
          spec: {},
        });
      }
      const admin = await open(dev.link);
      const { page } = admin;
      await admin.goTo(`default/platform/${name}`);
      await admin.button("Updated 3").waitFor();
      await site.send("PATCH", `/apis/kinds.slipway/v1alpha1/kinddefinitions/${name}`, {
        spec: { config: { isBroken: true } },
      });
      const cause = page.getByRole("status", { name: "Cause" });
      await admin.see("staff/shop has returned to the previous revision, and works again.", cause);
      await admin.look("release-returned");
      await admin.see("slipway kinds undo Kiosk.acme.example", cause);
      await admin.see("[simulated] Exited with code 1", page.locator(".termination"));
      expect(await admin.timesShown(/verify\.request/g)).toBe(1);
      await page.locator("[aria-current=step]").getByRole("img", { name: "1 returned" }).waitFor();
      expect(await page.locator(".forecast").getByRole("img", { name: "1 behind" }).count()).toBe(2);

      const reading = await (await page.waitForResponse(/slipway\/release/)).json();
      const { trees, stages } = reading.view;
      for (let index = 3; index < 2000; index++)
        trees.push({ ...trees[2], key: `tenant-${index}/shop`, wave: 3 + Math.floor(index / 50) });
      stages[1].instances = 1999;
      await page.route(/slipway\/release/, (route) => route.fulfill({ json: reading }));
      await expect.poll(() => page.locator(".waves .mark").count(), patience).toBe(2000);
      await admin.look("release-2000");
      expect((await page.getByRole("region", { name: "Stages and waves" }).boundingBox())?.height).toBeLessThan(720);
    });

    test("the page of an instance says its failure once", async () => {
      await dev.site.publishWebsite();
      const path = await dev.site.addWebsite("default", "mistyped");
      await dev.site.send("PATCH", path, { spec: { image: "nowhere/web:1" } });
      await expect
        .poll(async () => JSON.stringify((await dev.site.send("GET", path)).status), patience)
        .toMatch(/nowhere/);
      const user = await open(dev.link);
      await user.goTo("default/instances/websites.acme.example/mistyped");
      await user.see("nowhere/web:1", user.page.getByRole("status", { name: "Cause" }));
      await user.look("instance-failed");
      expect(await user.timesShown(/Back-off pulling image/g)).toBe(1);
    });

    test("the form shows ranges, and marks a value outside them as it is typed", async () => {
      const user = await open(dev.link);
      await user.goTo(`default/order/${name}`);
      for (const [label, hint, value, problem] of [
        ["Tills", "From 1 to 8.", "9", "Must be from 1 to 8."],
        ["Discount", "More than 0 and less than 1.", "1", "Must be more than 0 and less than 1."],
        ["Sign", "At most 5 characters.", "Papers", "Must have at most 5 characters."],
      ] as const) {
        await user.see(hint);
        await user.field(label).fill(value);
        await user.see(problem);
        expect(await user.field(label).getAttribute("aria-invalid")).toBe("true");
      }
      await user.page.locator(".fold > summary", { hasText: "Owners" }).click();
      await user.button("Add to Owners").click();
      await user.button("Add to Owners").click();
      await user.see("Must have at most 1 item.");
      await user.field("Tills").fill("8");
      await user.field("Tills").and(user.page.locator("[aria-invalid=false]")).waitFor();
      await user.look("form-ranges");
    });
  });
}
