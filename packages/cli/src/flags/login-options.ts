import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import type { LoginOptions } from "@slipway/dashboard/server";
import { SlipwayError } from "@slipway/objects";
import type { CliHost } from "../host.ts";

export interface LoginFlags {
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly publicUrl?: string;
  readonly oidcScopes?: string;
  readonly oidcCaFile?: string;
}

const minKeyLength = 32;

/** Reads the dashboard's login from the flags and the environment. Resolves to `undefined` if no flag asks for one. */
export async function loginOptions(flags: LoginFlags, { cwd, env }: CliHost): Promise<LoginOptions | undefined> {
  const { oidcIssuerUrl: issuerUrl, oidcClientId: clientId, publicUrl, oidcScopes, oidcCaFile } = flags;
  if ((issuerUrl ?? clientId ?? publicUrl ?? oidcScopes ?? oidcCaFile) === undefined) return undefined;
  if (!issuerUrl || !clientId || !publicUrl) {
    const missing = [!issuerUrl && "--oidc-issuer-url", !clientId && "--oidc-client-id", !publicUrl && "--public-url"];
    throw usage(`the login is incomplete. Add ${missing.filter(Boolean).join(" and ")}.`);
  }
  checkUrl("--oidc-issuer-url", issuerUrl);
  checkUrl("--public-url", publicUrl);
  const sessionKey = env.SLIPWAY_SESSION_KEY ?? "";
  if (sessionKey.length < minKeyLength) {
    throw usage(
      `SLIPWAY_SESSION_KEY has ${sessionKey.length} characters, and the login needs ${minKeyLength} or more. ` +
        "Give all replicas the same random value, such as the output of: openssl rand -base64 32",
    );
  }
  return {
    issuerUrl,
    clientId,
    // A Secret that was made from a file often ends with a line break.
    clientSecret: env.SLIPWAY_OIDC_CLIENT_SECRET?.trim() || undefined,
    publicUrl,
    scopes: oidcScopes?.split(/[\s,]+/).filter(Boolean),
    ca: oidcCaFile === undefined ? undefined : await readAuthorities(resolve(cwd, oidcCaFile)),
    sessionKey,
  };
}

function checkUrl(flag: string, text: string): void {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isLocal = url?.protocol === "http:" && ["127.0.0.1", "localhost", "[::1]"].includes(url.hostname);
  if (url === undefined || (url.protocol !== "https:" && !isLocal))
    throw usage(`${flag} must begin with https://, because tokens travel there. Only loopback may use http://.`);
  if (url.href !== url.origin + url.pathname) throw usage(`${flag} has a user, a query or a fragment. Remove it.`);
}

async function readAuthorities(path: string): Promise<string> {
  try {
    const text = await readFile(path, "utf8");
    new X509Certificate(text);
    return text;
  } catch (cause) {
    throw usage(`--oidc-ca-file: ${path} cannot be read as a certificate. Name a file in PEM format.`, { cause });
  }
}

function usage(message: string, options?: ErrorOptions): SlipwayError {
  return new SlipwayError(message, { code: "USAGE", ...options });
}
