import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { chromiumPath } from "../../scripts/chromium.mjs";
import { startRealCluster } from "../../testbed/src/index.ts";
import { useBrowser } from "../dashboard/browser.ts";
import { mainPathCases } from "../dashboard/main-path.ts";
import { Site } from "../dashboard/site.ts";
import { HttpsClient } from "../support/control-plane-process.ts";
import { startServing } from "../support/dev-run.ts";

// Skipped without Chromium.
describe.skipIf(chromiumPath === undefined)("slipway dashboard on a real cluster (needs Chromium)", () => {
  const toClose: AsyncDisposable[] = [];
  let site: Site;
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-dashboard-"));
    toClose.push({ [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }) });
    const cluster = await startRealCluster();
    toClose.push(cluster);
    const kubeconfig = join(folder, "kubeconfig");
    await writeFile(kubeconfig, await cluster.run(["config", "view", "--flatten", "--minify"]));
    site = new Site(folder, kubeconfig, await HttpsClient.fromKubeconfig(kubeconfig));
    toClose.push(await startServing(folder, ["node", "--kubeconfig", kubeconfig], "takes pods"));
    toClose.push(await startServing(folder, ["controller", "--kubeconfig", kubeconfig, "--port", "0"], "metrics on"));
    await site.publishWebsite();
  });
  afterAll(async () => {
    site?.client.close();
    for (const each of toClose.reverse()) await each[Symbol.asyncDispose]();
  });

  mainPathCases({ site: () => site, adminLink: () => site.linkFor(site.kubeconfig), open: useBrowser() });
});
