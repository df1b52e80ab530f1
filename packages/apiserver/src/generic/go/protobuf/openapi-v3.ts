import { WireType } from "@bufbuild/protobuf/wire";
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
const reference = message(() => ({ fields: { $ref: [1, text] } }));

const schemaOrReference: FieldWriter = (writer, number, value) => {
  const isReference = isJsonObject(value) && value.$ref !== undefined;
  (isReference ? within(2, reference) : within(1, schema))(writer, number, value);
};

/** The message can only hold scalar defaults, so an object or a list becomes an empty one. */
const scalarDefault: FieldWriter = (writer, number, value) => {
  writer.tag(number, WireType.LengthDelimited).fork();
  if (typeof value === "boolean") writer.tag(2, WireType.Varint).bool(value);
  else if (typeof value === "string") writer.tag(3, WireType.LengthDelimited).string(value);
  else if (typeof value !== "object") writer.tag(1, WireType.Bit64).double(Number(value));
  writer.join();
};

const schemaForm: MessageForm = {
  fields: {
    nullable: [1, flag],
    externalDocs: [6, externalDocs],
    example: [7, any],
    title: [9, text],
    multipleOf: [10, double],
    maximum: [11, double],
    exclusiveMaximum: [12, flag],
    minimum: [13, double],
    exclusiveMinimum: [14, flag],
    maxLength: [15, integer],
    minLength: [16, integer],
    pattern: [17, text],
    maxItems: [18, integer],
    minItems: [19, integer],
    uniqueItems: [20, flag],
    maxProperties: [21, integer],
    minProperties: [22, integer],
    required: [23, repeated(text)],
    enum: [24, repeated(any)],
    type: [25, text],
    allOf: [26, repeated(schemaOrReference)],
    oneOf: [27, repeated(schemaOrReference)],
    anyOf: [28, repeated(schemaOrReference)],
    not: [29, schema],
    items: [30, within(1, repeated(schemaOrReference))],
    properties: [31, within(1, named(schemaOrReference))],
    additionalProperties: [32, schemaOrBoolean(schemaOrReference)],
    default: [33, scalarDefault],
    description: [34, text],
    format: [35, text],
  },
  extensions: 36,
};

const content = within(1, named(message(() => ({ fields: { schema: [1, schemaOrReference] } }))));
const requestBody = message(() => ({ fields: { content: [2, content], required: [3, flag] } }));
const response = message(() => ({ fields: { description: [1, text], content: [3, content] } }));

const parameter = message(() => ({
  fields: {
    name: [1, text],
    in: [2, text],
    description: [3, text],
    required: [4, flag],
    schema: [10, schemaOrReference],
  },
}));

const operation = message(() => ({
  fields: {
    tags: [1, repeated(text)],
    description: [3, text],
    operationId: [5, text],
    parameters: [6, repeated(within(1, parameter))],
    requestBody: [7, within(1, requestBody)],
    responses: [8, within(2, named(within(1, response)))],
  },
  extensions: 13,
}));

const pathItem = message(() => ({
  fields: {
    get: [4, operation],
    put: [5, operation],
    post: [6, operation],
    delete: [7, operation],
    options: [8, operation],
    head: [9, operation],
    patch: [10, operation],
    parameters: [13, repeated(within(1, parameter))],
  },
}));

const document: MessageForm = {
  fields: {
    openapi: [1, text],
    info: [2, message(() => ({ fields: { title: [1, text], version: [6, text] } }))],
    paths: [4, within(1, named(pathItem))],
    components: [5, message(() => ({ fields: { schemas: [1, within(1, named(schemaOrReference))] } }))],
  },
};

/** Encodes a document as gnostic's `openapi.v3.Document`. Covers only the members that this server publishes. */
export function encodeOpenApiV3(openApi: JsonObject): Uint8Array {
  return encodeDocument(document, openApi);
}
