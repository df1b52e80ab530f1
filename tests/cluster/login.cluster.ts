/** A tenant's way through the dashboard: Chromium, two replicas, an OpenID provider, and a kube-apiserver that trusts it. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { chromiumPath } from "../../scripts/chromium.mjs";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { patience, useBrowser, Visitor } from "../dashboard/browser.ts";
import { slipway } from "../dashboard/commands.ts";
import { type Ingress, type LoginProvider, manyGroups, startIngress, startProvider } from "../dashboard/company.ts";
import { startReplicas } from "../dashboard/replicas.ts";
import { Site } from "../dashboard/site.ts";
import { HttpsClient } from "../support/control-plane-process.ts";
import { type ServingRun, startServing } from "../support/dev-run.ts";

// Skipped without Chromium.
describe.skipIf(chromiumPath === undefined)("the dashboard with its own login (needs Chromium)", () => {
  const users: Record<string, string[]> = {
    developer: ["shop-developers"],
    large: ["shop-developers", ...manyGroups(600)],
    lead: ["shop-developers", "depot-developers"],
    contractor: ["external"],
    operator: ["platform"],
  };
  const open = useBrowser();
  let cluster: RealCluster,
    ingress: Ingress,
    provider: LoginProvider,
    site: Site,
    node: ServingRun,
    controller: ServingRun;
  const kubectl = (line: string) => cluster.run(line.split(" "));
  const startController = () =>
    startServing(site.folder, ["controller", "--kubeconfig", site.kubeconfig, "--port", "0"], "metrics on");

  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-login-"));
    ingress = await startIngress();
    provider = await startProvider(ingress.url, users);
    cluster = await startRealCluster({ oidc: provider.oidc });
    const kubeconfig = join(folder, "kubeconfig");
    await writeFile(kubeconfig, await kubectl("config view --flatten --minify"));
    site = new Site(folder, kubeconfig, await HttpsClient.fromKubeconfig(kubeconfig));
    node = await startServing(folder, ["node", "--kubeconfig", kubeconfig], "takes pods");
    controller = await startController();
    await site.publishWebsite();
    await slipway(
      folder,
      "apply",
      join(import.meta.dirname, "../dashboard/kinds/store.ts"),
      "--yes",
      "--kubeconfig",
      kubeconfig,
    );
    for (const name of ["shop", "depot"]) {
      await site.addNamespace(name);
      await kubectl(
        `create rolebinding team -n ${name} --clusterrole=edit --group=oidc:${name}-developers --group=oidc:external`,
      );
    }
    await kubectl("create clusterrolebinding platform --clusterrole=cluster-admin --group=oidc:platform");
  });
  afterAll(async () => {
    site?.client.close();
    for (const each of [controller, node, cluster]) await each?.[Symbol.asyncDispose]();
    for (const each of [ingress, provider]) each?.[Symbol.dispose]();
    if (site) await rm(site.folder, { recursive: true, force: true });
  });

  async function visit(user: string, route = "", flags?: string[], env?: object) {
    await startReplicas(site.folder, ingress, provider, flags, env);
    const visitor = await open(`${ingress.url}/#/${route}`, provider.url);
    await visitor.signIn(user);
    return visitor;
  }

  test("a user with a large token signs in, lands in their namespace, and signs out of every tab", async () => {
    const user = await visit("stranger");
    await user.see("The login provider has denied access");
    await user.look("denied");
    await user.signIn("large");
    await user.see("What you can order in shop.");
    await user.see("Applications", user.page.locator(".offer:has(img)"));
    await user.look("catalog");
    const readable = await user.page.evaluate(
      "[document.cookie, ...Object.values(localStorage), ...Object.values(sessionStorage)]",
    );
    expect(readable).toEqual(["", "shop"]);

    const other = new Visitor(await user.page.context().newPage());
    await other.page.goto(`${provider.url}/jwks`);
    const refusal = other.page.waitForResponse(/sign-out/);
    await other.page.setContent(
      `<form method="post" action="${ingress.url}/auth/sign-out"><button>Send</button></form>`,
    );
    await other.button("Send").click();
    expect((await refusal).status()).toBe(403);
    await other.page.waitForURL(/sign-out/);
    await other.page.goto(ingress.url);
    await other.button("Sign out").click();
    for (const tab of [other, user]) await tab.heading("You are signed out").waitFor();
    await user.look("signed-out");
    await user.link("sign out there too").click();
    await user.button("Log out").click();
    await user.heading("Logged out").waitFor();
  });

  test("tabs share refreshes, and typed input outlasts a session that the provider ends", async ({
    onTestFinished,
  }) => {
    provider.state.tokenSeconds = 8;
    onTestFinished(() => void Object.assign(provider.state, { tokenSeconds: 3600 }));
    users.temporary = ["shop-developers"];
    const user = await visit("temporary", "shop/order/websites.acme.example");
    await user.field("Name").fill("patient");
    await user.field("Image").fill("registry.example.com/web:1");
    const context = user.page.context();
    const tabs = [new Visitor(await context.newPage()), new Visitor(await context.newPage())];
    const reload = async (tab: Visitor) => {
      await tab.page.goto(ingress.url);
      await tab.see("What you can order in shop.");
    };
    while (provider.state.refreshes < 3) await Promise.all(tabs.map(reload));
    for (const tab of tabs) await tab.page.close();

    delete users.temporary;
    await user.see("Sign in again.");
    users.temporary = ["shop-developers"];
    await user.link("Sign in from a new tab.").click();
    await user.page.locator(".banner").waitFor({ state: "detached" });
    await user.submit("Create");
    await user.heading("patient").waitFor();
  });

  test("a token for a client that the cluster does not trust gets a page that says so", async () => {
    const user = await visit("developer", "", ["--oidc-client-id=public"], { SLIPWAY_OIDC_CLIENT_SECRET: "" });
    await user.heading("The cluster rejects your token").waitFor();
    await user.see(provider.issuer);
    await user.look("rejected");
  });

  test("a user of several namespaces is offered them", async () => {
    const user = await visit("lead");
    await user.heading("Choose your namespace").waitFor();
    expect(await user.page.getByRole("main").getByRole("link").allInnerTexts()).toEqual(["depot", "shop"]);
    await user.look("namespaces");
  });

  test("a user whose namespace cannot be found is asked once, and offered the others once they may list them", async () => {
    const user = await visit("contractor");
    await user.field("Namespace").fill("shpo");
    await user.button("Continue").click();
    await user.see("You seem to have no access to shpo.");
    await user.look("ask");
    await user.field("Namespace").fill("shop");
    await user.button("Continue").click();
    await user.see("What you can order in shop.");
    await kubectl("create clusterrole namespaces --verb=list --resource=namespaces");
    await kubectl("create clusterrolebinding namespaces --clusterrole=namespaces --group=oidc:external");
    await user.page.goto(ingress.url);
    await user.see("What you can order in shop.");
    expect(await user.page.locator(".picker optgroup option").allTextContents()).toEqual(["depot", "shop"]);
  });

  test("a tenant protects an instance, and sees that and the kind's columns in lists", async () => {
    const path = await site.addWebsite("shop", "front");
    const user = await visit("developer", "shop/instances/websites.acme.example/front");
    await user.button("Protect").click();
    await user.seeState("Protected");
    expect((await site.send("GET", path)).metadata.labels).toEqual({ team: "a", "slipway/protected": "true" });
    expect(await user.button("Delete").isDisabled()).toBe(true);
    await expect(kubectl("delete -n shop website/front")).rejects.toThrow("it is protected");
    await user.see("is not protected, and deleting it deletes this instance");
    await user.look("protected");
    await user.goTo("shop/instances");
    await user.see("Image: registry.example.com/web:1");
    await user.look("list");
    await user.goTo("shop/instances/websites.acme.example");
    await user.page.getByRole("columnheader", { name: "Image" }).waitFor();
    await site.send("PATCH", path, { spec: { image: "registry.example.com/web:2" } });
    await user.see("registry.example.com/web:2");
    await user.look("columns");
    await user.link("front Protected").click();
    await user.button("Remove protection").click();
    await user.button("Protect").waitFor();
    expect((await site.send("GET", path)).metadata.labels).toEqual({ team: "a" });
  });

  test("the volumes of a deleted instance stay visible, apart from those of a live one", async () => {
    const stores = "/apis/acme.example/v1/namespaces/depot/stores";
    for (const name of ["books", "toys"]) {
      await site.send("POST", stores, { apiVersion: "acme.example/v1", kind: "Store", metadata: { name }, spec: {} });
      await site.waitForStatus(`/api/v1/namespaces/depot/persistentvolumeclaims/data-${name}-0`, 200);
    }
    const user = await visit("lead", "depot/instances");
    await site.send("DELETE", `${stores}/books`);
    await expect
      .poll(() => user.page.locator(".volumes strong").allInnerTexts(), patience)
      .toEqual(["books-backups", "data-books-0"]);
    await user.see("by Store");
    await user.look("volumes");
  });

  test("without a controller, an instance that has lost a child is not ready, and readers of the Lease learn why", async () => {
    await site.addWebsite("shop", "blog");
    await kubectl("wait -n shop website/blog --for=condition=Ready --timeout=120s");
    await controller[Symbol.asyncDispose]();
    await kubectl("delete -n shop service/blog");
    const route = "shop/instances/websites.acme.example/blog";
    const [tenant, operator] = [await visit("developer", route), await visit("operator", route)];
    await operator.see("No controller is running.");
    for (const user of [tenant, operator]) {
      await user.see("Service blog: not found in the cluster");
      expect(await user.page.locator(".heading, .graph > li > .node, .values").getByText("Ready").count()).toBe(0);
    }
    expect(await tenant.page.getByText("No controller").count()).toBe(0);
    await operator.look("no-controller");
    controller = await startController();
    await operator.seeState("Ready");
    await operator.page.getByText("No controller").waitFor({ state: "detached" });
  });
});
