import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { capabilitiesOf } from "../../render/capabilities.ts";
import { unpackChart, writeTar } from "./chart-files.ts";
import { ChartRenderer } from "./chart-renderer.ts";
import { HelmQueue } from "./helm-queue.ts";
import { templatesCalling, withoutOuterReferences } from "./offline-chart.ts";

const filesOf = (files: Record<string, string | Buffer>) =>
  new Map(Object.entries(files).map(([path, content]) => [path, Buffer.from(content)]));
const pack = (files: Record<string, string | Buffer>) => gzipSync(writeTar(filesOf(files)));

test("an archive keeps long names and bytes, and its packed subcharts become folders", () => {
  const own = { [`a/files/${"ü".repeat(90)}`]: Buffer.of(0, 255), "a/empty": "" };
  const archive = pack({ ...own, "a/charts/b-1.tgz": pack({ "b/Chart.yaml": "name: b" }) });
  expect(unpackChart(archive)).toEqual(filesOf({ ...own, "a/charts/b-1/Chart.yaml": "name: b" }));
  expect(() => unpackChart(archive.subarray(0, 60))).toThrow("cannot be unpacked");
});

test.for([
  ['{{ now | date "2006" }}', true],
  ['{{ print "}}" (now).Year }}', true],
  ["it's {{- /* don't */ -}} {{now}}", true],
  ['now {{ .Values.now }} {{ $now }} {{ "now" }} {{/* now */}} {{ `{{ now }}` }} {{ known', false],
] as const)("%s calls now: %s", ([text, calls]) => {
  expect(templatesCalling(filesOf({ "a/charts/b/templates/c": text }), "now")).toHaveLength(calls ? 1 : 0);
});

test("a schema loses the references that helm would fetch, and nothing else", () => {
  const kept = '"$schema": "http://json-schema.org/schema#", "a": {"$ref": "#/b"}, "title": "ü \\"$ref\\": \\"x\\""';
  const path = "a/charts/b/values.schema.json";
  const edited = withoutOuterReferences(filesOf({ [path]: `{${kept}, "\\u0024ref" : "https://a.example/b"}` }));
  expect(String(edited.get(path))).toBe(`{${kept}, "x-removed-ref": true}`);
});

test("an edit does not wait for routine runs, nor for all edits of another namespace", async () => {
  const queue = new HelmQueue();
  const started = new Map<string, (value: unknown) => void>();
  const add = (name: string) =>
    queue.run(name.slice(0, -1), name.startsWith("old"), () => new Promise((end) => started.set(name, end)));
  for (const name of ["old1", "old2", "old3", "busy1", "busy2", "calm1"]) void add(name);
  await expect.poll(() => [...started.keys()]).toEqual(["old1", "old2", "busy1"]);
  started.get("old1")?.(undefined);
  await expect.poll(() => [...started.keys()].slice(3)).toEqual(["calm1"]);
});

test.for([
  ["shop", "helm is not on the PATH"],
  ["--debug", 'releaseName "--debug" must be'],
] as const)("without helm, the release %s says: %s", async ([releaseName, message]) => {
  const archive = `data:application/gzip;helm-chart=a-1;base64,${pack({}).toString("base64")}`;
  const request = { archive, label: "a-1", releaseName, namespace: "a", values: "{}", capabilities: capabilitiesOf() };
  expect(await new ChartRenderer({ path: "", signal: new AbortController().signal }).render(request)).toContain(
    message,
  );
});
