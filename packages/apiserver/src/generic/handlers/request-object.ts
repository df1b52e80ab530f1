import { ApiStatusError, badRequest, type JsonValue } from "@slipway/objects";
import type { Form } from "../kinds/kind.ts";
import type { Verb } from "../request/request-info.ts";
import { decodeDeleteOptions, parseYamlText } from "../serializer/read-body.ts";

/** Decodes a request body of any media type for the audit log. Returns `undefined` if it is empty or malformed. */
export function requestObject(verb: Verb, bytes: Uint8Array, type: string, form: Form): JsonValue | undefined {
  if (bytes.length === 0) return undefined;
  try {
    if (verb === "patch") return parseYamlText(new TextDecoder().decode(bytes), badRequest).value;
    if (verb === "delete" || verb === "deletecollection") return decodeDeleteOptions(bytes, type);
    return form.dialect.readBody({ bytes, type, validation: "Ignore" }, form).object;
  } catch (error) {
    if (ApiStatusError.isApiStatusError(error)) return undefined;
    throw error;
  }
}
