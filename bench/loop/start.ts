import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@slipway/deploy/node";
import { conditionOf } from "@slipway/objects";

const site = {
  apiVersion: "platform.example/v1",
  kind: "Site",
  metadata: { generateName: "shop-", namespace: "default" },
  spec: { image: "shop:1", migrate: ["true"] },
};
const crd = {
  ...{ group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" },
  ...{ namespace: "", name: "sites.platform.example" },
};

/** The first start in a checkout may have to build it. */
const patienceMs = 600_000;

/** The milliseconds from `npm start` until it has accepted a Site. */
export async function timeStart(checkout: string, data: string, env: Record<string, string>): Promise<number> {
  const started = performance.now();
  const npm = spawn("npm", ["start", "--", "--port", "0", "--data", data], {
    cwd: checkout,
    env: { ...process.env, ...env, npm_config_update_notifier: "false" },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const ended = once(npm, "close");
  let output = "";
  for (const stream of [npm.stdout, npm.stderr]) {
    stream.on("data", (chunk) => {
      output += chunk;
    });
  }
  const until = async (isReached: () => boolean | Promise<boolean>): Promise<void> => {
    while (!(await isReached())) {
      if (npm.exitCode !== null || performance.now() > started + patienceMs)
        throw new Error(`npm start has failed:\n${output}`);
      await sleep(25);
    }
  };
  try {
    await until(() => output.includes("KUBECONFIG="));
    await using client = await connect({ kubeconfig: join(data, "kubeconfig"), env: {} });
    // Each refused order would make the client repeat its discovery, at the server's cost.
    await until(async () => conditionOf(await client.get(crd), "Established")?.status === "True");
    await client.create(site);
    const time = performance.now() - started;
    await until(() => output.includes("Written in TypeScript"));
    return time;
  } finally {
    npm.kill();
    await ended;
  }
}
