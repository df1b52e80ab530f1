import { createTarget, mountsOf } from "@slipway/deploy/engine";
import { ApiStatusError, failure } from "@slipway/objects";
import { expect, test } from "vitest";
import { fakePass, mounting, object, ownedBy } from "../../../../../tests/support/fake-pass.ts";
import { type ChildProblem, findingOfRefusal, transientFaultAmong } from "./refusals.ts";

const web = object("Deployment/web");
const target = createTarget(web);
const refused = (reason: "Forbidden" | "Invalid" | "ServiceUnavailable", message: string): ChildProblem => ({
  is: "refused",
  target,
  error: new ApiStatusError(failure(reason, message)),
});
const [invalid, outage] = [refused("Invalid", "replicas must be positive"), refused("ServiceUnavailable", "down")];
const quota = refused("Forbidden", "exceeded quota: a");
const foreign: ChildProblem = { is: "foreign", target, live: web };
const immutable = (obstacle: object, live = web, path = "spec.selector.app") => {
  const differences = [{ path, change: "changed", before: "old", after: "new" }];
  const change = { target: createTarget(live), live, fields: [`${path}: field is immutable`], differences };
  return { is: "irreplaceable", target: change.target, change, wanted: [live], ...obstacle } as never;
};

test.for<[string, ChildProblem[], string, RegExp]>([
  ["the server refuses a child", [invalid], "ApplyFailed", /^Deployment\/n\/web: .*replicas must be positive/],
  ["it refuses two alike", [invalid, invalid], "ApplyFailed", /^[^;]*positive\. \S+ has the same fault$/],
  ["it refuses two", [invalid, quota], "ApplyFailed", /must be positive.*; .*exceeded quota/],
  [
    "a role grants more than the kind has",
    [refused("Forbidden", "permissions not currently held: a")],
    "ApplyFailed",
    /lacks: a.*add them to its rules, or else .*escalate/,
  ],
  [
    "a value is taken",
    [{ is: "value taken", target, values: ["host=a"], isHandover: false }],
    "ApplyFailed",
    /the host "a" is already taken/,
  ],
  ["a name is taken", [foreign], "NotOwned", /already exists.*slipway\/adopt-into=Shop\.acme\.example\/shop/],
  [
    "a name is taken beside another problem",
    [invalid, foreign],
    "NotOwned",
    /^Deployment\/n\/web already exists\. To take/,
  ],
  [
    "the name's object has a controller",
    [{ ...foreign, live: ownedBy(object("Store/a"), web) }],
    "NotOwned",
    /\. Choose another name\.$/,
  ],
  [
    "a workload lacks the mark",
    [immutable({ obstacle: "no mark" })],
    "ApplyFailed",
    /old.*new.*interrupts service.*slipway\/replace-on-change/,
  ],
  [
    "a Job lacks the mark",
    [immutable({ obstacle: "no mark" }, object("Job/a"))],
    "ApplyFailed",
    /To run it again.*slipway\/replace-on-change/,
  ],
  ["no mark would help", [immutable({ obstacle: "its kind" })], "ApplyFailed", /Keep the present value/],
  [
    "a replacement would delete data",
    [immutable({ obstacle: "data", data: "it owns the claim a" })],
    "ApplyFailed",
    /it owns the claim a/,
  ],
  [
    "an adoption would replace a child",
    [immutable({ obstacle: "adoption" })],
    "ApplyFailed",
    /until it has been taken over/,
  ],
])("the finding if %s", ([, problems, reason, message]) => {
  expect(findingOfRefusal({ problems }, fakePass())).toMatchObject({ reason, message: expect.stringMatching(message) });
});

test("the values of an immutable variable are not shown, because they may be secret", () => {
  const problems = [immutable({ obstacle: "its kind" }, web, "spec.template.spec.containers[0].env[0].value")];
  expect(findingOfRefusal({ problems }, fakePass())?.message).toMatch(/^(?!.*\b(?:old|new)\b).*env\[0\]\.value/);
});

test.for([
  ["revision", /unmount the claim data, which Deployment\/web has at \/data.*keepClaim\(.*annotate\(/],
  ["parent", /unmount the claim data.*go on mounting it.*run kubectl annotate/],
] as const)("an unmount by the %s is not allowed, and says what can be done there", ([by, message]) => {
  const [before, after] = [mounting("Deployment/web", "data"), mounting("Deployment/web", "other")];
  const refusal = {
    is: "costs",
    refused: mountsOf(before).map((mount) => ({ reason: "ClaimUnmounted", ref: mount.claim, mount }) as const),
    gained: mountsOf(after),
    wanted: [after, object("PersistentVolumeClaim/other")],
  } as const;
  const finding = findingOfRefusal({ refusal, problems: [] }, fakePass({ by: [by] }));
  expect(finding).toEqual({ reason: "NotAllowed", message: expect.stringMatching(message) });
});

test("the data of a workload that is no longer rendered is kept by rendering it again, as from a dropped subchart", () => {
  const mounts = mountsOf(mounting("Deployment/db", "data"));
  const refused = mounts.map((mount) => ({ reason: "ClaimUnmounted", ref: mount.claim, mount }) as const);
  const refusal = { is: "costs", refused, gained: [], wanted: [object("Deployment/web")] } as const;
  expect(findingOfRefusal({ refusal, problems: [] }, fakePass())?.message).toMatch(
    /To keep it, go on rendering that Deployment.*subchart.*Only if its data is to be left behind/,
  );
});

test("several secrets that reach no child are named together, with one piece of advice", () => {
  const ref = { group: "", version: "v1", kind: "Secret", namespace: "n", name: "db" };
  const refused = ["user", "root"].map((key) => ({ reason: "SecretIgnored", ref, key }) as const);
  const refusal = { is: "costs", refused, gained: [], wanted: [] } as const;
  const { message = "" } = findingOfRefusal({ refusal, problems: [] }, fakePass()) ?? {};
  expect(message).toContain('secret("user") and secret("root"), but their values, which Secret/db has, would');
  expect(message.match(/To keep/g)).toHaveLength(1);
});

test.for<[ChildProblem[], string | undefined]>([
  [[outage], "outage"],
  [[outage, quota], "quota"],
  [[outage, invalid], undefined],
  [[outage, foreign], undefined],
])("problems may pass by themselves only if each of them may: case %#", ([problems, fault]) => {
  expect(transientFaultAmong(problems)).toBe(fault);
});
