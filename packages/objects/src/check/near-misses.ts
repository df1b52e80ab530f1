import { objectAt, objectsAt, textAt, valueAt } from "../json/fields.ts";
import type { JsonObject, JsonValue } from "../json/json.ts";
import { formatReference, referenceOf } from "../manifests/reference.ts";
import { findNameUses, type NameUse } from "../manifests/uses.ts";
import { groupOf } from "../meta/identity.ts";
import { suggest } from "../util/suggest.ts";
import type { ObjectProblem } from "./object-problem.ts";
import { namespaceOf, podLabelsOf, podSpecPath } from "./pod-selectors.ts";
import { PodLabels } from "./selectors.ts";

/** A reference that a cluster accepts, but that probably misses what it is meant for. */
export type NearMiss = Pick<ObjectProblem, "index" | "field" | "fact">;

type Miss = Omit<NearMiss, "index">;

/** Comparing every name with every other is quadratic. */
const MAX_COMPARED = 200;

/**
 * Finds names, keys and ports that the other objects nearly have. A name that resembles nothing is not reported,
 * because its object may exist in the cluster.
 *
 * @returns the near misses, in object order
 */
export function findNearMisses(objects: readonly JsonObject[]): NearMiss[] {
  const input = new Input(objects);
  const found: NearMiss[] = [];
  for (const [index, object] of objects.entries()) {
    const add = (miss: Miss | undefined): void => void (miss && found.push({ ...miss, index }));
    for (const use of findNameUses(object)) add(missedName(use, input));
    missedProbePorts(object).forEach(add);
    if (object.kind === "Service" && object.apiVersion === "v1") missedTargetPorts(object, input).forEach(add);
  }
  return found;
}

class Input {
  readonly pods = new PodLabels();
  /** By group, kind and namespace, then by name. */
  readonly #named = new Map<string, Map<string, JsonObject>>();

  constructor(objects: readonly JsonObject[]) {
    for (const object of objects) {
      const [kind, namespace] = [textAt(object, "kind"), namespaceOf(object)];
      const key = `${groupOf(textAt(object, "apiVersion"))}/${kind}/${namespace}`;
      const [byName = new Map(), name] = [this.#named.get(key), textAt(object, "metadata", "name")];
      if (!byName.has(name)) this.#named.set(key, byName.set(name, object));
      if (podSpecPath(kind) !== undefined) this.pods.add(namespace, object, podLabelsOf(object));
    }
  }

  /** The objects that a reference could mean, by name. */
  candidates({ group, kind, namespace }: NameUse): ReadonlyMap<string, JsonObject> {
    return this.#named.get(`${group}/${kind}/${namespace}`) ?? new Map();
  }
}

function missedName(use: NameUse, input: Input): Miss | undefined {
  const { kind, name, field, holder } = use;
  const candidates = input.candidates(use);
  const used = candidates.get(name);
  const beside = (member: string): string => field.replace(/name$/, member);
  if (used === undefined) {
    const near = candidates.size > MAX_COMPARED ? undefined : suggest(name, candidates.keys());
    if (near === undefined) return undefined;
    return { field, fact: `there is no ${kind} "${name}" here. Did you mean ${near}?` };
  }
  if (field.endsWith("KeyRef.name") && holder.optional !== true) {
    const keys = ["data", "stringData", "binaryData"].flatMap((member) => Object.keys(objectAt(used, member)));
    const key = textAt(holder, "key");
    // A controller may fill an object that has no keys.
    if (keys.length > 0 && !keys.includes(key)) return lack(used, beside("key"), `key "${key}"`, key, keys);
  }
  if (field.endsWith("service.name")) {
    const [member, own] = valueAt(holder, "port", "name") === undefined ? ["number", "port"] : ["name", "name"];
    const wanted = valueAt(holder, "port", member);
    const ports = objectsAt(used, "spec", "ports").flatMap((port) => port[own] ?? []);
    if (wanted !== undefined && textAt(used, "spec", "type") !== "ExternalName" && !ports.includes(wanted))
      return lack(used, beside(`port.${member}`), `port ${JSON.stringify(wanted)}`, wanted, ports);
  }
  return undefined;
}

function missedTargetPorts(service: JsonObject, { pods }: Input): Miss[] {
  const matchLabels = objectAt(service, "spec", "selector");
  const named = [...objectsAt(service, "spec", "ports").entries()].filter(
    ([, { targetPort }]) => typeof targetPort === "string",
  );
  if (named.length === 0 || Object.keys(matchLabels).length === 0) return [];
  const owners = pods.findOwners(namespaceOf(service), { matchLabels });
  const names = owners.flatMap((owner) => containersOf(owner).flatMap(({ container }) => portNames(container)));
  return named.flatMap(([index, { targetPort = null }]) => {
    if (owners.length === 0 || names.includes(targetPort)) return [];
    const fact = `no selected pod has a port named "${targetPort}", so the Service has no endpoints for it.`;
    return { field: `spec.ports[${index}].targetPort`, fact: fact + advise(targetPort, names) };
  });
}

function missedProbePorts(object: JsonObject): Miss[] {
  const misses: Miss[] = [];
  for (const { container, at } of containersOf(object)) {
    for (const probe of ["livenessProbe", "readinessProbe", "startupProbe"]) {
      if (container[probe] === undefined) continue;
      for (const handler of ["httpGet", "tcpSocket"]) {
        const port = valueAt(container, probe, handler, "port");
        if (typeof port !== "string" || /^\d+$/.test(port) || portNames(container).includes(port)) continue;
        const fact = `the container has no port named "${port}", so the probe cannot succeed.`;
        misses.push({ field: `${at}.${probe}.${handler}.port`, fact: fact + advise(port, portNames(container)) });
      }
    }
  }
  return misses;
}

function containersOf(owner: JsonObject): { readonly container: JsonObject; readonly at: string }[] {
  const path = podSpecPath(owner.kind);
  if (path === undefined) return [];
  return ["containers", "initContainers"].flatMap((list) =>
    objectsAt(owner, ...path, list).map((container, index) => ({
      container,
      at: `${path.join(".")}.${list}[${index}]`,
    })),
  );
}

function portNames(container: JsonObject): JsonValue[] {
  return objectsAt(container, "ports").flatMap(({ name }) => name ?? []);
}

function lack(used: JsonObject, field: string, what: string, wanted: JsonValue, present: readonly JsonValue[]): Miss {
  return { field, fact: `${formatReference(referenceOf(used))} has no ${what}.${advise(wanted, present)}` };
}

function advise(wanted: JsonValue, present: readonly JsonValue[]): string {
  const names = [...new Set(present.map(String))];
  const near = names.length === 1 ? names[0] : suggest(String(wanted), names);
  return near === undefined ? "" : ` Did you mean ${near}?`;
}
