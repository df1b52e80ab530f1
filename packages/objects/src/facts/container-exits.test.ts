import { expect, test } from "vitest";
import { exitsOf, untilSteadyMs } from "./container-exits.ts";

const at = (seconds: number) => new Date(seconds * 1000).toISOString();

test.for([
  { restartCount: 1, ran: 0, runs: 4, left: 6 },
  { restartCount: 1, ran: 20, runs: 20, left: 20 },
  { restartCount: 1, ran: 20, runs: 40, left: 0 },
  { restartCount: 1, ran: 120, runs: 0, left: 0 },
  { restartCount: 2, ran: 120, runs: 0, left: 200 },
  { restartCount: 90, ran: 0, runs: 0, left: 60 },
  { restartCount: 90, ran: 86_400, runs: 0, left: 0 },
])("restart $restartCount after $ran s has $left s left after $runs s", ({ restartCount, ran, runs, left }) => {
  const lastState = { terminated: { exitCode: 1, startedAt: at(0), finishedAt: at(ran) } };
  const containerStatuses = [{ restartCount, lastState, state: { running: { startedAt: at(ran) } } }];
  const initContainerStatuses = [{ restartCount, lastState, state: { terminated: { exitCode: 0 } } }];
  const status = { phase: "Running", containerStatuses, initContainerStatuses };
  const exits = exitsOf({ apiVersion: "v1", kind: "Pod", metadata: {}, status });
  expect(exits.map((exit) => untilSteadyMs(exit, new Date(at(ran + runs))))).toEqual([left * 1000]);
});
