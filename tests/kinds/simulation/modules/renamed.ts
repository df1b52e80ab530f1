import { defineKind } from "slipway/kinds";
import { count, creates, fields, reads } from "./first.ts";

export default defineKind({
  apiVersion: "acme.example/v2",
  formerVersions: ["v1"],
  renamed: { replicas: "size" },
  kind: "App",
  spec: { type: "object", properties: { ...fields, size: count } },
  creates,
  reads,
  render() {},
});
