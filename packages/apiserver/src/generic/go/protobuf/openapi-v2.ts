import { isJsonObject, type JsonObject } from "@slipway/objects";
import {
  any,
  double,
  encodeDocument,
  externalDocs,
  type FieldWriter,
  flag,
  integer,
  type MessageForm,
  message,
  named,
  repeated,
  schemaOrBoolean,
  text,
  within,
} from "./gnostic.ts";

const schema = message(() => schemaForm);

const schemaForm: MessageForm = {
  fields: {
    $ref: [1, text],
    format: [2, text],
    title: [3, text],
    description: [4, text],
    default: [5, any],
    multipleOf: [6, double],
    maximum: [7, double],
    exclusiveMaximum: [8, flag],
    minimum: [9, double],
    exclusiveMinimum: [10, flag],
    maxLength: [11, integer],
    minLength: [12, integer],
    pattern: [13, text],
    maxItems: [14, integer],
    minItems: [15, integer],
    uniqueItems: [16, flag],
    maxProperties: [17, integer],
    minProperties: [18, integer],
    required: [19, repeated(text)],
    enum: [20, repeated(any)],
    additionalProperties: [21, schemaOrBoolean(schema)],
    type: [22, within(1, repeated(text))],
    items: [23, within(1, repeated(schema))],
    allOf: [24, repeated(schema)],
    properties: [25, within(1, named(schema))],
    externalDocs: [29, externalDocs],
    example: [30, any],
  },
  extensions: 31,
};

const bodyParameter = message(() => ({
  fields: {
    description: [1, text],
    name: [2, text],
    in: [3, text],
    required: [4, flag],
    schema: [5, schema],
  },
  extensions: 6,
}));

const queryParameter = message(() => ({
  fields: {
    required: [1, flag],
    in: [2, text],
    description: [3, text],
    name: [4, text],
    type: [6, text],
    format: [7, text],
    uniqueItems: [20, flag],
  },
  extensions: 23,
}));

const pathParameter = message(() => ({
  fields: {
    required: [1, flag],
    in: [2, text],
    description: [3, text],
    name: [4, text],
    type: [5, text],
    format: [6, text],
    uniqueItems: [19, flag],
  },
  extensions: 22,
}));

const parameter: FieldWriter = (writer, number, value) => {
  const place = isJsonObject(value) ? value.in : undefined;
  const form =
    place === "body"
      ? within(1, bodyParameter)
      : within(2, place === "path" ? within(4, pathParameter) : within(3, queryParameter));
  within(1, form)(writer, number, value);
};

const response = message(() => ({
  fields: { description: [1, text], schema: [2, within(1, schema)] },
  extensions: 5,
}));

const operation = message(() => ({
  fields: {
    tags: [1, repeated(text)],
    summary: [2, text],
    description: [3, text],
    operationId: [5, text],
    produces: [6, repeated(text)],
    consumes: [7, repeated(text)],
    parameters: [8, repeated(parameter)],
    responses: [9, within(1, named(within(1, response)))],
    schemes: [10, repeated(text)],
  },
  extensions: 13,
}));

const pathItem = message(() => ({
  fields: {
    get: [2, operation],
    put: [3, operation],
    post: [4, operation],
    delete: [5, operation],
    options: [6, operation],
    head: [7, operation],
    patch: [8, operation],
    parameters: [9, repeated(parameter)],
  },
  extensions: 10,
}));

const apiKey = message(() => ({
  fields: { type: [1, text], name: [2, text], in: [3, text], description: [4, text] },
  extensions: 5,
}));

const document: MessageForm = {
  fields: {
    swagger: [1, text],
    info: [2, message(() => ({ fields: { title: [1, text], version: [2, text], description: [3, text] } }))],
    paths: [8, within(2, named(pathItem))],
    definitions: [9, within(1, named(schema))],
    security: [12, repeated(within(1, named(within(1, repeated(text)))))],
    securityDefinitions: [13, within(1, named(within(2, apiKey)))],
  },
  extensions: 16,
};

/**
 * Encodes a document as gnostic's `openapi.v2.Document`, which kubectl reads. Covers only the fields that this server
 * publishes.
 */
export function encodeOpenApiV2(swagger: JsonObject): Uint8Array {
  return encodeDocument(document, swagger);
}
