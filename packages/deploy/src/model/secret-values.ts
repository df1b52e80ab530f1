import { isJsonObject, isSecret, type JsonObject, maskSecrets } from "@slipway/objects";
import type { Change, Removal } from "./change.ts";
import type { HookStep } from "./hook.ts";
import { maskPasswords, passwordsOf } from "./passwords.ts";

/** Returns one character per byte. Invalid base64 is left for the server to refuse. */
export function decodeBase64(text: unknown): string {
  try {
    return atob(String(text));
  } catch {
    return "";
  }
}

/** Returns the text of a value in the `data` of a Secret. */
export function decodeText(value: unknown): string {
  return new TextDecoder().decode(Uint8Array.from(decodeBase64(value), (byte) => byte.charCodeAt(0)));
}

/** Shorter values occur in messages by chance, and replacing them would garble the text. */
const MIN_LENGTH = 4;

/** Masks the Secret values or passwords of `object` in a message. Webhooks and policies may quote what they were sent. */
export function withoutSecretValues(message: string, object: JsonObject | undefined): string {
  if (object === undefined) return message;
  const given = isSecret(object) ? [object.data, object.stringData].flatMap(scalarsOf) : passwordsOf(object);
  const decoded = given.map(decodeText);
  return [...given, ...decoded, ...[...given, ...decoded].map((text) => JSON.stringify(text).slice(1, -1))]
    .flatMap((value) => value.split("\n"))
    .filter((value) => value.length >= MIN_LENGTH)
    .sort((a, b) => b.length - a.length)
    .reduce((text, value) => text.replaceAll(value, "***"), message);
}

/** A malformed Secret may have its values at any depth. */
function scalarsOf(value: unknown): string[] {
  return typeof value === "object" || value === undefined
    ? Object.values(value ?? {}).flatMap(scalarsOf)
    : [String(value)];
}

/** Returns a copy that is safe to print or log: every Secret and password in it is masked. */
export function masked<Step extends Change | Removal | HookStep>(step: Step): Step {
  const copy = maskMembers(step);
  return "target" in copy ? { ...copy, target: maskMembers(copy.target) } : copy;
}

function maskMembers<Holder extends object>(holder: Holder): Holder {
  const objects = Object.entries(holder).filter(([, value]) => isJsonObject(value) && "metadata" in value);
  const copies = objects.map(([name, value]) => [name, isSecret(value) ? maskSecrets(value) : maskPasswords(value)]);
  return { ...holder, ...Object.fromEntries(copies) };
}
