import { explainObject, findTarget, parseTarget, spellingsOf } from "@slipway/applications/explain";
import { connect } from "@slipway/deploy/node";
import { readInput } from "@slipway/inputs";
import {
  conditionOf,
  formatReference,
  isJsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  numberAt,
  parseApiVersion,
  type Reference,
  referenceOf,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { actionRunsOf, isInstance, offeredActionsOf } from "@slipway/objects/facts";
import type { CliCommand } from "../command.ts";
import { addEnvOption } from "../environment/flags.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { describeActions, formatExplanation, rowsOf } from "../explain/format-explanation.ts";
import {
  addConnectionFlags,
  type ConnectionFlags,
  connectOptions,
  contextNamespace,
  type OutputFormat,
  outputOption,
} from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { inputHostOf } from "../input-host.ts";
import { formatData } from "../output/data.ts";
import { formatResourceName } from "../plan/print-plan.ts";

interface ExplainFlags extends ConnectionFlags {
  readonly namespace?: string;
  readonly filename?: string;
  readonly output: OutputFormat;
}

/** One result in each form that `--output` can ask for. */
interface Report {
  readonly text: string;
  readonly names: readonly string[];
  readonly data: object;
}

export const explainCommand: CliCommand = {
  register(program, host, run) {
    addEnvOption(addConnectionFlags(program.command("explain")))
      .description("Show an application or any other object with all its children, and why it is not ready.")
      .argument("<kind/name...>", "the object: postgres/orders, or postgres orders")
      .option("-n, --namespace <name>", "the namespace of the object (default: the context's namespace)")
      .option("-f, --filename <path>", "show where this program or folder defines the object, without a cluster")
      .addOption(outputOption())
      .action((words: readonly string[], flags: ExplainFlags) =>
        run(() => explain(parseTarget(words.join("/"), flags.namespace), flags, host)),
      );
  },
};

async function explain(target: Reference, flags: ExplainFlags, host: CliHost): Promise<ExitCode> {
  const { filename, output } = flags;
  const { text, names, data } = await (filename === undefined
    ? inCluster(target, flags, host)
    : inSource(target, filename, host));
  if (output === "name") host.stdout.write(`${names.join("\n")}\n`);
  else host.stdout.write(output === "text" ? text : formatData(data as JsonValue, output));
  return exitCodes.success;
}

async function inCluster(target: Reference, flags: ExplainFlags, host: CliHost): Promise<Report> {
  const namespace = target.namespace || (await contextNamespace(flags, host));
  // The search lists every kind, and warnings about deprecated ones would only distract.
  await using client = await connect({ ...connectOptions(flags, host), onWarning: () => {} });
  const object = await findTarget({ ...target, namespace }, client, host.interrupted);
  const explanation = await explainObject(object, client, host.interrupted, host.server.now());
  await warnIfUnattended(object, client, host);
  const { waitingForHooks: _, simulated: __, unconfirmed: ___, ...data } = explanation; // these only shape the text
  const ready = conditionOf(object, "Ready");
  const reason = isInstance(object) && ready?.status !== "True" ? textAt(ready, "reason") : undefined;
  const actions = { offered: offeredActionsOf(object), runs: actionRunsOf(object) };
  return {
    data: { ...data, ...(actions.offered.length + actions.runs.length > 0 && { actions }) },
    text: formatExplanation(explanation, describeActions(actions.offered, actions.runs), reason),
    names: rowsOf(data.tree).map(({ node }) => formatResourceName(node)),
  };
}

async function warnIfUnattended(object: KubernetesObject, client: KubeClient, host: CliHost): Promise<void> {
  const observed = numberAt(object, "status", "observedGeneration");
  if (observed === undefined || observed === object.metadata.generation) return;
  const { explainUnattendedInstance } = await import("@slipway/kinds/operations");
  // This only adds detail, and a tenant may not read what it needs.
  const fact = await explainUnattendedInstance(object, client, host.server.now(), host.interrupted).catch(
    () => undefined,
  );
  if (fact !== undefined) host.stderr.write(`warning: ${fact}\n`);
}

async function inSource(target: Reference, path: string, host: CliHost): Promise<Report> {
  const data = (await readInput([path], inputHostOf(host), { isRecursive: true })).flatMap(({ value, ...origin }) => {
    const object = value.toJSON();
    if (!isJsonObject(object)) return [];
    const ref = { ...parseApiVersion(textAt(object, "apiVersion")), ...referenceOf(object) };
    const isElsewhere = target.namespace !== "" && ref.namespace !== "" && ref.namespace !== target.namespace;
    const isTarget = ref.name === target.name && !isElsewhere && spellingsOf(ref).includes(target.kind.toLowerCase());
    return isTarget ? { ...ref, ...origin } : [];
  });
  if (data.length === 0) {
    throw new SlipwayError(`${path} does not define ${formatReference(target)}. Check the kind and the name.`, {
      code: "READ_FAILED",
    });
  }
  const entries = data.map(({ instance, component, transformer, location, ...ref }) => {
    const facts = {
      source: location && `${location.file}:${location.line}`,
      instance,
      construct: component,
      class: transformer,
    };
    const lines = Object.entries(facts).flatMap(([name, fact]) => (fact ? `  ${`${name}:`.padEnd(11)}${fact}\n` : []));
    return `${formatReference(ref)}\n${lines.join("")}`;
  });
  return { data, text: entries.join(""), names: data.map(formatResourceName) };
}
