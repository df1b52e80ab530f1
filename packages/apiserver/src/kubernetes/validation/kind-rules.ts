import type { FieldError, KubernetesObject, UserInfo } from "@slipway/objects";
import type { NameRule } from "../../generic/registry/metadata.ts";

/** The hand-written rules of a built-in kind. Hooks receive defaulted objects and must not mutate them. */
export interface KindRules {
  /** @default a DNS subdomain */
  readonly name?: NameRule;
  /** Normalizes an incoming object before admission. */
  readonly accept?: (object: KubernetesObject) => KubernetesObject;
  /** Sets server-controlled fields on a new object, after the client's status has been dropped. */
  readonly create?: (object: KubernetesObject, user: UserInfo) => KubernetesObject;
  /**
   * Whether the client can set the status on create.
   *
   * @default false
   */
  readonly keepsStatus?: boolean;
  readonly update?: (object: KubernetesObject, old: KubernetesObject) => KubernetesObject;
  /** Validates everything except the metadata. */
  readonly check?: (object: KubernetesObject) => readonly FieldError[];
  /**
   * Validates an update.
   *
   * @default `check`
   */
  readonly checkUpdate?: (object: KubernetesObject, old: KubernetesObject) => readonly FieldError[];
  /**
   * Sets server-controlled fields on a status update.
   *
   * @param sent the client's object, before any fields were restored from `old`
   */
  readonly updateStatus?: (
    object: KubernetesObject,
    old: KubernetesObject,
    now: string,
    sent: KubernetesObject,
  ) => KubernetesObject;
  readonly checkStatus?: (object: KubernetesObject, old: KubernetesObject) => readonly FieldError[];
  /**
   * Whether something other than `metadata.finalizers` blocks removal.
   *
   * @default false
   */
  readonly isHeld?: (object: KubernetesObject) => boolean;
  /** Updates an object whose deletion is pending. Its `deletionTimestamp` is already set. */
  readonly end?: (object: KubernetesObject, old: KubernetesObject) => KubernetesObject;
  /** Returns warnings for a successful write. */
  readonly warnings?: (object: KubernetesObject, old: KubernetesObject | undefined) => readonly string[];
}
