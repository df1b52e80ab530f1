import type { ServerHost } from "@slipway/apiserver/generic";
import { formatJson, type KubeClient, type KubernetesObject, objectAt, parseJson, textAt } from "@slipway/objects";
import { isRefusal } from "./releases/backend-errors.ts";

const secrets = { group: "", version: "v1", kind: "Secret" } as const;
const namespace = "kube-system";
const marker = "slipway/saved-definition";

/**
 * Saves the served state of an ApplicationDefinition once the object no longer has it, because it was deleted or became
 * invalid. Restarts and new replicas serve the copy. Copies are Secrets, which Cozystack's role lets its API server write.
 * Failures are logged: they must not keep other kinds from being served.
 */
export class SavedDefinitions {
  readonly #client: KubeClient;
  readonly #host: Pick<ServerHost, "logError">;
  readonly #signal: AbortSignal;
  readonly #names = new Set<string>();
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(client: KubeClient, host: Pick<ServerHost, "logError">, signal: AbortSignal) {
    this.#client = client;
    this.#host = host;
    this.#signal = signal;
  }

  async read(): Promise<readonly KubernetesObject[]> {
    try {
      const { items } = await this.#client.list(secrets, { namespace, labelSelector: marker, signal: this.#signal });
      const definitions = items.map(decode);
      for (const { metadata } of definitions) this.#names.add(metadata.name ?? "");
      return definitions;
    } catch (error) {
      this.#log(error);
      return [];
    }
  }

  keep({ apiVersion, kind, metadata: { name = "", annotations }, spec }: KubernetesObject): void {
    if (this.#names.has(name)) return;
    this.#names.add(name);
    const stringData = { definition: formatJson({ apiVersion, kind, metadata: { name, annotations }, spec }) };
    const metadata = { namespace, name: secretName(name), labels: { [marker]: "true" } };
    const options = { fieldManager: "slipway", force: true, signal: this.#signal };
    this.#write(() => this.#client.apply({ apiVersion: "v1", kind: secrets.kind, metadata, stringData }, options));
  }

  forget(name: string): void {
    if (!this.#names.delete(name)) return;
    this.#write(() =>
      this.#client
        .delete({ ...secrets, namespace, name: secretName(name) }, { signal: this.#signal })
        .catch((error: unknown) => {
          if (!isRefusal(error, "NotFound")) throw error; // another replica was faster
        }),
    );
  }

  #write(write: () => Promise<unknown>): void {
    this.#lastWrite = this.#lastWrite.then(write).catch((error: unknown) => this.#log(error));
  }

  #log(error: unknown): void {
    if (!this.#signal.aborted) this.#host.logError(`saved copies of ApplicationDefinitions in ${namespace}`, error);
  }
}

const secretName = (definition: string): string => `saved-definition.${definition}`;

function decode(secret: KubernetesObject): KubernetesObject {
  const bytes = Uint8Array.from(atob(textAt(secret, "data", "definition")), (character) => character.charCodeAt(0));
  const copy = objectAt(parseJson(new TextDecoder().decode(bytes)));
  return {
    ...copy,
    apiVersion: textAt(copy, "apiVersion"),
    kind: textAt(copy, "kind"),
    metadata: objectAt(copy, "metadata"),
  };
}
