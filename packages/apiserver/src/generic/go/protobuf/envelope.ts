import { decodeFields } from "./decode-message.ts";
import { layoutOf, ProtobufError, readText, readWire, type WireValue } from "./wire.ts";

/** The prefix of every Kubernetes protobuf body: `k8s` and a zero byte. */
export const magic: readonly number[] = [0x6b, 0x38, 0x73, 0x00];

/** The contents of a protobuf envelope. */
export interface Envelope {
  /** Empty if unset. */
  readonly apiVersion: string;
  /** Empty if unset. */
  readonly kind: string;
  /** The encoded object. */
  readonly raw: Uint8Array;
}

const typeMetaLayout = layoutOf([
  ["apiVersion", { numbers: [1], form: "always", type: "string" }],
  ["kind", { numbers: [2], form: "always", type: "string" }],
]);

/** The first three fields of runtime.Unknown. */
const unknownLayout = layoutOf(
  ["typeMeta", "raw", "contentEncoding"].map((name, index) => [
    name,
    { numbers: [index + 1], form: "always", type: "bytes" },
  ]),
);

/**
 * Decodes the envelope of `application/vnd.kubernetes.protobuf`: four magic bytes, then a runtime.Unknown. Its
 * `contentType` is ignored.
 *
 * @throws {ProtobufError}
 * @see Kubernetes, apimachinery's serializer/protobuf
 */
export function openEnvelope(body: Uint8Array): Envelope {
  if (body.length === 0) throw new ProtobufError("empty data");
  if (magic.some((byte, index) => body[index] !== byte)) {
    const prefix = `[${magic.join(" ")}]`;
    throw new ProtobufError(`provided data does not appear to be a protobuf message, expected prefix ${prefix}`);
  }
  if (body.length === magic.length) throw new ProtobufError("empty body");
  const [typeMeta, raw, encoding] = readWire(body.subarray(magic.length), unknownLayout);
  const contentEncoding = readText(lastBytes(encoding));
  if (contentEncoding !== "") {
    throw new ProtobufError(`content encoding "${contentEncoding}" is not supported: send the message as it is`);
  }
  const { apiVersion = "", kind = "" } = decodeFields(lastBytes(typeMeta), typeMetaLayout, 0);
  return { apiVersion: String(apiVersion), kind: String(kind), raw: lastBytes(raw) };
}

function lastBytes(values: readonly WireValue[] | undefined): Uint8Array {
  const last = values?.at(-1);
  return last instanceof Uint8Array ? last : new Uint8Array();
}
