import { getMember, type JsonObject } from "@slipway/objects";
import { compile } from "./compile.ts";
import { jsonValue } from "./json-value.ts";
import { kubernetesEnvironment } from "./kubernetes.ts";
import { types } from "./type.ts";
import { EvaluationError } from "./value.ts";

const fields = ["apiVersion", "kind", "metadata", "spec", "status", "data"];

/**
 * Compiles a CEL expression whose variables are the top-level fields of an object, such as `status.phase == "Ready"`.
 *
 * @returns a function that gives the result, or the reason why the expression cannot be evaluated for that object
 * @throws {Error} if the expression is invalid.
 */
export function compilePredicate(source: string): (object: JsonObject) => boolean | string {
  const variables = new Map(fields.map((name) => [name, types.dyn]));
  const program = compile(source, { ...kubernetesEnvironment, variables });
  return (object) => {
    const { result } = program.evaluate(
      new Map(fields.map((name) => [name, jsonValue(getMember(object, name) ?? {})])),
    );
    if (result instanceof EvaluationError) return result.message;
    return typeof result === "boolean" ? result : "the result is not a boolean";
  };
}
