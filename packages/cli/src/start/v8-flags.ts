const { getHeapSpaceStatistics, setFlagsFromString } = process.getBuiltinModule("node:v8");

/** The time by which a server has finished starting. */
const startMs = 2_000;

/** The heap of a controller with some 2,000 instances, with the garbage of a rollout. */
const largeHeapBytes = 90e6;

/** Both halves of a young generation in which most of what a request allocates dies. */
const smallYoungBytes = 8e6;

/**
 * Tunes V8 to keep the heap of `serve` close to the size of live data. The defaults suit short-lived programs, but a server
 * would hold as much garbage as live data for weeks.
 *
 * Call this only from the process's entry point, before loading anything large. `onStarted` is called while the
 * flags are still those of the start.
 */
export function tuneForServe(onStarted: () => void): void {
  // The heap is mostly a cache that hardly changes, so collecting it early costs little.
  setFlagsFromString("--heap-growing-percent=25");
  // Everything loaded at startup survives, so V8 would permanently grow the young generation from 2 to 32 MB. It may
  // still grow later under load, which saves a lot of work with thousands of watchers.
  setFlagsFromString("--semi-space-growth-factor=1");
  setTimeout(() => {
    onStarted();
    setFlagsFromString("--semi-space-growth-factor=2");
  }, startMs).unref();
  deferParserOptimization();
}

/**
 * Tunes V8 for `controller`, whose heap is a cache too. While that is small, so is the young generation, which saves memory.
 * Each of its collections costs more as the heap grows, so from then on they should be few.
 */
export function tuneForController(): void {
  setFlagsFromString("--heap-growing-percent=25");
  setFlagsFromString("--no-parallel-scavenge");
  // A pass has no hot spot. With its defaults, the compiler takes a sixth of the CPU for the first 600 instances.
  setFlagsFromString("--no-turbo-inlining");
  if (process.version.startsWith("v20.")) setFlagsFromString("--interrupt-budget=200000");
  // Optimizing the sandbox and the HTTP parser is what makes the peak of memory.
  setFlagsFromString("--no-wasm-loop-unrolling --no-wasm-loop-peeling --wasm-num-compilation-tasks=1");
  let mayGrow = false;
  const setGrowth = (): void => setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
  setGrowth();
  // V8 resets the factor for the whole process whenever a thread starts, such as one of the sandbox.
  process.on("worker", (worker) => worker.once("online", setGrowth));
  // The limit of the young generation cannot be set in a running process, so its growth is turned off and on.
  new (process.getBuiltinModule("node:perf_hooks").PerformanceObserver)(() => {
    const spaces = getHeapSpaceStatistics();
    const sizeOf = (name: string): number => spaces.find(({ space_name }) => space_name === name)?.space_size ?? 0;
    if (mayGrow === (sizeOf("new_space") < smallYoungBytes || sizeOf("old_space") > largeHeapBytes)) return;
    mayGrow = !mayGrow;
    setGrowth();
  }).observe({ type: "gc" });
}

/** Like {@link tuneForServe}, but only after the start, which is faster with V8's defaults. */
export function tuneForDev(onStarted: () => void): void {
  setTimeout(() => {
    onStarted();
    // Collect when the heap has doubled, instead of V8's fourfold. A lower factor slows down lists, tables and watches
    // too much for the memory it saves.
    setFlagsFromString("--heap-growing-percent=100");
    deferParserOptimization();
  }, startMs).unref();
}

/**
 * Tunes V8 for a command that reads its input, keeps it until the end, and exits.
 *
 * Call this after loading the command: once a flag has changed, Node compiles its own modules instead of using their cache.
 */
export function tuneForShortRun(): void {
  // Nearly everything survives, so each collection of a small young generation only copies it once more.
  setFlagsFromString("--semi-space-growth-factor=16");
  deferParserOptimization();
}

/** A command that still runs after this time works on something large, such as the plan for thousands of instances. */
const longRunMs = 5_000;

/**
 * Limits the memory of a command that may build kinds and go through all their instances. Call this before loading the
 * command. `onLongRun` is called while the flags are still those of the start.
 */
export function limitMemory(onLongRun: () => void): void {
  // The bundler's allocator would take huge pages and keep them, which costs 110 MB for the smallest kind.
  process.env.MIMALLOC_ALLOW_THP ??= "0";
  process.env.MIMALLOC_PURGE_DELAY ??= "0";
  setTimeout(() => {
    onLongRun();
    setFlagsFromString("--heap-growing-percent=25");
  }, longRunMs).unref();
}

/** Optimizing undici's WebAssembly HTTP parser takes 10 MB and 0.2 s of CPU. Put it off until after some thousand requests. */
function deferParserOptimization(): void {
  setFlagsFromString("--wasm-tiering-budget=2000000000");
}
