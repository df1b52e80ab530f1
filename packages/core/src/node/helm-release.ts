import { getMember, isJsonObject, type JsonObject, type JsonValue, SlipwayError } from "@slipway/objects/compose";
import { createYamlReader } from "@slipway/objects/yaml-reader";
import { hooksOf } from "../helm-hooks.ts";
import { isInCrdsFolder, splitByTemplate } from "../helm-output.ts";
import { type RenderOptions, renderChart } from "./helm-cli.ts";
import { connectedTo, isInstalledByHelm, renderInCluster } from "./helm-cluster.ts";
import type { HelmTarget, TargetCluster } from "./helm-target.ts";
import { yamlLibrary } from "./yaml-library.ts";

interface RenderedObject {
  readonly object: JsonObject;
  /** As Helm names it: `shop/templates/web.yaml`. */
  readonly template: string;
}

/** What `helm install` or `helm upgrade` would send. */
export interface Release {
  /** With hooks and tests. */
  readonly objects: readonly RenderedObject[];
  /** Those of the `crds` folders. */
  readonly definitions: readonly RenderedObject[];
}

export interface ReleaseMessages {
  /** Names a template's output in errors and warnings. */
  describe(template: string): string;
  onWarning(text: string): void;
}

const { readManifests } = createYamlReader(yamlLibrary);

/** @throws {SlipwayError} `READ_FAILED` with Helm's output if it fails or cannot be run, and `INVALID_YAML`. */
export function renderRelease(given: RenderOptions, target: HelmTarget, messages: ReleaseMessages): Release {
  const { cluster, kubeVersion } = target;
  const flags = given.helmFlags ?? [];
  const addsDefinitions = !flags.some((flag) => /^--(?:include|skip)-crds(?:=|$)/.test(flag));
  const helmFlags = addsDefinitions ? [...flags, "--include-crds"] : flags;
  const options = { ...given, namespace: given.namespace || target.namespace, helmFlags };
  const warnings = new Set<string>();
  const read = (output: string): RenderedObject[] =>
    parseHelmOutput(output, messages.describe, (text) => warnings.add(text));
  const renderWith = (apiVersions: readonly string[]): RenderedObject[] => {
    const capabilities = [`--kube-version=${kubeVersion}`, ...apiVersions.map((each) => `--api-versions=${each}`)];
    return read(renderChart({ ...options, helmFlags: [...capabilities, ...helmFlags] }));
  };
  const first = cluster === undefined ? renderWith([]) : installOrUpgrade(connectedTo(cluster, options), cluster, read);
  const dependents = attempt(() => findDependents(first, cluster?.apiVersions ?? [], renderWith));
  const all = Array.isArray(dependents) ? [...first, ...dependents] : first;
  if (!Array.isArray(dependents))
    warnings.add(
      `${given.chart}: if its templates ask for the APIs of its own crds folder, run again once those exist.`,
    );
  for (const warning of warnings) messages.onWarning(warning);
  const isDefinition = ({ template }: RenderedObject): boolean => addsDefinitions && isInCrdsFolder(template);
  // Helm leaves a definition alone if the cluster has it, and never deletes one.
  const isOthers = ({ object }: RenderedObject): boolean =>
    cluster?.resources.includes(nameOf(object)) === true && !cluster.members.includes(idOf(object));
  return {
    objects: all.filter((each) => !isDefinition(each)),
    definitions: all.filter((each) => isDefinition(each) && !isOthers(each)).map(markKept),
  };
}

/** As in Helm, the last value of a repeated key wins. */
export function parseHelmOutput(
  output: string,
  describe: ReleaseMessages["describe"],
  onWarning: (text: string) => void,
): RenderedObject[] {
  return splitByTemplate(output).flatMap(({ template, text }) => {
    const source = describe(template);
    const onDuplicateKey = (key: string, line: number): void =>
      onWarning(`${source}:${line}: the key ${JSON.stringify(key)} is repeated, and its last value wins.`);
    const manifests = readManifests(text, { source, skipEmpty: true, onWarning, onDuplicateKey });
    return manifests.map(({ object }) => ({ object, template }));
  });
}

/** A set may gain a chart long after its first run, so a release counts as installed only if the set has objects of it. */
function installOrUpgrade(
  options: RenderOptions,
  cluster: TargetCluster,
  read: (output: string) => RenderedObject[],
): RenderedObject[] {
  const render = (isUpgrade: boolean): RenderedObject[] => read(renderInCluster(options, isUpgrade));
  if (cluster.adopts && isInstalledByHelm(options)) return render(true);
  const { owedEvents = [] } = cluster;
  // Until its pre-install hooks have succeeded, a set has only the objects that those need.
  if (cluster.members.length === 0 || owedEvents.includes("pre-install")) return render(false);
  const members = new Set(cluster.members);
  const isInstalled = (objects: readonly RenderedObject[]): boolean =>
    objects.some(({ object, template }) => !isInCrdsFolder(template) && members.has(idOf(object)));
  const upgraded = attempt(() => render(true));
  if (Array.isArray(upgraded)) {
    if (!isInstalled(upgraded)) return render(false);
    if (!owedEvents.includes("post-install")) return upgraded;
    // A chart may render these hooks only for an install. Its objects exist, and an install could give them new passwords.
    const owedOf = (objects: readonly RenderedObject[]): RenderedObject[] =>
      objects.filter(({ object }) => hooksOf(object).includes("post-install"));
    const again = attempt(() => render(false)); // a chart may refuse to be installed over its own objects
    return Array.isArray(again) ? [...upgraded, ...findAdded(owedOf(upgraded), owedOf(again))] : upgraded;
  }
  // Many charts refuse an upgrade when they cannot find the Secret of their installation.
  const installed = attempt(() => render(false));
  if (!Array.isArray(installed) || isInstalled(installed)) throw upgraded;
  return installed;
}

/**
 * `helm install` creates the `crds` folder first, so templates find its APIs among the capabilities. Helm cannot be told
 * of further APIs while it talks to a cluster, so two renders without the cluster show which objects depend on them.
 *
 * @throws {SlipwayError} if the chart cannot be rendered without `lookup`.
 */
function findDependents(
  objects: readonly RenderedObject[],
  served: readonly string[],
  renderWith: (apiVersions: readonly string[]) => RenderedObject[],
): RenderedObject[] {
  const defined = objects.flatMap(({ object, template }) => (isInCrdsFolder(template) ? apiVersionsOf(object) : []));
  const added = defined.filter((apiVersion) => !served.includes(apiVersion));
  if (added.length === 0) return [];
  const known = new Set(objects.map(({ object }) => idOf(object)));
  const after = renderWith([...served, ...added]);
  const isUnknown = ({ object }: RenderedObject): boolean => !known.has(idOf(object));
  return after.some(isUnknown) ? findAdded(renderWith(served), after).filter(isUnknown) : [];
}

/** The objects that only the second of two renders has. They are counted by template and kind, because a name may be random. */
function findAdded(before: readonly RenderedObject[], after: readonly RenderedObject[]): RenderedObject[] {
  const slotOf = ({ object, template }: RenderedObject): string => `${template} ${String(object.kind)}`;
  const count = (some: readonly RenderedObject[], slot: string): number =>
    some.filter((each) => slotOf(each) === slot).length;
  const known = new Set(before.map(({ object }) => idOf(object)));
  return after.filter(
    (each) => !known.has(idOf(each.object)) && count(after, slotOf(each)) > count(before, slotOf(each)),
  );
}

function apiVersionsOf(definition: JsonObject): string[] {
  const [group, kind, versions] = [["group"], ["names", "kind"], ["versions"]].map((path) =>
    at(definition, "spec", ...path),
  );
  if (!Array.isArray(versions)) return [];
  const names = versions.filter((each) => at(each, "served") !== false).map((each) => `${group}/${at(each, "name")}`);
  return names.flatMap((apiVersion) => [apiVersion, `${apiVersion}/${kind}`]);
}

function markKept({ object, template }: RenderedObject): RenderedObject {
  const { metadata } = object;
  if (!isJsonObject(metadata)) return { object, template };
  const annotations = {
    ...(isJsonObject(metadata.annotations) && metadata.annotations),
    "helm.sh/resource-policy": "keep",
  };
  return { object: { ...object, metadata: { ...metadata, annotations } }, template };
}

function attempt<Result>(work: () => Result): Result | SlipwayError {
  try {
    return work();
  } catch (error) {
    if (SlipwayError.isSlipwayError(error)) return error;
    throw error;
  }
}

function nameOf(object: JsonObject): string {
  return String(at(object, "metadata", "name"));
}

function idOf(object: JsonObject): string {
  return `${String(object.kind)}/${nameOf(object)}`;
}

function at(value: JsonValue | undefined, ...path: readonly string[]): JsonValue | undefined {
  return path.reduce((inner, name) => (isJsonObject(inner) ? getMember(inner, name) : undefined), value);
}
