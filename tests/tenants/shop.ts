/** A kind with the fields that a JSON Schema and a page easily get wrong. */
import { ApiObject } from "slipway/core";
import { action, defineKind, kubernetesType, need } from "slipway/kinds";
import * as z from "zod";

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Shop",
  formerVersions: ["v1alpha1"],
  renamed: { replicaCount: "replicas", hostname: "host" },
  catalog: { description: "# A <b>shop</b>, whose CustomResourceDefinition names a Secret." },
  name: z.string().max(20),
  config: z.object({ token: z.string().default("platform-only") }),
  spec: z.object({
    host: z.string().regex(/^[a-z0-9]+\.(apps|shops)\.example$/),
    replicas: z.int().min(1).max(20).default(2).describe("How many | *pods*\nserve [it](x)."),
    share: z.number().gt(0).lt(1).optional(),
    port: z.union([z.int(), z.string()]).optional(),
    tier: z.enum(["free", "paid"]).default("free"),
    notes: z.array(z.string().nullable()).optional(),
    greeting: z
      .string()
      .regex(/^[\u0400-\u04ff]+$/)
      .optional(),
    address: z.string().meta({ format: "ipv6" }).optional(),
    opens: z.iso.datetime().optional(),
    timeout: z.string().meta({ format: "duration" }).optional(),
    properties: z.object({ required: z.string().regex(/^[\w\-_]+$/) }).optional(),
    values: z.looseObject({ debug: z.boolean().optional() }).optional(),
    limits: z.record(z.string(), z.object({ cpu: z.int() })).optional(),
    sidecar: kubernetesType("core.v1.Container").optional(),
  }),
  status: z.object({ url: z.string().optional().describe("Where it is served.") }),
  creates: ["jobs.batch"],
  reads: ["configmaps"],
  render(chart, { name, config, lookup }) {
    need(lookup("configmaps", "settings"), "the settings");
    const pod = { restartPolicy: "Never", containers: [{ name: "dump", image: "code-only", args: [config.token] }] };
    const rules = [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }];
    const spec = { template: { spec: pod }, podFailurePolicy: { rules } };
    action(new ApiObject(chart, "dump", { apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec }), "backup");
    return {};
  },
});
