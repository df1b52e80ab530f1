/**
 * The hooks and actions of an instance that have results, in `status.reconciled.actions.hooks`. With them a plan can tell what has
 * changed and what will not run, without rendering the present revisions of a whole tree.
 */
import { type KubernetesObject, objectsAt } from "@slipway/objects";

export type DeclaredHook = {
  readonly kind: string;
  readonly name: string;
  /** The hook's namespace, if it is not that of the instance. */
  readonly namespace?: string | undefined;
  readonly events: readonly string[];
  readonly actions: readonly string[];
  /** A hash of the hook's object without its metadata. */
  readonly form: string;
};

export function declaredHooksOf(instance: KubernetesObject): readonly DeclaredHook[] {
  return objectsAt(instance, "status", "reconciled", "actions", "hooks") as unknown as readonly DeclaredHook[]; // only the controller writes them
}
