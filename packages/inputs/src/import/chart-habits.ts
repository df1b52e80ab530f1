/** Finds what a second instance or a next version of a chart will meet, by varying one input of its trial render at a time. */
import { type ChartFiles, pathInChart, templatesCalling, withNextRevision } from "@slipway/kinds/helm";
import { builtInScope, groupOf, type KubernetesObject, textAt } from "@slipway/objects";
import { isHook } from "@slipway/objects/facts";
import { warningAbout } from "./chart-advice.ts";
import { immutableChanges } from "./chart-changes.ts";
import { byName, type Trial } from "./chart-trial.ts";
import { warnOfFixedHosts, warnOfFixedNames } from "./probe/fixed-names.ts";
import type { Prober } from "./probe/prober.ts";

export async function findHabits(prober: Prober): Promise<string[]> {
  const { output, trial } = prober;
  const files = prober.filesFor(prober.given);
  const first = byName(output);
  const vary = async (...[changed, options]: Parameters<Trial>): Promise<typeof first | undefined> => {
    const result = await trial(changed, { ...options, isOnce: true });
    return typeof result === "string" ? undefined : byName(result);
  };
  const readsRevision = [".", "$."].some((root) => templatesCalling(files, `${root}Release.Revision`).length > 0);
  const [renamed, moved, upgraded, revised] = await Promise.all([
    vary(files, { releaseName: "second" }),
    output.objects.some(isClusterScoped) ? vary(files, { namespace: "second" }) : undefined,
    vary(withNextVersion(files)),
    readsRevision ? vary(withNextRevision(files)) : undefined,
  ]);
  const namesWhere = (holds: (name: string, object: KubernetesObject) => boolean | undefined): string[] =>
    [...first].flatMap(([name, object]) => (holds(name, object) ? name : []));
  // A random field differs in the next version too, without having the version in it.
  const random = immutableChanges(first, byName({ ...output, objects: output.repeated ?? output.objects }));
  const immutable = immutableChanges(first, upgraded ?? first).filter(
    ({ place }) => !random.some((each) => each.place === place),
  );
  const fixed = renamed
    ? await Promise.all([warnOfFixedNames(prober, renamed), warnOfFixedHosts(prober, renamed)])
    : [];
  return [
    ...fixed.flat(),
    ...warningAbout(
      "the names of cluster-scoped objects lack the namespace",
      namesWhere((name, object) => isClusterScoped(object) && moved?.has(name) && !renamed?.has(name)),
      "Instances of one name in two namespaces would both want them.",
    ),
    ...[...new Set(immutable.map(({ outcome }) => outcome))].flatMap((outcome) =>
      warningAbout(
        "its version is in an immutable field",
        immutable.flatMap((each) => (each.outcome === outcome ? each.place : [])),
        `At each upgrade, ${outcome}.`,
      ),
    ),
    ...warningAbout(
      "it puts its version into names",
      namesWhere((name, object) => upgraded?.has(name) === false && !isHook(object)),
      "Each upgrade makes new objects in their place.",
    ),
    ...warningAbout(
      "it has names that follow .Release.Revision",
      namesWhere((name) => revised?.has(name) === false),
      "In a kind the names stay, and such a Job runs again at every upgrade.",
    ),
  ];
}

function isClusterScoped(object: KubernetesObject): boolean {
  return builtInScope({ group: groupOf(textAt(object, "apiVersion")), kind: object.kind }) === "Cluster";
}

/** Raises the last number of each version. A subchart keeps its own, because its parent names it by that. */
function withNextVersion(files: ChartFiles): ChartFiles {
  return new Map(
    [...files].map(([path, content]) => {
      if (pathInChart(path) !== "Chart.yaml") return [path, content];
      const keys = path.includes("/charts/") ? "appVersion" : "version|appVersion";
      const value = new RegExp(`(?<=^(?:${keys}):[ \\t]*["']?)[\\w.+-]+`, "gm");
      const next = (version: string): string => version.replace(/\d*$/, (digits) => String(Number(digits) + 1));
      return [path, Buffer.from(content.toString().replace(value, next))];
    }),
  );
}
