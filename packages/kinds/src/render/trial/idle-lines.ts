/** Finds the selectors of `annotate` and `keepClaim`, and the paths of `slipway/give-up`, that match in no instance. */
import { fieldsGivenUp, GIVE_UP, podSpecOf } from "@slipway/deploy/engine";
import { formatApiVersion, type KubernetesObject, objectAt, objectsAt, suggest, textAt } from "@slipway/objects";
import { groupBy, isWorkload, locateField, readField } from "@slipway/objects/facts";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { parseResource } from "../../author/settings.ts";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { listSome } from "../../definition/names.ts";
import type { Selection } from "../../guest/protocol.ts";
import { matchName } from "../../record/name-patterns.ts";
import { findGiveUpProblem, whyNoField } from "../given-up-fields.ts";
import { isOfResource } from "../offline-source.ts";
import type { ChildChecker } from "./child-checker.ts";
import type { TrialResult } from "./trial-result.ts";

interface Trials {
  readonly kind: KindSpec;
  /** The trials whose renders have succeeded. */
  readonly orders: readonly TrialResult[];
  /** The text of the module's own files, if it is known. */
  readonly source: string | undefined;
  readonly checker: ChildChecker | undefined;
  /** Whether what a `lookup` or a `list` finds may change the names in the children. */
  readonly mayReadNames: boolean;
}

export function findIdleLines(trials: Trials): readonly string[] {
  return [...idleSelectors(trials), ...idlePaths(trials)].map((text) => `${trials.kind.kind}: ${text}`);
}

function* idleSelectors(trials: Trials): Generator<string> {
  const callOf = ({ selector, volume }: Selection): string =>
    volume === undefined
      ? `annotate(${JSON.stringify(selector)}, …)`
      : `keepClaim(${JSON.stringify(selector)}, ${JSON.stringify(volume)}, …)`;
  const said = new Set<string>();
  for (const [call, alike] of groupBy(
    trials.orders.flatMap(({ selections }) => selections),
    callOf,
  )) {
    if (alike.some(({ matches }) => matches === "all")) continue;
    const why = whyIdle(alike.find(({ matches }) => matches === "workload") ?? alike[0], trials);
    // A selector that is made from the spec differs with each edit.
    if (why === undefined || (said.has(why) && alike.length < trials.orders.length)) continue;
    said.add(why);
    yield `${call} has no effect, because ${why}`;
  }
}

function whyIdle({ selector, volume, needsTemplate, matches }: Selection, trials: Trials): string | undefined {
  const [kind = "", pattern = "*"] = selector.split("/");
  const known = [
    ...kubernetesKinds().map((each) => ({ apiVersion: formatApiVersion(each.group, each.version), kind: each.kind })),
    ...trials.orders.flatMap(({ children }) => children),
  ];
  const created = trials.kind.creates.flatMap((name) => {
    const { group } = parseResource(name);
    const found = [...known, { apiVersion: formatApiVersion(group, "v1"), kind }].find((each) =>
      isOfResource(each, name),
    );
    return found === undefined ? [] : { group, kind: found.kind };
  });
  const types = created.filter((each) => each.kind === kind);
  if (types.length === 0 && matches === "nothing") {
    const meant = suggest(
      kind,
      created.map((each) => each.kind),
    );
    return `nothing in creates has the kind ${kind}. ${meant ? `Did you mean ${meant}?` : "Correct the kind, or remove the line."}`;
  }
  const isBuiltIn = types.every((type) =>
    kubernetesKinds().some((each) => each.group === type.group && each.kind === kind),
  );
  if (volume !== undefined && isBuiltIn) {
    if (kind !== "Pod" && !types.some(isWorkload))
      return `a ${kind} has no volumes. Name the workload that mounts the claim.`;
    if (needsTemplate && kind !== "StatefulSet")
      return `a ${kind} has no claim templates. Give the earlier name as { claim }.`;
  }
  const ofKind = ({ children }: TrialResult): readonly KubernetesObject[] =>
    children.filter((each) => each.kind === kind);
  if (matches === "workload") {
    const claimsOf = (child: KubernetesObject): readonly string[] => [
      ...objectsAt(child, "spec", "volumeClaimTemplates").map((each) => textAt(each, "metadata", "name")),
      ...objectsAt(podSpecOf(child), "volumes").flatMap((each) =>
        each.persistentVolumeClaim && !needsTemplate ? textAt(each, "name") : [],
      ),
    ];
    return whyNoName(
      needsTemplate ? "claim template" : "volume with a claim",
      volume ?? "",
      (order) => ofKind(order).flatMap(claimsOf),
      trials,
    );
  }
  const [odd] = /\{(?!name\})[^}]*\}|[?|^$[\]\\,]/.exec(pattern) ?? [];
  if (odd !== undefined) return `no name has ${JSON.stringify(odd)} in it. A pattern knows only {name} and one *.`;
  const namesOf = (order: TrialResult): readonly string[] =>
    ofKind(order).map((each) => textAt(each, "metadata", "name"));
  // A line may spell out the name of one instance.
  const isOfOneInstance =
    /^[a-z\d.-]+$/.test(pattern) &&
    trials.orders.flatMap(namesOf).some((name) => matchName(name.replace("sample", "*"), pattern, "") !== undefined);
  return isOfOneInstance ? undefined : whyNoName(kind, pattern, namesOf, trials);
}

function* idlePaths(trials: Trials): Generator<string> {
  const pathsOf = ({ children }: TrialResult): readonly { child: KubernetesObject; path: string; id: string }[] =>
    children
      .filter(
        (child) => textAt(child, "metadata", "annotations", GIVE_UP) !== "" && findGiveUpProblem(child) === undefined,
      )
      .flatMap((child) =>
        fieldsGivenUp(child).map((path) => ({ child, path, id: `${child.apiVersion} ${child.kind} ${path}` })),
      );
  for (const [id, [{ child, path }]] of groupBy(trials.orders.flatMap(pathsOf), ({ id }) => id)) {
    if (!path.startsWith(".")) continue; // that is a defect
    let why = whyNoField(path, trials.checker?.schemaOf(child));
    if (child.kind === "Secret" && path.startsWith(".stringData"))
      why = `a Secret stores its values in .data. Write ${path.replace("stringData", "data")}.`;
    for (const { index, 1: name = "" } of path.matchAll(/\[name="([^"]*)"\]/g)) {
      const list = path.slice(0, index);
      const namesOf = (order: TrialResult): readonly string[] =>
        pathsOf(order)
          .flatMap((each) =>
            each.id === id ? objectsAt(readField(each.child, locateField(each.child, list) ?? [])) : [],
          )
          .map((item) => textAt(item, "name"));
      if (!trials.orders.flatMap(namesOf).includes(name)) why ??= whyNoName(`item of ${list}`, name, namesOf, trials);
    }
    if (why !== undefined)
      yield `${path} in ${GIVE_UP} of ${child.kind}/${child.metadata.name} has no effect, because ${why}`;
  }
}

/**
 * Says that a pattern matches no name, if that is sure enough. A name that no trial has shown may be one that only
 * other specs have. So it counts only if all instances are alike, or if one of its words is nowhere else in the module,
 * and either looks mistyped or has no other place to come from.
 */
function whyNoName(
  noun: string,
  pattern: string,
  namesOf: (order: TrialResult) => readonly string[],
  { kind, orders, source, mayReadNames }: Trials,
): string | undefined {
  const wordsOf = (text: string): readonly string[] => text.replaceAll("{name}", "").match(/[a-z]{3,}/gi) ?? [];
  const names = [...new Set(orders.flatMap(namesOf))];
  const elsewhere = source
    ?.replaceAll(/\b(?:annotate|keepClaim)\([^)]*|\[name=[^\]]*/g, "")
    .concat(JSON.stringify([kind.config, kind.schema.spec, names]));
  const written = new Set(wordsOf(elsewhere ?? pattern));
  const strange = wordsOf(pattern).filter((word) => !written.has(word));
  const isWhole = !mayReadNames && orders.every(({ stop }) => stop === undefined);
  const hasNoInput = orders.every(
    ({ spec, asked }) =>
      asked.length === 0 && Object.keys({ ...spec, ...objectAt(kind.schema.spec, "properties") }).length === 0,
  );
  const isSteady =
    !kind.charts && names.length > 0 && orders.every((order) => new Set(namesOf(order)).size === names.length);
  const looksMistyped = strange.some((word) => suggest(word, names.flatMap(wordsOf)) !== undefined);
  const isFixed = hasNoInput && Object.keys(kind.config ?? {}).length === 0;
  if (!looksMistyped && !(isWhole && (isFixed || (isSteady && strange.length > 0)))) return undefined;
  if (names.length === 0) return `the kind renders no ${noun}. Correct the line, or remove it.`;
  const shown = listSome(
    names.map((name) => name.replace("sample", "{name}")),
    ", ",
    5,
  );
  return `no ${noun} is named ${pattern}. Use one of these names: ${shown}.`;
}
