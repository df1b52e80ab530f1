import { expect, test } from "vitest";
import type { Visitor } from "./browser.ts";
import { type Site, websitesIn } from "./site.ts";

interface Surroundings {
  site(): Site;
  adminLink(): string | Promise<string>;
  open(link: string): Promise<Visitor>;
}

/** What must work on every cluster that offers Websites. */
export function mainPathCases({ site, adminLink, open }: Surroundings): void {
  test("an administrator orders, breaks, repairs and deletes an instance", { tags: "ci" }, async () => {
    await site().addNamespace("office");
    const admin = await open(await adminLink());
    await admin.page.getByLabel("Namespace", { exact: true }).selectOption("office");
    await admin.see("What you can order in office.");
    await liveThrough(admin, site(), "office", () => admin.expectAccessible());

    await admin.link("Platform").click();
    await admin.heading("Kinds written in TypeScript").waitFor();
    await admin.expectAccessible();
    await admin.link("Website").click();
    await admin.heading("Revisions").waitFor();
    await admin.expectAccessible();
  });

  test("a tenant does the same, with rights in one namespace only", async () => {
    await site().addNamespace("bakery");
    const tenant = await open(await site().linkFor(await site().addUser("bakery", "edit")));
    await tenant.see("What you can order in bakery.");
    expect(await tenant.link("Platform").count()).toBe(0);
    await liveThrough(tenant, site(), "bakery", async () => {});
    await tenant.goTo("default/catalog");
    await tenant.heading("You have no access to default").waitFor();
  });

  test("a viewer sees instances appear, and is offered nothing else", async () => {
    await site().addNamespace("museum");
    const viewer = await open(await site().linkFor(await site().addUser("museum", "view")));
    await viewer.see("You have read-only access to museum.");
    expect(await viewer.page.getByRole("link", { name: /^Order/ }).count()).toBe(0);
    await viewer.link("Instances of Website").click();
    await viewer.heading("No instances yet").waitFor();
    await site().addWebsite("museum", "tour");
    await viewer.link("tour").click();
    await viewer.seeState("Ready");
    for (const action of [viewer.link("Edit"), viewer.button("Delete"), viewer.button("Show credentials")])
      expect(await action.count(), String(action)).toBe(0);
    await viewer.goTo("museum/edit/websites.acme.example/tour");
    await viewer.heading("You may not do this here").waitFor();
    expect(viewer.writes).toEqual([]);
  });
}

/** @param look is called on each page */
async function liveThrough(user: Visitor, site: Site, namespace: string, look: () => Promise<void>): Promise<void> {
  const { page } = user;
  await look();
  await page.getByRole("searchbox").fill("website");
  await user.link("Order Website").click();
  await user.field("Name").fill("shop");
  await user.field("Image").fill("registry.example.com/shop:1");
  await look();
  await user.submit("Create");
  await user.seeState("Ready");
  await page.locator(".node.ready", { hasText: /^Pod/ }).nth(1).waitFor();
  await user.see(`shop.${namespace}.svc:80`);

  const { data } = await site.send("GET", `/api/v1/namespaces/${namespace}/secrets/shop`);
  expect(await page.content()).not.toContain(atob(data.password));
  await user.button("Show credentials").click();
  await user.see(atob(data.password));

  await user.link("Edit").click();
  await user.field("Image").fill("registry.exmaple.com/shop:2");
  expect(await user.field("Region").isDisabled()).toBe(true);
  await user.submit("Save");
  await user.see(/pulling image "registry.exmaple.com\/shop:2"/, page.getByRole("status", { name: "Cause" }));
  await look();

  await user.link("Edit").click();
  await user.field("Image").fill("registry.example.com/shop:2");
  await user.submit("Save");
  await user.seeState("Ready");

  await page.getByRole("navigation", { name: "Main" }).getByRole("link", { name: "Instances" }).click();
  await user.see("Ready", page.getByRole("row", { name: /shop/ }));
  await look();
  await user.link("shop").click();
  await user.button("Delete").click();
  const dialog = page.getByRole("dialog");
  await user.see("Deployment shop", dialog);
  await dialog.getByRole("textbox").fill("shop");
  await look();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await user.heading("No instances yet").waitFor();
  await site.waitForStatus(`${websitesIn(namespace)}/shop`, 404);
}
