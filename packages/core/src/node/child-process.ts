import { spawnSync } from "node:child_process";

/** Tests of cdk8s programs mock `spawnSync` here, so it is looked up on every call. */
export const _child_process: { spawnSync: typeof spawnSync } = { spawnSync };
