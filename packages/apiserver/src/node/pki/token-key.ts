import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { SlipwayError } from "@slipway/objects";
import { createSigningKey, readSigningKey, type SigningKey } from "../../generic/auth/signing-key.ts";
import { writeFileAtomically } from "../files/write-file.ts";

/**
 * Loads the ServiceAccount signing key, `service-account.key` (mode 0600), from `folder`. A missing or corrupt key is
 * regenerated, which invalidates existing tokens.
 *
 * @throws {SlipwayError} `READ_FAILED` if the file exists but cannot be read
 */
export async function openTokenKey(folder: string): Promise<SigningKey> {
  const path = join(folder, "service-account.key");
  return (await readKept(path)) ?? makeKey(path);
}

async function readKept(path: string): Promise<SigningKey | undefined> {
  let text: string;
  try {
    text = await readFile(path, "utf8");
  } catch (cause) {
    if (cause instanceof Error && "code" in cause && cause.code === "ENOENT") return undefined;
    throw new SlipwayError(`${path}: cannot be read. Check its permissions.`, { code: "READ_FAILED", cause });
  }
  const der = Buffer.from(text.replace(/-----[A-Z ]+-----/g, ""), "base64");
  return readSigningKey(der).catch(() => undefined);
}

async function makeKey(path: string): Promise<SigningKey> {
  const der = await createSigningKey();
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  const pem = ["-----BEGIN PRIVATE KEY-----", ...lines, "-----END PRIVATE KEY-----", ""].join("\n");
  await writeFileAtomically(path, pem, 0o600);
  return readSigningKey(der);
}
