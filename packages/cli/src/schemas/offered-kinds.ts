/** Where `slipway kinds schemas` gets its kinds. Finding none is an error, because it would empty the folder. */
import { actingAs } from "@slipway/deploy/internal";
import { createTransport } from "@slipway/deploy/node";
import { describeKind, findAllKindModules, shortPath } from "@slipway/inputs";
import { instanceCrd } from "@slipway/kinds/build";
import { findActions, type OfferedKind, readOfferedKinds } from "@slipway/kinds/tenants";
import { SlipwayError } from "@slipway/objects";
import { type ConnectionFlags, connectOptions, readContext } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { modulesAt } from "../kinds/kind-arguments.ts";
import { warnOn } from "../output/warn.ts";
import { usage } from "../usage.ts";

export async function kindsOfProject(given: readonly string[], host: CliHost): Promise<readonly OfferedKind[]> {
  const paths = given.length > 0 ? given : findAllKindModules(host.cwd);
  if (paths.length === 0)
    throw usage(
      "this folder has no kind modules. Pass their folder, or --cluster for the kinds that your cluster serves.",
    );
  const kinds: OfferedKind[] = [];
  const modulesByName = new Map<string, string>();
  for (const path of new Set(paths.flatMap((each) => modulesAt(each, host.cwd)))) {
    host.interrupted.throwIfAborted();
    const { spec } = (await describeKind(path, host)).definition;
    const module = shortPath(path, host.cwd);
    for (const name of new Set([spec.plural, spec.kind.toLowerCase()].map((each) => `${each}.${spec.group}`))) {
      const twin = modulesByName.get(name);
      if (twin !== undefined) throw usage(`${module}: ${twin} defines ${name} too. Pass only one of them.`);
      modulesByName.set(name, module);
    }
    kinds.push({ crd: instanceCrd(spec), actions: await findActions(spec) });
  }
  return kinds;
}

/** @param knownGroups the groups that have had kinds, whose files must not go merely because the cluster does not answer */
export async function kindsOfCluster(
  flags: ConnectionFlags,
  knownGroups: ReadonlySet<string>,
  host: CliHost,
): Promise<readonly OfferedKind[]> {
  const options = connectOptions(flags, host);
  const settings = await readContext(options);
  await using transport = createTransport(settings, options);
  const unavailable = new Set<string>();
  const kinds = await readOfferedKinds({
    transport: settings.actAs === undefined ? transport : actingAs(transport, settings.actAs),
    signal: host.interrupted,
    onForbidden: (resource, missing) =>
      host.stderr.write(`note: the files leave out ${missing}, because you may not list ${resource}.\n`),
    onUnavailable: (group) => unavailable.add(group),
  });
  for (const group of unavailable) {
    const fact = `${group}: the cluster does not give the schemas of this group`;
    if (knownGroups.has(group)) throw new SlipwayError(`${fact}. Try again later.`, { code: "READ_FAILED" });
    warnOn(host)(`${fact}, so any kinds in it are left out.`);
  }
  if (kinds.length > 0) return kinds;
  throw usage(
    `no kind written in TypeScript was found in the context ${settings.context}. Choose another with --context.`,
  );
}
