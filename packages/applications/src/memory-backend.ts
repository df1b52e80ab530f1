import type { LiveObject, ObjectStore, ServerHost, WriteHow } from "@slipway/apiserver/generic";
import {
  alreadyExists,
  formatApiVersion,
  formatTime,
  jsonEquals,
  type KubernetesObject,
  type NamespacedName,
  type ObjectMeta,
} from "@slipway/objects";
import type { ApplicationBackend, ChangeSink, ChangeSource, KindBackend } from "./backend.ts";
import type { Definition } from "./definition.ts";
import { applicationGroup, applicationVersion } from "./derived-names.ts";
import { shownSpec, updatedValues } from "./values.ts";

type Host = Pick<ServerHost, "now" | "uuid">;
type Stored = Pick<KubernetesObject, "metadata" | "spec">;

/** The applications of one kind. A table outlives changes of the definition. */
interface Table {
  readonly rows: Map<string, Stored>;
  version: number;
}

/** A back end for tests. It keeps applications in memory and deploys nothing, so they never get conditions. */
export function createMemoryBackend(host: Host): ApplicationBackend {
  const tables = new Map<string, Table>();
  return {
    open(definition, sink): KindBackend {
      const table = tables.get(definition.kind) ?? { rows: new Map<string, Stored>(), version: 1 };
      tables.set(definition.kind, table);
      const store = new MemoryStore(definition, table, sink, host);
      return { store, source: store, storedValues: ({ metadata }) => table.rows.get(idOf(metadata))?.spec };
    },
  };
}

class MemoryStore implements ObjectStore, ChangeSource {
  readonly #definition: Definition;
  readonly #table: Table;
  readonly #sink: ChangeSink;
  readonly #host: Host;
  #isStarted = false;

  constructor(definition: Definition, table: Table, sink: ChangeSink, host: Host) {
    this.#definition = definition;
    this.#table = table;
    this.#sink = sink;
    this.#host = host;
  }

  get version(): number {
    return this.#table.version;
  }

  async start(): Promise<void> {
    if (!this.#isStarted) this.#sink.begin([...this.#table.rows.values()].map((row) => this.#show(row)));
    this.#isStarted = true;
  }

  async create(_caller: unknown, { metadata, spec }: KubernetesObject, how: WriteHow): Promise<KubernetesObject> {
    await this.start();
    const { name = "", namespace } = metadata;
    if (this.#table.rows.has(idOf(metadata))) {
      throw alreadyExists({ group: applicationGroup, resource: this.#definition.plural }, name);
    }
    const identity = { name, namespace, uid: this.#host.uuid(), creationTimestamp: formatTime(this.#host.now()) };
    return this.#commit({ metadata: { ...identity, ...editable(metadata) }, spec }, how);
  }

  async read(_caller: unknown, key: NamespacedName): Promise<LiveObject | undefined> {
    await this.start();
    const row = this.#table.rows.get(idOf(key));
    if (row === undefined) return undefined;
    const write = (next: Stored, how: WriteHow): KubernetesObject | undefined =>
      this.#table.rows.get(idOf(key)) === row ? this.#commit(next, how) : undefined;
    return {
      object: this.#show(row),
      replace: async (next, how) => {
        const spec = updatedValues(this.#definition, row.spec, next, how);
        return write({ metadata: { ...row.metadata, ...editable(next.metadata) }, spec }, how);
      },
      remove: async (how) => {
        const metadata = { deletionTimestamp: formatTime(this.#host.now()), ...row.metadata };
        const object = write({ ...row, metadata }, how);
        return object && { done: isFinalized(metadata), object };
      },
    };
  }

  #commit(next: Stored, { dryRun }: WriteHow): KubernetesObject {
    const { rows } = this.#table;
    const { namespace = "", name = "" } = next.metadata;
    const id = idOf(next.metadata);
    if (dryRun || jsonEquals(next, rows.get(id))) return this.#show(next);
    this.#table.version += 1;
    const row = { ...next, metadata: { ...next.metadata, resourceVersion: String(this.version) } };
    const application = this.#show(row);
    if (isFinalized(row.metadata)) {
      rows.delete(id);
      this.#sink.delete({ namespace, name }, this.version);
    } else {
      rows.set(id, row);
      this.#sink.put(application);
    }
    return application;
  }

  #show({ metadata, spec }: Stored): KubernetesObject {
    const apiVersion = formatApiVersion(applicationGroup, applicationVersion);
    return { kind: this.#definition.kind, apiVersion, metadata, spec: shownSpec(this.#definition, spec), status: {} };
  }
}

function editable({ labels, annotations, ownerReferences, finalizers, managedFields }: ObjectMeta): ObjectMeta {
  return { labels, annotations, ownerReferences, finalizers, managedFields };
}

function isFinalized({ deletionTimestamp, finalizers = [] }: ObjectMeta): boolean {
  return deletionTimestamp !== undefined && finalizers.length === 0;
}

function idOf({ namespace, name }: Pick<ObjectMeta, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}
