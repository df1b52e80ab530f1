import { ApiStatusError } from "@slipway/objects";
import { expect, test } from "vitest";
import { findQuotaRoom } from "./quota-room.ts";

const ref = { group: "", version: "v1", kind: "Service", namespace: "shop", name: "a" };
const kinds = [{ ...ref, resource: "services" }] as never;

test.for([
  ["one for one", "services=2", "services=2", 1, 1, 1],
  ["two for one", "services=2", "services=2", 2, 1, 0],
  ["two counters", "count/services=2,services=2", "count/services=2,services=2", 2, 2, 2],
  ["a quota that is exceeded already", "services=3", "services=2", 1, 1, 0],
  ["a quota that counts something else", "services.nodeports=2", "services.nodeports=2", 1, 1, 0],
] as const)("room for a swap: %s", ([, used, limited, missing, dropped, room]) => {
  const message = `services "a" is forbidden: exceeded quota: q, requested: services=1, used: ${used}, limited: ${limited}`;
  const error = new ApiStatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    code: 403,
    reason: "Forbidden",
    message,
  });
  const problem = { is: "refused", target: { ref } as never, error } as const;
  expect(findQuotaRoom(problem, Array(missing).fill(ref), Array(dropped).fill({ ref }), kinds)).toHaveLength(room);
});
