import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import type { TypeField } from "@slipway/objects/kubernetes";

/** The bytes are not a valid message of the expected type. */
export class ProtobufError extends Error {
  override readonly name: string = "ProtobufError";
}

/** The information needed to decode a field. */
export type WireField = Pick<TypeField, "form" | "numbers" | "type"> & Partial<Pick<TypeField, "printsNull">>;

/** A field and its index in the message layout. */
interface PlacedField {
  readonly name: string;
  readonly field: WireField;
  readonly index: number;
  readonly wireType: WireType;
}

/** A field, or the fields of an embedded Go struct, which JSON inlines into the parent. */
type Slot = PlacedField | Slots;
type Slots = ReadonlyMap<number, Slot>;

/** The fields of a message, indexed for decoding. */
export interface MessageLayout {
  readonly fields: readonly PlacedField[];
  readonly slots: Slots;
}

const varints: ReadonlySet<string> = new Set(["bool", "int32", "int64"]);

function wireTypeOf({ form, type }: WireField): WireType {
  if (form === "map") return WireType.LengthDelimited;
  if (varints.has(type)) return WireType.Varint;
  return type === "float64" ? WireType.Bit64 : WireType.LengthDelimited;
}

export function layoutOf(fields: Iterable<readonly [name: string, field: WireField]>): MessageLayout {
  const placed = Array.from(fields, ([name, field], index) => {
    return { name, field, index, wireType: wireTypeOf(field) };
  });
  return { fields: placed, slots: slotsOf(placed, 0) };
}

function slotsOf(fields: readonly PlacedField[], depth: number): Slots {
  const slots = new Map<number, Slot>();
  for (const placed of fields) {
    const { numbers } = placed.field;
    const number = numbers[depth] ?? 0;
    if (numbers.length === depth + 1) slots.set(number, placed);
    else if (!slots.has(number)) {
      const embedded = fields.filter((other) => other.field.numbers[depth] === number);
      slots.set(number, slotsOf(embedded, depth + 1));
    }
  }
  return slots;
}

/** Integers and booleans are `bigint`, floats are `number`, and everything else is bytes. */
export type WireValue = bigint | number | Uint8Array;

/**
 * Returns the values of each field in wire order, by field index. Skips unknown fields and rejects groups, which
 * Kubernetes does not use.
 *
 * @throws {ProtobufError}
 */
export function readWire(bytes: Uint8Array, { slots }: MessageLayout): readonly (readonly WireValue[] | undefined)[] {
  const values: WireValue[][] = [];
  try {
    readInto(values, bytes, slots);
  } catch (cause) {
    throw malformed(cause);
  }
  return values;
}

function readInto(values: WireValue[][], bytes: Uint8Array, slots: Slots): void {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    const slot = slots.get(number);
    if (slot === undefined) {
      skip(reader, wireType);
    } else if ("field" in slot) {
      const earlier = values[slot.index] ?? [];
      values[slot.index] = earlier;
      readValue(earlier, reader, slot, wireType);
    } else if (wireType === WireType.LengthDelimited) {
      readInto(values, reader.bytes(), slot);
    } else {
      throw new ProtobufError(`proto: wrong wireType = ${wireType} for field ${number}`);
    }
  }
}

function readValue(values: WireValue[], reader: BinaryReader, slot: PlacedField, wireType: WireType): void {
  const { field, name } = slot;
  if (wireType === slot.wireType) {
    values.push(readSingle(reader, wireType));
  } else if (wireType === WireType.LengthDelimited && field.form === "list") {
    // Repeated numbers may use packed encoding.
    const packed = new BinaryReader(reader.bytes());
    while (packed.pos < packed.len) values.push(readSingle(packed, slot.wireType));
  } else {
    throw new ProtobufError(`proto: wrong wireType = ${wireType} for field ${name}`);
  }
}

function readSingle(reader: BinaryReader, wireType: WireType): WireValue {
  if (wireType === WireType.Varint) return BigInt(reader.int64());
  return wireType === WireType.Bit64 ? reader.double() : reader.bytes();
}

function skip(reader: BinaryReader, wireType: WireType): void {
  if (wireType === WireType.StartGroup || wireType === WireType.EndGroup) {
    throw new ProtobufError("proto: groups are not supported");
  }
  reader.skip(wireType);
}

function malformed(cause: unknown): ProtobufError {
  if (cause instanceof ProtobufError) return cause;
  const message = cause instanceof Error ? cause.message : String(cause);
  return new ProtobufError(message === "premature EOF" ? "unexpected EOF" : `proto: ${message}`, { cause });
}

/** @throws {ProtobufError} for invalid UTF-8, because replacement characters would lose data */
export function readText(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (cause) {
    throw new ProtobufError("proto: a string is not valid UTF-8", { cause });
  }
}
