import { defineConfig } from "vitest/config";

/** Tests against a real cluster: the programs of `testbed/`, real sockets. One file at a time, each with its own cluster. */
export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    include: ["tests/{cluster,compat}/**/*.cluster.ts"],
    fileParallelism: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ["tests/support/seed-properties.ts"],
    expect: { poll: { timeout: 60_000 } },
  },
});
