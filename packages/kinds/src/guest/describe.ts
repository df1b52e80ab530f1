import type { JsonObject } from "@slipway/objects";
import type { Kind } from "../author/define-kind.ts";
import type { Description } from "./protocol.ts";
import { resourceIn, resourceOf } from "./resources.ts";
import { findZodLosses } from "./zod-losses.ts";

interface Standard {
  readonly vendor?: string;
  readonly jsonSchema?: { input(options: { readonly target: string }): JsonObject };
}

/** Returns a kind's settings, and its schemas as JSON Schema. */
export function describe({ spec, status, config, name: instanceName, render: _, ...settings }: Kind): Description {
  const problems: string[] = [];
  const schemas: Record<string, JsonObject> = {};
  for (const [name, schema] of Object.entries({ spec, status, config, name: instanceName })) {
    if (schema === undefined && name !== "spec") continue;
    const losses = findZodLosses(schema, name);
    problems.push(...losses);
    try {
      if (losses.length === 0)
        schemas[name] = toJsonSchema(schema, name === "name" ? "z.string().max(40)" : "z.object({ … })");
    } catch (error) {
      problems.push(`${name}: ${(error as Error).message}`);
    }
  }
  const named = withResourceNames(settings);
  return { ...named, schemas, problems: [...problems, ...named.problems] };
}

function withResourceNames(given: Readonly<Record<string, unknown>>): Omit<Description, "schemas"> {
  const settings = { ...given };
  const problems: string[] = [];
  const createdClasses: string[] = [];
  for (const setting of ["creates", "reads", "holdsData"]) {
    const entries = given[setting];
    if (typeof entries === "function") {
      problems.push(`${setting}: must be a list. Write [${entries.name}].`);
      settings[setting] = [];
    }
    if (!Array.isArray(entries)) continue;
    settings[setting] = entries.flatMap((entry) => {
      try {
        const { resource, version } = resourceOf(resourceIn(entry));
        if (setting === "creates" && version !== undefined) createdClasses.push(resource);
        // An entry of `holdsData` may repeat one of `creates` with its scope.
        return [resourceIn(entry) === entry || setting === "holdsData" ? resource : { ...entry, resource }];
      } catch (error) {
        problems.push(`${setting}: ${(error as Error).message}`);
        return [];
      }
    });
  }
  return { settings: settings as JsonObject, createdClasses, problems };
}

function toJsonSchema(schema: unknown, example: string): JsonObject {
  if (Object(schema) !== schema) throw new Error(`expected a schema, such as ${example}.`);
  const standard = (schema as { readonly "~standard"?: Standard })["~standard"];
  if (standard?.jsonSchema !== undefined) return standard.jsonSchema.input({ target: "draft-2020-12" });
  if (standard === undefined || standard.vendor?.toLowerCase() === "typebox") return schema as JsonObject;
  throw new Error(
    `this ${standard.vendor} schema does not implement Standard JSON Schema. Use zod 4.2 or later (not zod/mini), or convert it to JSON Schema.`,
  );
}
