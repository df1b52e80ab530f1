import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { slipwayVersion } from "../../packages/cli/src/version.ts";
import { chromiumPath } from "../../scripts/chromium.mjs";
import {
  ensureSlipwayImage,
  images,
  network,
  type RealCluster,
  type RealNode,
  startRealCluster,
} from "../../testbed/src/index.ts";
import { useBrowser } from "../dashboard/browser.ts";
import { repository } from "../dashboard/commands.ts";
import { ca, loginEnv, startIngress, startProvider } from "../dashboard/company.ts";
import { type Block, blocksOf, readGuide, runBlock } from "../support/guide-blocks.ts";
import { namedContext } from "./cluster.ts";

/** A project that has the built package, its command, and the company's authority. */
async function makeProject(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "slipway-platform-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await mkdir(join(folder, "node_modules"));
  await symlink(repository, join(folder, "node_modules/slipway"));
  await symlink(join(repository, "node_modules/zod"), join(folder, "node_modules/zod"));
  const command = `#!/bin/sh\nexec node '${join(repository, "packages/cli/dist/bin.js")}' "$@"\n`;
  await writeFile(join(folder, "slipway"), command, { mode: 0o755 });
  await writeFile(join(folder, "company-ca.pem"), ca);
  return folder;
}

/** The node has no ingress controller, so a socket leads to the Service that the Ingress names, until the node ends. */
async function relayIngress({ node, run }: RealCluster & { node: RealNode }, socketPath: string): Promise<void> {
  const read = async (name: string) =>
    JSON.parse(await run(["get", "-n", "slipway-dashboard", name, "-o", "json"])).spec;
  const { service } = (await read("ingress/slipway-dashboard")).rules[0].http.paths[0].backend;
  const { clusterIP, ports } = await read(`service/${service.name}`);
  const address = `${clusterIP}:${ports[0].port}`;
  node.run(["socat", `UNIX-LISTEN:${socketPath},fork,backlog=128`, `TCP4:${address}`]).catch(() => {});
  await expect.poll(() => node.run(["test", "-S", socketPath])).toBe("");
  await expect.poll(() => node.run(["busybox", "wget", "-Y", "off", "-qO-", `http://${address}/healthz`])).toBe("{}");
}

// Skipped without Chromium, and on a named cluster, whose API server does not trust the tests' provider.
describe.skipIf(chromiumPath === undefined || namedContext !== undefined)(
  "docs/guide/let-developers-sign-in.md",
  () => {
    const open = useBrowser();

    test("takes an empty cluster to a developer's first order", async () => {
      using ingress = await startIngress();
      const publicUrl = `https://localhost:${ingress.port}`; // an Ingress needs a name
      using provider = await startProvider(publicUrl, { developer: ["shop-developers"] }, network.node);
      const image = await ensureSlipwayImage();
      await using cluster = await startRealCluster({ pods: true, oidc: provider.oidc });
      await cluster.node.loadImages(image);
      const folder = await makeProject();
      const path = [folder, dirname(cluster.kubectl), process.env.PATH].join(delimiter);
      async function follow(blocks: readonly Block[]): Promise<void> {
        for (const { text, printed } of blocks) {
          const own = text
            .replace(`registry.example.com/slipway:${slipwayVersion}`, images.slipway)
            .replace("https://login.example.com", provider.issuer)
            .replace("https://platform.example.com", publicUrl)
            .replace("the-secret-of-the-client", JSON.stringify(loginEnv.SLIPWAY_OIDC_CLIENT_SECRET));
          const { isRefused, output } = await runBlock(
            `export KUBECONFIG='${cluster.kubeconfig}'\n${own}`,
            folder,
            path,
          );
          expect(isRefused, text + output).toBe(false);
          if (printed !== undefined) expect(output).toBe(printed);
        }
      }
      const blocks = blocksOf(readGuide("let-developers-sign-in.md"), "bash");
      await follow(blocks.slice(0, -1));
      const socketPath = join(folder, "ingress.sock");
      await relayIngress(cluster, socketPath);
      ingress.backends.push({ socketPath });

      const developer = await open(publicUrl, provider.url);
      await developer.signIn("developer");
      await developer.link("Order WebApp").click();
      await developer.field("Name").fill("hello");
      await developer.field("Image").fill(images.web);
      await developer.submit("Create");
      await developer.seeState("Ready");
      await follow(blocks.slice(-1));
      const call = ["exec", "-n", "shop", "deployment/hello", "--", "wget", "-qO-", "http://hello.shop.svc"];
      await expect.poll(() => cluster.run(call)).toBe("v1\n");
    });
  },
);
