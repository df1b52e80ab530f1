import { defineKind } from "slipway/kinds";

const flag = { type: "boolean" };

/** The kind that an App nests. */
export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Vault",
  spec: { type: "object", properties: { store: flag, disposable: flag, gigabytes: { type: "integer" } } },
  creates: ["statefulsets.apps"],
  rules: [{ apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["patch"] }],
  render() {},
});
