/** Building blocks for the messages in which gnostic, the OpenAPI library of client-go, stores documents. */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { formatJson, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";

/** Writes a value as field `number` of the current message. It is not called for `undefined` values. */
export type FieldWriter = (writer: BinaryWriter, number: number, value: JsonValue) => void;

/** The fields of a message, by JSON name. */
export interface MessageForm {
  readonly fields: Readonly<Record<string, readonly [number: number, write: FieldWriter]>>;
  /** The number of the field that holds `x-` extensions. */
  readonly extensions?: number;
}

export const text: FieldWriter = (writer, number, value) => {
  if (typeof value === "string" && value !== "") writer.tag(number, WireType.LengthDelimited).string(value);
};
export const flag: FieldWriter = (writer, number, value) => {
  if (value === true) writer.tag(number, WireType.Varint).bool(true);
};
export const double: FieldWriter = (writer, number, value) => {
  const amount = typeof value === "bigint" ? Number(value) : value;
  if (typeof amount === "number" && amount !== 0) writer.tag(number, WireType.Bit64).double(amount);
};
export const integer: FieldWriter = (writer, number, value) => {
  const whole = typeof value === "bigint" || Number.isSafeInteger(value);
  if (whole && value !== 0) writer.tag(number, WireType.Varint).int64(value as number | bigint);
};

/** Writes gnostic's `Any`, which holds YAML text. JSON is valid YAML. */
export const any: FieldWriter = (writer, number, value) => {
  writer.tag(number, WireType.LengthDelimited).fork();
  text(writer, 2, `${formatJson(value)}\n`);
  writer.join();
};

export function repeated(write: FieldWriter): FieldWriter {
  return (writer, number, value) => {
    for (const item of isJsonArray(value) ? value : [value]) write(writer, number, item);
  };
}

export function message(form: () => MessageForm): FieldWriter {
  return (writer, number, value) => {
    if (!isJsonObject(value)) return;
    writer.tag(number, WireType.LengthDelimited).fork();
    writeMessage(writer, form(), value);
    writer.join();
  };
}

/** Wraps a value in a message with a single field, which is how gnostic represents a oneof. */
export function within(field: number, inner: FieldWriter): FieldWriter {
  return (writer, number, value) => {
    writer.tag(number, WireType.LengthDelimited).fork();
    inner(writer, field, value);
    writer.join();
  };
}

/** Writes an object as repeated name-value pairs. */
export function named(write: FieldWriter): FieldWriter {
  return (writer, number, value) => {
    for (const [name, member] of Object.entries(isJsonObject(value) ? value : {})) {
      if (member === undefined) continue;
      writer.tag(number, WireType.LengthDelimited).fork();
      text(writer, 1, name);
      write(writer, 2, member);
      writer.join();
    }
  };
}

function writeMessage(writer: BinaryWriter, { fields, extensions }: MessageForm, value: JsonObject): void {
  for (const [name, [number, write]] of Object.entries(fields)) {
    const member = Object.hasOwn(value, name) ? value[name] : undefined;
    if (member !== undefined) write(writer, number, member);
  }
  if (extensions === undefined) return;
  for (const [name, member] of Object.entries(value)) {
    if (name.startsWith("x-") && member !== undefined) named(any)(writer, extensions, { [name]: member });
  }
}

/** A schema in field 1 or a boolean in field 2. Members of a oneof are written even when they are false. */
export function schemaOrBoolean(schema: FieldWriter): FieldWriter {
  return (writer, number, value) => {
    if (typeof value !== "boolean") return within(1, schema)(writer, number, value);
    writer.tag(number, WireType.LengthDelimited).fork().tag(2, WireType.Varint).bool(value).join();
  };
}

export const externalDocs: FieldWriter = message(() => ({
  fields: { description: [1, text], url: [2, text] },
  extensions: 3,
}));

export function encodeDocument(form: MessageForm, document: JsonObject): Uint8Array {
  const writer = new BinaryWriter();
  writeMessage(writer, form, document);
  return writer.finish();
}
