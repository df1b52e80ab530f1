import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { SandboxJob, SandboxJobResult } from "./job.ts";
import { SandboxThreadPool } from "./threads.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Renders of instances named `slow…` run into the limit after 30 seconds. A thread's first job takes `loadMs` more. */
function start(loadMs: (thread: number) => number = () => 0) {
  const ended: string[] = [];
  let created = 0;
  const threads = new SandboxThreadPool(() => {
    let [stop, waitMs] = [() => {}, loadMs(created++)];
    const run = ({ input }: SandboxJob, onLoaded?: () => void) =>
      new Promise<SandboxJobResult>((resolve) => {
        stop = () => resolve({ failure: "stopped", isOverLimit: true });
        const call = () => {
          waitMs = 0;
          onLoaded?.();
          if (input?.name.startsWith("slow")) setTimeout(resolve, 30_000, { failure: "limit", isOverLimit: true });
          else resolve({ text: "" });
        };
        if (waitMs > 0) setTimeout(call, waitMs);
        else call();
      });
    return { run, stop: async () => stop() };
  });
  const render = (namespace: string, name: string) => {
    const input = { namespace, name, spec: {}, secrets: {}, observed: [], lookups: [] };
    void threads
      .run({ revision: "r", code: { bundle: "" }, input })
      .then((result) => ended.push("failure" in result ? result.failure : name));
  };
  return { ended, render, created: () => created };
}

test.for([
  ["one namespace", () => "a"],
  ["many namespaces", (index: number) => `a${index}`],
] as const)("slow renders in %s let another pass, and each still gets its own result", async ([, namespaceOf]) => {
  const { ended, render } = start();
  for (let index = 0; index < 8; index++) render(namespaceOf(index), `slow-${index}`);
  await vi.advanceTimersByTimeAsync(8_000);
  render("b", "quick");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(ended).toEqual(["quick"]);
  await vi.advanceTimersByTimeAsync(300_000);
  expect(ended).toEqual(["quick", ...Array(8).fill("limit")]);
});

test("a slow render does not hold up its neighbour", async () => {
  const { ended, render } = start();
  render("a", "slow");
  render("a", "quick");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(ended).toEqual(["quick"]);
});

test("a busy machine, on which loading takes seconds, keeps one thread for all renders", async () => {
  const { ended, render, created } = start(() => 4_000);
  for (let index = 0; index < 20; index++) render(`a${index}`, "quick");
  await vi.advanceTimersByTimeAsync(4_000);
  expect({ ended: ended.length, threads: created() }).toEqual({ ended: 20, threads: 1 });
});

test("a load that hangs lets the others pass after ten seconds", async () => {
  const { ended, render } = start((thread) => (thread === 0 ? 30_000 : 0));
  render("a", "first");
  render("b", "second");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(ended).toEqual(["second"]);
});
