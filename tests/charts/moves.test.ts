import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestCluster } from "@slipway/apiserver/testing";
import { App, Chart, Helm } from "@slipway/core";
import { formatHelmTarget, HELM_TARGET_VARIABLE } from "@slipway/core/internal";
import { isBlockedPlan } from "@slipway/deploy";
import { afterAll, expect, vi } from "vitest";
import { testsOn } from "../deploy/rules/shop.ts";

const cluster = await startTestCluster();
const folder = mkdtempSync(join(tmpdir(), "slipway-moves-"));
afterAll(async () => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
  await cluster[Symbol.asyncDispose]();
});
const test = testsOn(async () => cluster.client);

const documents = ["ConfigMap", "Secret"].map((kind) => `---\napiVersion: v1\nkind: ${kind}\nmetadata: {name: db}\n`);
const helmExecutable = join(folder, "helm");
writeFileSync(helmExecutable, `#!/bin/sh\nprintf '%s' '${documents.join("")}'\n`, { mode: 0o755 });

function compile() {
  const app = new App();
  new Helm(new Chart(app, "a"), "db", { chart: "db", namespace: "default", helmExecutable });
  return app.compile();
}

test("a Secret that an earlier version has put in the set's namespace only moves with consent", async ({ shop }) => {
  await shop.launch(compile()); // without a target, the namespace of the release is ignored, as it was then
  vi.stubEnv(HELM_TARGET_VARIABLE, formatHelmTarget({ namespace: shop.namespace, kubeVersion: "1.36.0" }));
  const { removals } = await shop.plan(compile());
  expect(Object.fromEntries(removals.map(({ ref, action, reason }) => [ref.kind, `${action}: ${reason}`]))).toEqual({
    ConfigMap: "delete: its Helm construct now puts it in namespace default",
    Secret: expect.stringMatching(`^blocked: .* namespace to ${shop.namespace}, or pass --delete Secret/db`),
  });
  expect(isBlockedPlan(await shop.plan(compile(), { mayDelete: ({ kind }) => kind === "Secret" }))).toBe(false);
});
