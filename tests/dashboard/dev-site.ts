import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { HttpsClient } from "../support/control-plane-process.ts";
import { type Served, serve } from "./commands.ts";
import { Site } from "./site.ts";

interface Dev {
  site: Site;
  /** As `slipway dev` has printed it. */
  link: string;
  /** Stops the server, runs `meanwhile`, and starts it again on the same data and the same dashboard port. */
  restart(meanwhile: () => Promise<void>): Promise<void>;
}

/** One `slipway dev` for a file. */
export function useDev(...args: string[]): Dev {
  let folder: string;
  let served: Served | undefined;
  const dev = {
    async restart(meanwhile) {
      await stop();
      await meanwhile().finally(() => start("--dashboard-port", new URL(dev.link).port));
    },
  } as Dev;
  async function start(...more: string[]): Promise<void> {
    served = await serve(folder, "dev", "--port", "0", ...args, ...more);
    const kubeconfig = join(folder, ".slipway/kubeconfig");
    dev.site = new Site(folder, kubeconfig, await HttpsClient.fromKubeconfig(kubeconfig));
    dev.link = served.link;
  }
  async function stop(): Promise<void> {
    dev.site?.client.close();
    await served?.[Symbol.asyncDispose]();
  }
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "slipway-dashboard-"));
    await start();
  });
  afterAll(async () => {
    await stop();
    await rm(folder, { recursive: true, force: true });
  });
  return dev;
}
