import { ApiStatusError } from "@slipway/objects";
import { expect, test } from "vitest";
import { exceededQuotaOf, isRetriedSilently, type TransientFault, transientFaultOf } from "./faults.ts";

const answer = (code: number, message = "") => new ApiStatusError({ status: "Failure", code, message } as never);
const denial = 'admission webhook "policy.example" denied the request: no';
const full = answer(
  403,
  "exceeded quota: a, requested: services=1, used: pods=2,services=1k, limited: pods=5,services=1k",
);

test.for<[string, unknown, TransientFault | undefined]>([
  ["an unavailable server", answer(503), "outage"],
  ["an absent webhook", answer(500, 'failed calling webhook "policy.example": connection refused'), "outage"],
  ["a timeout", answer(408), "outage"],
  ["a token that is not known yet", answer(401), "outage"],
  ["admission that is still starting", answer(403, "not yet ready to handle request"), "outage"],
  ["a quota that is not counted yet", answer(403, "status unknown for quota: a"), "outage"],
  ["an owner's kind that admission does not know yet", answer(403, "cannot find RESTMapping for a/v1"), "outage"],
  ["a missing right", answer(403, 'User "a" cannot create resource "pods"'), "authorization"],
  ["a full quota", full, "quota"],
  ["a webhook's denial, whatever its code", answer(500, denial), undefined],
  ["a denial that sounds like a missing right", answer(403, `${denial}, User "a" cannot do that`), undefined],
  ["Pod Security", answer(403, 'violates PodSecurity "restricted:latest"'), undefined],
  ["an invalid object", answer(422), undefined],
  ["a bug", new TypeError("x is not a function"), undefined],
])("the fault of %s", ([, error, fault]) => {
  expect(transientFaultOf(error)).toBe(fault);
});

test.for([
  [409, "", true],
  [429, "", true],
  [409, denial, false],
  [503, "", false],
] as const)("whether %i %s is retried without a report", ([code, message, isSilent]) => {
  expect(isRetriedSilently(answer(code, message))).toBe(isSilent);
});

test("the amounts of a full quota are read from its message", () => {
  const { used, limits } = exceededQuotaOf(full);
  expect([used, limits].map((each) => Object.fromEntries(each))).toEqual([
    { pods: 2, services: 1000 },
    { pods: 5, services: 1000 },
  ]);
});
