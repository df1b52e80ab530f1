import { defineConfig } from "vitest/config";

/** Tests with real pods. Files run one at a time, because a named context has room for one controller. */
export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    include: ["tests/pods/*.pods.ts"],
    fileParallelism: false,
    testTimeout: 900_000,
    hookTimeout: 900_000,
    expect: { poll: { timeout: 120_000, interval: 500 } },
  },
});
