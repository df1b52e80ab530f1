/** Answers `secret(key, options)`: with the value that the instance has, or else with a new one. */
import { Buffer } from "node:buffer";
import { createHash, randomBytes, randomInt } from "node:crypto";
import type { JsonObject, JsonValue } from "@slipway/objects";
import type { SecretOptions } from "../../author/render-context.ts";
import { secretPlaceholderFor } from "../../render/placeholder.ts";
import type { RenderInput } from "../../render/renderer.ts";
import { secretEntryOfKey } from "../../render/secret-keys.ts";

const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const MAX_SECRETS = 1000;
/**
 * The sizes of a generated value. Shorter ones occur in texts by chance, so they could be neither masked nor found in
 * an adopted Secret.
 */
const SIZES = { min: 8, usual: 32, max: 1024 } as const;

const patterns: Readonly<Record<NonNullable<SecretOptions["format"]>, RegExp>> = {
  alphanumeric: /^[A-Za-z\d]+$/,
  hex: /^[\dA-Fa-f]+$/,
  base64: /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/,
};

/**
 * Returns the function that answers `secret` during one render.
 * @param generated gains the new values, by their entries
 */
export function createSecretCallHandler(
  { secrets, emptyKeyCommand, hasPlaceholders }: RenderInput,
  generated: Map<string, string>,
): (key: JsonValue, options: JsonValue) => string {
  const firstCalls = new Map<string, string>();
  return (key, given) => {
    if (typeof key !== "string") throw new Error(`secret(${JSON.stringify(key)}): the key must be a string.`);
    const problem = findProblem(given);
    if (problem !== undefined) throw new Error(`secret(${JSON.stringify(key)}): ${problem}`);
    const options = given as SecretOptions; // as just checked
    const [entry, call] = [secretEntryOfKey(key), formatCall(key, options)];
    const first = firstCalls.get(entry) ?? call;
    firstCalls.set(entry, first);
    const known = (Object.hasOwn(secrets, entry) && secrets[entry]) || generated.get(entry);
    if (known) {
      const misfit = findMisfit(known, options);
      if (misfit === undefined) return known;
      if (first !== call)
        throw new Error(`${call}: ${first} comes first, and its value ${misfit}. Give both the same options.`);
      throw new Error(
        `${call}: the instance already has a value for this key, which ${misfit}. ` +
          `To keep that value, write ${formatCall(key, {})}. ` +
          `To give every instance a new one, write ${formatCall(`${key}-2`, options)}. ` +
          adviseEmptying(entry, emptyKeyCommand) +
          "A new value does not open what the old one protects.",
      );
    }
    if (generated.size === MAX_SECRETS) throw new Error(`An instance has at most ${MAX_SECRETS} secrets.`);
    const value = generate(options, hasPlaceholders ? entry : undefined);
    generated.set(entry, value);
    return value;
  };
}

/** Says how to replace one instance's value. A preview does not, because the running code would fill the key again in the old form. */
function adviseEmptying(entry: string, command: string | undefined): string {
  return command === undefined ? "" : `To replace only this instance's, run ${command.replace("{key}", entry)}. `;
}

function findProblem(options: JsonValue): string | undefined {
  if (typeof options !== "object" || options === null || Array.isArray(options))
    return 'the options must be an object, such as { format: "hex", length: 64 }.';
  const { format = "alphanumeric", length, bytes, ...others } = options as JsonObject; // as just checked
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) return `${JSON.stringify(unknown)} is no option. There are format, length and bytes.`;
  if (typeof format !== "string" || !Object.hasOwn(patterns, format))
    return 'format must be "alphanumeric", "hex" or "base64".';
  for (const [name, size = SIZES.usual] of Object.entries({ length, bytes })) {
    if (typeof size !== "number" || !Number.isInteger(size) || size < SIZES.min || size > SIZES.max)
      return `${name} must be a whole number from ${SIZES.min} to ${SIZES.max}.`;
  }
  if (length !== undefined && bytes !== undefined) return "give either length, which counts characters, or bytes.";
  if (bytes !== undefined && format === "alphanumeric") return 'bytes needs the format "hex" or "base64".';
  if (format === "base64" && Number(length ?? 0) % 4 !== 0)
    return `the length of base64 is a multiple of 4. For a key of ${length} bytes, write bytes: ${length}.`;
  return undefined;
}

/** Says how a value fails the given options. Defaults do not count, so that an adopted or hand-made value may have any other form. */
function findMisfit(value: string, { format, length, bytes }: SecretOptions): string | undefined {
  if (format !== undefined && !patterns[format].test(value)) return `is not ${format}`;
  if (length !== undefined && [...value].length !== length) return "has another length";
  if (bytes === undefined) return undefined;
  const size = format === "hex" ? value.length / 2 : Buffer.byteLength(value, "base64");
  return size === bytes ? undefined : "has another number of bytes";
}

/**
 * Makes a random value for `secret`.
 * @param seed makes it a placeholder, which is the same on every run
 */
function generate({ format = "alphanumeric", length, bytes }: SecretOptions, seed: string | undefined): string {
  if (format === "alphanumeric") {
    const count = length ?? SIZES.usual;
    if (seed !== undefined) return secretPlaceholderFor(seed, count);
    return Array.from({ length: count }, () => ALPHABET[randomInt(ALPHABET.length)]).join("");
  }
  const size = length === undefined ? (bytes ?? SIZES.usual) : Math.ceil(length * (format === "hex" ? 1 / 2 : 3 / 4));
  const raw =
    seed === undefined ? randomBytes(size) : createHash("shake256", { outputLength: size }).update(seed).digest();
  return raw.toString(format).slice(0, length);
}

function formatCall(key: string, options: SecretOptions): string {
  const fields = Object.entries(options).map(([name, value]) => `${name}: ${JSON.stringify(value)}`);
  return `secret(${JSON.stringify(key)}${fields.length === 0 ? "" : `, { ${fields.join(", ")} }`})`;
}
