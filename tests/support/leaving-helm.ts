import { readFileSync } from "node:fs";
import { chmod, writeFile } from "node:fs/promises";
import { delimiter, dirname, join, resolve } from "node:path";
import { expect } from "vitest";
import { createWorkplace } from "./chart-parity.ts";
import { blocksOf, isPrinted, runBlock } from "./guide-blocks.ts";

const repository = resolve(import.meta.dirname, "../..");

type Programs = { readonly helm: string; readonly kubectl: string };

/** Runs the commands of a guide as they are written, and `probe` after each. Returns what that has printed. */
async function followGuide(guide: string, programs: Programs, kubeconfig: string, probe = ":"): Promise<string[]> {
  await using place = await createWorkplace(programs);
  const bin = join(place.folder, "bin");
  await writeFile(
    join(bin, "slipway"),
    `#!/bin/sh\nexec node '${join(repository, "packages/cli/dist/bin.js")}' "$@"\n`,
  );
  await chmod(join(bin, "slipway"), 0o755);
  await place.write({ ".state": `export KUBECONFIG=${kubeconfig}\n` });
  await place.pass("slipway import"); // the guides begin in a new project, which has these classes
  const path = [bin, dirname(process.execPath), "/usr/bin", "/bin"].join(delimiter);
  const blocks = blocksOf(readFileSync(join(repository, "docs/guide", guide), "utf8"));
  expect(blocks.length).toBeGreaterThan(4);
  const probed: string[] = [];
  for (const { text, printed } of blocks) {
    const { isRefused, output } = await runBlock(text, place.folder, path);
    expect(isRefused, `${text}\n${output}`).toBe(false);
    if (printed !== undefined) expect(isPrinted(printed, output), `${text}\n${output}`).toBe(true);
    probed.push((await runBlock(probe, place.folder, path)).output);
  }
  return probed;
}

export async function expectGuideToLeaveHelm(programs: Programs, kubeconfig: string): Promise<void> {
  await followGuide("deploy-a-chart.md", programs, kubeconfig);
}

/** The pods, their claims and the password stay the same through all steps. */
export async function expectGuideToAdopt(programs: Programs, kubeconfig: string): Promise<void> {
  const objects = "pod/wiki-0 pod/wiki-1 pvc/data-wiki-0 secret/wiki";
  const probe = `kubectl get ${objects} -o 'jsonpath={range .items[*]}{.metadata.uid} {.data.password};{end}'`;
  const states = await followGuide("take-over-an-application.md", programs, kubeconfig, probe);
  expect([...new Set(states)]).toEqual([expect.stringMatching(/^(?:[\w-]{36} ;){3}[\w-]{36} \S{24};$/)]);
}

/** Notes are printed after a change, and show neither a given, a generated nor a stored password. */
export async function expectNotesShown(helm: string, kubeconfig: string): Promise<void> {
  await using place = await createWorkplace({ helm });
  await place.write({
    "wiki/Chart.yaml": "apiVersion: v2\nname: wiki\nversion: 1.0.0\n",
    "wiki/values.yaml": "password: given-password\n",
    "wiki/templates/secret.yaml": `apiVersion: v1
kind: Secret
metadata: {name: wiki}
stringData: {a: {{ .Values.password }}, b: {{ derivePassword 1 "long" "p" "u" "s" | b64enc | quote }}}
`,
    "wiki/templates/NOTES.txt": `Sign in to {{ .Release.Name }} with {{ .Values.password }}
or {{ dig "data" "b" "nothing" (lookup "v1" "Secret" .Release.Namespace "wiki") }}
or {{ dig "data" "key" "" (lookup "v1" "Secret" .Release.Namespace "existing") | b64dec }}\u001b[2J`,
  });
  const existing = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "existing" },
    stringData: { key: "made-by-hand" },
  };
  await place.pass(
    `slipway apply - --set existing -n notes --create-namespace --kubeconfig ${kubeconfig}`,
    JSON.stringify(existing),
  );
  const line = `slipway apply wiki -n notes --yes --kubeconfig ${kubeconfig}`;
  const first = await place.pass(line);
  expect(first).toContain("NOTES:\nSign in to wiki with ***\nor ***\nor ***");
  expect(first).not.toContain("\u001b");
  expect(await place.pass(line)).not.toContain("NOTES");
}
