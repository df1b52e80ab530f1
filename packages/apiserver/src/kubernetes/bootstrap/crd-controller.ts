import {
  conditionOf,
  formatTime,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
} from "@slipway/objects";
import type { ServerHost } from "../../generic/host.ts";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import type { Caller } from "../../generic/kinds/objects.ts";
import { writeObject } from "../../generic/registry/write-object.ts";
import { namesOf } from "../validation/apiextensions/crd-spec.ts";
import {
  definitionStatus,
  isEstablished,
  waitsForObjects,
  withAcceptedNames,
  withoutCleanup,
} from "../validation/apiextensions/crd-status.ts";
import { deleteAllObjects, type ServedObjects } from "./delete-objects.ts";
import { ignoreNotFound, untilDone } from "./retry.ts";

export interface DefinitionControllerOptions {
  readonly server: ServedObjects;
  /** The caller that updates CRD status and deletes custom resources. Its signal stops the controller. */
  readonly caller: Caller;
  /** Fallback CRDs, each served unless a stored CRD has the same name. */
  readonly given: readonly KubernetesObject[];
  /** @throws {SlipwayError} `INVALID_SCHEMA` when the definition cannot be served */
  readonly kindsOf: (definition: KubernetesObject) => readonly ServedKind[];
  readonly host: Pick<ServerHost, "logError" | "now">;
}

/**
 * Serves the kinds of all CustomResourceDefinitions and tracks their changes. A kind is available to the first request
 * after its CRD is created. Also updates CRD status, and deletes the custom resources of terminating CRDs. The `given`
 * CRDs are served immediately; the promise resolves once the stored ones are served too.
 *
 * @see Kubernetes, the controllers of apiextensions-apiserver for naming, establishing, API approval and finalizing
 */
export function runDefinitionController(options: DefinitionControllerOptions): Promise<void> {
  const { server, given, kindsOf } = options;
  for (const definition of given) server.catalog.offer(ownerOf(definition.metadata.name), kindsOf(definition));
  return followDefinitions(options);
}

async function followDefinitions(options: DefinitionControllerOptions): Promise<void> {
  const definitions = options.server.catalog.find("apiextensions.k8s.io", "v1", "customresourcedefinitions")?.kind;
  if (definitions?.reader?.follow === undefined) throw new TypeError("CustomResourceDefinitions are not served");
  const controller = new DefinitionController(definitions, options);
  const { objects: present } = await definitions.reader.follow(({ object, before }) => {
    if (options.caller.signal.aborted) return;
    if (object !== undefined) controller.changed(object);
    else if (before !== undefined) controller.deleted(before);
  });
  controller.begin(present);
}

class DefinitionController {
  readonly #definitions: ServedKind;
  readonly #options: DefinitionControllerOptions;
  /** CRDs with a name conflict. They are checked again when another CRD releases its names. */
  readonly #waiting = new Map<string, KubernetesObject>();
  /** Each CRD as it is served, by name, to detect changes. */
  readonly #served = new Map<string, KubernetesObject>();
  readonly #ending = new Set<string>();

  constructor(definitions: ServedKind, options: DefinitionControllerOptions) {
    this.#definitions = definitions;
    this.#options = options;
  }

  /** Restores the names that were accepted before a restart, and only then considers requests for others. */
  begin(present: readonly KubernetesObject[]): void {
    for (const definition of present) this.#serve(definition);
    for (const definition of present) this.changed(definition);
  }

  changed(definition: KubernetesObject): void {
    const { name = "" } = definition.metadata;
    const status = this.#statusOf(definition);
    const settled = { ...definition, status };
    if (conditionOf(settled, "NamesAccepted")?.status === "True") this.#waiting.delete(name);
    else this.#waiting.set(name, definition);
    if (!jsonEquals(status, definition.status)) void this.#writeStatus(definition);
    if (waitsForObjects(definition)) void this.#end(definition);
    if (this.#serve(settled)) this.#lookAgain();
  }

  deleted({ metadata: { name = "" } }: KubernetesObject): void {
    this.#served.delete(name);
    this.#waiting.delete(name);
    const { server, given, kindsOf } = this.#options;
    server.catalog.offer(ownerOf(name), given.filter(({ metadata }) => metadata.name === name).flatMap(kindsOf));
    this.#lookAgain();
  }

  #lookAgain(): void {
    for (const definition of [...this.#waiting.values()]) this.changed(definition);
  }

  #statusOf(definition: KubernetesObject): KubernetesObject["status"] {
    const { server, host } = this.#options;
    const group = textAt(definition, "spec", "group");
    const owner = ownerOf(definition.metadata.name);
    const clashes = server.catalog.clashesOf(owner, [{ group, names: namesOf(definition) }]);
    return definitionStatus(definition, clashes, formatTime(host.now()));
  }

  /** @returns whether the served kinds changed */
  #serve(definition: KubernetesObject): boolean {
    const { name = "", uid, deletionTimestamp } = definition.metadata;
    if (!isEstablished(definition)) return false;
    const accepted = withAcceptedNames(definition);
    const served = this.#served.get(name);
    const readsAlike = served?.metadata.uid === uid && jsonEquals(served?.spec, accepted.spec);
    this.#served.set(name, accepted);
    if (readsAlike && served?.metadata.deletionTimestamp === deletionTimestamp) return false;
    try {
      // Watches outlast the start of a CRD's deletion, so that they report the deletion of its objects.
      this.#options.server.catalog.offer(ownerOf(name), this.#options.kindsOf(accepted), readsAlike);
      return true;
    } catch (error) {
      this.#options.host.logError(`${ownerOf(name)}: stays served as it was before`, error);
      return false;
    }
  }

  async #writeStatus(definition: KubernetesObject): Promise<void> {
    const { host, caller } = this.#options;
    const settle = (current: KubernetesObject) => ({ ...current, status: this.#statusOf(current) });
    try {
      await this.#write(definition, "status", settle).catch(ignoreNotFound);
    } catch (error) {
      if (caller.signal.aborted) return;
      host.logError(`${ownerOf(definition.metadata.name)}: its status cannot be written`, error);
    }
  }

  async #end(definition: KubernetesObject): Promise<void> {
    const owner = ownerOf(definition.metadata.name);
    if (this.#ending.has(owner)) return;
    this.#ending.add(owner);
    const { server, caller, host } = this.#options;
    const isOver = async (): Promise<boolean> => {
      // Another server may have finished the deletion, and a new definition may have taken the name.
      const present = await this.#definitions.store?.read(caller, {
        namespace: "",
        name: definition.metadata.name ?? "",
      });
      if (present === undefined || !waitsForObjects(present.object)) return true;
      const kind = this.#storedKind(definition);
      const left = kind === undefined ? [] : await deleteAllObjects(caller, { ...server, kind }, "");
      if (left.length > 0) return false;
      await this.#write(definition, undefined, withoutCleanup).catch(ignoreNotFound);
      return true;
    };
    await untilDone(`${owner}: its objects cannot be deleted yet`, isOver, { host, signal: caller.signal });
    this.#ending.delete(owner);
  }

  /** Returns the kind in its storage version, served or not. Reading another version may need a webhook that is gone. */
  #storedKind(definition: KubernetesObject): ServedKind | undefined {
    const { server, kindsOf } = this.#options;
    const served = server.catalog.kindsOf(ownerOf(definition.metadata.name));
    const stored = served.find(({ version, storageVersion }) => version === storageVersion);
    if (stored !== undefined || !isEstablished(definition)) return stored ?? served[0];
    const spec = objectAt(withAcceptedNames(definition), "spec");
    const versions = objectsAt(spec, "versions").map((version) => ({ ...version, served: version.storage === true }));
    const [kind] = kindsOf({ ...definition, spec: { ...spec, versions } });
    kind?.reader?.retire?.();
    return kind;
  }

  async #write(
    { metadata: { name = "" } }: KubernetesObject,
    below: string | undefined,
    change: (current: KubernetesObject) => KubernetesObject,
  ): Promise<void> {
    const { server, caller } = this.#options;
    const kind = this.#definitions;
    const subresource = kind.subresources?.find((each) => each.name === below);
    await writeObject(
      caller,
      { ...server, kind, subresource },
      {
        key: { namespace: "", name },
        creates: "never",
        wanted: (current) => change(current as KubernetesObject),
        how: { dryRun: false, fieldManager: "kube-apiserver", patch: true },
      },
    );
  }
}

function ownerOf(name = ""): string {
  return `CustomResourceDefinition/${name}`;
}
