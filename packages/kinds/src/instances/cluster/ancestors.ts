import { controllerOf } from "@slipway/controller";
import type { Parent } from "@slipway/deploy/engine";
import { groupOf, type KubernetesObject, parseApiVersion, textAt } from "@slipway/objects";
import { isWantedBy } from "../../record/children.ts";
import { instanceAsParent } from "../../record/parent.ts";
import { resourceOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { definitionOf } from "./definition-of.ts";
import { findParent } from "./find-parent.ts";

const maxDepth = 8;

interface Ancestor extends Parent {
  /** Whether each status on the way lists the instance below. An owner reference or a label is not enough, because anybody can write it. */
  readonly isConfirmed: boolean;
}

/** The instances above one, the nearest first. */
export async function ancestorsOf(instance: KubernetesObject, { options }: RunningKind): Promise<readonly Ancestor[]> {
  const ancestors: Ancestor[] = [];
  for (let [below, isConfirmed] = [instance, true]; ancestors.length < maxDepth; ) {
    const above = (await findOwner(below, options)) ?? (await findParent(below, options));
    if (above === undefined) break;
    isConfirmed &&= isWantedBy(above.object, below);
    ancestors.push({ ...above, isConfirmed });
    below = above.object;
  }
  return ancestors;
}

async function findOwner(below: KubernetesObject, options: RunningKind["options"]): Promise<Parent | undefined> {
  const { client, signal } = options;
  const owner = controllerOf(below);
  if (owner === undefined) return undefined;
  const { apiVersion, kind, name } = owner;
  const kinds = await client.kinds({ signal });
  const definition = await definitionOf({ apiVersion, kind, metadata: { name } }, kinds, options);
  if (definition === undefined) return undefined;
  // The reference may name a version that is no longer served.
  const { group, version } = resourceOf({ group: groupOf(apiVersion), kind }, kinds) ?? parseApiVersion(apiVersion);
  const namespace = textAt(definition, "spec", "scope") === "Cluster" ? "" : (below.metadata.namespace ?? "");
  const above = await client.get({ group, version, kind, name, namespace }, { signal });
  return above?.metadata.uid === owner.uid ? instanceAsParent(above, definition.metadata.name ?? "") : undefined;
}
