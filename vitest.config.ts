import { join } from "node:path";
import { defineConfig } from "vitest/config";

// The tests' builds would evict the developer's own. XDG_CACHE_HOME would also move the testbed's programs and Go's cache.
process.env.SLIPWAY_CACHE_HOME = join(import.meta.dirname, "node_modules/.cache");

/** The ending of a test file says how it runs. scripts/suites/table.ts says when it runs, and what it needs. */
const all = ["{packages/*/src,scripts,testbed/src,tests}/**/*.test.ts"];

/**
 * Tests that observe or change their process: its memory, CPU time, handles, timers or loaded modules. Each gets its own.
 * All others share a worker, because importing the server again for every file would take a third of the run.
 */
const isolated = [
  "packages/apiserver/src/hostile-costs.test.ts",
  "packages/apiserver/src/node/http/{bad-input,hostile-requests,listener,many-watchers}.test.ts",
  "packages/apiserver/src/generic/cacher/watch-cache.test.ts",
  "packages/applications/src/node/await-definitions.test.ts",
  "packages/applications/src/node/server-config/audit-webhook.test.ts",
  "packages/apiserver/src/testing/disturbances.test.ts",
  "packages/core/src/node/yaml-library.test.ts",
  "packages/objects/src/cluster/follow-together.test.ts",
  "tests/kinds/instances/work-per-instance.test.ts",
  "tests/kinds/simulation/*.test.ts",
  "tests/kinds/node/sandbox-soak.test.ts",
  "tests/kube-client/connection.test.ts",
];

/** These limits only end what hangs: on a busy machine, a test may wait long for the CPU. */
const limits = { testTimeout: 300_000, hookTimeout: 300_000 };

/** The marks that a test can have. A suite with a `tag` runs only the tests that have that one. */
const tags = [
  { name: "shell", description: "needs a POSIX shell, which Windows lacks", skip: process.platform === "win32" },
  { name: "ci", description: "CI runs this test, and a later tier the rest of its file." },
  { name: "release", description: "A release runs this test, and the long tier the rest of its file." },
  { name: "drawn", description: "A numbered history, of which later tiers play hundreds." },
];

export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    experimental: { fsModuleCache: true },
    ...limits,
    chaiConfig: { truncateThreshold: 200 }, // also limits a row's $title
    tags,
    passWithNoTests: process.env.SLIPWAY_CASES !== undefined, // a file or a group may have none of those cases
    setupFiles: ["tests/support/seed-properties.ts", "tests/support/plain-exports.ts"],
    expect: { poll: { timeout: 30_000 } },
    projects: [
      {
        extends: true,
        test: { name: "shared", include: all, exclude: [...isolated, "**/node_modules"], isolate: false },
      },
      { extends: true, test: { name: "isolated", include: isolated } },
      {
        extends: true,
        test: { name: "slow", include: ["tests/**/*.{slow,cluster}.ts"], expect: { poll: { timeout: 60_000 } } },
      },
      {
        extends: true,
        test: {
          name: "pods",
          include: ["tests/**/*.pods.ts"],
          testTimeout: 900_000,
          hookTimeout: 900_000,
          expect: { poll: { timeout: 120_000, interval: 500 } },
        },
      },
      // These tests import the build, as users do, and not the sources.
      { test: { name: "e2e", include: ["tests/**/*.e2e.ts"], ...limits, tags, expect: { poll: { timeout: 60_000 } } } },
    ],
  },
});
