import { expect, test } from "vitest";
import { withKindGroups } from "./kind-groups.ts";

const meant = ["Site", "Cache"].map((kind) => ({ kind, group: "a.example" }));
const served = [...meant, { kind: "Site", group: "b.example" }];

test.for([
  ["slipway kinds undo Site --release", "slipway kinds undo Site.a.example --release"],
  ["Site is down. Run slipway kinds resume Site.", "Site is down. Run slipway kinds resume Site.a.example."],
  ["slipway explain site/shop -n staff", "slipway explain site.a.example/shop -n staff"],
  ["slipway kinds undo Site.b.example", "slipway kinds undo Site.b.example"],
  ["slipway kinds undo Cache", "slipway kinds undo Cache"],
] as const)("%s is offered as %s", ([text, expected]) => {
  expect(withKindGroups(text, meant, served)).toBe(expected);
});

test("no group is guessed if the text is about both namesakes", () => {
  expect(withKindGroups("slipway kinds undo Site", served, served)).toBe("slipway kinds undo Site");
});
