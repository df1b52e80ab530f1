import { isJsonObject, type JsonObject } from "../json/json.ts";

/** Where two workloads may differ. A function accepts values that no rule refuses, and that no other rule looks at. */
type Freedom = ((value: unknown) => boolean) | { readonly [member: string]: Freedom | undefined };

/** Stands for every item of a list, and every member of a map. */
const EVERY = "*";

const matching =
  (pattern: RegExp, maxLength = Number.POSITIVE_INFINITY) =>
  (value: unknown): boolean =>
    typeof value === "string" && value.length <= maxLength && pattern.test(value);

/** Valid under every naming rule. */
const name = matching(/^[a-z](?:-?[a-z0-9])*$/, 63);
const labels = { [EVERY]: matching(/^[A-Za-z0-9](?:[\w.-]*[A-Za-z0-9])?$/, 63) };
const text = matching(/./s);
const count = (value: unknown): boolean => typeof value === "number" && value >= 0 && (value | 0) === value;

const container = {
  image: matching(/^\S+$/),
  command: { [EVERY]: text },
  args: { [EVERY]: text },
  env: { [EVERY]: { value: text, valueFrom: { configMapKeyRef: { name }, secretKeyRef: { name } } } },
  envFrom: { [EVERY]: { configMapRef: { name }, secretRef: { name } } },
};

function workload(containers: Freedom): Freedom {
  const volume = { configMap: { name }, secret: { secretName: name } };
  const pod = { serviceAccountName: name, containers, initContainers: containers, volumes: { [EVERY]: volume } };
  return {
    metadata: { name, namespace: name, labels },
    spec: { replicas: count, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
  };
}

const anyWorkload = workload({ [EVERY]: container });
const simpleWorkload = workload({ [EVERY]: { ...container, name } });

/** Kinds that programs create by the thousand. */
const repeatedKinds: ReadonlySet<unknown> = new Set(["DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"]);

/** An object that is like none of these costs one comparison with each, which ends at the first difference. */
const MAX_REMEMBERED = 16;

/**
 * Remembers workloads that passed validation. Those of a large program mostly differ in names, labels, images and
 * settings, so validating each one in full would find nothing new. Whether a selector matches is the caller's to check.
 */
export class SoundObjects {
  /** The most recently used first. */
  readonly #sound: { readonly object: JsonObject; readonly freedom: Freedom }[] = [];

  has(object: JsonObject): boolean {
    if (!repeatedKinds.has(object.kind)) return false;
    const index = this.#sound.findIndex((sound) => isAlike(object, sound.object, sound.freedom));
    if (index > 0) this.#sound.unshift(...this.#sound.splice(index, 1));
    return index >= 0;
  }

  add(object: JsonObject): void {
    if (!repeatedKinds.has(object.kind)) return;
    this.#sound.unshift({ object, freedom: isSimple(object) ? simpleWorkload : anyWorkload });
    this.#sound.splice(MAX_REMEMBERED);
  }
}

/** Whether the name of the container is free. It must differ from that of others, and annotations may refer to it. */
function isSimple({ spec }: JsonObject): boolean {
  const template = isJsonObject(spec) ? spec.template : undefined;
  if (!isJsonObject(template) || !isJsonObject(template.spec) || !isJsonObject(template.metadata)) return false;
  const { containers, initContainers } = template.spec;
  return Array.isArray(containers) && containers.length === 1 && !initContainers && !template.metadata.annotations;
}

function isAlike(value: unknown, sound: unknown, freedom: Freedom | undefined): boolean {
  if (value === sound) return true;
  if (typeof freedom === "function") return freedom(value) && freedom(sound);
  if (typeof value !== "object" || typeof sound !== "object" || value === null || sound === null) return false;
  const every = freedom?.[EVERY];
  if (Array.isArray(value) || Array.isArray(sound)) {
    if (!Array.isArray(value) || !Array.isArray(sound) || value.length !== sound.length) return false;
    return value.every((item, index) => isAlike(item, sound[index], every));
  }
  let members = 0;
  for (const member in value) {
    const own = every ?? (freedom !== undefined && Object.hasOwn(freedom, member) ? freedom[member] : undefined);
    if (!Object.hasOwn(sound, member)) return false;
    if (!isAlike((value as JsonObject)[member], (sound as JsonObject)[member], own)) return false;
    members += 1;
  }
  for (const _ in sound) members -= 1;
  return members === 0;
}
