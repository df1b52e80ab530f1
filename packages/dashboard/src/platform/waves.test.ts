import { expect, test } from "vitest";
import type { Row } from "../instances/use-instances.ts";
import { wavesOf } from "./waves.ts";

test("a rollout shows what has moved, what moves, and the doubling waves to come", () => {
  const row = (name: string, revision: string, namespace = "a") => ({ name, revision, namespace }) as Row;
  const lagging = Array.from({ length: 12 }, (_, index) => row(`later-${index}`, "old"));
  const rows = [row("first", "new"), row("b", "new"), row("c", "old"), row("held", "old", "bank"), ...lagging];
  const definition = {
    spec: { rollout: { maxWave: 5, hold: ["bank"] } },
    status: { rollout: { revision: "new", waves: 2, wave: ["a/b", "a/c"] } },
  };
  expect(
    wavesOf(definition, rows).map(({ title, stage, members, size }) => `${title}: ${size ?? members.length} ${stage}`),
  ).toEqual([
    "Wave 1: 1 done",
    "Wave 2: 2 moving",
    "Wave 3: 4 next",
    "Wave 4: 5 next",
    "Wave 5: 3 next",
    "Held or skipped: 1 aside",
  ]);
});
