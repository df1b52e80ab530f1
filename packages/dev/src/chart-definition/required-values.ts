/** The values that a chart requires but gives no default. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, relative } from "node:path";
import { readRegularFile } from "@slipway/inputs";
import { flatten } from "@slipway/inputs/import";
import { byCodeUnit, getMember, isJsonObject, type JsonObject, objectAt, textsAt, valueAt } from "@slipway/objects";

export interface RequiredValue {
  /** Such as `auth.password`. */
  readonly path: string;
  /** The file that requires it, relative to the chart. */
  readonly file: string;
}

/** @param declared `values.schema.json`, or `{}` */
export async function findRequiredValues(
  folder: string,
  values: JsonObject,
  declared: JsonObject,
): Promise<readonly RequiredValue[]> {
  const all = [
    ...requiredBySchema(declared, values, declared).map((path) => ({ path, file: "values.schema.json" })),
    ...(await requiredByTemplates(folder)).filter(({ path }) => (valueAt(values, ...path.split(".")) ?? "") === ""),
  ];
  // The platform supplies the values that start with an underscore.
  return all.filter(
    ({ path }, index) => !path.startsWith("_") && all.findIndex((each) => each.path === path) === index,
  );
}

function requiredBySchema(given: JsonObject, values: JsonObject, root: JsonObject): string[] {
  const schema = flatten(given, root, 0);
  const here = textsAt(schema, "required").filter((name) => (getMember(values, name) ?? null) === null);
  const below = Object.entries(values).flatMap(([name, member]) =>
    isJsonObject(member)
      ? requiredBySchema(objectAt(schema, "properties", name), member, root).map((path) => `${name}.${path}`)
      : [],
  );
  return [...here, ...below];
}

/** `required "why" .Values.a.b` and `.Values.a.b | required "why"` */
const requiredCall =
  /\brequired\s+(?:"(?:\\.|[^"\\])*"|`[^`]*`)\s+\$?\.Values\.([\w.]+)|(?:\{\{-?|\(|=)\s*\$?\.Values\.([\w.]+)\s*\|\s*required\b/g;

async function requiredByTemplates(folder: string): Promise<RequiredValue[]> {
  if (!existsSync(join(folder, "templates"))) return [];
  const entries = await readdir(join(folder, "templates"), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const found: RequiredValue[] = [];
  for (const file of files.sort(byCodeUnit)) {
    const text = (await readRegularFile(file)).replace(/\{\{-?\s*\/\*.*?\*\/\s*-?\}\}/gs, "");
    for (const [, argument, piped = ""] of text.matchAll(requiredCall))
      found.push({ path: argument ?? piped, file: relative(folder, file) });
  }
  return found;
}
