import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** A kind whose config makes it use a resource that no cluster of the tests serves. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "App",
  spec: z.object({}),
  config: z.object({ use: z.enum(["child", "lookup"]).optional() }),
  creates: ["configmaps", "widgets.absent.example"],
  reads: ["widgets.absent.example"],
  render(chart, { name, config, lookup }) {
    const metadata = { name };
    new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata });
    if (config.use === "lookup") lookup("widgets.absent.example", name);
    if (config.use === "child")
      new ApiObject(chart, "widget", { apiVersion: "absent.example/v1", kind: "Widget", metadata });
  },
});
