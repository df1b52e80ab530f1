import { setTimeout } from "node:timers/promises";
import { prometheusAddress } from "../../../testbed/src/index.ts";
import type { LedgerSite } from "../ledger-site.ts";

/** A Service that leads one trial to the node's Prometheus, so that it can have an outage while the other trials have none. */
export class PrometheusRoute {
  readonly url: string;
  readonly #name: string;
  readonly #apply: (...objects: object[]) => Promise<unknown>;

  constructor(id: string, apply: (...objects: object[]) => Promise<unknown>) {
    this.#name = `prometheus-${id}`;
    this.#apply = apply;
    this.url = `http://${this.#name}.default`;
  }

  open(): Promise<unknown> {
    return this.#leadTo(true);
  }

  /**
   * Waits until the Site's database has restarted and its `traffic` runs for the first time after that, which is when a failure would
   * count against the release. Resolves to whether the outage has taken place before `ended` was aborted.
   */
  async interrupt(site: LedgerSite, seconds: number, ended: AbortSignal): Promise<boolean> {
    for (const object of [`pod/${site.name}-db-0`, `job/${site.name}-5xx`]) {
      const readUid = () => site.field(object, ".metadata.uid").catch(() => undefined);
      const former = await readUid();
      do {
        if (ended.aborted) return false;
        await setTimeout(4_000);
      } while ([former, undefined].includes(await readUid()));
    }
    await this.#leadTo(false);
    await setTimeout(seconds * 1000);
    await this.open();
    return true;
  }

  #leadTo(isUp: boolean): Promise<unknown> {
    const [address, port] = prometheusAddress.split(":");
    const metadata = { namespace: "default", name: this.#name };
    return this.#apply(
      { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ name: "http", port: 80 }] } },
      {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: { ...metadata, labels: { "kubernetes.io/service-name": this.#name } },
        addressType: "IPv4",
        ports: [{ name: "http", port: Number(port) }],
        endpoints: [{ addresses: [address], conditions: { ready: isUp } }],
      },
    );
  }
}
