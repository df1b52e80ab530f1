/** Encodes the types of `meta.k8s.io`, which every kind shares, byte for byte as Go does. */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { byCodeUnit, formatJson, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import { magic } from "./envelope.ts";
import type { WireField } from "./wire.ts";

type Fields = readonly (readonly [name: string, field: WireField])[];

const messages = new Map<string, Fields>([
  ["meta.v1.PartialObjectMetadata", [["metadata", { numbers: [1], form: "always", type: "meta.v1.ObjectMeta" }]]],
  ["meta.v1.PartialObjectMetadataList", [["metadata", { numbers: [1], form: "always", type: "meta.v1.ListMeta" }]]],
  [
    "meta.v1beta1.PartialObjectMetadataList",
    [["metadata", { numbers: [2], form: "always", type: "meta.v1.ListMeta" }]],
  ],
]);

const numberOf = ({ numbers: [number = 0] }: WireField): number => number;

function fieldsOf(message: string): Fields {
  let fields = messages.get(message);
  if (fields === undefined) {
    const type = findType(message);
    if (type === undefined) throw new TypeError(`there is no message ${message}`);
    fields = [...type.fields].sort(([, a], [, b]) => numberOf(a) - numberOf(b));
    messages.set(message, fields);
  }
  return fields;
}

const delimited = (writer: BinaryWriter, number: number): BinaryWriter => writer.tag(number, WireType.LengthDelimited);

function writeFields(writer: BinaryWriter, message: string, object: JsonValue | undefined): BinaryWriter {
  for (const [name, field] of fieldsOf(message)) {
    const value = isJsonObject(object) ? (object[name] ?? undefined) : undefined;
    // Go wraps this list in a `Verbs` message.
    if (name === "verbs")
      writeField(delimited(writer, numberOf(field)).fork(), { ...field, numbers: [1] }, value).join();
    else writeField(writer, field, value);
  }
  return writer;
}

/** Go writes every field that is not a nil pointer, even when it holds the zero value. */
function writeField(writer: BinaryWriter, field: WireField, value: JsonValue | undefined): BinaryWriter {
  const { form, type } = field;
  if (form === "list") {
    for (const item of isJsonArray(value) ? value : []) writeValue(writer, numberOf(field), type, item);
  } else if (form === "map") {
    for (const [key, member] of Object.entries(value ?? {}).sort(([a], [b]) => byCodeUnit(a, b))) {
      delimited(delimited(writer, numberOf(field)).fork(), 1).string(key);
      writeValue(writer, 2, type, member).join();
    }
  } else if (form !== "pointer" || value !== undefined) writeValue(writer, numberOf(field), type, value);
  return writer;
}

function writeValue(writer: BinaryWriter, number: number, type: string, value: JsonValue | undefined): BinaryWriter {
  switch (type) {
    case "string":
      return delimited(writer, number).string(typeof value === "string" ? value : "");
    case "bool":
      return writer.tag(number, WireType.Varint).bool(value === true);
    case "int32":
    case "int64":
      return writer
        .tag(number, WireType.Varint)
        .int64(typeof value === "number" || typeof value === "bigint" ? value : 0);
    case "Time": {
      const seconds = Math.floor(Date.parse(String(value)) / 1000);
      delimited(writer, number).fork();
      if (!Number.isNaN(seconds)) writer.tag(1, WireType.Varint).int64(seconds).tag(2, WireType.Varint).int32(0);
      return writer.join();
    }
    case "FieldsV1":
      return writeValue(delimited(writer, number).fork(), 1, "string", formatJson(value ?? {})).join();
    default:
      return writeFields(delimited(writer, number).fork(), type, value).join();
  }
}

/** Wraps the pieces of a message in the magic bytes and a runtime.Unknown, without copying them. */
function inEnvelope({ apiVersion, kind }: JsonObject, pieces: readonly Uint8Array[]): Uint8Array[] {
  const head = delimited(new BinaryWriter().raw(Uint8Array.from(magic)), 1).fork();
  writeValue(head, 1, "string", apiVersion);
  writeValue(head, 2, "string", kind).join();
  delimited(head, 2).uint32(pieces.reduce((sum, { length }) => sum + length, 0));
  const tail = delimited(delimited(new BinaryWriter(), 3).string(""), 4).string("");
  return [head.finish(), ...pieces, tail.finish()];
}

/** Encodes a Status, a PartialObjectMetadata or an APIResourceList as a response body. */
export function encodeMeta(object: JsonObject): Uint8Array {
  const message = writeFields(new BinaryWriter(), `meta.v1.${object.kind}`, object).finish();
  return inEnvelope(object, [message])
    .reduce((writer, piece) => writer.raw(piece), new BinaryWriter())
    .finish();
}

/** Encodes an object's metadata as one item of a PartialObjectMetadataList. The two versions swap their field numbers. */
export function encodeMetadataItem(object: JsonObject, version: "v1" | "v1beta1"): Uint8Array {
  return writeValue(new BinaryWriter(), version === "v1" ? 2 : 1, "meta.v1.PartialObjectMetadata", object).finish();
}

/** The pieces of a response body for a PartialObjectMetadataList whose items are encoded already. */
export function encodeMetadataList(
  list: JsonObject,
  version: "v1" | "v1beta1",
  items: readonly Uint8Array[],
): Uint8Array[] {
  return inEnvelope(list, [writeFields(new BinaryWriter(), `meta.${version}.${list.kind}`, list).finish(), ...items]);
}

/** One frame of a watch: a big-endian length, then a WatchEvent that carries the object in its envelope. */
export function encodeWatchFrame(type: string, object: JsonObject): Uint8Array {
  const writer = delimited(new BinaryWriter().fixed32(0), 1).string(type);
  const frame = delimited(delimited(writer, 2).fork(), 1).bytes(encodeMeta(object)).join().finish();
  new DataView(frame.buffer, frame.byteOffset).setUint32(0, frame.length - 4);
  return frame;
}
