import type { KubernetesObject } from "@slipway/objects";
import type { Termination } from "@slipway/objects/internal";
import type { State } from "../shell/parts.tsx";

interface Member {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly state: State;
  readonly message: string;
}

export interface Tree extends Member {
  /** Whether the object survives the deletion of the instance. */
  readonly isKept: boolean;
  readonly children: readonly Tree[];
}

interface InstanceEvent {
  readonly source: string;
  readonly isWarning: boolean;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  readonly time: string;
}

/** The answer of `/slipway/instance`. */
export interface Description {
  readonly object: KubernetesObject;
  readonly tree: Tree;
  /** The objects that are not ready although all their descendants are. */
  readonly causes: readonly Member[];
  readonly isProtected: boolean;
  readonly terminations: readonly Termination[];
  /** `null` if the user may not read events. */
  readonly events: readonly InstanceEvent[] | null;
  readonly addresses: readonly { readonly source: string; readonly address: string }[];
  readonly deletion: { readonly goes: readonly string[]; readonly stays: readonly string[] };
}

export function identityOf({ group, kind, namespace, name }: Tree): string {
  return `${group}/${kind}/${namespace}/${name}`;
}

export function flatten(tree: Tree): Tree[] {
  return [tree, ...tree.children.flatMap(flatten)];
}
