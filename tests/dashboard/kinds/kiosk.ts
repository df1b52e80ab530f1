import { ApiObject } from "slipway/core";
import { defineKind, verify } from "slipway/kinds";
import * as z from "zod";

/** With `isBroken`, its verification fails, and the instance returns. */
export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Kiosk",
  spec: z.object({
    tills: z.int().min(1).max(8).default(1),
    discount: z.number().gt(0).lt(1).optional(),
    sign: z.string().max(5).optional(),
    owners: z.array(z.string()).max(1).optional(),
  }),
  config: z.object({ isBroken: z.boolean().default(false) }),
  creates: ["configmaps", "jobs.batch"],
  rollout: { returnOnFailure: true, stages: [{ namespaceSelector: "tier=staff" }, { approval: true }] },
  render(chart, { name, config: { isBroken } }) {
    const data = { isBroken: String(isBroken) };
    new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data });
    const template = {
      metadata: { annotations: isBroken ? { "slipway/failure": "CrashLoopBackOff" } : {} },
      spec: { restartPolicy: "Never", containers: [{ name: "request", image: "request:1" }] },
    };
    verify(
      new ApiObject(chart, "request", { apiVersion: "batch/v1", kind: "Job", spec: { backoffLimit: 0, template } }),
    );
  },
});
