import { objectAt, objectsAt, textAt, textMapAt } from "../json/fields.ts";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import type { Difference } from "../manifests/diff.ts";
import { decodeBase64, decodeUtf8, encodeUtf8 } from "./base64.ts";
import { confidentialParts } from "./confidential.ts";
import { hostsIn } from "./hosts.ts";
import { MASK } from "./mask.ts";
import { isNameKey } from "./names.ts";
import { Quotations } from "./quotations.ts";
import { isSecret } from "./secret.ts";

/** Shorter values occur in texts by chance, and masking them would garble those. */
const minLength = 6;

/** A credential of this length is not in a name by chance. It may be derived from a generated value. */
const minStrongLength = 12;

/** A word at a place where an address has its host, with the marks around it. */
const hostCandidates = /(^|@|:?\/\/|host=)([a-z\d.-]+(?::\d+)?)(\/|:$|)/gi;

/**
 * The values that one render has handled and that nobody may read in a message, a plan or a status. Most renders say
 * nothing, so the values are examined only once there is a text to search.
 */
export class SecretValues {
  readonly #unread: { readonly object: JsonObject; readonly isOwn: boolean }[] = [];
  /** The names and images of the render's own objects. */
  readonly #names = new Set<string>();
  /** The values that are masked even inside those. */
  readonly #guarded = new Set<string>();
  readonly #all = new Set<string>();
  readonly #confidential = new Set<string>();
  /** For each value of a Secret, whether every key that has it names a user or a database. */
  readonly #isName = new Map<string, boolean>();
  readonly #publicNames: string[] = [];
  /** The Secrets that the present code renders. */
  readonly #rendered: JsonObject[] = [];
  /** What has not come from the kind's own code: generated values, and those of the Secrets that it reads. */
  readonly #foreign = new Set<string>();
  #subject = "";
  #quotations: Quotations | undefined;

  addGenerated(values: Readonly<Record<string, string>>): void {
    for (const value of Object.values(values)) {
      this.#add([], [value]);
      this.#foreign.add(value);
      this.#guardInNames(value);
    }
  }

  /** A Secret's value that is only a part of this name is no secret. Charts often use their own name as a default. */
  addPublicName(name: string): void {
    this.#publicNames.push(name);
  }

  /** Names the object that messages are about. Its name stays readable although it may be a long part of a value, such as a URL's host. */
  setSubject(name: string): void {
    this.#subject = name;
  }

  /** Adds the data of those objects that are Secrets. */
  addObjects(objects: Iterable<JsonValue | undefined>): void {
    for (const object of objects)
      if (isJsonObject(object) && isSecret(object)) this.#unread.push({ object, isOwn: false });
  }

  /** Adds objects that the render makes or has made. Their names and images stay readable although one of these Secrets repeats them. */
  addOwnObjects(objects: Iterable<JsonValue | undefined>): void {
    for (const object of objects) {
      if (!isJsonObject(object)) continue;
      if (isSecret(object)) this.#unread.push({ object, isOwn: true });
      this.#names.add(textAt(object, "metadata", "name"));
      for (const image of imagesOf(object)) this.#names.add(image);
    }
  }

  /**
   * As {@link addOwnObjects}, for a result all of whose generated and looked-up values are known here. The hosts of the addresses in
   * its Secrets stay readable, except for such values.
   */
  addRendered(objects: readonly (JsonValue | undefined)[]): void {
    this.addOwnObjects(objects);
    this.#rendered.push(...objects.filter(isJsonObject).filter(isSecret));
  }

  /** Masks the values, and long parts of them, because a text may have been cut. */
  mask(text: string): string {
    const values = this.#values();
    this.#quotations ??= new Quotations(values, { findsParts: true });
    const spans: [start: number, end: number][] = [];
    for (const [start, end] of this.#quotations.in(text).toSorted(([a], [b]) => a - b)) {
      const part = text.slice(start, end).replace(/^\W|\W$/g, "");
      if (part.length >= minLength && !values.has(part) && this.#subject.includes(part)) continue;
      if (this.#isNameInWord(text, start, end) || this.#isInOwnName(text, text.indexOf(part, start), part)) continue;
      const last = spans.at(-1);
      if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
      else spans.push([start, end]);
    }
    const pieces = spans.map(
      ([start, end], index) =>
        text.slice(spans[index - 1]?.[1] ?? 0, start) + this.#maskAroundHost(text.slice(start, end)),
    );
    return pieces.join("") + text.slice(spans.at(-1)?.[1] ?? 0);
  }

  /** What stands for a quoted value: the mask, or `***@db:5432/***` if it has the host of a rendered address. */
  #maskAroundHost(quoted: string): string {
    const hosts = new Set(this.#rendered.flatMap(bytesOf).flatMap(([key, value]) => hostsIn(key, value)));
    const names = new Set([...hosts].map(withoutPort));
    for (const { 0: found, 1: lead = "", 2: host = "", 3: trail = "", index } of quoted.matchAll(hostCandidates)) {
      if (!hosts.has(host) && !names.has(host)) continue;
      const [before, after] = [quoted.slice(0, index), quoted.slice(index + found.length)];
      const shown = this.#withoutForeign(host);
      if (shown !== MASK && !after.includes("@")) return (before && MASK) + lead + shown + trail + (after && MASK);
    }
    return MASK;
  }

  /** Code may have cut a value or changed its case, so a word of a host is masked also if it is only a part of one. */
  #withoutForeign(host: string): string {
    const values = [...this.#foreign].filter(({ length }) => length >= minLength).map((value) => value.toLowerCase());
    const isTaken = (part: string): boolean => values.some((value) => value.includes(part.toLowerCase()));
    if (isTaken(withoutPort(host)) || this.#confidential.has(withoutPort(host))) return MASK;
    return values
      .reduce((rest, value) => rest.replaceAll(value, MASK), host.toLowerCase())
      .replace(/[a-z\d]+/g, (word) => (word.length >= minLength && isTaken(word) ? MASK : word));
  }

  /** A password that equals a name is readable only after a kind, where nothing says that it is one. */
  #isInOwnName(text: string, start: number, part: string): boolean {
    const surrounds = (name: string): boolean =>
      name.includes(part) &&
      text.slice(Math.max(start + part.length - name.length, 0), start + name.length).includes(name);
    if (![...this.#names].some(surrounds)) return false;
    const quoted = text.slice(Math.max(start - 1, 0), start + part.length + 1);
    if (new Quotations(this.#guarded, { findsParts: true }).in(quoted).length > 0) return false;
    return !this.isRevealedBy(quoted) || /\b[A-Z]\w+\/[a-z\d./-]*$/.test(text.slice(Math.max(start - 400, 0), start));
  }

  /** The user `postgres` is not quoted by the image `postgres:12`, by a folder or by a container's name in a path. */
  #isNameInWord(text: string, start: number, end: number): boolean {
    const name = text.slice(start, end);
    if (this.#isName.get(name) !== true || this.#confidential.has(name)) return false;
    const [before, after] = [text.slice(Math.max(start - 7, 0), start), text.slice(end, end + 7)];
    return !before.endsWith("://") && (/(?:[\w/-]|\[name=")$/.test(before) || /^(?:[:./-]?\w|@sha256)/.test(after));
  }

  maskDifference(difference: Difference): Difference {
    const members = Object.entries(difference).map(([name, value]) => [
      name,
      name === "change" ? value : this.#maskValue(value),
    ]);
    return Object.fromEntries(members) as Difference; // it has the same members
  }

  #maskValue(value: JsonValue | undefined): JsonValue | undefined {
    if (typeof value === "string") return this.mask(value);
    if (isJsonArray(value)) return value.map((item) => this.#maskValue(item) ?? null);
    if (!isJsonObject(value)) return this.#values().has(String(value)) ? MASK : value;
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [this.mask(name), this.#maskValue(item)]));
  }

  /** Whether `value` shows a generated value, or a credential from a Secret. */
  isRevealedBy(value: JsonValue): boolean {
    const text = textsIn(value).join("\0");
    if (text === "") return false;
    this.#values();
    return new Quotations(this.#confidential, { findsParts: false }).in(text).length > 0;
  }

  #values(): ReadonlySet<string> {
    for (const { object, isOwn } of this.#unread.splice(0)) {
      for (const [key, bytes] of bytesOf(object)) {
        const text = decodeUtf8(bytes);
        const isPrivate = (value: string): boolean => !this.#publicNames.some((name) => name.includes(value));
        const parts = confidentialParts(key, text).filter(isPrivate);
        const isName = isNameKey(key) && /^[a-z][\w-]{0,22}$/.test(text);
        this.#isName.set(text.trim(), isName && this.#isName.get(text) !== false);
        if (text.length < minLength || !isPrivate(text)) continue;
        this.#add([text, text.trim(), bytes], parts.includes(text) ? [...parts, bytes] : parts);
        for (const value of this.#guardedIn(key, text.trim(), parts, isOwn)) this.#guarded.add(value);
        if (isOwn) continue;
        for (const part of parts) this.#guardInNames(part);
        for (const value of [text.trim(), ...parts]) this.#foreign.add(value);
      }
    }
    return this.#all;
  }

  /** Another's Secret may repeat a name too, as a host or as that of the instance. */
  #guardedIn(key: string, value: string, credentials: readonly string[], isOwn: boolean): readonly string[] {
    const isStrong = (each: string): boolean =>
      each.length >= minStrongLength && !(this.#subject && each.includes(this.#subject));
    if (isOwn) return credentials.filter(isStrong);
    const isAddress = /host(?:[-_.]?name)?$/i.test(key) || this.#subject.includes(value);
    return [...credentials, ...(isAddress ? [] : [value])].filter(({ length }) => length >= minLength);
  }

  /** A name has a value in lower case. */
  #guardInNames(value: string): void {
    if (value.length < minLength) return;
    this.#guarded.add(value);
    if (!/^[\w.-]+$/.test(value)) return;
    this.#add([value.toLowerCase()], []);
    this.#guarded.add(value.toLowerCase());
  }

  #add(harmless: readonly string[], confidential: readonly string[]): void {
    const isLong = (value: string): boolean => value.length >= minLength;
    for (const value of harmless.filter(isLong)) this.#all.add(value);
    for (const value of confidential.filter(isLong).flatMap((each) => [each, encodeUtf8(each)])) {
      this.#all.add(value);
      this.#confidential.add(value);
    }
    this.#quotations = undefined;
  }
}

function withoutPort(host: string): string {
  return host.replace(/:\d+$/, "");
}

function imagesOf(object: JsonObject): readonly string[] {
  const pod = objectAt(objectAt(object, "spec").jobTemplate ?? object, "spec", "template", "spec");
  return [...objectsAt(pod, "containers"), ...objectsAt(pod, "initContainers")].map((each) => textAt(each, "image"));
}

/** The values of a Secret, with one character per byte. Data that is not base64 counts as it is. */
function bytesOf(secret: JsonObject): readonly (readonly [string, string])[] {
  const entriesOf = (member: string): [string, string][] => Object.entries(textMapAt(secret, member));
  return [
    ...entriesOf("data").map(([key, text]) => [key, decodeBase64(text) || encodeUtf8(String(text))] as const),
    ...entriesOf("stringData").map(([key, text]) => [key, encodeUtf8(String(text))] as const),
  ];
}

/**
 * The decoded values of a Secret, without the empty ones.
 * @throws if a value is not base64
 */
export function decodedDataOf(secret: JsonObject | undefined): Readonly<Record<string, string>> {
  const present = Object.entries(textMapAt(secret, "data")).filter(([, text]) => text !== "");
  return Object.fromEntries(present.map(([key, text]) => [key, decodeUtf8(atob(text))]));
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string" || typeof value === "number") return [String(value)];
  return typeof value === "object" && value !== null ? Object.entries(value).flat().flatMap(textsIn) : [];
}
