import { type ApiResource, builtInScope, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindDefinitionKind } from "../../definition/kind-definition.ts";
import { resourceNameOf } from "../cache/resources.ts";
import type { RunningKindOptions } from "../cache/running-kind.ts";

/** The definition of the kind that `object` is an instance of, if it is one. */
export async function definitionOf(
  object: KubernetesObject,
  kinds: readonly ApiResource[],
  { client, signal }: RunningKindOptions,
): Promise<KubernetesObject | undefined> {
  const ref = refOf(object);
  const name = builtInScope(ref) === undefined ? resourceNameOf(ref, kinds) : "";
  return name === "" ? undefined : client.get({ ...kindDefinitionKind, namespace: "", name }, { signal });
}
