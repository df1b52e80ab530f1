import {
  type Caller,
  type ListRequest,
  type ListResult,
  MirroredObjects,
  type ObjectKey,
  type ObjectReader,
  type RestEvent,
  type WatchRequest,
} from "@slipway/apiserver";
import {
  byCodeUnit,
  type GroupVersionKind,
  internalError,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  type ObjectSelection,
  SlipwayError,
} from "@slipway/objects";
import { applicationGroup, applicationVersion } from "../derived-names.ts";
import { isRefusal } from "../releases/backend-errors.ts";
import { releaseKind, storedValues } from "../releases/release.ts";
import { apiVersion, group } from "./names.ts";

/** One choice that a form offers. */
interface Item {
  readonly value: string;
  readonly label?: string | undefined;
  readonly description?: string | undefined;
  readonly default?: true | undefined;
}

interface Place {
  /** Lists the objects of a kind. Cluster-scoped objects are not returned if a namespace is given. */
  list(kind: GroupVersionKind, selection?: ObjectSelection): Promise<readonly KubernetesObject[]>;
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
const sources: Readonly<Record<string, (place: Place) => Promise<readonly Item[]>>> = {
  async appkind({ list }) {
    const definitions = await list(kindOf("cozystack.io", "v1alpha1", "ApplicationDefinition"));
    return definitions.flatMap((definition) => {
      const kind = memberAt(definition, "spec", "application", "kind");
      return typeof kind === "string" ? { value: kind } : [];
    });
  },
  backup: async ({ listHere }) => names(await listHere(backups("Backup"))),
  backupclass: async ({ list }) => names(await list(backups("BackupClass"))),
  gpu: gpus,
  async image({ list }) {
    const claims = await list(kindOf("", "v1", "PersistentVolumeClaim"), { namespace: "cozy-public" });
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
  async storagepool({ listHere }) {
    const volumes = (await listHere(releaseKind)).map((release) => memberAt(storedValues(release), "volume"));
    const zones = volumes.flatMap((volume) => Object.values(objectOf(memberAt(volume, "zones"))));
    return [...volumes, ...zones].flatMap((holder) =>
      Object.keys(objectOf(memberAt(holder, "pools"))).map((value) => ({ value })),
    );
  },
  async vmdisk({ listHere }) {
    const disks = await listHere(kindOf(applicationGroup, applicationVersion, "VMDisk"));
    return disks.map((disk) => {
      const [value, size] = [nameOf(disk), memberAt(disk, "spec", "storage")];
      return typeof size === "string" ? { value, label: `${value} (${size})` } : { value };
    });
  },
};

/** The names that `x-cozystack-options` in a schema can refer to. */
export const optionSources: readonly string[] = Object.keys(sources);

/** The devices that virtual machines may use, and how many there are on which nodes. */
async function gpus({ list }: Place): Promise<readonly Item[]> {
  const [kubevirt] = await list(kindOf("kubevirt.io", "v1", "KubeVirt"), { namespace: "cozy-kubevirt" }).catch(
    (cause: unknown) => {
      throw new Error(`list kubevirts: ${reasonOf(cause)}`, { cause });
    },
  );
  const permitted = memberAt(kubevirt, "spec", "configuration", "permittedHostDevices");
  const devices = ["pciHostDevices", "mediatedDevices"].flatMap((name) => {
    const listed = memberAt(permitted, name);
    return isJsonArray(listed) ? listed.map((device) => memberAt(device, "resourceName")) : [];
  });
  const nodes = await list(kindOf("", "v1", "Node"));
  return devices.flatMap((value) => {
    if (typeof value !== "string") return [];
    const counts = nodes
      .map((node) => ({ node: nameOf(node), count: Number(memberAt(node, "status", "allocatable", value) ?? 0) }))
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

/** Choices for dashboard forms, derived on each request from objects that tenants cannot read directly. */
export class Options implements ObjectReader {
  readonly #client: KubeClient;

  constructor(client: KubeClient) {
    this.#client = client;
  }

  async get({ signal }: Caller, { namespace, name }: ObjectKey): Promise<KubernetesObject | undefined> {
    if (!Object.hasOwn(sources, name)) return undefined;
    try {
      return await this.#compute(name, namespace, signal);
    } catch (error) {
      signal.throwIfAborted();
      throw internalError(`compute options for "${name}": ${reasonOf(error)}`, { cause: error });
    }
  }

  /** Returns all available lists. `limit` is ignored. */
  async list(caller: Caller, { namespace, labels, fields }: ListRequest): Promise<ListResult> {
    return (await this.#all(namespace, caller.signal)).reader.list(caller, { namespace, labels, fields });
  }

  /** Sends the current state and no further events. Clients must ask again for updates. */
  async *watch(caller: Caller, request: WatchRequest): AsyncGenerator<RestEvent> {
    const all = await this.#all(request.namespace, caller.signal);
    yield* all.reader.watch(caller, request);
  }

  async #all(namespace: string, signal: AbortSignal): Promise<MirroredObjects> {
    const told = new MirroredObjects({
      resource: { group, resource: "options" },
      namespaced: true,
      knownFieldsOnly: true,
      version: () => 0,
    });
    const made = await Promise.allSettled(Object.keys(sources).map((name) => this.#compute(name, namespace, signal)));
    signal.throwIfAborted();
    told.begin(made.flatMap((each) => (each.status === "fulfilled" ? each.value : [])));
    return told;
  }

  async #compute(name: string, namespace: string, signal: AbortSignal): Promise<KubernetesObject> {
    const list: Place["list"] = async (kind, selection) =>
      (await this.#client.list(kind, { ...selection, signal })).items;
    const listHere: Place["listHere"] = async (kind) => (namespace === "" ? [] : list(kind, { namespace }));
    const found = (await sources[name]?.({ list, listHere })) ?? [];
    const byValue = new Map(found.map((item) => [item.value, item]));
    const items = [...byValue.values()]
      .sort((a, b) => byCodeUnit(a.value, b.value))
      .map((item): JsonObject => ({ ...item }));
    return {
      kind: "Option",
      apiVersion,
      metadata: { name, ...(namespace === "" ? {} : { namespace }), resourceVersion: "0" },
      spec: items.length === 0 ? {} : { items },
    };
  }
}

/** A missing kind is not a failure; it is just not installed. */
function reasonOf(error: unknown): string {
  const isMissing =
    isRefusal(error, "NotFound") || (SlipwayError.isSlipwayError(error) && error.code === "INVALID_OBJECT");
  if (isMissing) return "the server could not find the requested resource";
  return error instanceof Error ? error.message : String(error);
}

function nameOf({ metadata }: KubernetesObject): string {
  return metadata.name ?? "";
}

function objectOf(value: JsonValue | undefined): JsonObject {
  return isJsonObject(value) ? value : {};
}
