import { Budget } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import type { Access } from "./authorization.ts";
import { describeMissing, missingRules, readRules, ruleAllows } from "./policy-rule.ts";

const rule = (given: object) => {
  const [read] = readRules({ rules: [{ verbs: ["get"], ...given }] });
  if (read === undefined) throw new Error("no rule was read");
  return read;
};
const pods = { apiGroups: [""], resources: ["pods"] };

/** `get pods/log a`, `get apps deployments`, `get /metrics`. */
function access(text: string): Access {
  const [verb = "", what = "", name = "", group = ""] = text.split(" ");
  if (what.startsWith("/")) return { isResource: false, verb, path: what };
  const [resource = "", subresource = ""] = what.split("/");
  return { isResource: true, verb, apiGroup: group, apiVersion: "v1", resource, subresource, namespace: "a", name };
}

describe("a rule allows", () => {
  test.for([
    [pods, "get pods a", true],
    [pods, "list pods", false],
    [pods, "get pods/log a", false],
    [{ ...pods, verbs: ["*"] }, "escalate pods", true],
    [{ ...pods, apiGroups: ["*"] }, "get pods a apps", true],
    [pods, "get pods a apps", false],
    [{ ...pods, resources: ["*"] }, "get pods/log a", true],
    [{ ...pods, resources: ["*/log"] }, "get pods/log a", true],
    [{ ...pods, resources: ["*/log"] }, "get pods a", false],
    [{ ...pods, resources: ["*/og"] }, "get pods/log a", false],
    [{ ...pods, resources: ["pods/*"] }, "get pods/log a", false],
    [{ ...pods, resourceNames: ["a"] }, "get pods a", true],
    [{ ...pods, resourceNames: ["a"] }, "get pods b", false],
    [{ ...pods, resourceNames: ["a"] }, "get pods", false],
    [{ ...pods, resources: ["*"] }, "get /metrics", false],
    [{ nonResourceURLs: ["/metrics"] }, "get /metrics", true],
    [{ nonResourceURLs: ["/metrics"] }, "get /metrics/x", false],
    [{ nonResourceURLs: ["/debug/*"] }, "get /debug/x/y", true],
    [{ nonResourceURLs: ["/debug/*"] }, "get /debug", false],
    [{ nonResourceURLs: ["*"] }, "get /metrics", true],
    [{ nonResourceURLs: ["*"] }, "get pods", false],
    [{ nonResourceURLs: ["/*/x"] }, "get /a/x", false],
  ] as const)("%j: %s: %s", ([given, asked, allowed]) => {
    expect(ruleAllows(rule(given), access(asked))).toBe(allowed);
  });

  test("a long row of stars takes no time", () => {
    const long = rule({ nonResourceURLs: [`${"*".repeat(200_000)}a*`] });
    expect(ruleAllows(long, access("get /x"))).toBe(false);
  });
});

describe("who has the rules on the left lacks of those on the right", () => {
  test.for([
    { own: [pods], wanted: [pods], lacks: "" },
    {
      own: [pods],
      wanted: [{ ...pods, verbs: ["get", "delete", "list"] }],
      lacks: '{APIGroups:[""], Resources:["pods"], Verbs:["delete" "list"]}',
    },
    {
      own: [{ ...pods, resourceNames: ["a"] }],
      wanted: [pods],
      lacks: '{APIGroups:[""], Resources:["pods"], Verbs:["get"]}',
    },
    { own: [pods], wanted: [{ ...pods, resourceNames: ["a"] }], lacks: "" },
    {
      own: [{ ...pods, resources: ["*/log"] }],
      wanted: [{ ...pods, resources: ["pods/log", "pods/exec"] }],
      lacks: '{APIGroups:[""], Resources:["pods/exec"], Verbs:["get"]}',
    },
    {
      own: [{ nonResourceURLs: ["/a/*"] }],
      wanted: [{ nonResourceURLs: ["/a/b/*", "/c"] }],
      lacks: '{NonResourceURLs:["/c"], Verbs:["get"]}',
    },
    {
      own: [{ ...pods, apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
      wanted: [{ nonResourceURLs: ["*"] }],
      lacks: '{NonResourceURLs:["*"], Verbs:["get"]}',
    },
  ])("$own, $wanted", ({ own, wanted, lacks }) => {
    expect(describeMissing(missingRules(own.map(rule), wanted.map(rule)))).toBe(lacks);
  });
});

test("a short rule that stands for a hundred million permissions is not expanded", () => {
  const words = Array.from({ length: 100 }, (_, index) => `w${index}`);
  const huge = { verbs: words, apiGroups: words, resources: words, resourceNames: words, nonResourceURLs: [] };
  expect(missingRules([], [huge])).toHaveLength(1_000);
  expect(() => missingRules([huge], [huge], new Budget({ steps: 10_000 }))).toThrow("more than the 10000 steps");
});
