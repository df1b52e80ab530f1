import { type JsonObject, SlipwayError } from "@slipway/objects";
import { decodeText } from "@slipway/objects/node";
import { readManifests } from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { usage } from "../usage.ts";

export function isUrl(path: string): boolean {
  return /^https?:\/\//i.test(path);
}

/** Leaves out the user, the password and the query, which may all be secret. */
export function describeUrl(address: string): string {
  return address.replace(/(?<=^\w+:\/\/)[^/]*@/, "").replace(/[?#].*/s, "");
}

/** @throws {SlipwayError} `USAGE` or `READ_FAILED`, also for a web page or an empty answer. */
export async function readUrl(address: string, { env, interrupted: signal }: InputHost): Promise<string> {
  const source = describeUrl(address);
  if (!URL.canParse(address)) throw usage(`${source}: this is no valid URL.`);
  const { download } = await import("@slipway/deploy/download");
  const text = decodeText(await download(new URL(address), { source, env, signal }), { source });
  const refusal = (fact: string): SlipwayError => new SlipwayError(`${source}: ${fact}`, { code: "READ_FAILED" });
  if (/^\s*<(?!<)/.test(text))
    throw refusal(
      "this is a web page, not a manifest. Use the address of the raw file, and one that needs no sign-in.",
    );
  // Taking it for an empty manifest would prune the objects that it had.
  if (text.trim() === "") throw refusal("the answer is empty, not a manifest. Check the URL.");
  if (!/\bkind["']?\s*:/.test(text))
    throw refusal("this is not a manifest, because nothing in it has a kind. Check the URL.");
  return text;
}

/** The definitions of custom kinds that are published at `addresses`. */
export async function definitionsAtUrls(
  addresses: readonly string[],
  host: InputHost,
  crdOfKind?: (definition: JsonObject) => JsonObject | undefined,
): Promise<JsonObject[]> {
  const reader = { readManifests, warn: host.warn, crdOfKind };
  const found: JsonObject[][] = [];
  for (const address of addresses) {
    const { definitionsIn, describeNoDefinitions } = await import("../program/find-definitions.ts"); // apply needs no validator
    const source = describeUrl(address);
    const definitions = definitionsIn(await readUrl(address, host), source, reader);
    if (definitions.length === 0) host.warn(describeNoDefinitions(source, reader));
    found.push(definitions);
  }
  return found.flat();
}
