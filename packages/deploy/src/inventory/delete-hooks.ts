import {
  formatJson,
  formatReference,
  isJsonArray,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  normalizeSecret,
  type ObjectRef,
  type RequestOptions,
  SlipwayError,
} from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { decodeText } from "@slipway/objects/secrets";
import { explain } from "../live/verdict.ts";
import { type DeploySet, fieldManagerOf } from "../model/set.ts";
import { createTarget, type Target } from "../model/target.ts";
import { parseOrNull } from "./hook-state.ts";
import { newerFormat } from "./newer-format.ts";

const FORMAT = "1";

/** Deleting a set takes no input, so its delete hooks are stored: in a Secret, because they may hold secret values. */
export function deleteHooksRef({ name, namespace }: DeploySet): ObjectRef {
  return { group: "", version: "v1", kind: "Secret", namespace, name: `slipway.hooks.${name}` };
}

/** Writes only if the stored hooks differ. Without hooks, removes the Secret. */
export async function storeDeleteHooks(
  client: KubeClient,
  set: DeploySet,
  hooks: readonly Target[],
  { signal }: RequestOptions,
): Promise<void> {
  const ref = deleteHooksRef(set);
  const live = await client.get(ref, { signal });
  if (hooks.length === 0) {
    if (live !== undefined) await client.delete(ref, { signal });
    return;
  }
  if (live !== undefined) checkFormat(live);
  const text = formatJson(hooks.map(({ body }) => body));
  if (live !== undefined && decodeText(memberAt(live, "data", "hooks")) === text) return;
  const secret = normalizeSecret({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: ref.name, namespace: ref.namespace },
    type: "slipway/hooks",
    stringData: { format: FORMAT, hooks: text },
  }) as KubernetesObject; // only `data` changes
  await client.apply(secret, { fieldManager: fieldManagerOf(set), force: true, signal });
}

/** @throws {SlipwayError} `READ_FAILED` if they cannot be read; `DATA_FORMAT_TOO_NEW` */
export async function readDeleteHooks(
  client: KubeClient,
  set: DeploySet,
  options: RequestOptions,
): Promise<readonly Target[]> {
  const ref = deleteHooksRef(set);
  const unreadable = (fact: string): SlipwayError =>
    new SlipwayError(
      `${formatReference(ref)}: the delete hooks of set ${set.name} cannot be read: ${fact}. ` +
        "To delete the set without them, pass --no-hooks.",
      { code: "READ_FAILED" },
    );
  const live = await client.get(ref, options).catch((error: unknown) => {
    throw hasStatusCode(error, 403) ? unreadable(explain(error)) : error;
  });
  if (live === undefined) throw unreadable("the Secret is missing, and the next apply restores it");
  checkFormat(live);
  const bodies = parseOrNull(decodeText(memberAt(live, "data", "hooks")));
  if (!isJsonArray(bodies) || !bodies.every((body) => typeof memberAt(body, "metadata", "name") === "string"))
    throw unreadable("the Secret is damaged, and the next apply restores it");
  return bodies.map((body) => createTarget(body as KubernetesObject)); // as they were stored
}

function checkFormat(secret: KubernetesObject): void {
  const format = Number(decodeText(memberAt(secret, "data", "format")));
  if (format > Number(FORMAT)) throw newerFormat(secret, "the list of delete hooks", format);
}
