import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { runProgram } from "../../testbed/src/index.ts";

export interface ChartRepository extends AsyncDisposable {
  /** The HelmRepository `default/charts`, which points Flux at it. */
  readonly source: object;
}

/** Serves versions 0.1.0 and 0.2.0 of the chart `hello` on loopback, and the charts in the folders `others`. */
export async function startChartRepository(helm: string, ...others: readonly string[]): Promise<ChartRepository> {
  const folder = await mkdtemp(join(tmpdir(), "slipway-charts-"));
  const env = { HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder };
  const chart = resolve(import.meta.dirname, "../../testbed/charts/hello");
  for (const version of ["0.1.0", "0.2.0"]) {
    await runProgram(helm, ["package", chart, "--version", version, "--destination", folder], { env });
  }
  for (const other of others) await runProgram(helm, ["package", other, "--destination", folder], { env });
  await runProgram(helm, ["repo", "index", folder], { env });
  const server = createServer((request, response) => {
    readFile(join(folder, basename(request.url ?? ""))).then(
      (file) => response.end(file),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    source: {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "HelmRepository",
      metadata: { name: "charts", namespace: "default" },
      spec: { interval: "1m", url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` },
    },
    async [Symbol.asyncDispose]() {
      server.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
