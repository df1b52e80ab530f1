import { listRevisions, type SetHistory } from "@slipway/deploy/internal";
import { printable } from "@slipway/kinds/operations";
import { describeCommit, historyRowsOf } from "@slipway/kinds/release";
import { SlipwayError } from "@slipway/objects";
import type { CliCommand } from "../command.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import {
  addSetFlags,
  type ClusterAccess,
  describeMissingSet,
  openCluster,
  outputOption,
  type SetFlags,
} from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { formatHistory } from "../kinds/format-history.ts";
import { hasSetback, type KindRevision, readKindsOfSet } from "../kinds/kinds-of-set.ts";
import { verifySet } from "../launch/verify-set.ts";
import { fitColumns } from "../output/fit-columns.ts";
import { formatAge } from "../plan/age.ts";
import { print } from "../plan/print-plan.ts";

export const historyCommand: CliCommand = {
  register(program, host, run) {
    addSetFlags(program.command("history"), outputOption().choices(["text", "json", "yaml"]))
      .description("List the revisions of a set, and what has happened to its kinds.")
      .action((input: string | undefined, flags: SetFlags) => run(() => history(input, flags, host)));
  },
};

async function history(input: string | undefined, flags: SetFlags, host: CliHost): Promise<ExitCode> {
  const paths = (flags.filename ?? []).concat(input ?? []);
  await using cluster = await openCluster(flags, paths, host);
  const { revisions, current } = await findHistory(paths, flags, cluster, host);
  const { byRevision, definitions } = await readKindsOfSet(revisions, cluster, host.interrupted);
  const kindHistory = historyRowsOf(definitions);
  const text = (): string => {
    const table = formatRevisions({ revisions, current }, byRevision, host.server.now());
    const sections = [table, formatHistory(kindHistory)].filter(({ length }) => length > 0);
    return sections.map((lines) => `${lines.join("\n")}\n`).join("\n");
  };
  host.stdout.write(
    print(flags.output ?? "text", {
      text,
      value: () => ({
        set: { ...cluster.set },
        current: current?.number ?? null,
        revisions: revisions.map(({ digest: _d, parts: _p, record: _r, ...shown }) => ({
          ...shown,
          ...(byRevision.has(shown.number) && { kinds: byRevision.get(shown.number) }),
        })),
        ...(definitions.length > 0 && { kindHistory }),
      }),
      refs: [],
    }),
  );
  const { name } = cluster.set;
  if (revisions.length === 0) host.stderr.write(`Set ${name} has no history. It begins with the next change.\n`);
  else if (current === undefined) host.stderr.write(`warning: a run without history has changed set ${name} since\n`);
  else if (hasSetback(byRevision.get(current.number)))
    host.stderr.write(
      `warning: code of revision ${current.number} is stopped or withdrawn. To see why: slipway kinds status\n`,
    );
  return exitCodes.success;
}

/** A row says what its run has done, and names the revisions of kinds that were new in it. What became of those is in their own history. */
function formatRevisions(
  { revisions, current }: Pick<SetHistory, "revisions" | "current">,
  kinds: ReadonlyMap<number, readonly KindRevision[]>,
  now: Date,
): readonly string[] {
  const namesIn = (number = 0): readonly string[] => kinds.get(number)?.map(({ name }) => name) ?? [];
  const hasCommits = revisions.some(({ commit }) => commit !== undefined);
  const rows = revisions.map((each, index) => {
    const added = namesIn(each.number).filter((name) => !namesIn(revisions[index - 1]?.number).includes(name));
    return [
      `${each.number}${each === current ? " (current)" : ""}`,
      each.status,
      formatAge(now.getTime() - Date.parse(each.time)),
      String(each.objects),
      each.author,
      ...(hasCommits ? [describeCommit(each)] : []),
      added.length === 0 ? each.description : `${each.description}: ${added.join(", ")}`,
    ].map(printable);
  });
  const heading = ["REVISION", "STATUS", "AGE", "OBJECTS", "BY", ...(hasCommits ? ["COMMIT"] : []), "DESCRIPTION"];
  return rows.length === 0 ? [] : fitColumns([heading, ...rows], "wrap");
}

export async function findHistory(
  paths: readonly string[],
  flags: SetFlags,
  cluster: ClusterAccess,
  host: CliHost,
): Promise<SetHistory> {
  if (flags.set === undefined) await verifySet(paths, cluster, host, flags);
  const found = await listRevisions(cluster.client, cluster.set, { signal: host.interrupted });
  if (found === undefined) throw new SlipwayError(describeMissingSet(cluster.set), { code: "READ_FAILED" });
  return found;
}
