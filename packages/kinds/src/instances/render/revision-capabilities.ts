/** What a revision's charts see of the cluster. It is stored with the revision, so that a new API changes no child outside a wave. */

import type { CachedClient } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import { serverVersionOf } from "@slipway/deploy/internal";
import { memberAt } from "@slipway/objects";
import { type Capabilities, kindsNamespace } from "../../definition/kind-definition.ts";
import type { Revision } from "../../definition/revision.ts";
import { capabilitiesOf } from "../../render/capabilities.ts";
import { ifForbidden } from "../cluster/faults.ts";

type Access = Pick<CachedClient, "client" | "signal">;

/** The capabilities that were read for each revision, kept because a preview renders many instances with one. */
const found = new WeakMap<Revision, Capabilities>();

/**
 * The capabilities that are stored with a revision. One that is not stored yet, or may not be read, gets those of the
 * cluster as it is now.
 */
export async function capabilitiesFor(revision: Revision, access: Access): Promise<Capabilities> {
  const capabilities = revision.code.capabilities ?? found.get(revision) ?? (await read(revision.name, access));
  found.set(revision, capabilities);
  return capabilities;
}

async function read(name: string, { client, signal }: Access): Promise<Capabilities> {
  const ref = { ...controllerRevisions, namespace: kindsNamespace, name };
  const stored = name === "" ? undefined : await client.get(ref, { signal }).catch(ifForbidden(() => undefined));
  return (
    (memberAt(stored, "data", "capabilities") as Capabilities | undefined) ?? // as `saveRevision` has written it
    capabilitiesOf(await client.kinds({ signal, refresh: true }), await serverVersionOf(client, { signal }))
  );
}
