import type { spawnSync } from "node:child_process";

/** Tests of cdk8s programs mock `spawnSync` here, so it is looked up on every call. */
export const _child_process: { spawnSync: typeof spawnSync } = {
  // Loaded on first use, because it brings in Node's network modules and most programs never run helm.
  spawnSync: ((...args: Parameters<typeof spawnSync>) =>
    process.getBuiltinModule("node:child_process").spawnSync(...args)) as typeof spawnSync,
};
