import type { Worker } from "node:worker_threads";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test, vi } from "vitest";
import { GUEST_FUNCTION, HOST_FUNCTION } from "../../guest/protocol.ts";
import { SandboxThread } from "./thread.ts";

const bundleOf = (answer: string, first = "") =>
  gzipSync(`${first}; let calls = 0; globalThis["${GUEST_FUNCTION}"] = () => "${answer}" + ++calls`).toString("base64");

async function runAlone(bundle: string) {
  const thread = new SandboxThread();
  const result = await thread.run({ revision: "same", code: { bundle } }).finally(() => thread.stop());
  return ["text" in result ? result.text : result.failure, ...(result.effects?.logs ?? [])].join();
}

test("threads that follow each other share a worker, and nothing of their code, state or output", async () => {
  await runAlone(bundleOf("first")); // starts a worker, or takes that of an earlier test
  const started = vi.fn();
  process.on("worker", started);
  onTestFinished(() => void process.off("worker", started));
  const printing = bundleOf("c", `globalThis["${HOST_FUNCTION}"]('["log","loaded"]')`);
  const results: string[] = [];
  for (const bundle of [bundleOf("a"), bundleOf("a"), bundleOf("b"), printing, printing])
    results.push(await runAlone(bundle));
  expect(results).toEqual(["a1", "a1", "b1", "c1,loaded", "c1,loaded"]);
  expect(started).not.toHaveBeenCalled();
});

test("a worker that has failed before its first job reports that at once", async () => {
  const workers: Worker[] = [];
  const remember = (worker: Worker): void => void workers.push(worker);
  const [withSpare, thread] = [new SandboxThread(), new SandboxThread()];
  onTestFinished(async () => {
    process.off("worker", remember);
    await withSpare.stop();
  });
  await withSpare.run({ revision: "same", code: { bundle: bundleOf("a") } });
  process.on("worker", remember);
  thread.warmUp();
  await vi.waitFor(() => expect(workers).toHaveLength(1), { timeout: 20_000 });
  workers[0]?.emit("error", new Error("no such module"));
  const result = await thread.run({ revision: "same", code: { bundle: bundleOf("a") } });
  expect(result).toMatchObject({ failure: "the sandbox failed: no such module" });
});
