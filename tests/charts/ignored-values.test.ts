/** What the plan of a chart's upgrade says about dropped values, and what publishing foresees in a chart. */
import { readInput } from "@slipway/inputs";
import { buildKind } from "@slipway/kinds/build";
import { type KindDefinition, previewKind } from "@slipway/kinds/controller";
import { describe, expect, test, vi } from "vitest";
import { formatIgnoredValues } from "../../packages/cli/src/kinds/format-ignored-values.ts";
import { embedded, usePlatform } from "../kinds/support/sites.ts";
import { helm, useShopChart } from "./shop-chart.ts";

describe.skipIf(helm === undefined)("a chart in a kind (needs helm)", { timeout: 120_000 }, () => {
  const { folder, slipway, runs } = useShopChart();
  const platform = usePlatform(embedded);
  let count = 0;

  /** Returns the module of a kind that passes these values to a chart with these files. */
  async function kindAround(files: Record<string, string>, values: string): Promise<string> {
    const home = `notes-${count++}`;
    const all = { "Chart.yaml": `apiVersion: v2\nname: notes\nversion: ${count}.0.0\n`, ...files };
    for (const [name, text] of Object.entries(all)) folder.write(`${home}/chart/${name}`, text);
    expect(await slipway("import", `${home}/chart`, "-o", home)).toMatchObject({ code: 0 });
    return folder.kind(
      `${home}/kind.ts`,
      `apiVersion: "test.example/v1", creates: ["configmaps", "jobs.batch"],
      spec: { type: "object", properties: { size: { type: "integer", default: 1 }, tag: { type: "integer", default: 1 } } },
      render(chart, { spec }) { new Notes(chart, "notes", { values: ${values} }); }`,
      'import { Notes } from "./notes.ts";',
    );
  }

  const reading = (values: string, ...expressions: string[]) => ({
    "values.yaml": values,
    "templates/all.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: {{ .Release.Name }} }\ndata: { all: "${expressions.map((each) => `{{ ${each} }}`).join(" ")}" }\n`,
    "charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
    "charts/db/values.yaml": "host: db",
  });

  test("the plan names dropped values after one more run of helm, unless the chart still reads them", async () => {
    const passed =
      '{ size: spec.size, auth: { user: "a", method: "b" }, db: { port: 1 }, limits: { cpu: 1 }, hidden: 1, old: 1 }';
    const first = {
      ...reading("{ size: 1, auth: { user: '', method: '' }, limits: { cpu: 2 }, old: 0 }", ".Values.size"),
      "charts/db/values.yaml": "port: 5432",
    };
    const kind = await platform().publish((await kindAround(first, passed)).replace(/\.ts$/, ""));
    await Promise.all([1, 2, 3].map((size) => kind.ready({ size }, `n${size}`)));
    const plan = async (files: Record<string, string>) => {
      const text = JSON.stringify((await buildKind(await kindAround(files, passed))).definition);
      const definition: KindDefinition = JSON.parse(text.replaceAll("test.example", kind.kind.group));
      const before = runs().length;
      const preview = await previewKind(definition, platform().admin, platform().renderer);
      return [formatIgnoredValues("Thing", preview).join("\n"), runs().length - before];
    };
    const [nothing, usual] = await plan(first);
    expect(nothing).toBe("");
    const fewer = "{ size: 1, auth: { user: '' }, limits: {} }";
    expect(await plan(reading(fewer, ".Values.size", ".Values.old", ".Values.hidden", ".Values.limits"))).toEqual([
      expect.stringMatching(
        /^Warning: Thing passes auth\.method, db\.port, but the chart notes-\d\.0\.0 no longer declares them/,
      ),
      Number(usual) + 1,
    ]);
    expect(await plan(reading(fewer, ".Values.size", ".Values.auth"))).toEqual(["", Number(usual) + 1]);
  });

  const job = (name: string, image: string) => `apiVersion: batch/v1\nkind: Job\nmetadata: { name: "${name}" }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "${image}" }] } } }\n`;

  test.for([
    [job("migrate", "a:{{ .Values.tag }}"), [/an edit of spec\.tag would stall the instance, because Job\/migrate/]],
    [job("migrate-{{ .Release.Revision }}", "a:{{ .Values.tag }}"), []],
    [job("migrate", "a:{{ randAlpha 9 }}"), [/every spec .*differs between two runs/]],
    [`{{ if .Values.size }}{{ fail "set a password" }}{{ end }}`, [/every spec .*set a password/]],
  ] as const)("publishing foresees what becomes of %j", async ([template, warnings]) => {
    const [module, warn] = [await kindAround({ "templates/all.yaml": template }, "spec"), vi.fn()];
    await readInput([module], { cwd: folder.path, env: {}, interrupted: new AbortController().signal, warn });
    expect(warn.mock.calls.flat()).toEqual(warnings.map((each) => expect.stringMatching(each)));
  });
});
