import { type Part, type PartSettings, readGivenFile, readValues } from "@slipway/install";
import { type JsonObject, SlipwayError, textAt } from "@slipway/objects";
import type { CliHost } from "../host.ts";

/** The flags of `slipway install` that set values of a chart. */
export interface SettingFlags {
  readonly image?: string;
  readonly values?: readonly string[];
  /** `undefined` if the flag is not given. */
  readonly replicas: number | undefined;
  readonly port?: number;
  /** `undefined` if neither flag is given. */
  readonly certManager: boolean | undefined;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcScopes?: string;
  readonly oidcCaFile?: string;
  readonly publicUrl?: string;
}

export async function readSettings(
  part: Part,
  flags: SettingFlags & { readonly namespace: string },
  host: CliHost,
): Promise<PartSettings> {
  const { namespace, replicas, port, certManager } = flags;
  const values = flags.values && (await readValues(part, flags.values, host.cwd));
  const image = flags.image ?? textAt(values, "image");
  if (image === "")
    throw new SlipwayError("no image is named. Pass --image NAME, or set image in a values file.", { code: "USAGE" });
  return { namespace, image, replicas, port, certManager, values, overrides: await readLogin(part, flags, host) };
}

async function readLogin(part: Part, flags: SettingFlags, { cwd, env }: CliHost): Promise<JsonObject> {
  const { oidcIssuerUrl: issuerUrl, oidcClientId: clientId, oidcScopes, oidcCaFile, publicUrl } = flags;
  if (part !== "dashboard") {
    if ((issuerUrl ?? clientId ?? oidcScopes ?? oidcCaFile ?? publicUrl) === undefined) return {};
    throw new SlipwayError("--public-url and the --oidc flags are for the dashboard. Add --dashboard.", {
      code: "USAGE",
    });
  }
  const oidc = {
    issuerUrl,
    clientId,
    scopes: oidcScopes?.split(/[,\s]+/).filter(Boolean),
    ca: oidcCaFile && (await readCertificates(oidcCaFile, cwd)),
    clientSecret: env.SLIPWAY_OIDC_CLIENT_SECRET || undefined,
    sessionKey: env.SLIPWAY_SESSION_KEY || undefined,
  };
  return { publicUrl, ...(Object.values(oidc).some((each) => each !== undefined) && { oidc }) };
}

/** Takes only the certificates, because the file may also hold a key, and goes into a ConfigMap. */
async function readCertificates(file: string, cwd: string): Promise<string> {
  const found = (await readGivenFile(file, cwd)).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  if (found !== null) return `${found.join("\n")}\n`;
  throw new SlipwayError(`--oidc-ca-file ${file}: it holds no certificate. Pass a file in PEM.`, { code: "USAGE" });
}
