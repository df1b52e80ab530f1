import { expect, test } from "vitest";
import { findViolations } from "./pod-security-checks.ts";

test.for([
  [36, 1],
  [37, 0],
  ["latest", 0],
] as const)("at version %s, a sysctl that 1.37 allows has %i violations", ([version, count]) => {
  const spec = { securityContext: { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "1" }] }, containers: [] };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: {}, spec };
  expect(findViolations(pod, { level: "baseline", version })).toHaveLength(count);
});
