/** The slow part of a build, which no config changes. */
import { basename } from "node:path";
import type { Description } from "../../guest/protocol.ts";
import { SandboxThread } from "../sandbox/thread.ts";
import { BuildInputs } from "./build-inputs.ts";
import { type Bundle, bundleModule } from "./bundle.ts";
import { readBuildCache, writeBuildCache } from "./cache.ts";
import type { FileFacts, RecordedFileFacts } from "./file-facts.ts";
import { KindError } from "./kind-error.ts";

interface CompiledModule extends Bundle {
  /** What the module says about itself in the sandbox. */
  readonly description: Description;
}

interface Entry {
  readonly facts: RecordedFileFacts;
  readonly compiled: CompiledModule;
}

/** Bundles and describes a module, or returns its last result if all that it was made from is the same. Failures are not kept. */
export async function compileModule(module: string, files: FileFacts): Promise<CompiledModule> {
  const key = ["module", module, process.env.NODE_PATH];
  const cached = readBuildCache<Entry>(key);
  if (cached !== undefined && files.confirms(cached.facts)) return cached.compiled;
  const inputs = new BuildInputs(files);
  const thread = new SandboxThread();
  thread.warmUp();
  const compiled = await compile(module, inputs, thread).finally(() => thread.stop());
  const facts = inputs.finish();
  if (facts !== undefined) writeBuildCache(key, { facts, compiled } satisfies Entry);
  return compiled;
}

async function compile(module: string, inputs: BuildInputs, thread: SandboxThread): Promise<CompiledModule> {
  const { files, calls, charts, ...code } = await bundleModule(module, inputs);
  const outcome = await thread.run({ revision: "", code });
  if ("failure" in outcome) {
    throw new KindError(outcome.hasPlace === true ? outcome.failure : `${basename(module)}: ${outcome.failure}`, files);
  }
  const description: Description = JSON.parse(outcome.text);
  const { bundle, sourceMap } =
    description.settings.rollout === undefined ? code : await bundleModule(module, inputs, false);
  return { files, calls, charts, bundle, sourceMap, description };
}
