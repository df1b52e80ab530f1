import { parseApiVersion, textAt } from "@slipway/objects";
import type { CustomObject } from "@slipway/objects/check";
import { parseStructuralSchema } from "@slipway/objects/schema";

/** A schema that cannot be read accepts every object, and nothing else checks the definitions in `--schemas`. */
export function describeUnreadableSchemas(objects: readonly CustomObject[]): string[] {
  const schemas = new Map(
    objects.map(({ object, defined }) => {
      const apiVersion = textAt(object, "apiVersion");
      const schema = defined?.versions.get(parseApiVersion(apiVersion).version);
      return [`${textAt(object, "kind")} (${apiVersion})`, schema] as const;
    }),
  );
  return [...schemas].flatMap(([kind, schema]) => {
    const [problem] = parseStructuralSchema(schema ?? {}, { rules: "lenient" }).problems;
    if (problem === undefined) return [];
    return [`no ${kind} was validated, because its schema cannot be read: ${problem}. Correct its definition.`];
  });
}
