import { resolve } from "node:path";
import { isJsonObject, type JsonObject, type JsonValue, objectAt, SlipwayError } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { readTextFile } from "@slipway/objects/node";
import { readYamlDocuments } from "@slipway/objects/yaml";
import { findProblems, type Schema } from "./schema.ts";
import { withoutUnknown } from "./unknown-values.ts";

/**
 * Reads and merges values files. The last one wins.
 *
 * @param warn is told of unknown values, which are then left out. Without it, they are refused.
 */
export async function readValuesFiles(
  files: readonly string[],
  cwd: string,
  schema: Schema,
  warn?: (text: string) => void,
): Promise<JsonObject> {
  const layers: JsonObject[] = [];
  for (const source of files) {
    for (const { value } of readYamlDocuments(await readGivenFile(source, cwd), { source })) {
      const known =
        warn && isJsonObject(value) ? withoutUnknown(value, schema, (text) => warn(`${source}: ${text}`)) : value;
      layers.push(checkValues(known ?? {}, schema, `${source}: `));
    }
  }
  return mergeValues(...layers);
}

function readGivenFile(source: string, cwd: string): Promise<string> {
  return readTextFile(resolve(cwd, source), { source }).catch((cause: NodeJS.ErrnoException) => {
    if (SlipwayError.isSlipwayError(cause)) throw cause;
    throw new SlipwayError(`${source}: cannot be read (${cause.code}). Check the path.`, { code: "USAGE", cause });
  });
}

export function checkValues(values: JsonValue, schema: Schema, prefix = ""): JsonObject {
  const problems = findProblems(values, schema).map((problem) => prefix + problem);
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "USAGE" });
  return objectAt(values);
}
