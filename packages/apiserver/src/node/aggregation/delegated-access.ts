import type { KubeClient } from "@slipway/objects";
import {
  type Authenticator,
  certificateAuthenticator,
  firstOf,
  orAnonymous,
} from "../../generic/auth/authentication.ts";
import type { Authorizer } from "../../generic/auth/authorization.ts";
import { askingAuthenticator } from "../../generic/auth/delegating-authenticator.ts";
import { askingAuthorizer } from "../../generic/auth/delegating-authorizer.ts";
import {
  type ClientTrust,
  type FrontProxySettings,
  followClientTrust,
  frontProxyAuthenticator,
  usualFrontProxyHeaders,
} from "../../generic/auth/front-proxy.ts";
import type { AskingOptions } from "../../generic/auth/review-cache.ts";
import type { FactsOptions } from "./cluster-facts.ts";
import { followFiles } from "./reloaded-files.ts";

/** Where reviews are sent, and how long their answers are cached. */
interface Reviews extends AskingOptions {
  /** @default the server's own client */
  readonly client?: KubeClient | undefined;
}

export interface AccessOptions {
  readonly authentication?: Reviews | undefined;
  readonly authorization?: Reviews | undefined;
  /** Non-resource paths that skip authorization; a trailing `*` matches any suffix. Health checks always skip it. */
  readonly alwaysAllowPaths?: readonly string[] | undefined;
  /** Whether the start waits for the ConfigMap `extension-apiserver-authentication`. @default "required" */
  readonly lookup?: "required" | "optional" | "skipped" | undefined;
  /** Replaces the client CA of the ConfigMap. */
  readonly clientCaFile?: string | undefined;
  /** Replaces the front-proxy settings of the ConfigMap. */
  readonly frontProxy?: (FrontProxySettings & { readonly caFile: string }) | undefined;
}

export interface DelegatedAccess {
  readonly authenticate: Authenticator;
  readonly authorize: Authorizer;
  trust(): ClientTrust;
}

const nobody: ClientTrust = {
  clientCa: "",
  frontProxyCa: "",
  frontProxy: { ...usualFrontProxyHeaders, allowedNames: [] },
};

/** Leaves authentication and authorization to the cluster. Resolves when the CAs are known; `onRotation` reports later ones. */
export async function delegateAccess(
  options: AccessOptions,
  facts: FactsOptions,
  onRotation: () => void,
): Promise<DelegatedAccess> {
  const { authentication, authorization, alwaysAllowPaths = [] } = options;
  const client = authentication?.client ?? facts.client;
  const trust = await followTrust(options, { ...facts, client }, onRotation);
  const review = askingAuthorizer(authorization?.client ?? facts.client, authorization);
  const isOpen = (path: string): boolean =>
    alwaysAllowPaths.some((open) => (open.endsWith("*") ? path.startsWith(open.slice(0, -1)) : path === open));
  return {
    trust,
    authenticate: orAnonymous(
      firstOf([
        frontProxyAuthenticator(() => trust().frontProxy),
        certificateAuthenticator(),
        askingAuthenticator(client, authentication),
      ]),
    ),
    authorize: (user, access) => (!access.isResource && isOpen(access.path)) || review(user, access),
  };
}

async function followTrust(
  { lookup = "required", clientCaFile, frontProxy }: AccessOptions,
  facts: FactsOptions,
  onRotation: () => void,
): Promise<() => ClientTrust> {
  let published = nobody;
  let overrides: Partial<ClientTrust> = {};
  const override = (part: Partial<ClientTrust>): void => {
    overrides = { ...overrides, ...part };
    onRotation();
  };
  if (clientCaFile !== undefined) await followFiles([clientCaFile], ([clientCa = ""]) => override({ clientCa }), facts);
  if (frontProxy !== undefined) {
    await followFiles([frontProxy.caFile], ([frontProxyCa = ""]) => override({ frontProxyCa, frontProxy }), facts);
  }
  if (lookup !== "skipped" && (clientCaFile === undefined || frontProxy === undefined)) {
    await new Promise<void>((proceed) => {
      const onError = (error: unknown): void => {
        facts.host.logError("watch of ConfigMap/kube-system/extension-apiserver-authentication", error);
        if (lookup === "optional") proceed();
      };
      const changed = (trust: ClientTrust): void => {
        published = trust;
        onRotation();
        proceed();
      };
      void followClientTrust(facts.client, changed, { signal: facts.signal, onError });
    });
  }
  return () => ({ ...published, ...overrides });
}
