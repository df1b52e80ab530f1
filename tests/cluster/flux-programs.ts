import { ensurePrograms, ModuleRefusedError } from "../../testbed/src/index.ts";

/** `false` if the module proxy refuses Flux's controllers, so that their tests cannot run. Any other failure to build them throws. */
export const hasFlux: boolean = await ensurePrograms(["helm-controller", "source-controller"]).then(
  () => true,
  (error: unknown) => {
    if (!(error instanceof ModuleRefusedError)) throw error;
    process.stderr.write(`skipped: the tests with Flux, whose modules the Go proxy refuses\n${error.message}\n`);
    return false;
  },
);
