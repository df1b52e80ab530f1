/** The flags and variables of the dashboard's login, which `slipway dashboard` and `slipway install` share. */
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import type { LoginOptions } from "@slipway/dashboard/server";
import { SlipwayError } from "@slipway/objects";
import { readTextFile } from "@slipway/objects/node";
import type { Command } from "commander";
import type { CliHost } from "../host.ts";

export interface LoginFlags {
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly publicUrl?: string;
  readonly oidcScopes?: string;
  readonly oidcCaFile?: string;
}

type GivenLogin = { readonly [Name in keyof LoginOptions]: LoginOptions[Name] | undefined };

export function addLoginFlags(command: Command, issuerDescription: string): Command {
  return command
    .option("--oidc-issuer-url <url>", issuerDescription)
    .option("--oidc-client-id <id>", "the dashboard's client there; its secret, if any, is SLIPWAY_OIDC_CLIENT_SECRET")
    .option(
      "--oidc-scopes <a,b>",
      "the scopes beside openid (default: email, profile, groups and offline_access, if offered)",
    )
    .option("--oidc-ca-file <file>", "the authority of the provider's certificate")
    .option("--public-url <url>", "with a login: the address at which browsers reach the dashboard");
}

export function hasLoginFlags({ oidcIssuerUrl, oidcClientId, publicUrl, oidcScopes, oidcCaFile }: LoginFlags): boolean {
  return (oidcIssuerUrl ?? oidcClientId ?? publicUrl ?? oidcScopes ?? oidcCaFile) !== undefined;
}

export async function readLoginFlags(flags: LoginFlags, { cwd, env }: CliHost): Promise<GivenLogin> {
  return {
    publicUrl: flags.publicUrl,
    issuerUrl: flags.oidcIssuerUrl,
    clientId: flags.oidcClientId,
    scopes: flags.oidcScopes?.split(/[\s,]+/).filter(Boolean),
    ca: flags.oidcCaFile && (await readCertificates(resolve(cwd, flags.oidcCaFile))),
    // A Secret that was made from a file often ends with a line break.
    clientSecret: env.SLIPWAY_OIDC_CLIENT_SECRET?.trim() || undefined,
    sessionKey: env.SLIPWAY_SESSION_KEY || undefined,
  };
}

/** Takes only the certificates, because the file may also hold a key, and an installation puts it into a ConfigMap. */
async function readCertificates(source: string): Promise<string> {
  try {
    const text = await readTextFile(source, { source });
    const found = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [text];
    return found.map((each) => new X509Certificate(each).toString()).join("");
  } catch (cause) {
    const message = `--oidc-ca-file: ${source} cannot be read as a certificate. Name a file in PEM format.`;
    throw new SlipwayError(message, { code: "USAGE", cause });
  }
}
