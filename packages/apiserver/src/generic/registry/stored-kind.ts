import type { KubernetesObject } from "@slipway/objects";
import { ResourceReader } from "../cacher/reader.ts";
import { unreadable } from "../cacher/unreadable.ts";
import type { Form } from "../kinds/kind.ts";
import type { Lifecycle, ObjectReader, ObjectStore } from "../kinds/objects.ts";
import { FieldSetPool } from "../managed-fields/field-set-pool.ts";
import type { ObjectStorage } from "../storage/storage.ts";
import {
  type CustomVersions,
  customCodec,
  type ObjectCodec,
  objectCodec,
  readingOnce,
  type Translation,
  translatingCodec,
} from "./codec.ts";
import { type ObjectRules, type OwnLifecycleOptions, ownLifecycle } from "./own-lifecycle.ts";
import { keyPrefix, readStored, storedObjects } from "./store.ts";

export interface StoredKindOptions extends OwnLifecycleOptions {
  readonly storage: ObjectStorage;
  /** Interval between bookmarks on an idle watch, in milliseconds. @default 60_000 */
  readonly bookmarkIntervalMs?: number | undefined;
}

export interface StoredKindParts extends StoredKindOptions {
  /** Getters for selectable fields other than metadata.name and metadata.namespace, keyed by field name. */
  readonly selectableFields: Readonly<Record<string, (object: KubernetesObject) => string>>;
  /** The versions of a custom kind. @default a single, fixed version */
  readonly versions?: CustomVersions | undefined;
  /** The storage codec, unless other options determine it. @default objects are stored as is and defaulted on read */
  readonly codec?: ObjectCodec | undefined;
  /** Set if objects are stored as another kind. @default stored as their own kind */
  readonly storedAs?: (Translation & { readonly form: Form }) | undefined;
  /** Shared with the kind's field managers. @default none are shared */
  readonly fieldSets?: FieldSetPool | undefined;
}

export interface StoredKind {
  readonly reader: ObjectReader;
  readonly store: ObjectStore;
  readonly lifecycle: Lifecycle;
}

/** Builds the storage-backed parts of a kind from its form and rules. */
export function storedKind(
  form: Form,
  rules: ObjectRules,
  {
    storage,
    selectableFields,
    versions,
    codec: given,
    storedAs,
    fieldSets = new FieldSetPool(),
    bookmarkIntervalMs,
    ...options
  }: StoredKindParts,
): StoredKind {
  const { namespaced, dialect } = form;
  const ownCodec =
    given ??
    (versions === undefined
      ? objectCodec(dialect, { fieldSets, fill: rules.applyDefaults })
      : customCodec(dialect, versions, fieldSets));
  const codec = readingOnce(
    storedAs === undefined
      ? ownCodec
      : translatingCodec(dialect, objectCodec(storedAs.form.dialect, { fieldSets }), storedAs),
  );
  const prefix = keyPrefix(storedAs?.form ?? form);
  return {
    reader: new ResourceReader({
      source: storage,
      sizeOf: ({ byteLength }) => byteLength,
      prefix,
      namespaced,
      decode: (value, revision, key) => readStored(codec, { key, value, revision }),
      onUnreadable: (key, error) => options.host.logError(unreadable(key).message, error),
      selectableFields,
      knownFieldsOnly: dialect.hasOwnRoutes && Object.keys(selectableFields).length === 0,
      bookmarkIntervalMs,
    }),
    store: storedObjects(form, storage, codec, prefix),
    // Errors name the kind that the objects are stored as.
    lifecycle: ownLifecycle({ ...form, group: storedAs?.form.group ?? form.group }, rules, options),
  };
}
