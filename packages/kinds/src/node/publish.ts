/** Publishes kinds in a cluster that runs in this process. */

import { hash } from "node:crypto";
import { fieldManagerOf } from "@slipway/deploy/set";
import type { KubeClient } from "@slipway/objects";
import { watchDefinition } from "../operations/definitions.ts";
import { withPodRight } from "../operations/pod-right.ts";
import { type DefinitionState, stateOf } from "../release/stored/report.ts";
import type { BuiltKind } from "./build/index.ts";

export { findRoleWithoutPodRight, withPodRight } from "../operations/pod-right.ts";
export type { ChildChecker } from "../render/trial/child-checker.ts";
export { tryKind } from "../render/trial.ts";
export { FileFacts } from "./build/file-facts.ts";
export { logTrials } from "./build/trial-log.ts";
export { buildModule, refuseUndeclared, undeclaredKeys } from "./shared-config.ts";
export { withPublications } from "./with-publications.ts";

/** The name of a kind's set: `webapps-acme-example`. With the group, it differs from the name of a folder and from other teams' kinds. */
export function setNameOf(definitionName: string): string {
  const name = definitionName.replaceAll(".", "-");
  if (name.length <= 53) return name;
  return `${name.slice(0, 44)}-${hash("sha256", definitionName).slice(0, 8)}`;
}

/** Applies a kind's objects as the set that `slipway apply` makes of the module, so that the two never conflict. */
export async function publishKind({ definition, objects }: BuiltKind, client: KubeClient): Promise<void> {
  const name = setNameOf(definition.metadata.name ?? "");
  const fieldManager = fieldManagerOf({ name, namespace: "default" });
  // The Role for a fixed namespace of `reads` needs that namespace, and a cluster that has just started has none.
  for (const { namespace } of definition.spec.fixedReads ?? []) {
    await client.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, { fieldManager });
  }
  const all = await withPodRight({ definition, objects }, client);
  // Writes that arrive together share a commit of the storage, and one aggregation of roles.
  for (const stage of ["rights", "bindings", "definition"] as const) {
    const ofStage = all.filter(({ kind }) => stageOf(kind) === stage);
    await Promise.all(ofStage.map((object) => client.apply(object, { fieldManager, force: true })));
  }
}

function stageOf(kind: string): "rights" | "bindings" | "definition" {
  if (kind === "KindDefinition") return "definition";
  return kind.endsWith("Binding") ? "bindings" : "rights";
}

/** Resolves once instances can be created, or the definition is refused. A rollout may still be under way. */
export function whenServed(name: string, client: KubeClient, signal: AbortSignal): Promise<DefinitionState> {
  return watchDefinition(name, client, signal, (definition) => {
    if (definition === undefined) return { state: "stalled", reason: "NotFound", message: "it was deleted" };
    const found = stateOf(definition);
    return found.state === "unseen" || found.reason === "Waiting" ? undefined : found;
  });
}

/** Puts each kind after those that it creates, so that it never has to wait for them. */
export function innermostFirst<Item extends { readonly kind: Pick<BuiltKind, "definition"> }>(
  items: readonly Item[],
): Item[] {
  const [seen, ordered] = [new Set<Item>(), [] as Item[]];
  const visit = (item: Item): void => {
    if (seen.has(item)) return;
    seen.add(item);
    const { creates } = item.kind.definition.spec;
    items.filter(({ kind }) => creates.includes(kind.definition.metadata.name ?? "")).forEach(visit);
    ordered.push(item);
  };
  items.forEach(visit);
  return ordered;
}
