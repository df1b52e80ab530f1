import { goQuote, type JsonObject, numberAt, objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { below } from "../checks.ts";
import { isWhole, quantityOf } from "./resource-requirements.ts";

/** Warnings about pods that are accepted but probably wrong. */

const oldNodeLabels: Readonly<Record<string, string>> = {
  "beta.kubernetes.io/arch": 'deprecated since v1.14; use "kubernetes.io/arch" instead',
  "beta.kubernetes.io/os": 'deprecated since v1.14; use "kubernetes.io/os" instead',
  "beta.kubernetes.io/instance-type": 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  "failure-domain.beta.kubernetes.io/region": 'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  "failure-domain.beta.kubernetes.io/zone": 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  "node-role.kubernetes.io/master": 'use "node-role.kubernetes.io/control-plane" instead',
};

const oldVolumes: Readonly<Record<string, string>> = {
  photonPersistentDisk: "deprecated in v1.11, non-functional in v1.16+",
  gitRepo: "deprecated in v1.11, and disabled by default in v1.33+",
  scaleIO: "deprecated in v1.16, non-functional in v1.22+",
  flocker: "deprecated in v1.22, non-functional in v1.25+",
  storageOS: "deprecated in v1.22, non-functional in v1.25+",
  quobyte: "deprecated in v1.22, non-functional in v1.25+",
  glusterfs: "deprecated in v1.25, non-functional in v1.26+",
  cephfs: "deprecated in v1.28, non-functional in v1.31+",
  rbd: "deprecated in v1.28, non-functional in v1.31+",
};

/**
 * @param pod a pod or pod template
 * @param at the path of a template, such as `spec.template`; empty for a pod
 * @see Kubernetes, warningsForPodSpecAndMeta in pkg/api/pod
 */
export function podWarnings(pod: JsonObject, at = ""): string[] {
  const spec = objectAt(pod, "spec");
  const root = below(at, "spec");
  const containers = ["initContainers", "containers", "ephemeralContainers"].flatMap((list) =>
    objectsAt(spec, list).map((container, index) => [container, `${root}.${list}[${index}]`] as const),
  );
  return [
    ...Object.keys(objectAt(spec, "nodeSelector"))
      .filter((label) => Object.hasOwn(oldNodeLabels, label))
      .map((label) => `${root}.nodeSelector[${label}]: ${oldNodeLabels[label]}`),
    ...objectsAt(spec, "topologySpreadConstraints").flatMap((constraint, index) =>
      valueAt(constraint, "labelSelector") === undefined
        ? [`${root}.topologySpreadConstraints[${index}].labelSelector: a null labelSelector results in matching no pod`]
        : [],
    ),
    ...objectsAt(spec, "volumes").flatMap((volume, index) =>
      Object.entries(oldVolumes).flatMap(([source, why]) =>
        valueAt(volume, source) === undefined ? [] : [`${root}.volumes[${index}].${source}: ${why}`],
      ),
    ),
    ...objectsAt(spec, "volumes")
      .filter((volume) => objectsAt(volume, "projected", "sources").some((source) => Object.keys(source).length === 0))
      .map((volume) => `volume ${goQuote(textAt(volume, "name"))} (Projected) has no sources provided`),
    ...twice(spec, "hostAliases", "ip", root),
    ...twice(spec, "imagePullSecrets", "name", root),
    ...objectsAt(spec, "imagePullSecrets").flatMap((secret, index) =>
      textAt(secret, "name") === "" ? [`${root}.imagePullSecrets[${index}].name: invalid empty name ""`] : [],
    ),
    ...fractions(objectAt(spec, "overhead"), `${root}.overhead`),
    ...containers.flatMap(([container, place]) => containerWarnings(container, place)),
    ...portWarnings(containers),
    ...((numberAt(spec, "terminationGracePeriodSeconds") ?? 0) < 0
      ? [`${root}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...["podAffinity", "podAntiAffinity"].flatMap((name) =>
      termWarnings(objectAt(spec, "affinity", name), `${root}.affinity.${name}`),
    ),
  ];
}

const selectorPaths = {
  requiredDuringSchedulingIgnoredDuringExecution: ["labelSelector"],
  preferredDuringSchedulingIgnoredDuringExecution: ["podAffinityTerm", "labelSelector"],
};

function termWarnings(affinity: JsonObject, at: string): string[] {
  return Object.entries(selectorPaths).flatMap(([list, path]) =>
    objectsAt(affinity, list).flatMap((term, index) =>
      valueAt(term, ...path) === undefined
        ? [`${at}.${list}[${index}].${path.join(".")}: a null labelSelector results in matching no pod`]
        : [],
    ),
  );
}

function twice(spec: JsonObject, list: string, key: string, at: string): string[] {
  const seen = new Set<string>();
  return objectsAt(spec, list).flatMap((item, index) => {
    const value = textAt(item, key);
    const isKnown = seen.has(value);
    seen.add(value);
    return isKnown ? [`${at}.${list}[${index}].${key}: duplicate ${key} ${goQuote(value)}`] : [];
  });
}

/** Warns about fractions of a byte. */
function fractions(amounts: JsonObject, at: string): string[] {
  return ["memory", "ephemeral-storage"].flatMap((name) => {
    const amount = valueAt(amounts, name);
    if (amount === undefined || isWhole(quantityOf(amount))) return [];
    return [`${at}[${name}]: fractional byte value ${goQuote(String(amount))} is invalid, must be an integer`];
  });
}

function containerWarnings(container: JsonObject, at: string): string[] {
  const seen = new Set<string>();
  const hidden = objectsAt(container, "env").flatMap((variable, index) => {
    const name = textAt(variable, "name");
    const isKnown = seen.has(name);
    seen.add(name);
    const reference = `$(${name})`;
    const value = textAt(variable, "value");
    // A value that refers to the previous definition does not hide it.
    if (!isKnown || (value.includes(reference) && value !== reference)) return [];
    return [
      `${at}.env[${index}]: hides previous definition of ${goQuote(name)}, which may be dropped when using apply`,
    ];
  });
  const resources = objectAt(container, "resources");
  return [
    ...fractions(objectAt(resources, "limits"), `${at}.resources.limits`),
    ...fractions(objectAt(resources, "requests"), `${at}.resources.requests`),
    ...hidden,
  ];
}

/** Bounds the number of warnings, which is quadratic in the number of ports. */
const maxComparedPorts = 200;

function portWarnings(containers: readonly (readonly [container: JsonObject, at: string])[]): string[] {
  const all = containers
    .flatMap(([container, at]) =>
      objectsAt(container, "ports").map((port, index) => ({ port, at: `${at}.ports[${index}]` })),
    )
    .slice(0, maxComparedPorts);
  const overlaps = all.flatMap(({ port, at }, index) =>
    all.slice(0, index).flatMap((other) => {
      const problem = overlapOf(port, other.port);
      return problem === undefined ? [] : [`${at}: ${problem} port definition with ${other.at}`];
    }),
  );
  const names = all.flatMap(({ port, at }, index) => {
    const name = textAt(port, "name");
    const first = all.slice(0, index).find((other) => name !== "" && textAt(other.port, "name") === name);
    if (first === undefined) return [];
    const effect = `services and probes that select ports by name will use ${first.at}`;
    return [`${at}: duplicate port name ${goQuote(name)} with ${first.at}, ${effect}`];
  });
  return [...overlaps, ...names];
}

function overlapOf(port: JsonObject, other: JsonObject): string | undefined {
  if (port.containerPort !== other.containerPort || port.protocol !== other.protocol) return undefined;
  const [ip, otherIp] = [textAt(port, "hostIP"), textAt(other, "hostIP")];
  const [host, otherHost] = [numberAt(port, "hostPort") ?? 0, numberAt(other, "hostPort") ?? 0];
  if (ip === otherIp && host === otherHost) return "duplicate";
  if (host === 0 || otherHost === 0) return "overlapping";
  return host === otherHost && (ip === "") !== (otherIp === "") ? "dangerously ambiguous" : undefined;
}
