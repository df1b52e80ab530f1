import {
  formatApiVersion,
  type GroupVersionKind,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
} from "@slipway/objects";
import { noUsableAnswer } from "./errors.ts";

/**
 * Reads an object from a response. Items in built-in lists omit kind and apiVersion, which are taken from `asked`.
 *
 * @throws {SlipwayError} `READ_FAILED` if the value is not an object; `where` identifies the response.
 */
export function readObject(value: JsonValue | undefined, asked: GroupVersionKind, where: string): KubernetesObject {
  if (isJsonObject(value) && isJsonObject(value.metadata)) {
    const { apiVersion = formatApiVersion(asked.group, asked.version), kind = asked.kind, metadata } = value;
    if (typeof apiVersion === "string" && typeof kind === "string") return { apiVersion, kind, ...value, metadata };
  }
  throw noUsableAnswer(
    `${where}: an object of kind ${asked.kind} was expected, and something else came. ` +
      "Check that the server is a Kubernetes API server.",
  );
}
