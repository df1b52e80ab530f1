import {
  byCodeUnit,
  type GroupVersionKind,
  isJsonArray,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  notFound,
  objectAt,
  parseQuantity,
  textAt,
} from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { type Definition, definitionKind, examineDefinition } from "../definition.ts";
import { applicationGroup, applicationLabels, applicationName } from "../derived-names.ts";
import { defaultReleaseFlags } from "../release-flags.ts";
import { releaseKind, storedValues } from "../releases/release.ts";
import { shownSpec } from "../values.ts";

/** One choice that a form offers. */
interface Item extends JsonObject {
  readonly value: string;
  readonly label?: string | undefined;
  readonly description?: string | undefined;
  readonly default?: true | undefined;
}

export interface OptionInputs {
  /** Lists objects that are the same for all tenants: cluster-scoped ones, or those in a fixed namespace. */
  list(kind: GroupVersionKind, namespace?: string): Promise<readonly KubernetesObject[]>;
  /** Lists the objects of a kind in the request's namespace. */
  listHere(kind: GroupVersionKind): Promise<readonly KubernetesObject[]>;
}

const kindOf = (of: string, version: string, kind: string): GroupVersionKind => ({ group: of, version, kind });
const backups = (kind: string): GroupVersionKind => kindOf("backups.cozystack.io", "v1alpha1", kind);
const instances = (kind: string): GroupVersionKind => kindOf("instancetype.kubevirt.io", "v1beta1", kind);
const names = (objects: readonly KubernetesObject[]): Item[] => objects.map((object) => ({ value: nameOf(object) }));

const imagePrefix = "vm-default-images-";
const defaultClass = "storageclass.kubernetes.io/is-default-class";

/** Where the choices of each list come from. */
const sources: Readonly<Record<string, (inputs: OptionInputs) => Promise<readonly Item[]>>> = {
  async appkind({ list }) {
    const definitions = await list(definitionKind);
    return definitions.flatMap((definition) => {
      const kind = memberAt(definition, "spec", "application", "kind");
      return typeof kind === "string" ? { value: kind } : [];
    });
  },
  backup: async ({ listHere }) => names(await listHere(backups("Backup"))),
  backupclass: async ({ list }) => names(await list(backups("BackupClass"))),
  gpu: gpus,
  async image({ list }) {
    const claims = await list(kindOf("", "v1", "PersistentVolumeClaim"), "cozy-public");
    return names(claims).flatMap(({ value }) =>
      value.startsWith(imagePrefix) ? { value: value.slice(imagePrefix.length) } : [],
    );
  },
  instanceprofile: async ({ list }) => names(await list(instances("VirtualMachineClusterPreference"))),
  instancetype: async ({ list }) => names(await list(instances("VirtualMachineClusterInstancetype"))),
  network: async ({ listHere }) =>
    names(await listHere(kindOf("k8s.cni.cncf.io", "v1", "NetworkAttachmentDefinition"))),
  plan: async ({ listHere }) => names(await listHere(backups("Plan"))),
  async storageclass({ list }) {
    const classes = await list(kindOf("storage.k8s.io", "v1", "StorageClass"));
    return classes.map((each) => {
      const value = nameOf(each);
      const isDefault = each.metadata.annotations?.[defaultClass] === "true";
      return isDefault ? { value, label: `${value} (default)`, default: true } : { value };
    });
  },
  storagepool: async ({ listHere }) => (await listHere(releaseKind)).flatMap(poolsOf),
  vmdisk: disks,
};

/** The names that `x-cozystack-options` in a schema can refer to. */
export const optionSources: readonly string[] = Object.keys(sources);

/** Returns the choices of one source, sorted by value and without duplicates. */
export async function optionItems(source: string, inputs: OptionInputs): Promise<readonly JsonObject[]> {
  const found = (await sources[source]?.(inputs)) ?? [];
  return [...new Map(found.map((item) => [item.value, item])).values()].sort((a, b) => byCodeUnit(a.value, b.value));
}

/** Tenants write these values, and every change in their namespace reads them again. */
const maxPoolsPerRelease = 100;
const knownPools = new WeakMap<KubernetesObject, readonly Item[]>();

function poolsOf(release: KubernetesObject): readonly Item[] {
  const known = knownPools.get(release);
  if (known !== undefined) return known;
  const volume = memberAt(storedValues(release), "volume");
  const holders = [volume, ...Object.values(objectAt(volume, "zones"))];
  const all = new Set(holders.flatMap((holder) => Object.keys(objectAt(holder, "pools"))));
  const pools = [...all].slice(0, maxPoolsPerRelease).map((value) => ({ value }));
  knownPools.set(release, pools);
  return pools;
}

const parsedDefinitions = new WeakMap<KubernetesObject, Definition>();

function definitionOf(source: KubernetesObject): Definition {
  const definition = parsedDefinitions.get(source) ?? examineDefinition(source, defaultReleaseFlags).draft;
  parsedDefinitions.set(source, definition);
  return definition;
}

/** Reads VMDisks from their releases, so that the server does not have to watch itself through the cluster. */
async function disks({ list, listHere }: OptionInputs): Promise<readonly Item[]> {
  const source = (await list(definitionKind)).find((each) => textAt(each, "spec", "application", "kind") === "VMDisk");
  const definition = source && definitionOf(source);
  // The labels stay valid when a definition is deleted or waits for a new prefix, and its disks are still served.
  const releases = (await listHere(releaseKind)).filter(
    ({ metadata: { labels = {} } }) =>
      labels[applicationLabels.kind] === "VMDisk" && labels[applicationLabels.group] === applicationGroup,
  );
  if (definition === undefined && releases.length === 0)
    throw notFound({ group: applicationGroup, resource: "vmdisks" }, "");
  const defaultSize = textAt(definition && shownSpec(definition, {}), "storage");
  return releases.map((release) => {
    const labelled = release.metadata.labels?.[applicationLabels.name];
    const value = labelled ?? applicationName(definition?.release.prefix ?? "", nameOf(release));
    const size = textAt(storedValues(release), "storage") || defaultSize;
    return size === "" ? { value } : { value, label: `${value} (${size})` };
  });
}

/** The devices that virtual machines may use, and how many there are on which nodes. */
async function gpus({ list }: OptionInputs): Promise<readonly Item[]> {
  const kubevirts = await list(kindOf("kubevirt.io", "v1", "KubeVirt"), "cozy-kubevirt").catch((cause: unknown) => {
    throw new Error(`list kubevirts: ${reasonOf(cause)}`, { cause });
  });
  const [kubevirt] = kubevirts.toSorted((a, b) => byCodeUnit(nameOf(a), nameOf(b)));
  const permitted = memberAt(kubevirt, "spec", "configuration", "permittedHostDevices");
  const devices = ["pciHostDevices", "mediatedDevices"].flatMap((name) => {
    const listed = memberAt(permitted, name);
    return isJsonArray(listed) ? listed.map((device) => memberAt(device, "resourceName")) : [];
  });
  const nodes = await list(kindOf("", "v1", "Node"));
  return devices.flatMap((value) => {
    if (typeof value !== "string") return [];
    const counts = nodes
      .map((node) => ({ node: nameOf(node), count: allocatable(node, value) }))
      .filter(({ count }) => count > 0)
      .sort((a, b) => byCodeUnit(a.node, b.node));
    const total = counts.reduce((sum, { count }) => sum + count, 0);
    const description =
      total === 0
        ? "not currently available on any node"
        : `${total} available on ${counts.map(({ node }) => node).join(", ")}`;
    return { value, description };
  });
}

function allocatable(node: KubernetesObject, device: string): number {
  const { unscaled, exponent } = parseQuantity(textAt(node, "status", "allocatable", device) || "0");
  return Number(unscaled) * 10 ** exponent;
}

/** Whether a source failed only because the cluster does not have one of its kinds. */
export function isNotInstalled(error: unknown): boolean {
  return [error, error instanceof Error ? error.cause : undefined].some(isKindAbsent);
}

export function reasonOf(error: unknown): string {
  if (isKindAbsent(error)) return "the server could not find the requested resource";
  return error instanceof Error ? error.message : String(error);
}

function nameOf({ metadata }: KubernetesObject): string {
  return metadata.name ?? "";
}
