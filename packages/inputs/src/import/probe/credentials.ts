/** Tells credentials from settings, and those that any random text can be from those that have a form. */
import { objectAt } from "@slipway/objects";
import { confidentialParts } from "@slipway/objects/secrets";
import type { ChartValues } from "../chart-values.ts";
import { deadReferences, losesParts } from "./harm.ts";
import { decoded, type Entry } from "./outline.ts";
import { MARK, type Prober } from "./prober.ts";
import { type Leaf, type Setting, wordsOf } from "./value-paths.ts";

/** What `secret()` gives by default. */
const secretLength = 32;

/** Only the end of a name counts, so that `passwordLength` and `tokenPath` are settings. */
export function namesCredential(name: string): boolean {
  const words = wordsOf(name)
    .join(" ")
    .replace(/ (?:value|hash|hashed|base|base64|b64|sha\d*|md5|\d+)$/, "");
  const ending =
    /(?:pass ?(?:word|wd|phrase|code)s?|\b(?:require|db|admin|root)?pass|\bpwd?|token|secret|\bsalt|erlang cookie|(?:api|app|access|secret|private|master|admin|root|auth|shared|signing|session|license|encryption|jwt) ?key)$/;
  return ending.test(words) && !/\bexisting\b|(?:tls|pull|cert|password|credentials) secret$/.test(words);
}

/** The key of a Secret or a map, or the name of a variable. */
export function keyOf({ field }: Entry): string {
  return /\[([^\]]*)\]\.value$/.exec(field)?.[1] ?? field.replace(/^data\./, "");
}

/** A switch, a path, a reference to a variable or a template. */
export function isPlainSetting(text: string): boolean {
  return /^(?:true|false|yes|no|on|off|none|null|[01]|\/[\w./-]*|\$[({]\w+[)}]|\$[A-Z_]+|\{\{.*\}\}|)$/i.test(
    text.trim(),
  );
}

/** The passwords that a line has in a URL, in an assignment or after an option. */
export function passwordsIn(line: string): string[] {
  const afterOptions = line.match(/(?<=--[\w-]*pass(?:word)? +["']?)[^\s"'-][^\s"']*/g) ?? [];
  const parts = /pass|pwd|token|key|secret|@/i.test(line) ? confidentialParts("", line) : [];
  return [...parts, ...afterOptions].filter(
    (part) => part.trim() !== line.trim() && !/^[$<`]/.test(part) && !isPlainSetting(part),
  );
}

/** @param places where its mark shows */
export function isCredential(leaf: Leaf, places: readonly Entry[]): boolean {
  const sample = "a1b2c3d4";
  const holdsOne = (place: Entry): boolean =>
    place.lines.some((line) =>
      line === MARK ? namesCredential(keyOf(place)) : passwordsIn(line.replaceAll(MARK, sample)).includes(sample),
    );
  return namesCredential(leaf.path) || places.some(holdsOne);
}

/** A hash, a key in PEM, a UUID, or bytes in hex or base64. */
export function looksEncoded(text: string): boolean {
  return (
    /(?:^|:)(?:\$\w[\w-]*\$|\{[A-Z\d-]+\})|^(?:base64|pbkdf2|scrypt|sha\d+)[:_]|-----BEGIN |^(?:md5|\*)?[\da-f-]{32,}$|^[\w+/-]{10,}==?$/i.test(
      text,
    ) ||
    (/^[\w+/]{24,}$/.test(text) && decoded(text) !== text)
  );
}

/** Whether its names or its description ask for a form, or another system issues it. */
export function asksForForm(chart: ChartValues, leaf: Leaf, places: readonly Entry[]): boolean {
  const keys = places.filter(({ lines }) => lines.includes(MARK)).map(keyOf);
  const form =
    /\b(?:hash(?:ed)?|htpasswd|bcrypt|sha\d+|md5|base64|b64|hex|uuid|pem|fernet|vapid|license|private key)\b/;
  const description = descriptionOf(chart, leaf.steps.map(String)).toLowerCase();
  return (
    [leaf.path, ...keys].some((name) => form.test(wordsOf(name).join(" "))) ||
    /\b(?:external|s3|aws|azure|gcp|google|cloudflare|github|slack|discord|telegram|stripe|paypal|twilio|sendgrid|mailgun|openai|datadog|pagerduty|e?mail|smtp|imap|oauth2?|oidc|bind|bot token|client secret)\b/.test(
      wordsOf(leaf.path).join(" "),
    ) ||
    form.test(description) ||
    /\b(?:must|exactly|has to|needs to)\b[^.]*\d[ -](?:char|byte|bit)/.test(description)
  );
}

function descriptionOf(chart: ChartValues, keys: readonly string[]): string {
  const inner = chart.subcharts.get(keys[0] ?? "");
  return chart.describe(keys.join(".")) || (inner ? descriptionOf(inner, keys.slice(1)) : "");
}

/** A value, with the text that the chart has for it and the places where that ends up. */
export interface UsedValue {
  readonly leaf: Leaf;
  readonly text: string;
  readonly places: readonly Entry[];
}

/** The sentences that go with the advice to pass `secret()` for these. */
export function notesOnSecrets(values: readonly UsedValue[]): string[] {
  const long = values.flatMap(({ leaf, text: { length } }) =>
    length > secretLength ? `secret(key, { length: ${length} }) for ${leaf.path}` : [],
  );
  const exposed = values.flatMap(({ leaf, places }) =>
    places.some(({ field }) => /containers\[/i.test(field)) ? leaf.path : [],
  );
  return [
    ...(long.length > 0 ? [`The program may need the chart's length, so use ${long.join(", and ")}.`] : []),
    ...(exposed.length > 0 ? [`The chart writes ${exposed.join(", ")} into a pod's spec in plain text.`] : []),
  ];
}

export function withRandomText(leaves: readonly Leaf[]): Setting[] {
  return leaves.map((leaf, index) => ({ leaf, content: `Zq${index}`.padEnd(secretLength, "x7K") }));
}

/** The values for which the chart, with its schemas and checks, takes a text like that of `secret()`. */
export async function takingRandomText(prober: Prober, leaves: readonly Leaf[], isOnce = true): Promise<Leaf[]> {
  if (leaves.length === 0) return [];
  const settings = withRandomText(leaves);
  const result = await prober.render(settings, { isChecked: true, isOnce });
  if (typeof result === "object") {
    const [before, after] = [prober.baseline.outline, prober.baseline.outlineOf(result.objects)];
    // A value that goes into a Secret's data as it is has to be base64.
    const data = result.objects.flatMap((each) =>
      each.kind === "Secret" ? Object.values(objectAt(each, "data")) : [],
    );
    if (!losesParts(before, after) && deadReferences(before, after).length === 0)
      return settings.flatMap(({ leaf, content }) => (data.includes(content) ? [] : leaf));
  }
  const middle = leaves.length >> 1;
  const halves = middle === 0 ? [] : [leaves.slice(0, middle), leaves.slice(middle)];
  return (await Promise.all(halves.map((half) => takingRandomText(prober, half)))).flat();
}
