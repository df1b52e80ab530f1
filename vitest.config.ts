import { defineConfig } from "vitest/config";

const all = ["packages/*/src/**/*.test.ts", "testbed/src/**/*.test.ts", "tests/**/*.test.ts"];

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
  "tests/kinds/simulation/*.test.ts",
  "tests/kinds/soak.test.ts",
  "tests/kube-client/connection.test.ts",
];

/**
 * Tests that start many processes or work on huge inputs. `npm test` without arguments leaves them to `npm run test:slow`;
 * given by name, they run here too.
 */
export const heavy: readonly string[] = [
  "packages/apiserver/src/hostile-{costs,requests}.test.ts",
  "packages/apiserver/src/node/http/{listener,many-watchers,operation}.test.ts",
  "packages/apiserver/src/node/storage/{data-folder,sqlite-storage}.test.ts",
  "tests/cdk8s/large.test.ts",
  "tests/charts/{hooks,imported,in-kinds}.test.ts",
  "tests/cli/{data-folder,dev,history,serve}.test.ts",
  "tests/cli/synth-{failures,output,problems,programs}.test.ts",
  "tests/cluster/applies.test.ts",
  "tests/deploy/rules.test.ts",
  "tests/house/published.test.ts",
];
const leftOut = ["**/node_modules", ...(process.env.SLIPWAY_QUICK === "1" ? heavy : [])];

export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    experimental: { fsModuleCache: true },
    maxWorkers: "100%", // the default leaves one core free, which is half of a small machine
    // These limits only end what hangs: on a busy machine, a test may wait long for the CPU.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ["tests/support/seed-properties.ts"],
    expect: { poll: { timeout: 30_000 } },
    projects: [
      {
        extends: true,
        test: { name: "shared", include: all, exclude: [...isolated, ...leftOut], isolate: false },
      },
      { extends: true, test: { name: "isolated", include: isolated, exclude: leftOut } },
    ],
  },
});
