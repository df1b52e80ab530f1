import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@slipway/deploy/node";
import type { KubeClient } from "@slipway/objects";
import { afterAll, beforeAll } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { historySuite } from "../cli/history-suite.ts";

let folder: string;
let cluster: RealCluster;
let client: KubeClient & AsyncDisposable;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-history-"));
  cluster = await startRealCluster();
  client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

historySuite(() => ({ client, kubeconfig: cluster.kubeconfig, folder }));
