/** What the author of a kind must know about a chart: the rights that it needs, and what works differently in a kind. */
import { type ChartFiles, pathInChart, pluralOf, templatesCalling } from "@slipway/kinds/helm";
import {
  builtInScope,
  byCodeUnit,
  groupOf,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { trialRelease } from "./chart-trial.ts";
import { literal, memberName } from "./type-text.ts";

/** The lines of `creates` and `rules` for a kind with these children. */
export function suggestSettings(objects: readonly KubernetesObject[]): string[] {
  const creates = objects.map((object) => {
    const [resource, group] = [resourceOf(object), groupOf(object.apiVersion)];
    return asCode(builtInScope({ group, kind: object.kind }) === "Cluster" ? { resource, scope: "Cluster" } : resource);
  });
  const granted = [...new Set(rulesFor(objects).map((rule) => `  ${asCode(rule)},`))];
  const rules = lacksGrowthRule(objects) ? [...granted, `  ${asCode(growthRule)}, // lets volumes grow`] : granted;
  const lines = [`creates: [${[...new Set(creates)].sort(byCodeUnit).join(", ")}],`];
  if (rules.length === 0) return lines;
  const caution =
    "// The chart's roles grant these rights, so the kind needs them, in every namespace. Check each one.";
  return [...lines, ...(granted.length > 0 ? [caution] : []), "rules: [", ...rules, "],"];
}

const growthRule = { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["patch"] };

/** A kind that creates claims may already patch those of its StatefulSets. */
function lacksGrowthRule(objects: readonly KubernetesObject[]): boolean {
  return (
    objects.some((each) => each.kind === "StatefulSet" && objectsAt(each, "spec", "volumeClaimTemplates").length > 0) &&
    !objects.some(({ kind }) => kind === "PersistentVolumeClaim")
  );
}

/** The name of an object's resource, as `creates` has it. */
export function resourceOf({ apiVersion, kind }: KubernetesObject): string {
  const group = groupOf(apiVersion);
  const plural = kubernetesKinds().find((each) => each.group === group && each.kind === kind)?.plural;
  return [plural ?? pluralOf({ kind }), group].filter(Boolean).join(".");
}

/** The rules that a kind needs to make these roles and bindings. */
export function rulesFor(objects: readonly KubernetesObject[]): JsonObject[] {
  const group = "rbac.authorization.k8s.io";
  const rbac = objects.filter(({ apiVersion }) => groupOf(apiVersion) === group);
  const granted = rbac
    .flatMap((role) => objectsAt(role, "rules"))
    // A name that comes from the release's differs for each instance.
    .map(({ resourceNames: names, ...rule }) =>
      !names || String(names).includes(trialRelease) ? rule : { ...rule, resourceNames: names },
    );
  const bound = rbac.flatMap(({ roleRef }) => {
    const [kind, name] = [textAt(roleRef, "kind"), textAt(roleRef, "name")];
    if (name === "" || rbac.some((role) => role.kind === kind && role.metadata.name === name)) return [];
    return { apiGroups: [group], resources: [pluralOf({ kind })], resourceNames: [name], verbs: ["bind"] };
  });
  return [...granted, ...bound];
}

function asCode(value: JsonValue | undefined): string {
  if (isJsonArray(value)) return `[${value.map(asCode).join(", ")}]`;
  if (!isJsonObject(value)) return literal(value ?? null);
  return `{ ${Object.entries(value)
    .map(([name, member]) => `${memberName(name)}: ${asCode(member)}`)
    .join(", ")} }`;
}

const releaseFields = ["IsUpgrade", "IsInstall", "Revision"].flatMap((name) => [
  `.Release.${name}`,
  `$.Release.${name}`,
]);

/** Returns one warning about some places, or none if there are none. */
export function warningAbout(fact: string, places: readonly string[], consequence: string): string[] {
  return places.length === 0 ? [] : [`${fact}: ${places.join(", ")}. ${consequence}`];
}

export function findWarnings(files: ChartFiles): string[] {
  const inChart = (paths: readonly string[]): string[] => paths.map((path) => path.replace(/^[^/]*\//, ""));
  return [
    ...warningAbout("it calls lookup", inChart(templatesCalling(files, "lookup")), "In a kind that finds nothing."),
    ...warningAbout(
      "it calls now",
      inChart(templatesCalling(files, "now")),
      "A kind's render fails if the time reaches a child.",
    ),
    ...warningAbout(
      "it tells an install from an upgrade",
      inChart([...new Set(releaseFields.flatMap((name) => templatesCalling(files, name)))]),
      "In a kind every render is a first install.",
    ),
    ...warningAbout(
      "crds/ is left out",
      inChart([...files.keys()].filter((path) => pathInChart(path).startsWith("crds/"))),
      "All instances share those definitions.",
    ),
  ];
}
