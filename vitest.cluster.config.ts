import { defineConfig } from "vitest/config";

/** Tests against the programs of `testbed/`, over real sockets. Each file has its own cluster, and mostly waits for it. */
export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    // The files in tests/kinds need programs that only `npm run test:long` builds.
    include: [`tests/{cluster,compat${process.env.SLIPWAY_LONG === "1" ? ",kinds" : ""}}/**/*.cluster.ts`],
    maxWorkers: 2,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ["tests/support/seed-properties.ts"],
    expect: { poll: { timeout: 60_000 } },
  },
});
