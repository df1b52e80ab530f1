import { findRelease } from "@slipway/kinds/operations";
import { builtInScope, type KubeClient } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import type { CliHost } from "../host.ts";

/**
 * Tells the output which kinds the next lines are about: these, and those that are linked with them. The commands that it offers then
 * have the group of a kind whose name another kind has too. A cluster without such namesakes is asked only for its discovery.
 */
export async function noteKindGroups(names: readonly string[], client: KubeClient, host: CliHost): Promise<void> {
  const signal = host.interrupted;
  // What cannot be read leaves the names short, and the command's own requests report it.
  const served = await client.kinds({ signal }).catch(() => []);
  const namesakes = [...groupBy(served, ({ kind }) => kind)].filter(
    ([, all]) =>
      all.some(({ group }) => group !== all[0].group) && all.some((each) => builtInScope(each) === undefined),
  );
  if (namesakes.length === 0) return;
  const releases = await Promise.all(names.map((name) => findRelease(name, {}, client, signal).catch(() => undefined)));
  const linked = releases.flatMap((release) => release?.linked ?? []);
  for (const [kind] of namesakes) {
    const [group, another] = new Set(linked.flatMap(({ spec }) => (spec.kind === kind ? spec.group : [])));
    if (group !== undefined && another === undefined) host.kindGroups?.set(kind.toLowerCase(), group);
    else host.kindGroups?.delete(kind.toLowerCase());
  }
}
