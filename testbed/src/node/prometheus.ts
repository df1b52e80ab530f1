import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { flags } from "../command-lines.ts";
import { ensureCondaPackages } from "../downloads.ts";
import { traefikMetricsAddress } from "./ingress.ts";
import { network } from "./network.ts";

/** Where pods reach the node's Prometheus. */
export const prometheusAddress: string = `${network.node}:9090`;

/** Writes a configuration in which Traefik is the only target, and resolves to the arguments of Prometheus. */
export async function configurePrometheus(folder: string): Promise<string[]> {
  const file = join(folder, "prometheus.json");
  const job = { job_name: "traefik", scrape_interval: "15s", static_configs: [{ targets: [traefikMetricsAddress] }] };
  await writeFile(file, JSON.stringify({ scrape_configs: [job] }));
  return flags({
    "config.file": file,
    "storage.tsdb.path": join(folder, "prometheus"),
    "web.listen-address": prometheusAddress,
  });
}

/** Resolves to the path of Prometheus. */
export async function ensurePrometheus(signal?: AbortSignal): Promise<string> {
  return join(await ensureCondaPackages(["prometheus==2.34.0"], signal), "prometheus");
}
