export interface LoginOptions {
  readonly issuerUrl: string;
  readonly clientId: string;
  /** @default none, as for a public client */
  readonly clientSecret?: string | undefined;
  /** The address at which browsers reach the dashboard. */
  readonly publicUrl: string;
  /** Asked for beside `openid`. @default those of `email`, `profile`, `groups` and `offline_access` that the provider has */
  readonly scopes?: readonly string[] | undefined;
  /** The authorities of the provider's certificate, as PEM. @default those of Node */
  readonly ca?: string | undefined;
  /** Seals the cookies. Replicas with the same key serve each other's sessions. */
  readonly sessionKey: string;
}
