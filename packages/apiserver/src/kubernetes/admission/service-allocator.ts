import {
  type FieldError,
  invalid,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { formatIpAddress, parseAddress, parseNetwork, prefixContains } from "@slipway/objects/go";
import { withKubernetesDefaults } from "@slipway/objects/kubernetes";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import { append, invalidValue } from "../validation/checks.ts";
import { addressFieldErrors, isHeadless, isReachable } from "../validation/core/service.ts";

/** Allocates cluster IPs and node ports. */

export const serviceNetwork = "10.96.0.0/16";
const network = { text: serviceNetwork, base: 0x0a600000n, size: 1 << 16 };
/** The number of addresses reserved for static assignment. */
const keptAddresses = 256;
const ports = { first: 30_000, last: 32_767, kept: 86 };

/** The cluster IP of the API server's own Service. */
export const serverAddress = "10.96.0.1";

interface Taken {
  readonly addresses: Set<string>;
  readonly ports: Set<number>;
}

type Spec = { [name: string]: JsonValue | undefined };

/**
 * Allocates the cluster IP and the node ports of a Service, and refuses those that are in use.
 *
 * @param services lists all Services
 * @param random at least 0, less than 1
 * @see Kubernetes, Allocators in pkg/registry/core/service/storage
 */
export function serviceAllocator(
  services: () => Promise<readonly KubernetesObject[]>,
  random: () => number,
): AdmissionStep {
  return {
    async mutate(_caller, { kind, subresource, object, oldObject }) {
      if (kind.group !== "" || kind.names.kind !== "Service" || subresource !== "" || object === undefined) return;
      const service = withKubernetesDefaults(object, "core.v1.Service") as KubernetesObject;
      const old = oldObject === undefined ? undefined : objectAt(oldObject, "spec");
      const spec: Spec = { ...objectAt(service, "spec") };
      if (old !== undefined) keepGiven(spec, old);
      settleAddresses(spec, old);
      const errors = settleFamilies(spec, old);
      if (errors.length === 0 && needsAny(spec, old)) {
        const taken = takenBy(await services(), service);
        append(errors, giveAddress(spec, old, taken, random), givePorts(spec, old, taken, random));
      }
      if (errors.length > 0) throw invalid({ group: "", kind: "Service" }, service.metadata.name ?? "", errors);
      return { ...service, spec };
    },
  };
}

const needsAddress = (spec: JsonObject): boolean => textAt(spec, "type") !== "ExternalName";
const needsPorts = (spec: JsonObject): boolean => ["NodePort", "LoadBalancer"].includes(textAt(spec, "type"));
const needsHealthCheck = (spec: JsonObject): boolean =>
  textAt(spec, "type") === "LoadBalancer" && textAt(spec, "externalTrafficPolicy") === "Local";

/** Keeps allocated values that an update leaves out. */
function keepGiven(spec: Spec, old: JsonObject): void {
  if (needsAddress(spec) && needsAddress(old)) {
    if (textAt(spec, "clusterIP") === "") spec.clusterIP = old.clusterIP;
    if (textsAt(spec, "clusterIPs").length === 0) spec.clusterIPs = old.clusterIPs;
  }
  if (needsPorts(spec) && needsPorts(old)) {
    const used = new Set(objectsAt(spec, "ports").map((port) => numberAt(port, "nodePort") ?? 0));
    const before = new Map(objectsAt(old, "ports").map((port) => [textAt(port, "name"), numberAt(port, "nodePort")]));
    spec.ports = objectsAt(spec, "ports").map((port) => {
      const given = before.get(textAt(port, "name")) ?? 0;
      return (numberAt(port, "nodePort") ?? 0) !== 0 || given === 0 || used.has(given)
        ? port
        : { ...port, nodePort: given };
    });
  }
  if (needsHealthCheck(spec) && needsHealthCheck(old)) spec.healthCheckNodePort ??= old.healthCheckNodePort;
  dropUnneeded(spec, old);
}

/** Removes fields that the new type does not allow, if the client has not changed them. */
function dropUnneeded(spec: Spec, old: JsonObject): void {
  const drop = (...names: readonly string[]): void => {
    for (const name of names) if (JSON.stringify(spec[name]) === JSON.stringify(old[name])) delete spec[name];
  };
  const loses = (has: (of: JsonObject) => boolean): boolean => has(old) && !has(spec);
  if (loses(needsAddress)) drop("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "internalTrafficPolicy");
  if (loses(needsPorts)) {
    const given = new Set(objectsAt(old, "ports").map((port) => numberAt(port, "nodePort")));
    spec.ports = objectsAt(spec, "ports").map(({ nodePort, ...port }) =>
      given.has(nodePort as number) ? port : { ...port, ...(nodePort === undefined ? {} : { nodePort }) },
    );
  }
  if (loses(needsHealthCheck)) drop("healthCheckNodePort");
  if (loses((of) => textAt(of, "type") === "LoadBalancer")) drop("allocateLoadBalancerNodePorts", "loadBalancerClass");
  if (loses(isReachable)) drop("externalTrafficPolicy");
}

/** Keeps `clusterIP` and the first of `clusterIPs` equal when only one of them changes. */
function settleAddresses(spec: Spec, old: JsonObject | undefined): void {
  const [address, before] = [textAt(spec, "clusterIP"), textAt(old, "clusterIP")];
  const isSameList = textsAt(spec, "clusterIPs").join() === textsAt(old, "clusterIPs").join();
  if (address !== before && isSameList) {
    if (address === "") delete spec.clusterIPs;
    else spec.clusterIPs = [address];
  } else if (address !== "" && textsAt(spec, "clusterIPs").length === 0) spec.clusterIPs = [address];
}

function settleFamilies(spec: Spec, old: JsonObject | undefined): FieldError[] {
  if (!needsAddress(spec)) return [];
  const isFree = isHeadless(spec) && Object.keys(objectAt(spec, "selector")).length === 0;
  spec.ipFamilyPolicy ??= valueAt(old, "ipFamilyPolicy") ?? (isFree ? "RequireDualStack" : "SingleStack");
  const errors = addressFieldErrors(spec);
  if (errors.length > 0) return errors;
  const families = textsAt(spec, "ipFamilies");
  if (isFree && spec.ipFamilyPolicy !== "SingleStack" && families.length < 2) {
    spec.ipFamilies = families[0] === "IPv6" ? ["IPv6", "IPv4"] : ["IPv4", "IPv6"];
  } else if (families.length === 0) spec.ipFamilies = ["IPv4"];
  return [];
}

function needsAny(spec: JsonObject, old: JsonObject | undefined): boolean {
  if (old === undefined) return needsAddress(spec);
  const given = new Set(objectsAt(old, "ports").map((port) => numberAt(port, "nodePort")));
  return (
    (needsAddress(spec) && !needsAddress(old)) ||
    (needsPorts(spec) && objectsAt(spec, "ports").some((port) => !given.has(numberAt(port, "nodePort") ?? 0))) ||
    (needsHealthCheck(spec) && !needsHealthCheck(old))
  );
}

function takenBy(services: readonly KubernetesObject[], self: KubernetesObject): Taken {
  const { namespace, name } = self.metadata;
  const isOfServer = namespace === "default" && name === "kubernetes";
  const taken: Taken = { addresses: new Set(isOfServer ? [] : [serverAddress]), ports: new Set() };
  for (const { metadata, spec } of services) {
    if (metadata.name === self.metadata.name && metadata.namespace === self.metadata.namespace) continue;
    for (const address of textsAt(spec, "clusterIPs")) taken.addresses.add(address);
    for (const port of objectsAt(spec, "ports")) taken.ports.add(numberAt(port, "nodePort") ?? 0);
    taken.ports.add(numberAt(spec, "healthCheckNodePort") ?? 0);
  }
  return taken;
}

function giveAddress(
  spec: Spec,
  old: JsonObject | undefined,
  { addresses }: Taken,
  random: () => number,
): FieldError[] {
  if (!needsAddress(spec) || isHeadless(spec) || (old !== undefined && needsAddress(old))) return [];
  const asked = textsAt(spec, "clusterIPs")[0] ?? "";
  if (asked === "") {
    const free = anyFree(keptAddresses, network.size - 2, random, (offset) => !addresses.has(addressAt(offset)));
    if (free === undefined) return [invalidValue("spec.clusterIPs", [], "failed to allocate IP: range is full")];
    Object.assign(spec, { clusterIP: addressAt(free), clusterIPs: [addressAt(free)] });
    return [];
  }
  const why = addresses.has(asked) ? "provided IP is already allocated" : outsideOfNetwork(asked);
  if (why !== undefined) {
    return [invalidValue("spec.clusterIPs", textsAt(spec, "clusterIPs"), `failed to allocate IP ${asked}: ${why}`)];
  }
  spec.clusterIP = asked;
  return [];
}

const addressAt = (offset: number): string =>
  formatIpAddress({ bits: 32, value: network.base + BigInt(offset), zone: "" });

function outsideOfNetwork(text: string): string | undefined {
  const [range, address] = [parseNetwork(network.text), parseAddress(text)];
  const isInside = range !== undefined && address !== undefined && prefixContains(range, address);
  return isInside ? undefined : "the provided network does not match the current range";
}

function givePorts(
  spec: Spec,
  old: JsonObject | undefined,
  { ports: taken }: Taken,
  random: () => number,
): FieldError[] {
  const own = new Set(objectsAt(old, "ports").map((port) => numberAt(port, "nodePort") ?? 0));
  const nextFree = (): number => {
    const free = anyFree(ports.first + ports.kept, ports.last, random, (port) => !taken.has(port) && !own.has(port));
    taken.add(free ?? 0);
    return free ?? 0;
  };
  const errors: FieldError[] = [];
  if (needsPorts(spec)) {
    const isAsked = valueAt(spec, "allocateLoadBalancerNodePorts") !== false || textAt(spec, "type") === "NodePort";
    // Ports with the same number and different protocols share a node port.
    const byPort = new Map<number, number>();
    spec.ports = objectsAt(spec, "ports").map((port, index) => {
      const [number, asked] = [numberAt(port, "port") ?? 0, numberAt(port, "nodePort") ?? 0];
      const shared = byPort.get(number);
      if (asked === 0 && !isAsked) return port;
      const given = asked === 0 ? (shared ?? requestedFor(spec, number) ?? nextFree()) : asked;
      if (asked !== 0 && !own.has(asked) && shared !== asked) {
        errors.push(
          ...portProblems(asked, taken).map((detail) => invalidValue(`spec.ports[${index}].nodePort`, asked, detail)),
        );
      }
      byPort.set(number, given);
      return { ...port, nodePort: given };
    });
  }
  if (needsHealthCheck(spec) && (numberAt(spec, "healthCheckNodePort") ?? 0) === 0)
    spec.healthCheckNodePort = nextFree();
  return errors;
}

function requestedFor(spec: JsonObject, number: number): number | undefined {
  const found = objectsAt(spec, "ports").find(
    (port) => port.port === number && (numberAt(port, "nodePort") ?? 0) !== 0,
  );
  return numberAt(found, "nodePort");
}

function portProblems(port: number, taken: ReadonlySet<number>): string[] {
  if (taken.has(port)) return ["provided port is already allocated"];
  if (port >= ports.first && port <= ports.last) return [];
  return [`provided port is not in the valid range. The range of valid ports is ${ports.first}-${ports.last}`];
}

/** Searches from a random offset, so that concurrent allocations rarely collide. */
function anyFree(
  first: number,
  last: number,
  random: () => number,
  isFree: (value: number) => boolean,
): number | undefined {
  const size = last - first + 1;
  const start = Math.floor(random() * size);
  for (let step = 0; step < size; step++) {
    const value = first + ((start + step) % size);
    if (isFree(value)) return value;
  }
  return undefined;
}
