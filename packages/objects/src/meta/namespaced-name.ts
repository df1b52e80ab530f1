/** Names one object of a known kind. */
export interface NamespacedName {
  /** `""` for cluster scope. */
  readonly namespace: string;
  readonly name: string;
}
