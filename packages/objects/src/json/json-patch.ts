import { Budget } from "../meta/budget.ts";
import { SlipwayError } from "../meta/errors.ts";
import { utf8Length } from "../util/utf8.ts";
import {
  formatJson,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type MutableJsonObject,
  nestsDeeperThan,
  setMember,
} from "./json.ts";

/** `path` and `from` are JSON pointers (RFC 6901). */
export type JsonPatchOperation =
  | { readonly op: "add" | "replace" | "test"; readonly path: string; readonly value: JsonValue }
  | { readonly op: "remove"; readonly path: string }
  | { readonly op: "move" | "copy"; readonly from: string; readonly path: string };

export interface JsonPatchOptions {
  /**
   * Follow kube-apiserver (evanphx/json-patch 4) instead of the RFCs:
   * - `replace` adds a missing member and `copy` from one adds null, but the parent must exist;
   * - indexes may be negative (counted from the end) and have leading zeros;
   * - a path without a leading slash loses its first segment, and `~` is literal outside valid escapes;
   * - a missing `value` is null, and `test` treats null and a missing member as equal;
   * - the root can only be tested, or replaced by an object or a list;
   * - an incomplete operation is detected only when it runs, and counts as failed.
   * @default false
   */
  readonly lenient?: boolean | undefined;
  /**
   * Limit on the total JSON size of the values duplicated by `copy`, in bytes. @default 3_145_728 as in kube-apiserver
   */
  readonly maxCopiedBytes?: number | undefined;
  /** Charged for copying, moving or comparing the contents of containers. @default a new budget of the default size */
  readonly budget?: Budget | undefined;
}

const defaults = { lenient: false, maxCopiedBytes: 3 * 1024 * 1024 } as const satisfies JsonPatchOptions;

/** Describes a bad operation. `index`, `op` and `pointer` are `undefined` if the patch is not a list. */
export interface JsonPatchProblem {
  readonly index: number | undefined;
  readonly op: string | undefined;
  /** The `path` or `from` at fault. */
  readonly pointer: string | undefined;
  /** `malformed`: the patch is invalid for any document. `failed`: it cannot be applied to this one. */
  readonly kind: "malformed" | "failed";
}

export class JsonPatchError extends SlipwayError implements JsonPatchProblem {
  override readonly name: string = "JsonPatchError";
  readonly index: number | undefined;
  readonly op: string | undefined;
  readonly pointer: string | undefined;
  readonly kind: "malformed" | "failed";

  constructor(message: string, options: ErrorOptions & JsonPatchProblem) {
    super(message, { ...options, code: "INVALID_PATCH" });
    this.index = options.index;
    this.op = options.op;
    this.pointer = options.pointer;
    this.kind = options.kind;
  }
}

const operationNames: readonly string[] = ["add", "remove", "replace", "move", "copy", "test"];

function isOperationName(op: string): op is JsonPatchOperation["op"] {
  return operationNames.includes(op);
}

/**
 * Parses `value` as patch operations, dropping members that the RFC does not define.
 * @throws {JsonPatchError} at the first invalid operation.
 * @see RFC 6902, sections 3 and 4
 */
export function readJsonPatch(value: JsonValue, options: JsonPatchOptions = {}): JsonPatchOperation[] {
  if (!isJsonArray(value)) {
    throw new JsonPatchError("JSON patch: it is not a list. Put the operation into one.", {
      index: undefined,
      op: undefined,
      pointer: undefined,
      kind: "malformed",
    });
  }
  return value.map((item, index) => readOperation(item, index, options.lenient ?? defaults.lenient));
}

function readOperation(item: JsonValue, index: number, lenient: boolean): JsonPatchOperation {
  if (!isJsonObject(item) && !(lenient && item === null)) throw malformed({ index }, "the operation is not an object");
  const members = item ?? {};
  const op = readString(members, "op", { index });
  const path = readString(members, "path", { index, op });
  const from = readString(members, "from", { index, op, pointer: path });
  const lacks = lenient ? failed : malformed; // a server finds these only while it applies
  const at = { index, op, pointer: path };
  if (op === undefined) throw lacks(at, '"op" is missing. Use add, remove, replace, move, copy or test.');
  if (!isOperationName(op)) throw lacks(at, "the operation is unknown. Use add, remove, replace, move, copy or test.");
  if (path === undefined) throw lacks(at, '"path" is missing');
  if (!lenient) checkPointer(path, at);
  if (op === "remove") return { op, path };
  if (op === "move" || op === "copy") {
    if (from === undefined) throw lacks(at, '"from" is missing');
    if (!lenient) checkPointer(from, { ...at, pointer: from });
    if (!lenient && op === "move" && path.startsWith(`${from}/`)) {
      throw malformed(at, `it is inside "from", ${quote(from)}. A value cannot be moved into itself.`);
    }
    return { op, from, path };
  }
  const value = getMember(members, "value");
  if (value === undefined && !lenient) throw malformed(at, '"value" is missing');
  return { op, path, value: value ?? null };
}

/** `undefined` also for null, which Go reads as the empty string. */
function readString(members: JsonObject, name: string, at: Place): string | undefined {
  const member = getMember(members, name) ?? undefined;
  if (member === undefined || typeof member === "string") return member;
  throw malformed(at, `"${name}" is not a string`);
}

function checkPointer(pointer: string, at: Place): void {
  if (pointer !== "" && !pointer.startsWith("/")) throw malformed(at, "a JSON pointer begins with a slash");
  if (/~(?![01])/.test(pointer)) throw malformed(at, "in a JSON pointer ~ is written ~0, and / in a name ~1");
}

/**
 * `document` with all operations applied in order, or an error and nothing applied.
 *
 * Neither argument is changed; the result shares what the patch does not touch.
 *
 * @throws {JsonPatchError} at the first operation that does not fit.
 * @throws {ApiStatusError} `RequestEntityTooLarge` when the operations take more than their budget.
 * @see RFC 6902, section 5
 */
export function applyJsonPatch(
  document: JsonValue,
  patch: readonly JsonPatchOperation[],
  options: JsonPatchOptions = {},
): JsonValue {
  const draft = new Draft(document, options);
  for (const [index, operation] of patch.entries()) draft.apply(operation, index);
  return draft.root;
}

/** Needed because copying a value into itself doubles the depth each time. */
const MAX_DEPTH = 512;
/** Shifting a list item costs a thousandth of a step. */
const ITEMS_MOVED_PER_STEP = 1_000;

type Container = JsonValue[] | MutableJsonObject;

/** A copy-on-write document: each container is copied once, before its first change. */
class Draft {
  root: JsonValue;
  readonly #lenient: boolean;
  readonly #maxCopiedBytes: number;
  readonly #budget: Budget;
  /** Containers that are private copies and safe to mutate. */
  readonly #owned: WeakSet<object> = new WeakSet();
  #copiedBytes = 0;
  /** The current operation, for errors. */
  #at: Place = { index: 0 };

  constructor(document: JsonValue, options: JsonPatchOptions) {
    this.root = document;
    this.#lenient = options.lenient ?? defaults.lenient;
    this.#maxCopiedBytes = options.maxCopiedBytes ?? defaults.maxCopiedBytes;
    this.#budget = options.budget ?? new Budget();
  }

  apply(operation: JsonPatchOperation, index: number): void {
    const { op, path } = operation;
    this.#at = { index, op, pointer: path };
    switch (op) {
      case "add":
        this.#add(path, operation.value);
        break;
      case "remove":
        this.#remove(path);
        break;
      case "replace":
        this.#replace(path, operation.value);
        break;
      case "move":
        this.#add(path, this.#remove(operation.from));
        break;
      case "copy":
        this.#add(path, this.#copy(operation.from));
        break;
      case "test":
        this.#test(path, operation.value);
        break;
    }
  }

  #add(path: string, value: JsonValue): void {
    if (path === "" && !this.#lenient) {
      this.root = value;
      return;
    }
    const [parent, name] = this.#writableParent(path);
    if (isJsonArray(parent)) {
      const index = this.#index(parent, name, path, "insert");
      this.#payForMoving(parent.length - index);
      parent.splice(index, 0, value);
    } else setMember(parent, name, value);
  }

  /** What was there. */
  #remove(path: string): JsonValue {
    const [parent, name] = this.#writableParent(path);
    const value = this.#child(parent, name, path);
    if (value === undefined) throw this.#missing(path);
    if (isJsonArray(parent)) {
      const index = this.#index(parent, name, path, "read");
      this.#payForMoving(parent.length - index);
      parent.splice(index, 1);
    } else delete parent[name];
    return value;
  }

  /** Charges for shifting the items after an insertion or removal. */
  #payForMoving(items: number): void {
    this.#budget.spend(items / ITEMS_MOVED_PER_STEP);
  }

  #replace(path: string, value: JsonValue): void {
    if (path === "") {
      if (this.#lenient && !isContainer(value))
        throw failed(this.#at, "the whole document becomes neither object nor list");
      this.root = value;
      return;
    }
    const [parent, name] = this.#writableParent(path);
    if (isJsonArray(parent)) {
      parent[this.#index(parent, name, path, "read")] = value;
    } else {
      if (!this.#lenient && getMember(parent, name) === undefined) throw this.#missing(path);
      setMember(parent, name, value);
    }
  }

  #copy(from: string): JsonValue {
    const value = this.#read(from) ?? null;
    if (nestsDeeperThan(value, MAX_DEPTH)) throw failed(this.#at, `the copy nests deeper than ${MAX_DEPTH} levels`);
    this.#copiedBytes += utf8Length(formatJson(value));
    if (this.#copiedBytes > this.#maxCopiedBytes) {
      throw failed(this.#at, `the copies together take more than ${this.#maxCopiedBytes} bytes`);
    }
    this.#share(value);
    return value;
  }

  /** Marks a copied value as shared, since it is now referenced from two places. */
  #share(value: JsonValue): void {
    if (!isContainer(value)) return;
    this.#owned.delete(value);
    for (const child of isJsonArray(value) ? value : Object.values(value)) this.#share(child ?? null);
  }

  #test(path: string, expected: JsonValue): void {
    const value = this.#read(path) ?? null;
    if (!jsonEquals(value, expected, this.#budget)) throw failed(this.#at, "the value is another one");
  }

  /** `undefined` only when lenient, for a member that is missing in a parent that is there. */
  #read(pointer: string): JsonValue | undefined {
    if (pointer === "" && (!this.#lenient || this.#at.op === "test")) return this.root;
    const segments = this.#segments(pointer);
    let value: JsonValue | undefined = this.root;
    for (const [depth, segment] of segments.entries()) {
      if (!isContainer(value)) throw this.#missing(pointer, segments.length - depth);
      value = this.#child(value, segment, pointer);
    }
    if (value === undefined && !this.#lenient) throw this.#missing(pointer);
    return value;
  }

  /** Returns a mutable version of the pointer's parent container, and the pointer's last segment. */
  #writableParent(pointer: string): [Container, string] {
    const segments = this.#segments(pointer);
    const name = segments.pop() ?? "";
    if (!isContainer(this.root)) throw this.#missing(pointer, segments.length + 1);
    let parent = this.#own(this.root);
    this.root = parent;
    for (const [depth, segment] of segments.entries()) {
      const child: JsonValue | undefined = this.#child(parent, segment, pointer);
      if (!isContainer(child)) throw this.#missing(pointer, segments.length - depth);
      const owned = this.#own(child);
      if (owned !== child) {
        if (isJsonArray(parent)) parent[this.#index(parent, segment, pointer, "read")] = owned;
        else setMember(parent, segment, owned);
      }
      parent = owned;
    }
    return [parent, name];
  }

  #own(container: JsonArray | JsonObject): Container {
    if (this.#owned.has(container)) return container as Container;
    this.#budget.spend(sizeOf(container));
    const copy = isJsonArray(container) ? [...container] : { ...container };
    this.#owned.add(copy);
    return copy;
  }

  #segments(pointer: string): string[] {
    const segments = pointer.split("/").slice(1).map(unescapeSegment);
    if (segments.length === 0)
      throw failed({ ...this.#at, pointer }, "the operation cannot be done to the whole document");
    return segments;
  }

  #child(container: JsonArray | JsonObject, segment: string, pointer: string): JsonValue | undefined {
    if (!isJsonArray(container)) return getMember(container, segment);
    return container[this.#index(container, segment, pointer, "read")];
  }

  /** Resolves a segment to a list index. `insert` also allows the position after the last item, written `-`. */
  #index(list: JsonArray, segment: string, pointer: string, use: "read" | "insert"): number {
    if (use === "insert" && segment === "-") return list.length;
    const pattern = this.#lenient ? /^[+-]?[0-9]+$/ : /^(0|[1-9][0-9]*)$/;
    const positions = use === "insert" ? list.length + 1 : list.length;
    const number = pattern.test(segment) ? Number(segment) : Number.NaN;
    const index = number < 0 ? number + positions : number;
    if (index >= 0 && index < positions) return index + 0; // no -0
    throw failed({ ...this.#at, pointer }, `${quote(segment)} is no index of a list with ${list.length} items`);
  }

  /** Builds the error for a missing path. It names `pointer` without its last `cut` segments. */
  #missing(pointer: string, cut = 0): JsonPatchError {
    const segments = pointer.split("/");
    const part = segments.slice(0, Math.max(1, segments.length - cut)).join("/");
    const fact = cut === 0 ? "does not exist" : "is neither an object nor a list";
    return failed({ ...this.#at, pointer }, part === pointer ? `it ${fact}` : `${quote(part)} ${fact}`);
  }
}

/** Counts the direct members or items only. */
function sizeOf(container: JsonArray | JsonObject): number {
  return isJsonArray(container) ? container.length : Object.keys(container).length;
}

function isContainer(value: JsonValue | undefined): value is JsonArray | JsonObject {
  return typeof value === "object" && value !== null;
}

function unescapeSegment(segment: string): string {
  return segment.replace(/~[01]/g, (pair) => (pair === "~1" ? "/" : "~"));
}

/** Where in a patch an error is. */
interface Place {
  readonly index: number;
  readonly op?: string | undefined;
  readonly pointer?: string | undefined;
}

function malformed(at: Place, fact: string): JsonPatchError {
  return problem(at, "malformed", fact);
}

function failed(at: Place, fact: string): JsonPatchError {
  return problem(at, "failed", fact);
}

function problem({ index, op, pointer }: Place, kind: JsonPatchProblem["kind"], fact: string): JsonPatchError {
  const words = [`JSON patch [${index}]`, op, pointer === undefined ? undefined : quote(pointer)];
  const message = `${words.filter((word) => word !== undefined).join(" ")}: ${fact}`;
  return new JsonPatchError(message, { index, op, pointer, kind });
}

const quote = (text: string): string => JSON.stringify(text);
