import type { Difference, KubernetesObject, ObjectRef } from "@slipway/objects";
import type { Conflict } from "./conflicts.ts";
import type { Target } from "./target.ts";

/** What will happen to one object. */
export type Change =
  | {
      readonly action: "create";
      readonly target: Target;
      /** An object of this name is being deleted and has to be gone first. */
      readonly after?: KubernetesObject | undefined;
      /** Why the server could not check it beforehand. */
      readonly unchecked?: string | undefined;
    }
  | {
      readonly action: "change";
      readonly target: Target;
      readonly live: KubernetesObject;
      readonly differences: readonly Difference[];
      /** The object to send, with conflicts resolved. */
      readonly body: KubernetesObject;
      readonly force: boolean;
      /** Fields of the input that stay as other managers have set them. */
      readonly left: readonly Conflict[];
    }
  | {
      readonly action: "adopt";
      readonly target: Target;
      readonly live: KubernetesObject;
      readonly differences: readonly Difference[];
      /** Field managers whose fields become the set's. */
      readonly from: readonly string[];
      readonly body: KubernetesObject;
      readonly force: boolean;
      readonly left: readonly Conflict[];
    }
  | {
      readonly action: "recreate";
      readonly target: Target;
      readonly live: KubernetesObject;
      /** Fields that cannot be changed, with the server's reason. */
      readonly fields: readonly string[];
      readonly consented: boolean;
    }
  | {
      readonly action: "unchanged";
      readonly target: Target;
      readonly live: KubernetesObject;
      /** The marker that excludes the object from changes. */
      readonly reason?: string;
      /** Fields of the input that stay as other managers have set them: another policy may change them. */
      readonly left?: readonly Conflict[];
    }
  | {
      readonly action: "blocked";
      readonly target: Target;
      readonly reason: string;
      /** A suggested fix, if it is shared by many objects. */
      readonly remedy?: string | undefined;
      readonly conflicts: readonly Conflict[];
    };

/** The planned action for an object that the set applied earlier but that is no longer in the input. */
export type Removal =
  | { readonly action: "delete"; readonly ref: ObjectRef; readonly uid: string; readonly reason: string }
  /** Removes it from the record. If `live` is set, it stays in the cluster and still has our managedFields entry. */
  | {
      readonly action: "forget";
      readonly ref: ObjectRef;
      readonly reason: string;
      readonly live?: KubernetesObject | undefined;
    }
  /** It stays in the record, since other members need it. */
  | { readonly action: "keep"; readonly ref: ObjectRef; readonly reason: string }
  | { readonly action: "blocked"; readonly ref: ObjectRef; readonly reason: string };

/** Whether a change writes to the cluster. */
export function isWrite(change: Change): boolean {
  return change.action !== "unchanged" && change.action !== "blocked";
}
