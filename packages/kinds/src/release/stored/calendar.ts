/** The stage and the maintenance window of each namespace. */

import { type KubernetesObject, parseLabelSelector } from "@slipway/objects";
import type { RolloutSettings, RolloutStage } from "../../definition/kind-definition.ts";
import { maintenanceWindowAt, type WindowState, windowAnnotation } from "./maintenance-window.ts";

export type FindNamespace = (name: string) => Pick<KubernetesObject["metadata"], "labels" | "annotations"> | undefined;

/** Tells the stage and the window of a namespace. `""` stands for cluster-scoped instances, which come last and have no window. */
export interface NamespaceCalendar {
  /** An index into {@link stagesOf}. */
  stageOf(namespace: string): number;
  windowOf(namespace: string): WindowState;
}

/** The declared stages, and one for the other namespaces unless the last stage takes them. */
export function stagesOf({ stages = [] }: RolloutSettings): readonly RolloutStage[] {
  return stages.length > 0 && stages.at(-1)?.namespaceSelector === undefined ? stages : [...stages, {}];
}

/** The id of a stage in a status. It is the selector, so that an approval does not pass to another stage when the list is edited. */
export function stageIdOf({ namespaceSelector = "*" }: RolloutStage): string {
  return namespaceSelector;
}

export function namespaceCalendarOf(settings: RolloutSettings, find: FindNamespace, nowMs: number): NamespaceCalendar {
  const selectors = stagesOf(settings)
    .slice(0, -1)
    .map(({ namespaceSelector = "" }) => parseLabelSelector(namespaceSelector));
  const stateOf = remembering((text) => maintenanceWindowAt(text, nowMs));
  return {
    stageOf: remembering((name) => {
      const namespace = find(name);
      const index = namespace ? selectors.findIndex((each) => each.matches(namespace.labels ?? {})) : -1;
      return index < 0 ? selectors.length : index;
    }),
    windowOf: remembering((name): WindowState => {
      const text = find(name)?.annotations?.[windowAnnotation];
      return text === undefined ? { state: "open" } : stateOf(text);
    }),
  };
}

function remembering<Value>(compute: (key: string) => Value): (key: string) => Value {
  const known = new Map<string, Value>();
  return (key) => {
    const value = known.get(key) ?? compute(key);
    known.set(key, value);
    return value;
  };
}
