import { defineStandIn } from "slipway/testing";
import { ExternalSecret } from "./imports/external-secrets-io-v1.ts";

/** Plays External Secrets, with a store that has the value "simulated" under every key. */
export default defineStandIn(ExternalSecret, ({ metadata: { name }, spec }) => {
  const stringData = Object.fromEntries((spec?.data ?? []).map(({ secretKey }) => [secretKey, "simulated"]));
  return {
    status: { conditions: [{ type: "Ready", status: "True", reason: "SecretSynced" }] },
    objects: [{ apiVersion: "v1", kind: "Secret", metadata: { name }, stringData }],
  };
});
