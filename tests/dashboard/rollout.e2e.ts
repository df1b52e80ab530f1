import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { patience, useBrowser, type Visitor } from "./browser.ts";
import { slipway } from "./commands.ts";
import { useDev } from "./dev-site.ts";
import { failureCases } from "./failures.ts";

const dev = useDev("--no-definitions");
const open = useBrowser();
const name = "notes.acme.example";
const rbac = "rbac.authorization.k8s.io";

failureCases(dev, open);

async function act(user: Visitor, action: string): Promise<void> {
  await user.button(action).click();
  await user.button(`${action} release`).click();
}

test("a release is shown by stage, and those who have the right approve, pause, resume and undo it", async () => {
  const { site } = dev;
  const publish = (text: string) =>
    site.send("PATCH", `/apis/kinds.slipway/v1alpha1/kinddefinitions/${name}`, { spec: { config: { text } } });
  const textIn = async (namespace: string) =>
    (await site.client.send("GET", `/api/v1/namespaces/${namespace}/configmaps/note`)).body.data?.text;
  await slipway(
    site.folder,
    "apply",
    join(import.meta.dirname, "kinds/staged.ts"),
    "--yes",
    "--kubeconfig",
    site.kubeconfig,
  );
  for (const tier of ["internal", "paying"]) {
    await site.send("POST", "/api/v1/namespaces", { metadata: { name: tier, labels: { tier } } });
    const note = { apiVersion: "acme.example/v1", kind: "Note", metadata: { name: "note" }, spec: {} };
    await site.send("POST", `/apis/acme.example/v1/namespaces/${tier}/notes`, note);
    await expect.poll(() => textIn(tier), patience).toBe("1");
  }
  const metadata = { name: "approver" };
  const rules = [
    { apiGroups: ["kinds.slipway", "acme.example"], resources: ["*"], verbs: ["get", "list", "watch"] },
    { apiGroups: ["kinds.slipway"], resources: ["kinddefinitions/status"], resourceNames: [name], verbs: ["patch"] },
  ];
  await site.send("POST", `/apis/${rbac}/v1/clusterroles`, { metadata, rules });
  await site.send("POST", `/apis/${rbac}/v1/clusterrolebindings`, {
    metadata,
    roleRef: { apiGroup: rbac, kind: "ClusterRole", ...metadata },
    subjects: [{ kind: "ServiceAccount", namespace: "default", ...metadata }],
  });
  await publish("2");

  const approver = await open(await site.linkFor(await site.signIn("default", "approver")));
  await approver.goTo(`default/platform/${name}`);
  await approver.seeState("Needs approval");
  await approver.see("0 of 1 instance updated", approver.page.locator("[aria-current=step]"));
  await approver.link("internal/note").waitFor();
  await approver.look("stages");
  await act(approver, "Pause");
  await approver.seeState("Paused");
  expect(await approver.button("Undo").count()).toBe(0);
  await act(approver, "Resume");

  await approver.button("Approve").click();
  await publish("3");
  await expect.poll(() => textIn("internal"), patience).toBe("3");
  await approver.button("Approve release").click();
  await approver.see("The release has changed meanwhile");
  await approver.look("approval");
  expect(await textIn("paying")).toBe("1");
  await approver.page.reload();
  await act(approver, "Approve");
  await approver.seeState("Up to date");
  expect(await textIn("paying")).toBe("3");

  const admin = await open(dev.link);
  await admin.goTo(`default/platform/${name}`);
  await admin.see("system:serviceaccount:default:approver", admin.page.getByRole("row", { name: /approved/ }));
  await act(admin, "Undo");
  await expect.poll(() => textIn("paying"), patience).toBe("1");
});

test("a release of nested kinds is one page, which names the cause, the tenants that an undo moves and who has undone it", async () => {
  const { site } = dev;
  const apply = (config: string) => {
    writeFileSync(join(site.folder, "config.yaml"), config);
    const flags = ["--set=nested", "--config=config.yaml", "--yes", "--no-wait", "--kubeconfig", site.kubeconfig];
    return slipway(site.folder, "apply", join(import.meta.dirname, "nested-kinds"), ...flags);
  };
  await apply("release: one");
  const keys = Array.from({ length: 12 }, (_, index) => `shop-${index + 10}`);
  for (const name of keys) {
    const body = { apiVersion: "acme.example/v1", kind: "Shop", metadata: { name }, spec: {} };
    const order = () => site.client.send("POST", "/apis/acme.example/v1/namespaces/default/shops", body);
    await expect.poll(async () => (await order()).status, patience).toBe(201);
  }
  const admin = await open(dev.link);
  await admin.goTo("default/platform/shops.acme.example");
  await admin.button("Updated 12").waitFor();

  await apply("{ release: two, failure: CrashLoopBackOff }");
  await admin.button("Moving 1").waitFor();
  await admin.look("release-moving");
  const [cause, rows] = [admin.page.getByRole("status", { name: "Cause" }), admin.page.getByRole("row")];
  for (const plural of ["shops", "servers"]) {
    await admin.goTo("default/platform");
    await admin.goTo(`default/platform/${plural}.acme.example`);
    await admin.seeState("Stopped");
    await admin.heading("Shop, Server").waitFor();
    await admin.see(/has stopped at default\/shop-10$/, cause);
    await admin.see(/^slipway kinds undo \w+ --release$/, cause);
    expect(await rows.nth(1).textContent()).toMatch(/default\/shop-10.*Failed/s);
  }
  await admin.look("release-stopped");
  await admin.see("CrashLoopBackOff", cause);
  expect(await admin.timesShown(/CrashLoopBackOff/g)).toBe(1);
  expect(await admin.timesShown(/\b(?:trees?|rollout|standing)\b/gi)).toBe(0);
  await admin.page.getByRole("img", { name: "1 failed" }).waitFor();
  expect(await admin.page.locator(".forecast .mark").count()).toBe(11);
  expect(await admin.link("default/shop-21").count()).toBe(0);
  await admin.page.getByRole("searchbox").fill("shop-21");
  await admin.link("default/shop-21").waitFor();
  await admin.page.getByRole("searchbox").fill("");

  await admin.button("Undo").click();
  await admin.see("This moves 1 instance: default/shop-10.");
  await admin.look("release-undo");
  await admin.button("Undo release").click();
  await admin.seeState("Undone");
  await admin.button("Stable 12").waitFor();
  await admin.see(/admin/, admin.page.getByRole("row", { name: /undone/ }));
  await admin.look("release-undone");
  await admin.button("Resume").click();
  await admin.see(/released again.*CrashLoopBackOff/);
});
