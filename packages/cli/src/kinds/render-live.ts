import { resolve } from "node:path";
import { connect } from "@slipway/deploy/node";
import { loadKind, mayNameKind } from "@slipway/inputs";
import { buildKind } from "@slipway/kinds/build";
import { readLiveInstance } from "@slipway/kinds/controller";
import { buildModule } from "@slipway/kinds/publish";
import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { FailureError } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import type { ExitCode } from "../exit-codes.ts";
import { connectOptions, contextNamespace } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { usage } from "../usage.ts";
import { printRendered, type RenderFlags } from "./render-command.ts";

/** Runs `slipway kinds render --live`. */
export async function renderLive(path: string, key: string, flags: RenderFlags, host: CliHost): Promise<ExitCode> {
  const [, given, name] = /^(?:([a-z0-9-]+)\/)?([a-z0-9][a-z0-9.-]*)$/.exec(key) ?? [];
  if (name === undefined) throw usage(`--live takes NAME or NAMESPACE/NAME, not ${JSON.stringify(key)}.`);
  const module = resolve(host.cwd, path);
  const isName = mayNameKind(path, host.cwd);
  if (isName && flags.config !== undefined && flags.env === undefined)
    throw usage("--config needs the kind's module in place of its name.");
  const source = isName ? path : (await buildKind(module, { skipsConfig: true })).definition;
  await using client = await connect(connectOptions(flags, host));
  const namespace = given ?? (await contextNamespace(flags, host));
  const live = await readLiveInstance(source, { namespace, name }, client, host.interrupted);
  const { instance, observed, config, read, inVersion, mask } = live;
  if (!isName && !live.runsSameCode) host.stderr.write(`warning: ${key} runs other code than ${path} has now.\n`);
  const { definition, files } = isName
    ? { definition: live.definition, files: [] }
    : await (flags.config === undefined ? buildModule(module, config) : loadKind(path, flags.config, host));
  const kind = { files, definition: { ...definition, spec: { ...definition.spec, capabilities: live.capabilities } } };
  return await printRendered(kind, [instance], { module, observed, read, inVersion }, flags, host, mask).catch(
    (error: unknown) => {
      if (!FailureError.isFailureError(error)) throw error;
      const affected = notePlaceholders(live.replacedSecrets, instance);
      throw new FailureError(
        { ...error.failure, affected },
        { code: error.code, message: [error.message, ...affected].join("\n") },
      );
    },
  );
}

/** Says that a replay has seen other values than the controller, because its failure may be due to them. */
function notePlaceholders(secrets: ReadonlySet<string> | undefined, instance: KubernetesObject): readonly string[] {
  const names = [...(secrets ?? [])].map((name) => `Secret/${name}`);
  if (names.length === 0) return [];
  const reason = textAt(conditionOf(instance, "Ready"), "reason");
  const fact = `This replay has placeholders for the values of ${listFirst(names, 3)}, which may be why it fails.`;
  return [`${fact}${reason && ` In the cluster, the instance says ${reason}.`}`];
}
