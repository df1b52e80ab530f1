import { ApiObject } from "slipway/core";
import { defineKind, readyWhen } from "slipway/kinds";
import * as z from "zod";

const ways = z.array(z.enum(["ingress", "route", "other"]));

/** An Ingress or routes, as the spec or else the config says, and a CronJob that never runs by itself. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "Routed",
  spec: z.object({ ways: ways.optional() }),
  config: z.object({
    ways: ways.default(["ingress"]),
    isTrusted: z.boolean().default(false),
    image: z.string().default("dump:1"),
  }),
  creates: ["cronjobs.batch", "httproutes.gateway.networking.k8s.io", "ingresses.networking.k8s.io"],
  render(chart, { name, spec, config }) {
    const add = (id: string, apiVersion: string, kind: string, spec: object) =>
      new ApiObject(chart, id, { apiVersion, kind, metadata: { name: `${name}-${id}` }, spec });
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "dump", image: config.image }] } };
    add("dump", "batch/v1", "CronJob", { schedule: "0 3 * * *", suspend: true, jobTemplate: { spec: { template } } });
    for (const way of spec.ways ?? config.ways) {
      const child =
        way === "ingress"
          ? add(way, "networking.k8s.io/v1", "Ingress", { defaultBackend: { service: { name, port: { number: 80 } } } })
          : add(way, "gateway.networking.k8s.io/v1", "HTTPRoute", { parentRefs: [{ name: "public" }] });
      if (config.isTrusted) readyWhen(child, () => true);
    }
  },
});
