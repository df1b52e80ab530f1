import { expect, test } from "vitest";
import { cgroupsOf, parseHierarchies } from "./cgroups.ts";

const lines = ["8:name=systemd:/", "7:memory:/jobs/1", "6:cpu,cpuacct:/", "5:blkio,cpuset,devices,freezer,pids:/"];

test("a node's cgroups are children of the caller's, one in each hierarchy that the kubelet needs", () => {
  expect(cgroupsOf(parseHierarchies(`${lines.join("\n")}\n0::/\n`), 7)).toEqual([
    "/sys/fs/cgroup/memory/jobs/1/slipway-testbed-7",
    "/sys/fs/cgroup/cpu,cpuacct/slipway-testbed-7",
    "/sys/fs/cgroup/blkio,cpuset,devices,freezer,pids/slipway-testbed-7",
  ]);
});

test.for(["0::/user.slice\n", lines.slice(2).join("\n")])("no hierarchy is used if one is missing: %j", (text) => {
  expect(parseHierarchies(text)).toEqual([]);
});
