import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { patience, type Visitor } from "./browser.ts";
import { slipway } from "./commands.ts";
import { relayLogs } from "./log-relay.ts";
import type { Site } from "./site.ts";

const stores = "/apis/acme.example/v1/namespaces/depot/stores";
const core = "/api/v1/namespaces/depot";

/** What somebody does to find out why an instance fails. */
export function inspectionCases(dev: { site: Site; link: string }, open: (link: string) => Promise<Visitor>): void {
  async function visit(name: string, link = dev.link): Promise<Visitor> {
    const user = await open(link);
    await user.goTo(`depot/instances/stores.acme.example/${name}`);
    return user;
  }

  describe("inspection", () => {
    beforeAll(async () => {
      const { site } = dev;
      const module = join(import.meta.dirname, "kinds/store.ts");
      await slipway(site.folder, "apply", module, "--yes", "--kubeconfig", site.kubeconfig);
      await site.addNamespace("depot");
      await site.waitForStatus(stores, 200);
      const claim = { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } };
      await site.send("POST", `${core}/persistentvolumeclaims`, { metadata: { name: "shared" }, spec: claim });
      const specs = {
        books: {},
        toys: { whenDeleted: "Delete" },
        glass: { fault: "crash" },
        nails: { fault: "throw" },
        screws: { fault: "throw" },
      };
      for (const [name, spec] of Object.entries(specs))
        await site.send("POST", stores, { apiVersion: "acme.example/v1", kind: "Store", metadata: { name }, spec });
      for (const name of ["books", "toys", "glass"]) await site.waitForStatus(`${core}/pods/${name}-0`, 200);
    });

    test("a crashed pod opens its status, events, YAML and logs by keyboard", async () => {
      const user = await visit("glass");
      const panel = user.page.getByRole("dialog");
      await user.see("[simulated] Exited with code 1", user.page.locator(".termination").first());
      await user.expectAccessible();
      await user.button("Pod glass-0").press("Enter");
      await user.see("CrashLoopBackOff", panel);
      await user.button("Events").press("Enter");
      await user.see("Back-off restarting failed container", panel);
      await user.button("YAML").press("Enter");
      await user.see("kind: Pod", panel);
      await user.button("Logs").press("Enter");
      await panel.getByLabel("Container").selectOption("exporter");
      await user.see('[simulated] No program runs in container "exporter"', panel);
      const asked = user.page.waitForResponse(/container=exporter.*previous=true/);
      await user.button("Previous container").press("Space");
      expect((await asked).status()).toBe(200);
      await user.see("[simulated] Exited with code 1", panel);
      await user.expectAccessible();
      await user.page.keyboard.press("Escape");
      await user.button("Pod glass-0").and(user.page.locator(":focus")).waitFor();
    });

    test("the page never gets the values of a Secret that it shows", async () => {
      const { data } = await dev.site.send("GET", `${core}/secrets/books`);
      const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ data }) };
      await dev.site.send("PATCH", `${core}/secrets/books`, { metadata: { annotations } });
      const user = await visit("books");
      const asked = user.page.waitForResponse(/slipway\/object/);
      await user.button("Secret books").click();
      const answer = await (await asked).text();
      expect(answer).toContain("last-applied-configuration");
      expect(answer).not.toContain(data.password);
      await user.button("YAML").click();
      await user.see(/password: .\*\*\*/, user.page.getByRole("dialog"));
    });

    test("the claims that the graph marks are those that survive", async () => {
      const user = await visit("books");
      const generated = async (name: string) =>
        (await dev.site.send("GET", `${stores}/${name}`)).metadata.annotations["slipway/generated-secret"];
      const kept = async (name: string) => {
        await user.button(`PersistentVolumeClaim data-${name}-0`).waitFor();
        return new Set(await user.page.locator(".node:has(.node-kept) .node-name").allInnerTexts());
      };
      expect(await kept("books")).toEqual(
        new Set(["books-backups", await generated("books"), "data-books-0", "shared"]),
      );
      await user.goTo("depot/instances/stores.acme.example/toys");
      expect(await kept("toys")).toEqual(new Set(["shared", "toys-backups", await generated("toys")]));
      await dev.site.send("DELETE", `${stores}/toys`);
      await dev.site.waitForStatus(`${core}/persistentvolumeclaims/data-toys-0`, 404);
      for (const name of ["shared", "toys-backups"]) {
        const { metadata } = await dev.site.send("GET", `${core}/persistentvolumeclaims/${name}`);
        expect(metadata.deletionTimestamp).toBeUndefined();
      }
    });

    test("a viewer follows a log, which stays text, and is told what they may not read", async () => {
      const { site } = dev;
      const { kubeconfig, streams } = await relayLogs(await site.addUser("depot", "view"));
      const user = await visit("books", await site.linkFor(kubeconfig));
      const panel = user.page.getByRole("dialog");
      await user.button("Secret books").click();
      await user.see("You may not read this Secret. Ask for the right to get it in depot.", panel);
      await user.button("Close").click();

      await user.button("Pod books-0").click();
      await user.button("Logs").click();
      await user.see("Live", panel);
      const write = (text: string) => [...streams].map((stream) => stream.write(text));
      write("\u001b[31m<img src=x onerror=alert(1)>\u001b[0m\n");
      await user.see(/^<img src=x onerror=alert\(1\)>\s*$/, panel);
      write(`${"line\n".repeat(50_000)}${"x".repeat(1_000_000)}\nthe end\n`);
      await user.see("the end", panel);
      await user.see("Only the last lines are shown.", panel);
      expect((await panel.getByRole("log").textContent())?.length).toBeLessThan(20_000);
      await user.button("Close").click();
      await expect.poll(() => streams.size, patience).toBe(0);

      const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/depot";
      const rules = [
        {
          apiGroups: ["", "apps", "acme.example"],
          resources: ["pods", "statefulsets", "stores"],
          verbs: ["get", "list"],
        },
      ];
      await site.send("POST", `${rbac}/roles`, { metadata: { name: "no-logs" }, rules });
      await site.send("POST", `${rbac}/rolebindings`, {
        metadata: { name: "no-logs" },
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "no-logs" },
        subjects: [{ kind: "ServiceAccount", namespace: "depot", name: "view" }],
      });
      await site.send("DELETE", `${rbac}/rolebindings/view`);
      await user.button("Pod books-0").click();
      await user.button("Events").click();
      await user.see("You may not read events here.", panel);
      await user.button("Logs").click();
      await user.button("Previous container").click();
      await user.see("You may not read this pod's logs. Ask for the right to get pods/log in depot.", panel);
    });

    test("a kind's pages group failing instances as kinds status does, and its form has no former names", async () => {
      const { site } = dev;
      const user = await open(dev.link);
      const group = user.page.locator(".failure", { hasText: "2 instances stalled" });
      await user.goTo("depot/platform/stores.acme.example");
      await group.waitFor();
      const status = await slipway(
        site.folder,
        "kinds",
        "status",
        "Store",
        "-o",
        "json",
        "--kubeconfig",
        site.kubeconfig,
      );
      const [{ reason, message, instances, next }] = JSON.parse(status).failures;
      for (const text of [reason, message, next]) await user.see(text, group);
      expect(await group.getByRole("link").allInnerTexts()).toEqual(instances);
      await user.goTo("depot/instances/stores.acme.example");
      await user.link("Order Store").waitFor();
      await user.see(message, group);
      await user.expectAccessible();

      await user.link("Order Store").click();
      await user.field("Replicas").waitFor();
      expect(await user.page.getByRole("main").textContent()).not.toMatch(/shard/i);
    });
  });
}
