/** What a tenant does with the starter's kinds, without kubectl. */

import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { chromiumPath } from "../../scripts/chromium.mjs";
import { patience, useBrowser } from "./browser.ts";
import { slipway } from "./commands.ts";
import { useDev } from "./dev-site.ts";
import { liveSecondDay, mailPassword } from "./second-day.ts";

const kinds = "/apis/platform.example/v1/namespaces/bakery";
const core = "/api/v1/namespaces/bakery";
const [image, badImage] = ["registry.example.com/shop:1", "registry.example.com/shop:typo"];

// Skipped without Chromium.
describe.skipIf(chromiumPath === undefined)("a tenant (needs Chromium)", () => {
  const dev = useDev();
  const open = useBrowser();
  const kubeconfigs = { edit: "", view: "" };
  beforeAll(async () => {
    await dev.site.addNamespace("bakery");
    await dev.site.waitForStatus(`${kinds}/sites`, 200);
    for (const role of ["edit", "view"] as const)
      kubeconfigs[role] = await dev.site.addUser("bakery", role, { group: "platform.example", resource: "sites" });
  });
  const read = (path: string) => dev.site.send("GET", path);
  const deployment = (name: string) => read(`/apis/apps/v1/namespaces/bakery/deployments/${name}`);
  const jobUid = async (name: string) => (await read(`/apis/batch/v1/namespaces/bakery/jobs/${name}`)).metadata.uid;
  const order = (kind: string, name: string, spec: object) =>
    dev.site.send("POST", `${kinds}/${kind.toLowerCase()}s`, {
      apiVersion: "platform.example/v1",
      kind,
      metadata: { name },
      spec,
    });
  const publish = (module: string) =>
    slipway(dev.site.folder, "apply", join(import.meta.dirname, module), "--yes", "--kubeconfig", dev.site.kubeconfig);
  async function visit(route: string, role: keyof typeof kubeconfigs = "edit") {
    const user = await open(await dev.site.linkFor(kubeconfigs[role]));
    await user.goTo(`bakery/${route}`);
    return user;
  }

  /** The simulated node runs any image, unless a pod's annotation tells it to fail. */
  async function failBadPods(): Promise<void> {
    const template = async () => (await deployment("shop")).spec.template;
    await expect.poll(template, patience).toMatchObject({ spec: { containers: [{ image: badImage }] } });
    const failed = async () => {
      let count = 0;
      for (const { metadata, spec } of (await read(`${core}/pods`)).items) {
        if (spec.containers[0].image !== badImage || spec.restartPolicy !== "Always") continue;
        await dev.site.send("PATCH", `${core}/pods/${metadata.name}`, {
          metadata: { annotations: { "slipway/failure": "ImagePullBackOff" } },
        });
        count++;
      }
      return count;
    };
    await expect.poll(failed, patience).toBeGreaterThan(0);
  }

  test("orders a Site with a secret, backs it up, releases a bad image and goes back", async () => {
    const tenant = await visit("catalog");
    const fields = { Host: "shop.example.com" };
    await liveSecondDay(tenant, {
      namespace: "bakery",
      name: "shop",
      image,
      badImage,
      migrate: ["true"],
      fields,
      afterBadRelease: failBadPods,
    });
    expect((await read(`${core}/secrets/shop-mail`)).data).toEqual({
      password: Buffer.from(mailPassword).toString("base64"),
    });
    expect((await deployment("shop")).spec.template.spec.containers[0].image).toBe(image);
    await tenant.link("http://shop.example.com").waitFor();
  });

  test("retries and skips the hook of a nested instance, which is edited only through its parent", async () => {
    await order("Site", "blog", { image, migrate: ["true"], smokeTest: ["false"] });
    const tenant = await visit("instances/sites.platform.example/blog");
    const failure = "The post-install hook of WebApp blog has failed.";
    await tenant.see(failure);
    await tenant.look("hook");
    const viewer = await visit("instances/sites.platform.example/blog", "view");
    await viewer.seeState("Failed");
    expect(
      await viewer.page
        .getByRole("main")
        .getByRole("button", { name: /^(Retry|Skip|Restart|Run) / })
        .count(),
    ).toBe(0);
    await viewer.goTo("bakery/catalog");
    const first = await jobUid("blog-smoke");
    await tenant.confirm("Retry", "the hook of WebApp blog");
    await expect.poll(() => jobUid("blog-smoke"), patience).not.toBe(first);
    await tenant.page.getByText(failure).waitFor({ state: "detached" });
    await tenant.see(failure);
    await tenant.confirm("Skip", "the hook of WebApp blog");
    await tenant.seeState("Ready");

    await tenant.goTo("bakery/instances/databases.platform.example/blog-db");
    await tenant.link("Site blog").waitFor();
    expect(await tenant.link("Edit").or(tenant.button("Delete")).count()).toBe(0);
    await tenant.look("nested");
    await tenant.goTo("bakery/edit/webapps.platform.example/blog");
    await tenant.heading("Edit blog").waitFor();
    await tenant.link("Site blog").click();
    await tenant.link("Edit").waitFor();
  });

  test("includes optional parts with their defaults, leaves one out again, and finds the Site's archive", async () => {
    const tenant = await visit("order/sites.platform.example");
    const at = (path: string) => tenant.page.locator(`[id="field-spec/${path}"]`);
    await tenant.field("Name").fill("till");
    await tenant.field("Image").fill(image);
    await tenant.button("Add to Migrate").click();
    await at("migrate/0").fill("true");
    await at("cache").click();
    await tenant.field("Include Cache").check();
    await at("databaseCluster").click();
    await tenant.field("Include Database cluster").check();
    await tenant.field("Include Cache").uncheck();
    await tenant.look("included");
    await tenant.submit("Create");
    const { spec } = await read(`${kinds}/sites/till`);
    expect([spec.databaseCluster.servers, spec.cache]).toEqual([3, undefined]);
    await tenant.seeState("Ready");
    await tenant.see("restorableFrom");
    await tenant.look("site-on-cluster");
  });

  test("is told in the review of an edit which children hold data, and can save without that answer", async () => {
    await order("Site", "books", { image, migrate: ["true"] });
    const tenant = await visit("instances/sites.platform.example/books");
    await tenant.seeState("Ready");
    await tenant.link("Edit").click();
    await tenant.field("Image").fill(`${image}.1`);
    await tenant.button("Review").click();
    await tenant.see("StatefulSet/books-db", tenant.page.getByRole("region", { name: "Data" }));
    await tenant.look("review-data");
    await tenant.button("Back").click();
    await tenant.page.route(/data-holders/, (route) => route.fulfill({ status: 403, json: { message: "no right" } }));
    await tenant.button("Review").click();
    await tenant.see("Which children hold data is not known: no right");
    await tenant.button("Save").click();
    await tenant.heading("Objects").waitFor();
    expect((await read(`${kinds}/sites/books`)).spec.image).toBe(`${image}.1`);
  });

  test("runs a failed migration again", async () => {
    await order("Site", "wiki", { image, migrate: ["false"] });
    const tenant = await visit("instances/sites.platform.example/wiki");
    await tenant.button("Retry Job wiki-migrate").waitFor({ timeout: 3 * patience.timeout }); // the Job backs off
    const first = await jobUid("wiki-migrate");
    await tenant.confirm("Retry", "Job wiki-migrate");
    await expect.poll(() => jobUid("wiki-migrate"), patience).not.toBe(first);
  });

  test("corrects a migration that hangs, and stops it", async () => {
    await order("Site", "forum", { image, migrate: ["sleep", "3600"] });
    const tenant = await visit("instances/sites.platform.example/forum");
    await tenant.button("Stop Job forum-migrate").waitFor();
    await dev.site.send("PATCH", `${kinds}/sites/forum`, { spec: { migrate: ["true"] } });
    await tenant.see("its successor starts when it has finished");
    await tenant.confirm("Stop", "Job forum-migrate");
    await tenant.seeState("Ready");
  });

  test("supplies a missing Secret, and restarts a workload, which the controller lets stand", async () => {
    await order("WebApp", "api", { image, envFrom: "settings" });
    const tenant = await visit("instances/webapps.platform.example/api");
    await tenant.see('secret "settings" not found');
    await tenant.button("Details").click();
    await tenant.button("Logs").waitFor();
    await tenant.button("Close").click();
    for (const [verb, key] of [
      ["Create", "A"],
      ["Change", "B"],
    ] as const) {
      await tenant.button(`${verb} Secret settings`).click();
      await tenant.button("Add a key").click();
      await tenant.field("Key").last().fill(key);
      await tenant.field(`Value of ${key}`).fill(`${key}\n2`);
      await tenant.button("Save Secret").click();
    }
    await expect
      .poll(async () => (await read(`${core}/secrets/settings`)).data)
      .toEqual({ A: btoa("A\n2"), B: btoa("B\n2") });
    await tenant.seeState("Ready");
    await tenant.confirm("Restart", "Deployment api");
    await dev.site.send("PATCH", `${kinds}/webapps/api`, { spec: { replicas: 3 } });
    const annotations = { "kubectl.kubernetes.io/restartedAt": expect.any(String) };
    await expect
      .poll(() => deployment("api"), patience)
      .toMatchObject({ spec: { template: { metadata: { annotations } } }, status: { updatedReplicas: 3 } });
    await expect
      .poll(async () => (await read(`${kinds}/webapps/api`)).status.reconciled.findings, patience)
      .toBeUndefined();
  });

  test("sees a refused name at its field, and protects an instance through the kind's field", async () => {
    await publish("kinds/ledger.ts");
    const tenant = await visit("order/ledgers.platform.example");
    await tenant.see("Name it after its account.");
    await tenant.field("Name").fill("2048");
    await tenant.button("Review").click();
    await tenant.page.locator("#field-name[aria-invalid=true]").waitFor();
    await tenant.look("refused-name");
    await tenant.field("Name").fill("books");
    await tenant.submit("Create");
    await tenant.seeState("Protected by spec.deletionProtection");
    expect(await tenant.button("Delete").getAttribute("title")).toContain("spec.deletionProtection");
    await tenant.look("protected-by");
    await tenant.button("Remove protection").click();
    await tenant.button("Delete").click();
    await tenant.look("delete");
    await tenant.button("Cancel").click();
    expect((await read(`${kinds}/ledgers/books`)).spec.deletionProtection).toBe(false);
    await tenant.button("Protect").click();
    await tenant.seeState("Protected by spec.deletionProtection");
  });

  test("does not have to guess the only name that a kind allows", async () => {
    await publish("kinds/shared-account.ts");
    const tenant = await visit("order/sharedbackgroundworkeraccounts.platform.example");
    expect(await tenant.field("Name").inputValue()).toBe("worker");
    await tenant.submit("Create");
    await tenant.seeState("Ready");
  });

  test("and the platform team get other pages that fit a phone", async () => {
    await order("WebApp", "docs", { image, envFrom: "docs" });
    const user = await open(dev.link);
    for (const [name, route, sign] of [
      ["catalog", "catalog", user.link("Order Site")],
      ["list", "instances", user.link("docs")],
      ["platform", "platform", user.link("Site")],
      ["kind-list", "instances/webapps.platform.example", user.link("docs")],
      ["rollout", "platform/webapps.platform.example", user.heading("Revisions")],
      ["edit", "edit/webapps.platform.example/docs", user.button("Review")],
    ] as const) {
      await user.goTo(`bakery/${route}`);
      await sign.waitFor();
      await user.look(name);
    }
    await user.field("Replicas").fill("1");
    await user.button("Review").click();
    await user.button("Save").waitFor();
    await user.look("review");
    await user.button("Save").click();
    await user.button("Deployment docs").click();
    await user.see("Readiness");
    await user.look("details");
  });
});
