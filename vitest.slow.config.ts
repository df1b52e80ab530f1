import { defineConfig } from "vitest/config";
import { heavy } from "./vitest.config.ts";

/** Soaks, fuzzing and tests of whole processes: they read the sources like `npm test`, but take too long for it. CI runs them. */
export default defineConfig({
  ssr: { resolve: { conditions: ["slipway-source", "module", "node", "default"] } },
  test: {
    include: ["tests/**/*.slow.ts", ...heavy],
    experimental: { fsModuleCache: true },
    maxWorkers: "100%",
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ["tests/support/seed-properties.ts"],
    expect: { poll: { timeout: 30_000 } },
  },
});
