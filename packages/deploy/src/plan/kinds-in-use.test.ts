import { expect, test } from "vitest";
import { protectKindsInUse } from "./kinds-in-use.ts";

test.for([
  ["established", { status: { conditions: [{ type: "Established", status: "True" }] } }, "blocked"],
  ["not established", {}, "delete"],
  ["absent", undefined, "delete"],
] as const)("the removal of a kind that discovery lacks, and whose CRD is %s", async ([, crd, action]) => {
  const ref = { group: "kinds.slipway", kind: "KindDefinition", namespace: "", name: "things.acme.example" };
  const access = { client: { get: async () => crd } as never, kinds: [] };
  expect(await protectKindsInUse([{ action: "delete", ref } as never], [], access)).toMatchObject([{ action }]);
});
