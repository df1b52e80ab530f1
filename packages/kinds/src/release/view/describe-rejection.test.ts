import { expect, test } from "vitest";
import { describeRejectedRevision } from "./describe-rejection.ts";

const release = (name: string) => `kubectl annotate service ${name} -n a slipway/prune=true`;
const dropping = (name: string) => ({
  instance: `a/${name}`,
  message: `it would delete Service/${name}. To keep it, add: keepClaim(name); Or else run ${release(name)}.`,
});

test("advice is given once for the instances that fail alike, with the exact command for each", () => {
  expect(describeRejectedRevision([dropping("shop"), dropping("blog")], 3)).toBe(
    "it fails for 2 of 3 instances. a/shop, a/blog: it would delete Service/<name>. " +
      `To keep it, add: keepClaim(name); Or else run ${release("shop")}, and ${release("blog")}.`,
  );
});

test("different failures are sentences of their own", () => {
  const failures = Object.entries({ x: "one.", y: "two", z: "three" }).map(([instance, message]) => ({
    instance,
    message,
  }));
  expect(describeRejectedRevision(failures, 3)).toBe("it fails for 3 of 3 instances. x: one. y: two. z: three");
});

test("a long list names five instances, and has only their commands", () => {
  const message = describeRejectedRevision(
    Array.from({ length: 100 }, (_, index) => dropping(`s${index}`)),
    100,
  );
  expect(message).toContain("a/s4 and 95 more: ");
  expect(message.match(/kubectl/g)).toHaveLength(5);
});
