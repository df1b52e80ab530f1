import { expect, test } from "vitest";
import { commandLife } from "./container-command.ts";

const forever = Number.POSITIVE_INFINITY;

test.for([
  [["sh", "-c", "sleep 2; exit 3"], { runsMs: 2000, exitCode: 3 }],
  [["/bin/sh", "-c", "echo done && sleep 1m"], { runsMs: 60_000, exitCode: 0, log: ["done"] }],
  [
    ["sh", "-c", "echo 'a b' >&2; echo c > /dev/termination-log"],
    { runsMs: 0, exitCode: 0, log: ["a b"], message: "c" },
  ],
  [["sh", "-c", "httpd -f & sleep 20; exit 1"], { runsMs: 20_000, exitCode: 1, mayListen: true }],
  [["sh", "-c", "httpd -f & wait"], undefined],
  [["sleep", "infinity"], { runsMs: forever, exitCode: 0 }],
  [["false"], { runsMs: 0, exitCode: 1 }],
  [["sh", "-c", "migrate && exit 1"], undefined],
  [["sh", "-c", "if [ -r /x ]; then exit 1; fi"], undefined],
  [["sh", "-c", "echo $(work)"], undefined],
  [[], undefined],
] as const)("%j", ([command, life]) => {
  expect(commandLife({ image: "busybox", command })).toEqual(life);
});

test("an image that only pauses does not end", () => {
  expect(commandLife({ image: "registry.k8s.io/pause:3.10" })).toEqual({ runsMs: forever, exitCode: 0 });
});
