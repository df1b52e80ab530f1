/**
 * Tries many settings one by one in a single run of helm, most of whose time goes into loading a chart. An added template
 * changes a value in place, includes the templates in question, and puts the value back.
 */
import { parseHelmOutput } from "@slipway/core/internal";
import type { ChartFiles, ChartOutput } from "@slipway/kinds/helm";
import { isJsonObject, type JsonObject, type KubernetesObject, memberAt, objectAt, textAt } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import type { Trial } from "../chart-trial.ts";
import type { ChartValues } from "../chart-values.ts";
import { subchartsOf } from "../subcharts.ts";
import type { Baseline, Change } from "./outline.ts";
import { type Setting, withValue } from "./value-paths.ts";

/** A chart with its plain trial render. */
interface Subject {
  readonly chart: ChartValues;
  readonly given: JsonObject;
  readonly output: ChartOutput;
  readonly baseline: Baseline;
  readonly trial: Trial;
  valuesWith(settings: readonly Setting[]): JsonObject;
  filesFor(values: JsonObject): ChartFiles;
}

const driver = `{{- $batch := .Values.slipwayBatch }}{{ $_ := unset .Values "slipwayBatch" }}
apiVersion: slipway/v1
kind: SlipwayBatch
metadata: { name: batch }
outputs:
{{- range $turn, $edit := $batch.edits }}
  {{- $map := $.Values }}{{ range $edit.parents }}{{ $map = index $map . }}{{ end }}
  {{- $old := pick $map $edit.key }}{{ if $edit.key }}{{ $_ := set $map $edit.key $edit.content }}{{ end }}
  {{- range $batch.templates }}{{ if has .Name $edit.templates }}
    {{- $scope := $ }}{{ range .subcharts }}{{ $scope = index $scope.Subcharts . }}{{ end }}
    {{- $_ := set $scope "Template" (pick . "Name" "BasePath") }}
  {{ print $turn " " .Name | toJson }}: "{{ include .Name $scope | replace "<no value>" "" | b64enc }}"
  {{- end }}{{ end }}
  {{- $_ := unset $map $edit.key }}{{ range $key, $value := $old }}{{ $_ := set $map $key $value }}{{ end }}
{{- end }}
`;

const withDriver = new WeakMap<ChartFiles, ChartFiles>();

/** Helm hands out global values and chooses the subcharts before any template runs. */
export function fitsBatch(subject: Subject, setting: Setting): boolean {
  const [before, after] = [subject.given, subject.valuesWith([setting])].map((values) =>
    JSON.stringify(subchartsOf(subject.chart, values)),
  );
  return before === after && setting.leaf.steps.every((step) => typeof step === "string" && step !== "global");
}

/**
 * Returns the changes of each setting, or nothing if the chart cannot be tried in this way.
 *
 * @param names the templates whose output may change
 */
export async function tryInBatch(
  subject: Subject,
  settings: readonly Setting[],
  names: readonly string[],
): Promise<Change[][] | undefined> {
  const plain = subject.filesFor(subject.given);
  const files =
    withDriver.get(plain) ??
    new Map(plain).set(`${subject.chart.folder}templates/slipway-batch.yaml`, Buffer.from(driver));
  withDriver.set(plain, files);
  const templates = names.map((name) => {
    const [folder = ""] = name.split("/templates/");
    return { Name: name, BasePath: `${folder}/templates`, subcharts: folder.split("/charts/").slice(1) };
  });
  const values = mergeValues(subject.chart.defaults, subject.given);
  const edits = [
    ...settings.map((setting) => ({
      ...editFor(setting, values),
      templates: templates.flatMap(({ Name, subcharts }) =>
        subcharts.every((key, at) => key === setting.leaf.steps[at]) ? Name : [],
      ),
    })),
    // The last turn changes nothing, and so shows whether a template has left traces in the values.
    { parents: [], key: "", templates: names },
  ];
  const result = await subject.trial(files, {
    values: { ...subject.given, slipwayBatch: { edits, templates } },
    isOnce: true,
  });
  if (typeof result === "string") return undefined;
  const outputs = objectAt(
    result.objects.find(({ kind }) => kind === "SlipwayBatch"),
    "outputs",
  );
  const changes: Change[][] = [];
  for (const [turn, edit] of edits.entries()) {
    const last = edits.length - 1;
    const changed = edit.templates.filter(
      (name) => turn === last || outputs[`${turn} ${name}`] !== outputs[`${last} ${name}`],
    );
    const objects = parse(
      changed.map((name) => Buffer.from(textAt(outputs, `${turn} ${name}`), "base64")).join("\n---\n"),
    );
    if (objects === undefined) return undefined;
    const others = subject.output.objects.filter((_, at) => !changed.includes(subject.output.templates?.[at] ?? ""));
    changes.push(changed.length === 0 ? [] : subject.baseline.changesIn([...others, ...objects]));
  }
  return changes.pop()?.every(({ isRandom }) => isRandom) ? changes : undefined;
}

/** The edit is made in the innermost map that exists. */
function editFor({ leaf, content }: Setting, values: JsonObject): JsonObject {
  const keys = leaf.steps.map(String);
  const depth = keys.findLastIndex((_, at) => isJsonObject(memberAt(values, ...keys.slice(0, at))));
  const [old, now] = [
    memberAt(values, ...keys.slice(0, depth + 1)),
    withValue(undefined, keys.slice(depth + 1), content),
  ];
  return {
    parents: keys.slice(0, depth),
    key: keys[depth],
    content: isJsonObject(now) ? mergeValues(objectAt(old), now) : now,
  };
}

function parse(text: string): KubernetesObject[] | undefined {
  try {
    // The reader has checked each object's identity.
    return parseHelmOutput(text, String, () => {}).map(
      ({ object }) => ({ metadata: {}, ...object }) as KubernetesObject,
    );
  } catch {
    return undefined;
  }
}
