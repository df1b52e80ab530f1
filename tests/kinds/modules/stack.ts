import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

/** Its config names the kind that it nests, so that one module gives several levels. */
export default defineKind({
  apiVersion: "nested.example/v1",
  kind: "Stack",
  spec: { type: "object", properties: { fails: { type: "boolean" }, drops: { type: "boolean" } } },
  config: { type: "object", properties: { nests: { type: "string", default: "Database" } } },
  creates: ["configmaps", "databases.nested.example"],
  render(chart, { name, spec, config }) {
    if (spec.drops) return;
    const inner = new ApiObject(chart, "inner", {
      apiVersion: "nested.example/v1",
      kind: config.nests,
      metadata: { name },
      spec,
    });
    const metadata = { name: `${name}-${config.nests.toLowerCase()}` };
    new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata }).addDependency(inner);
  },
});
