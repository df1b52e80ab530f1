import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { patience, useBrowser, type Visitor } from "./browser.ts";
import { serve, slipway } from "./commands.ts";
import { useDev } from "./dev-site.ts";
import { inspectionCases } from "./inspection.ts";
import { mainPathCases } from "./main-path.ts";
import { websitesIn } from "./site.ts";

const dev = useDev();
const open = useBrowser();
const applications = "/apis/apps.cozystack.io/v1alpha1/namespaces";
beforeAll(() => dev.site.publishWebsite());

mainPathCases({ site: () => dev.site, adminLink: () => dev.link, open });
inspectionCases(dev, open);

async function beginOrder(link: string, namespace: string, name: string): Promise<Visitor> {
  const user = await open(link);
  await user.goTo(`${namespace}/order/websites.acme.example`);
  await user.field("Name").fill(name);
  await user.field("Image").fill("registry.example.com/typed:1");
  return user;
}

async function expectOrdered(namespace: string, name: string): Promise<void> {
  const { spec } = await dev.site.send("GET", `${websitesIn(namespace)}/${name}`);
  expect(spec.image).toBe("registry.example.com/typed:1");
}

async function beginEdit(name: string): Promise<{ user: Visitor; path: string }> {
  const path = await dev.site.addWebsite("default", name);
  const user = await open(dev.link);
  await user.goTo(`default/edit/websites.acme.example/${name}`);
  await user.field("Replicas").fill("3");
  return { user, path };
}

test("the form gives its whole manifest as a file that the cluster accepts, and saves nothing", async () => {
  const user = await beginOrder(dev.link, "default", "for-git");
  await user.button("Manifest").click();
  await user.see(/kind: Website/, user.page.getByRole("dialog"));
  await user.expectAccessible();
  const [download] = await Promise.all([user.page.waitForEvent("download"), user.button("Download").click()]);
  expect(download.suggestedFilename()).toBe("for-git.yaml");
  expect(user.writes).toEqual([]);
  await dev.site.send("POST", websitesIn("default"), parse(await readFile(await download.path(), "utf8")));
  await expectOrdered("default", "for-git");
});

test("the user of a Tenant finds its namespace, and orders a database by keyboard", async () => {
  const { site } = dev;
  const tenant = { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Tenant", metadata: { name: "shop" }, spec: {} };
  await site.send("POST", `${applications}/tenant-root/tenants`, tenant);
  const isReady = async () =>
    (await site.send("GET", `${applications}/tenant-root/tenants/shop`)).status?.conditions ?? [];
  await expect.poll(isReady, patience).toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
  await slipway(site.folder, "kubeconfig", "--user", "jane", "--group", "tenant-shop-admin", "--out", "jane");
  const jane = await open(await site.linkFor("jane"));
  const { keyboard } = jane.page;
  const focused = () => jane.page.locator(":focus").allInnerTexts();
  await jane.see("What you can order in tenant-shop.");
  await jane.link("Order PostgreSQL").press("Enter");
  await jane.field("Name").pressSequentially("orders");
  await keyboard.press("Tab");
  await keyboard.type("1");
  await keyboard.press("Enter");
  await expect.poll(focused, patience).toEqual(["Create orders in tenant-shop?"]);
  await jane.expectAccessible();
  await keyboard.press("Tab");
  await keyboard.press("Enter");
  await jane.seeState("Ready");
  expect(jane.writes).toEqual([{ method: "POST", body: expect.objectContaining({ spec: { replicas: 1 } }) }]);
});

test("errors of the dry run appear at their fields, also in folded sections", async () => {
  const user = await open(dev.link);
  await user.goTo("tenant-root/order/postgreses.apps.cozystack.io");
  await user.field("Name").fill("wrong");
  await user.field("Replicas").fill("many");
  await user.page.locator(".fold > summary", { hasText: /^Resources/ }).click();
  await user.field("CPU").fill("lots");
  await user.page.locator(".fold > summary", { hasText: /^Resources/ }).click();
  await user.button("Review").click();
  for (const [label, message] of [
    ["Replicas", "Must be a whole number."],
    ["CPU", "Must be a quantity, such as 2, 500m or 10Gi."],
  ] as const) {
    const field = user.field(label).and(user.page.locator("[aria-invalid=true]"));
    await user.see(message, user.page.locator(`[id="${await field.getAttribute("aria-describedby")}"]`));
  }
  await user.expectAccessible();
  expect(user.writes).toEqual([]);
});

test("the form and its YAML follow each other, and unreadable YAML is not dropped", async () => {
  const user = await beginOrder(dev.link, "default", "yaml");
  const editor = user.page.getByRole("textbox", { name: "spec as YAML" });
  await user.see("registry.example.com/typed:1", editor);
  const retype = async (text: string): Promise<void> => {
    await editor.press("ControlOrMeta+a");
    await user.page.keyboard.insertText(text);
  };
  await retype("image: [");
  await user.button("Review").click();
  await user.page.locator("[data-unreadable=true]:focus").waitFor();
  await retype("image: registry.example.com/typed:1\nreplicas: 4\n");
  await expect.poll(() => user.field("Replicas").inputValue(), patience).toBe("4");
  await user.submit("Create");
  await expectOrdered("default", "yaml");
});

test("a misspelled field in the YAML is named, in an order and in an edit", async () => {
  for (const user of [await beginOrder(dev.link, "default", "misspelled"), (await beginEdit("mistyped")).user]) {
    await user.page.getByRole("textbox", { name: "spec as YAML" }).press("ControlOrMeta+End");
    await user.page.keyboard.insertText("replcas: 4");
    await user.button("Review").click();
    await user.button("spec.replcas").click();
    await user.page.locator(".order-yaml:focus").waitFor();
    expect(await user.page.locator(".order-refusal p").allInnerTexts()).toEqual([
      "Nothing was saved. Correct these fields:",
      "spec.replcas There is no such field. Correct or remove it in the YAML.",
    ]);
  }
});

test("the focus moves to a new entry, and stays in the section when one is removed", async () => {
  const user = await beginOrder(dev.link, "default", "entries");
  const { keyboard } = user.page;
  const section = (label: string) => user.page.locator(".fold > summary", { hasText: label });
  const hasFocus = (element: Locator) => element.and(user.page.locator(":focus")).waitFor();
  expect(await user.field("Image").getAttribute("aria-required")).toBe("true");
  await section("Aliases").press("Enter");
  await user.button("Add to Aliases").press("Enter");
  await hasFocus(user.field("Aliases 1"));
  await user.button("Remove Aliases 1").press("Enter");
  await hasFocus(section("Aliases"));
  await section("Headers").press("Enter");
  await user.field("Name of a new entry in Headers").fill("Vary");
  await user.button("Add to Headers").press("Enter");
  await hasFocus(user.field("Vary"));
  await keyboard.type("Accept");
  await user.submit("Create");
  expect(user.writes.at(-1)?.body).toHaveProperty("spec", {
    image: "registry.example.com/typed:1",
    headers: { Vary: "Accept" },
  });
});

test("the cluster gets what the form shows, and a binary credential keeps its bytes", async () => {
  const { site } = dev;
  const vaults = "/apis/acme.example/v1/namespaces/default/vaults";
  const module = join(import.meta.dirname, "kinds/vault.ts");
  await slipway(site.folder, "apply", module, "--yes", "--kubeconfig", site.kubeconfig);
  await site.waitForStatus(vaults, 200);
  const stored = async () => (await site.client.send("GET", `${vaults}/exact`)).text;
  const user = await open(dev.link);
  const editor = user.page.getByRole("textbox", { name: "spec as YAML" });
  await user.goTo("default/order/vaults.acme.example");
  await user.field("Name").fill("exact");
  await editor.press("ControlOrMeta+a");
  await user.page.keyboard.insertText("values: [22:22, 9007199254740993]");
  await user.field("Sealed").selectOption({ label: "false" });
  await user.page.locator(".fold > summary", { hasText: "Backup" }).click();
  await user.field("Bucket").fill("on second thought");
  await user.field("Bucket").fill("");
  await user.submit("Create");
  expect(await stored()).toContain('"values":["22:22",9007199254740993]');
  expect(JSON.parse(await stored()).spec).toEqual({ sealed: false, values: expect.anything() });

  await user.button("Show credentials").click();
  await user.see("keystore (binary, in base64)");
  await user.see("/u3+7QAAAAI=");

  await user.link("Edit").click();
  await user.page.locator(".fold > summary", { hasText: "Values" }).click();
  await user.button("Remove Values 1").click();
  await user.see("1 field changed");
  await user.page.reload();
  await user.submit("Save");
  expect(await stored()).toContain('"values":[9007199254740993]');
});

test("a form whose files are gone, as after an upgrade, offers to reload", async () => {
  const user = await open(dev.link);
  await user.page.route("**/assets/order-page-*", (route) => route.fulfill({ status: 404 }));
  await user.goTo("default/order/websites.acme.example");
  await user.see("The form could not be loaded");
  await user.page.unrouteAll();
  await user.button("Reload").click();
  await user.field("Image").waitFor();
});

test("only changed fields are sent, and somebody's change to another field is kept", async () => {
  const { user, path } = await beginEdit("apart");
  await user.button("Review").click();
  await user.button("Save").waitFor();
  await dev.site.send("PATCH", path, { spec: { image: "registry.example.com/theirs:1" } });
  await user.button("Save").click();
  await user.heading("Objects").waitFor();
  expect(await dev.site.send("GET", path)).toMatchObject({
    metadata: { labels: { team: "a" } },
    spec: { image: "registry.example.com/theirs:1", replicas: 3 },
  });
  expect(user.writes.at(-1)?.body).toEqual({ metadata: expect.anything(), spec: { replicas: 3 } });
});

test("somebody's change to the same field is shown and not overwritten, even across a reload", async () => {
  const { user, path } = await beginEdit("together");
  await dev.site.send("PATCH", path, { spec: { replicas: 4 } });
  await user.page.reload();
  await user.button("Review").click();
  await user.see("Somebody else has changed replicas");
  await dev.site.send("PATCH", path, { spec: { replicas: 5 } });
  await user.button("Save").click();
  await user.see("5", user.page.locator(".change-before"));
  expect(user.writes).toEqual([]);
  expect((await dev.site.send("GET", path)).spec.replicas).toBe(5);
  await user.button("Save").click();
  await user.heading("Objects").waitFor();
  expect((await dev.site.send("GET", path)).spec.replicas).toBe(3);
});

test("markup in names, descriptions, messages and icons never runs", async () => {
  const markup = "<img src=x onerror=alert(1)><script>alert(2)</script>";
  const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9" onload="alert(3)"><script>alert(4)</script><rect width="9" height="9"/></svg>`;
  const properties = { note: { type: "string", description: markup, default: markup }, [markup]: { type: "string" } };
  const definitions = "/apis/cozystack.io/v1alpha1/applicationdefinitions";
  const { apiVersion, kind, spec } = await dev.site.send("GET", `${definitions}/redis`);
  const openAPISchema = JSON.stringify({ type: "object", properties });
  await dev.site.send("POST", definitions, {
    apiVersion,
    kind,
    metadata: { name: "marked" },
    spec: {
      application: { kind: "Marked", singular: "marked", plural: "markeds", openAPISchema },
      release: { ...spec.release, prefix: "marked-" },
      dashboard: { singular: markup, plural: markup, description: markup, category: markup, icon: btoa(icon) },
    },
  });
  await dev.site.waitForStatus(`${applications}/tenant-root/markeds`, 200);
  const involvedObject = { kind: "Marked", name: "marked", namespace: "tenant-root" };
  const event = { metadata: { name: "marked" }, involvedObject, type: "Warning", reason: "Markup", message: markup };
  await dev.site.send("POST", "/api/v1/namespaces/tenant-root/events", event);

  const user = await open(dev.link);
  const expectText = async (selector: string): Promise<void> => {
    await user.see(markup, user.page.locator(selector));
    expect(await user.page.locator("img[src=x], body script, svg[onload], iframe, object").count()).toBe(0);
  };
  await user.goTo("tenant-root/catalog");
  await expectText(".offer:has(img)");
  await user.link(`Order ${markup}`).click();
  await user.field("Name").fill("marked");
  await expectText(".field-notes");
  await user.field("Note").fill(`${markup}!`);
  await user.button("Review").click();
  await expectText(".change-after");
  await user.button("Create").click();
  await expectText(".events");
});

test("typed input outlasts a token that the cluster no longer accepts", async () => {
  const { site } = dev;
  await site.addNamespace("expiry");
  const user = await beginOrder(await site.linkFor(await site.addUser("expiry", "edit")), "expiry", "patient");
  await site.send("DELETE", "/api/v1/namespaces/expiry/serviceaccounts/edit");
  await user.button("Review").click();
  await user.see("You are signed out.", user.page.locator(".order-refusal"));
  await user.see("Sign in again.", user.page.locator(".banner"));
  await user.expectAccessible();
  await site.signIn("expiry", "edit");
  await user.page.locator(".banner").waitFor({ state: "detached" });
  await user.submit("Create");
  await expectOrdered("expiry", "patient");
});

test("typed input outlasts the token of a link", async () => {
  const start = (port: string) =>
    serve(dev.site.folder, "dashboard", "--kubeconfig", dev.site.kubeconfig, "--port", port);
  await using first = await start("0");
  const user = await beginOrder(first.link, "default", "relinked");
  await first[Symbol.asyncDispose]();
  await using second = await start(new URL(first.link).port);
  await user.button("Review").click();
  await user.see("You are signed out.", user.page.locator(".order-refusal"));
  await user.see("Sign in again.", user.page.locator(".banner"));
  await user.page.goto(second.link);
  await user.page.locator(".banner").waitFor({ state: "detached" });
  await user.submit("Create");
  await expectOrdered("default", "relinked");
});

test("typed input outlasts a restart of the server, and a reload", async () => {
  const user = await beginOrder(dev.link, "default", "restarted");
  await dev.restart(async () => {
    await user.button("Review").click();
    await user.see("The server cannot be reached.", user.page.locator(".order-refusal"));
  });
  await dev.site.waitForStatus(websitesIn("default"), 200);
  await user.page.locator(".banner").waitFor({ state: "detached" });
  expect(await user.field("Name").inputValue()).toBe("restarted");
  await user.page.reload();
  await user.submit("Create");
  await expectOrdered("default", "restarted");
});
