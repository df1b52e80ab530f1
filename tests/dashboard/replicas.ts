import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type ServingRun, startServing } from "../support/dev-run.ts";
import { ca, type Ingress, type LoginProvider, loginEnv } from "./company.ts";

/** Puts two dashboards behind the ingress until the test ends. They use the folder's `kubeconfig`. Returns their log. */
export async function startReplicas(
  folder: string,
  ingress: Ingress,
  provider: LoginProvider,
  flags: string[] = [],
  env = {},
) {
  await writeFile(join(folder, "ca.pem"), ca);
  const login = [`--oidc-issuer-url=${provider.issuer}`, "--oidc-client-id=slipway", "--oidc-ca-file=ca.pem"];
  const args = [
    "dashboard",
    "--port=0",
    `--kubeconfig=${join(folder, "kubeconfig")}`,
    `--public-url=${ingress.url}`,
    ...login,
    ...flags,
  ];
  const runs: ServingRun[] = [];
  for (const index of [0, 1]) {
    const run = await startServing(folder, args, "Dashboard:", { ...loginEnv, ...env });
    onTestFinished(async () => run[Symbol.asyncDispose]());
    ingress.backends[index] = { port: /Dashboard: \S+:(\d+)/.exec(run.stdout())?.[1] };
    runs.push(run);
  }
  return () => runs.map((run) => run.stderr()).join("");
}
