import { ApiObject } from "slipway/core";
import { defineKind, unique } from "slipway/kinds";
import * as z from "zod";

/** A ConfigMap stands for a route. With `config.inner`, an instance of that group makes it. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "App",
  spec: z.object({ hosts: z.array(z.string()), annotations: z.record(z.string(), z.string()).optional() }),
  config: z.object({ marks: z.boolean().default(true), suffix: z.string().default(""), inner: z.string().optional() }),
  creates: ["configmaps"],
  rollout: { pruneLimit: 1 },
  render(chart, { name, spec, config }) {
    if (config.inner !== undefined) {
      new ApiObject(chart, "inner", { apiVersion: `${config.inner}/v1`, kind: "App", metadata: { name }, spec });
      return;
    }
    const metadata = { name: name + config.suffix, annotations: spec.annotations ?? {} };
    const data = { hosts: spec.hosts.join() };
    const route = new ApiObject(chart, "route", { apiVersion: "v1", kind: "ConfigMap", metadata, data });
    if (config.marks) for (const host of spec.hosts) unique(route, "host", host);
  },
});
