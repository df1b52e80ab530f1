/** Leaves out what depends on timing, and gives fixed values to what is random. `...` marks a gap. */

/** A run that has begun its changes is shown from its error on, because its lines of progress differ from run to run. */
export function excerptOfRun({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }): string {
  const error = stderr.slice(Math.max(stderr.search(/^error: /m), 0));
  return (/^\d+ created, /m.test(stderr) ? "...\n" : stdout) + error;
}

/** The name, an instance's spec, and the condition `Ready`. The rest is the controller's records, times, and Events that repeat it. */
export function excerptOfDescription(text: string): string {
  const head = text.match(/^(?:Name|Namespace|Kind): +\S.*\n/gm) ?? [];
  const spec = /^Kind: +KindDefinition/m.test(text) ? "" : (/^Spec:\n(?: .*\n)+/m.exec(text)?.[0] ?? "");
  const [ready = ""] = /^ {4}Message:.*\n(?:(?! {4}Type:).*\n)* {4}Type: +Ready\n/m.exec(text) ?? [];
  return `${head.join("")}${spec}Status:\n  Conditions:\n${ready.replace(/.*Observed Generation.*\n/, "")}...\n`;
}

/** The generated end of a pod's name has no vowels. */
const generated = "[bcdfghjklmnpqrstvwxz0-9]";

const replacements: readonly (readonly [RegExp, string])[] = [
  [/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, "0b9e6c1a-52d7-4f0e-9a63-7c1d2e8f4b35"],
  [/(?<=s-)[\da-f]{10}\b/g, "3f9c0a17be"],
  [new RegExp(`-${generated}{5}(?![a-z\\d-])`, "g"), "-x7k2p"],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "2026-01-01T12:00:00Z"],
  [/127\.0\.0\.1:\d+/g, "127.0.0.1:6443"],
  [/"code \w+, \d+ KiB" → "code \w+, \d+ KiB"/g, '"code 68cf501, 51 KiB" → "code ee5cab2, 51 KiB"'],
  [/ in [\d.]+ s$/gm, " in 1.0 s"],
  [/back-off \w+ restarting/g, "back-off 10s restarting"],
];

export function stable(text: string): string {
  return replacements.reduce((result, [pattern, fixed]) => result.replace(pattern, fixed), text);
}
