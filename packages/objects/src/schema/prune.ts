import { itemPath, memberPath } from "../json/field-path.ts";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { byCodeUnit } from "../util/order.ts";
import { rewriteItems, rewriteMembers } from "./rewrite.ts";
import type { StructuralSchema } from "./structural-schema.ts";

export interface PruneOptions {
  /** The path of `value`, used as the prefix of reported paths. @default "" (the root) */
  readonly path?: string | undefined;
  /**
   * Keeps apiVersion, kind and metadata of `value` itself as they are, whatever the schema says.
   * @default false
   */
  readonly isResourceRoot?: boolean | undefined;
  /** Processes embedded resources. Its errors propagate. @default they are left unchanged */
  readonly embedded?: EmbeddedReader | undefined;
}

/** `path` is that of the value. */
interface EmbeddedReader {
  metadata(metadata: JsonValue, path: string): Pruned;
  /** An apiVersion or a kind. */
  name(value: JsonValue, path: string): void;
}

export interface Pruned {
  readonly value: JsonValue;
  /** Paths of the members that were dropped: `spec.list[0].x`. Sorted up to 10,000, those below embedded metadata last. */
  readonly unknown: readonly string[];
}

/** Members that an embedded resource keeps without declaring them. */
const resourceMembers: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/**
 * Removes the members that `schema` does not declare. Unchanged parts are shared.
 *
 * With `x-kubernetes-preserve-unknown-fields`, undeclared members are kept in full. They are also kept with
 * `additionalProperties`. If that is a boolean (`false` is enforced by validation), scalars and lists are kept but
 * objects are emptied.
 */
export function prune(value: JsonValue, schema: StructuralSchema, options: PruneOptions = {}): Pruned {
  const pruning = new Pruning(options.embedded);
  const root = options.isResourceRoot === true && isJsonObject(value);
  const path = options.path ?? "";
  const pruned = root
    ? pruning.object(value, schema, path, { keepsUnknown: schema.preserveUnknownFields, keepsResourceMembers: true })
    : pruning.value(value, schema, path);
  return { value: pruned, unknown: pruning.unknown() };
}

/** Longer lists are not worth sorting, since only the first hundred entries are reported. */
const maxSorted = 10_000;

function sorted(paths: readonly string[]): readonly string[] {
  return paths.length > maxSorted ? paths : paths.toSorted(byCodeUnit);
}

interface Keeping {
  readonly keepsUnknown: boolean;
  readonly keepsResourceMembers: boolean;
}

class Pruning {
  readonly #unknown: string[] = [];
  readonly #unknownMetadata: string[] = [];
  readonly #embedded: EmbeddedReader | undefined;

  constructor(embedded: EmbeddedReader | undefined) {
    this.#embedded = embedded;
  }

  unknown(): string[] {
    return [...sorted(this.#unknown), ...sorted(this.#unknownMetadata)];
  }

  /** `preserved`: an enclosing list preserves unknown fields, which also applies to its items. */
  value(value: JsonValue, schema: StructuralSchema, path: string, preserved = false): JsonValue {
    const keepsUnknown = preserved || schema.preserveUnknownFields;
    if (isJsonArray(value)) {
      const { items } = schema;
      if (items === undefined) return keepsUnknown ? value : this.#withoutMembers(value, path);
      return rewriteItems(value, (item, index) => this.value(item, items, itemPath(path, index), keepsUnknown));
    }
    if (!isJsonObject(value)) return value;
    return this.object(value, schema, path, { keepsUnknown, keepsResourceMembers: false });
  }

  object(value: JsonObject, schema: StructuralSchema, path: string, keeping: Keeping): JsonValue {
    return rewriteMembers(value, (name, member) => {
      const at = memberPath(path, name);
      if (resourceMembers.has(name)) {
        if (keeping.keepsResourceMembers) return member;
        if (schema.embeddedResource) return this.#resourceMember(name, member, at);
      }
      const property = schema.properties.get(name) ?? schema.additionalProperties;
      if (typeof property === "object") return this.value(member, property, at);
      if (property !== undefined) return this.#withoutMembers(member, at);
      if (keeping.keepsUnknown) return member;
      this.#unknown.push(at);
      return undefined;
    });
  }

  /** Without a schema, as with `additionalProperties: true`, Kubernetes treats all members as unknown. */
  #withoutMembers(value: JsonValue, path: string): JsonValue {
    if (isJsonArray(value))
      return rewriteItems(value, (item, index) => this.#withoutMembers(item, itemPath(path, index)));
    if (!isJsonObject(value)) return value;
    return rewriteMembers(value, (name) => {
      this.#unknown.push(memberPath(path, name));
      return undefined;
    });
  }

  #resourceMember(name: string, value: JsonValue, path: string): JsonValue {
    if (name !== "metadata") {
      this.#embedded?.name(value, path);
      return value;
    }
    if (this.#embedded === undefined) return value;
    const pruned = this.#embedded.metadata(value, path);
    for (const unknown of pruned.unknown) this.#unknownMetadata.push(unknown);
    return pruned.value;
  }
}
