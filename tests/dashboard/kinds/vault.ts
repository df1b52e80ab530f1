import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** Has the fields and the credential that a page easily gets wrong. */
export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Vault",
  spec: z.object({
    sealed: z.boolean(),
    backup: z.object({ bucket: z.string(), keep: z.int().default(3) }).optional(),
    values: z.array(z.any()).optional(),
  }),
  creates: ["secrets"],
  credentials: ["keys"],
  render(chart, { name }) {
    const data = { keystore: "/u3+7QAAAAI=" };
    new ApiObject(chart, "keys", { apiVersion: "v1", kind: "Secret", metadata: { name }, data });
    return {};
  },
});
