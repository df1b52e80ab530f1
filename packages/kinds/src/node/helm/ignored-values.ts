/** Finds the values that a kind still passes although the chart's new version has dropped them. Helm ignores those without a word. */
import { gunzipSync } from "node:zlib";
import { parseChartUrl } from "@slipway/core/internal";
import {
  isJsonObject,
  type JsonObject,
  type JsonValue,
  objectAt,
  objectsAt,
  textAt,
  withValueAt,
} from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { readYamlDocuments } from "@slipway/objects/yaml";
import type { KindCode } from "../../definition/kind-definition.ts";
import type { ChartRequest, IgnoredChartValues } from "../../render/chart-read.ts";
import { type ChartFiles, pathInChart, unpackChart } from "./chart-files.ts";
import type { ChartRenderer } from "./chart-renderer.ts";

type Path = readonly string[];

interface Chart {
  readonly name: string;
  /** Has a member for each value that `values.yaml` or the schema has, also those of the subcharts. */
  readonly declared: JsonObject;
  /** The text of its own templates. */
  readonly templates: string;
}

/**
 * Runs helm once for each chart that has lost values, with the request that passes most of them.
 *
 * @param requests what a preview has asked of `charts`, which remembers the answers
 * @param earlier the code that instances run today
 */
export async function findIgnoredValues(
  requests: readonly ChartRequest[],
  earlier: KindCode,
  charts: ChartRenderer,
): Promise<readonly IgnoredChartValues[]> {
  const code = gunzipSync(Buffer.from(earlier.bundle, "base64")).toString();
  const archives = [...new Set(code.match(/data:application\/gzip;helm-chart=[\w.+-]+;base64,[\w+/=]+/g))];
  const added = new Set(requests.map(({ archive }) => archive).filter((archive) => !archives.includes(archive)));
  const replaced = added.size === 0 ? [] : archives.flatMap(readChart);
  const found: IgnoredChartValues[] = [];
  for (const archive of replaced.length === 0 ? [] : added) {
    const [next] = readChart(archive);
    const former = replaced.find(({ name }) => name === next?.name);
    if (next === undefined || former === undefined) continue;
    const [most] = requests
      .filter((request) => request.archive === archive)
      .map((request) => ({
        request,
        paths: findDropped(JSON.parse(request.values), former.declared, next.declared).filter(
          (path) => !mentions(next, path),
        ),
      }))
      .sort((a, b) => b.paths.length - a.paths.length);
    if (most?.paths.length && (await isSameWithout(most.paths, most.request, charts)))
      found.push({ chart: most.request.label, paths: most.paths.map((path) => path.join(".")) });
  }
  return found;
}

/** Only names that the earlier chart declares are returned, so none is a tenant's text. */
function findDropped(values: JsonObject, before: JsonObject, after: JsonObject | undefined): readonly Path[] {
  return Object.entries(values).flatMap(([name, value]): readonly Path[] => {
    if (!Object.hasOwn(before, name)) return [];
    const isKept = after !== undefined && Object.hasOwn(after, name);
    const members = isKept ? objectAt(after, name) : undefined;
    // An empty map, such as `resources: {}`, takes any members.
    if (members !== undefined && Object.keys(members).length === 0) return [];
    const inner = findDropped(objectAt(value), objectAt(before, name), members).map((path) => [name, ...path]);
    return isKept || inner.length > 0 ? inner : [[name]];
  });
}

/** One value that is still read would spoil the comparison for the others. */
function mentions({ templates }: Chart, path: Path): boolean {
  return templates
    .split(`.Values.${path.join(".")}`)
    .slice(1)
    .some((rest) => !/^\w/.test(rest));
}

async function isSameWithout(paths: readonly Path[], request: ChartRequest, charts: ChartRenderer): Promise<boolean> {
  const values = paths.reduce<JsonObject>((all, path) => withValueAt(all, path, undefined), JSON.parse(request.values));
  const whole = await charts.render(request);
  if (typeof whole === "string") return false;
  const without = await charts.render({ ...request, values: JSON.stringify(values), isOnce: true });
  return typeof without === "object" && agrees(without.objects, whole.objects, whole.repeated ?? whole.objects);
}

/** Whether `value` equals the first output wherever the second does. The rest is random. */
function agrees(value: JsonValue | undefined, first: JsonValue | undefined, second: JsonValue | undefined): boolean {
  if (typeof first !== "object" || first === null) return first !== second || value === first;
  if (typeof value !== "object" || value === null) return false;
  const at = (parent: JsonValue | undefined, key: string): JsonValue | undefined => Reflect.get(Object(parent), key);
  return Object.keys({ ...first, ...value }).every((key) => agrees(at(value, key), at(first, key), at(second, key)));
}

/** Empty if the chart cannot be read, which is for helm to report. */
function readChart(archive: string): readonly Chart[] {
  try {
    const files = unpackChart(Buffer.from(parseChartUrl(archive).base64, "base64"));
    const [root = ""] = [...files.keys()][0]?.split("/") ?? [];
    const own = [...files].filter(([path]) => path === `${root}/${pathInChart(path)}` && path.includes("/templates/"));
    return [{ ...readFolder(files, `${root}/`), templates: own.map(([, content]) => content).join("\n") }];
  } catch {
    return [];
  }
}

function readFolder(files: ChartFiles, folder: string): Pick<Chart, "name" | "declared"> {
  const read = (name: string): JsonObject => {
    const documents = readYamlDocuments(files.get(folder + name)?.toString() ?? "", {
      source: name,
      onDuplicateKey() {},
    });
    return documents.map(({ value }) => value).find(isJsonObject) ?? {};
  };
  const metadata = { ...read("requirements.yaml"), ...read("Chart.yaml") };
  const inherited = [...files.keys()]
    .filter((path) => path.startsWith(folder) && /^charts\/[^/]+\/Chart\.yaml$/.test(path.slice(folder.length)))
    .flatMap((path) => {
      const { name, declared } = readFolder(files, path.slice(0, -"Chart.yaml".length));
      const uses = objectsAt(metadata, "dependencies").filter((each) => each.name === name);
      const keys = uses.length === 0 ? [name] : uses.map((use) => textAt(use, "alias") || name);
      return keys.map((key) => ({ [key]: declared, global: objectAt(declared, "global") }));
    });
  const schema = JSON.parse(files.get(`${folder}values.schema.json`)?.toString() || "{}");
  return {
    name: textAt(metadata, "name"),
    declared: mergeValues(...[propertiesOf(schema), ...inherited, read("values.yaml")].map(namesOf)),
  };
}

function propertiesOf(schema: JsonValue | undefined): JsonObject {
  return Object.fromEntries(
    Object.entries(objectAt(schema, "properties")).map(([name, each]) => [name, propertiesOf(each)]),
  );
}

/** Turns each value that is no map into an empty one, so that merging loses no name. */
function namesOf(values: JsonValue | undefined): JsonObject {
  return Object.fromEntries(Object.entries(objectAt(values)).map(([name, each]) => [name, namesOf(each)]));
}
