import type { FieldError, KubernetesObject, UserInfo } from "@slipway/objects";
import type { NameRule } from "../../generic/registry/metadata.ts";
import type { ObjectRules } from "../../generic/registry/own-lifecycle.ts";

/** The hand-written rules of a built-in kind. Hooks receive defaulted objects and must not mutate them. */
export interface KindRules {
  /** @default a DNS subdomain */
  readonly name?: NameRule;
  /** Normalizes an incoming object before admission. */
  readonly accept?: (object: KubernetesObject) => KubernetesObject;
  /** Sets server-controlled fields on a new object, after the client's status has been dropped. */
  readonly prepareForCreate?: (object: KubernetesObject, user: UserInfo) => KubernetesObject;
  /**
   * Whether the client can set the status on create.
   *
   * @default false
   */
  readonly keepsStatus?: boolean;
  readonly prepareForUpdate?: (object: KubernetesObject, old: KubernetesObject) => KubernetesObject;
  /** Validates everything except the metadata. */
  readonly validate?: (object: KubernetesObject) => readonly FieldError[];
  /**
   * Validates an update.
   *
   * @default `validate`
   */
  readonly validateUpdate?: (object: KubernetesObject, old: KubernetesObject) => readonly FieldError[];
  /**
   * Sets server-controlled fields on a status update.
   *
   * @param sent the client's object, before any fields were restored from `old`
   */
  readonly prepareForStatusUpdate?: (
    object: KubernetesObject,
    old: KubernetesObject,
    now: string,
    sent: KubernetesObject,
  ) => KubernetesObject;
  readonly validateStatusUpdate?: (object: KubernetesObject, old: KubernetesObject) => readonly FieldError[];
  /**
   * Whether something other than `metadata.finalizers` blocks removal.
   *
   * @default false
   */
  readonly isHeld?: (object: KubernetesObject) => boolean;
  /** Updates an object whose deletion is pending. Its `deletionTimestamp` is already set. */
  readonly prepareForDeletion?: (object: KubernetesObject, old: KubernetesObject) => KubernetesObject;
  /** The grace period of a deletion. @default none */
  readonly graceOf?: NonNullable<ObjectRules["graceOf"]>;
  /** Whether a deletion without a propagation policy orphans the dependents. @default false */
  readonly orphansByDefault?: boolean;
  /** Whether a change of annotations raises the generation. @default false */
  readonly countsAnnotations?: boolean;
  /** Returns warnings for a successful write. */
  readonly warnings?: (object: KubernetesObject, old: KubernetesObject | undefined) => readonly string[];
}
