import {
  ApiStatusError,
  Budget,
  formatJson,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
  type ObjectMeta,
  parseJson,
  unclassified,
} from "@slipway/objects";
import { applyDefaults, dropNulls, prune, type StructuralSchema } from "@slipway/objects/schema";
import type { Dialect } from "../kinds/kind.ts";
import type { FieldSetPool } from "../managed-fields/field-set-pool.ts";

/**
 * Encodes objects for storage and decodes them again. The resourceVersion comes from the storage revision, so only an
 * empty placeholder is stored, to keep the same field order as real servers. Field sets in managedFields are stored as
 * strings, which serve as keys for sharing identical sets between objects.
 */
export interface ObjectCodec {
  encode(object: KubernetesObject): Uint8Array;
  /** Throws if the bytes are too corrupt to decode as an object. */
  decode(bytes: Uint8Array, revision: number): KubernetesObject;
}

/** Converts between stored bytes and the served version. */
export interface ByteConversion {
  /** Returns the converted value if it is available synchronously. */
  showNow(value: Uint8Array): Uint8Array | undefined;
  show(values: readonly Uint8Array[]): Promise<readonly Uint8Array[]>;
  store(value: Uint8Array): Promise<Uint8Array>;
}

/** Rejects invalid UTF-8, which `encode` never writes. */
const utf8 = new TextDecoder("utf-8", { fatal: true });

export interface ObjectCodecOptions {
  readonly fieldSets: FieldSetPool;
  /**
   * Applies the current defaults to an object stored without them. Returns its argument if there are none to add.
   * @default no defaults
   */
  readonly fill?: ((object: KubernetesObject, budget: Budget) => KubernetesObject) | undefined;
}

export function objectCodec(
  { arrange }: Dialect,
  { fieldSets, fill = (object) => object }: ObjectCodecOptions,
): ObjectCodec {
  return {
    encode(object) {
      const { metadata } = object;
      const packed = withFieldSets(metadata, (set) => (isJsonObject(set) ? fieldSets.format(set) : set));
      // A placeholder resourceVersion reserves the field's position.
      const arranged = arrange({ ...object, metadata: { ...packed, resourceVersion: "0" } });
      const unversioned = { ...arranged, metadata: { ...arranged.metadata, resourceVersion: "" } };
      return new TextEncoder().encode(formatJson(unversioned));
    },
    decode(bytes, revision) {
      const stored = parseJson(utf8.decode(bytes)) as KubernetesObject;
      const metadata = withFieldSets(stored.metadata, (text) =>
        typeof text === "string" ? (fieldSets.parse(text) ?? {}) : text,
      );
      const object = { ...stored, metadata: { ...metadata, resourceVersion: String(revision) } };
      const filled = filledIfPossible(object, fill, bytes.byteLength);
      return filled === object ? object : arrange(filled);
    },
  };
}

/** Converts objects to and from the kind in which they are stored. */
export interface Translation {
  toStored(object: KubernetesObject): KubernetesObject;
  fromStored(object: KubernetesObject): KubernetesObject;
}

/** @param stored the codec of the kind that objects are stored as */
export function translatingCodec(
  { arrange }: Dialect,
  stored: ObjectCodec,
  { toStored, fromStored }: Translation,
): ObjectCodec {
  return {
    encode: (object) => stored.encode(toStored(object)),
    decode: (bytes, revision) => arrange(fromStored(stored.decode(bytes, revision))),
  };
}

/** Memoizes the last decode, because each write is decoded by both the writer and the cache. */
export function readingOnce(codec: ObjectCodec): ObjectCodec {
  let last: { readonly bytes: Uint8Array; readonly revision: number; readonly object: KubernetesObject } | undefined;
  return {
    encode: (object) => codec.encode(object),
    decode(bytes, revision) {
      if (last?.bytes !== bytes || last.revision !== revision) {
        last = { bytes, revision, object: codec.decode(bytes, revision) };
      }
      return last.object;
    },
  };
}

/** The budget for defaulting: steps per stored byte, plus a minimum for small objects. */
const stepsPerByte = 4;
const fewestSteps = 4_096;

/**
 * Stored objects must stay readable whatever defaults their definition has gained since. If defaulting would make an
 * object many times larger, it is skipped.
 */
function filledIfPossible(
  stored: KubernetesObject,
  fill: (object: KubernetesObject, budget: Budget) => KubernetesObject,
  bytes: number,
): KubernetesObject {
  try {
    return fill(stored, new Budget({ steps: fewestSteps + bytes * stepsPerByte }));
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error)) throw error;
    return stored;
  }
}

/**
 * Maximum size of a stored object, matching etcd's default. An escape sequence counts as the character it encodes,
 * because Kubernetes stores built-in kinds unescaped.
 */
const maxObjectBytes = 1.5 * 1024 * 1024;

/**
 * Rejects an object that is too large to store. An object stored before the limit existed may keep its size, so that it
 * can be shrunk gradually or deleted.
 *
 * @param present the currently stored bytes
 * @throws {ApiStatusError} 500 with etcd's message, like kube-apiserver
 */
export function refuseTooLarge(bytes: Uint8Array, present?: Uint8Array): void {
  if (bytes.byteLength <= maxObjectBytes || bytes.byteLength <= (present?.byteLength ?? 0)) return;
  if (lengthWithoutEscapes(bytes) > maxObjectBytes) throw unclassified("etcdserver: request is too large");
}

function lengthWithoutEscapes(json: Uint8Array): number {
  let length = 0;
  for (let index = 0; index < json.byteLength; index++) {
    length += 1;
    if (json[index] !== BACKSLASH) continue;
    index += json[index + 1] === LOWER_U ? 5 : 1;
  }
  return length;
}

const BACKSLASH = 0x5c;
const LOWER_U = 0x75;

/** The metadata with every `fieldsV1` in its managedFields replaced. */
function withFieldSets(metadata: ObjectMeta, replace: (fields: JsonValue) => JsonValue): ObjectMeta {
  const { managedFields } = metadata;
  if (managedFields === undefined) return metadata;
  return {
    ...metadata,
    managedFields: managedFields.map((entry) =>
      isJsonObject(entry) && entry.fieldsV1 !== undefined ? { ...entry, fieldsV1: replace(entry.fieldsV1) } : entry,
    ),
  };
}

/** A version of a custom kind. */
export interface CustomVersion {
  readonly apiVersion: string;
  readonly schema: StructuralSchema;
}

/** The versions of a custom kind, which share everything but apiVersion and unknown fields (conversion strategy `None`). */
export interface CustomVersions {
  readonly served: CustomVersion;
  readonly stored: CustomVersion;
  readonly all: readonly CustomVersion[];
}

/**
 * Converts between the served and storage versions, pruning fields that the target version lacks. Objects stored under
 * an earlier definition, which may have had other fields or another storage version, are read with the current one.
 * Reads apply the defaults of the stored version; those of the served version apply only to client input.
 */
export function customCodec(dialect: Dialect, versions: CustomVersions, fieldSets: FieldSetPool): ObjectCodec {
  const { served, stored } = versions;
  const codec = filledCodec(dialect, versions, fieldSets);
  return {
    encode: (object) => codec.encode(inVersion(object, stored)),
    decode: (bytes, revision) => inVersion(codec.decode(bytes, revision), served),
  };
}

/** A codec that keeps objects in their stored version, applying its defaults and pruning its unknown fields. */
function filledCodec(dialect: Dialect, { stored, all }: CustomVersions, fieldSets: FieldSetPool): ObjectCodec {
  return objectCodec(dialect, {
    fieldSets,
    fill(object, budget) {
      const { schema } = all.find(({ apiVersion }) => apiVersion === object.apiVersion) ?? stored;
      return applyDefaults(prune(object, schema, { isResourceRoot: true }).value, schema, budget) as KubernetesObject;
    },
  });
}

/** The counterpart of `customCodec` for kinds with a conversion webhook. */
export function convertedBytes(
  dialect: Dialect,
  versions: CustomVersions,
  fieldSets: FieldSetPool,
  convert: (objects: readonly KubernetesObject[], apiVersion: string) => Promise<readonly KubernetesObject[]>,
): ByteConversion {
  const { served, stored } = versions;
  const plain = objectCodec(dialect, { fieldSets });
  const filled = filledCodec(dialect, versions, fieldSets);
  const read = (codec: ObjectCodec, bytes: Uint8Array): KubernetesObject => {
    const { metadata, ...object } = codec.decode(bytes, 0);
    const { resourceVersion: _, ...unversioned } = metadata;
    return { ...object, metadata: unversioned } as KubernetesObject;
  };
  const write = (object: KubernetesObject, { schema }: CustomVersion): Uint8Array =>
    plain.encode(dropNulls(prune(object, schema, { isResourceRoot: true }).value, schema) as KubernetesObject);
  return {
    showNow(value) {
      const object = read(filled, value);
      return object.apiVersion === served.apiVersion ? plain.encode(object) : undefined;
    },
    async show(values) {
      const objects = await convert(
        values.map((value) => read(filled, value)),
        served.apiVersion,
      );
      return objects.map((object) => write(object, served));
    },
    async store(value) {
      const [object] = await convert([read(plain, value)], stored.apiVersion);
      return write(object as KubernetesObject, stored);
    },
  };
}

/** Converts an object to another version by changing apiVersion and pruning unknown fields. */
export function inVersion(object: KubernetesObject, { apiVersion, schema }: CustomVersion): KubernetesObject {
  if (object.apiVersion === apiVersion) return object;
  const { value } = prune({ ...object, apiVersion }, schema, { isResourceRoot: true });
  return dropNulls(value, schema) as KubernetesObject;
}
