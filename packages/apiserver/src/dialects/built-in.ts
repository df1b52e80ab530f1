import {
  badRequest,
  formatApiVersion,
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  parseApiVersion,
  sortMembers,
  unclassified,
  visitMembers,
} from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import { decodeMessage } from "../go/protobuf/decode-message.ts";
import { openEnvelope } from "../go/protobuf/envelope.ts";
import { printTypedObject, readTypedObject, TypedObjectError, type TypedSource } from "../go/typed-object.ts";
import type { Dialect, Form, ReadObject } from "../kinds/kind.ts";
import { aggregatedDialect } from "./aggregated.ts";
import { commonPatches, readStrategicMergePatch } from "./patches.ts";
import {
  cannotBeHandled,
  duplicateField,
  fromProtobuf,
  isOfForm,
  notAnObject,
  parseText,
  protobufType,
  unknownField,
  unrecognized,
  withIdentity,
} from "./read-body.ts";
import { refuseShape } from "./shapes.ts";

/**
 * How kube-apiserver speaks of its own kinds: Go reads them into a type and prints it again, they are read from protobuf
 * too, and changed by strategic merge patches.
 *
 * @param message the type, `core.v1.Secret`
 * @param refusal what is said of every body that cannot be read, instead of why
 */
export function builtInDialect(message: string, refusal?: string): Dialect {
  // Inside of a server types have no version, but for the scales of custom kinds.
  const goType = message === "autoscaling.v1.Scale" ? "v1.Scale" : message.replace(/\.[^.]*\./, ".");
  const refuseBody = (why: string): Error => badRequest(refusal ?? why);
  const print = (object: JsonObject): JsonObject => printTyped(object, message);
  return {
    ...aggregatedDialect,
    patches: {
      ...commonPatches,
      "application/strategic-merge-patch+json": (text) => readStrategicMergePatch(text, message),
    },

    readBody({ bytes, type }, form) {
      const refuse = (why: string): Error => refuseBody(unrecognized(form, bytes, why));
      const cannot = (object: JsonObject) => (why: string) => refuseBody(cannotBeHandled(object, form, why));
      const identified = (value: JsonObject): JsonObject => {
        const object = withIdentity(value, form, refuse);
        if (!isOfForm(object, form)) throw cannot(object)(otherKind(object, form));
        return object;
      };
      const accepted = (value: JsonObject, problems: readonly string[]): ReadObject => {
        const read = readTyped(value, form, message, "body", cannot(value));
        const both = problems.length > 0 && read.problems.length > 0 && type === "application/json";
        const all = [...problems, ...read.problems];
        return { object: read.object, problems: both ? inTextOrder(all, bytes) : all, refuse: cannot(read.object) };
      };
      if (type === protobufType) {
        const { apiVersion, kind, raw } = fromProtobuf(refuse, () => openEnvelope(bytes));
        const identity = identified({ apiVersion, kind });
        const decoded = fromProtobuf(cannot(identity), () => decodeMessage(raw, message));
        return accepted({ ...decoded, ...identity }, []);
      }
      const { value, problems } = parseText(bytes, type, refuse);
      // A body of null is to Go one without members.
      if (value === null) return accepted(identified({}), []);
      if (!isJsonObject(value)) throw refuse(notAnObject(value));
      return accepted(identified(value), problems);
    },

    readPatched(patched, form, source) {
      if (!isJsonObject(patched)) throw badRequest(unrecognized(form, new Uint8Array(), notAnObject(patched)));
      const identified = withIdentity(patched, form, badRequest);
      if (!isOfForm(identified, form)) throw badRequest(otherKind(identified, form));
      return readTyped(identified, form, message, source, badRequest);
    },

    // Printed like the stored object, so that an apply without a change compares equal to it.
    readApplied({ kind, apiVersion, ...applied }) {
      const object = refusing(unclassified, () => printTypedObject(applied, message));
      const { selfLink: _, ...metadata } = object.metadata as JsonObject;
      return { kind, apiVersion, ...object, metadata } as KubernetesObject;
    },

    arrange: ({ kind, apiVersion, ...object }) => ({ kind, apiVersion, ...print(object) }) as KubernetesObject,
    // Go has lists of one type, whose items do not say what they are.
    printList: ({ apiVersion, kind }, metadata, items) => ({
      kind,
      apiVersion,
      metadata,
      items: items.map(({ kind: _, apiVersion: __, ...item }) => item),
    }),
    printItem(text, { kind, apiVersion }) {
      const start = `{"kind":${formatJson(kind)},"apiVersion":${formatJson(apiVersion)},`;
      return text.startsWith(start) ? `{${text.slice(start.length)}` : text;
    },
    // An object without anything, but with what Go always prints.
    printBookmark: ({ apiVersion, kind }, metadata) =>
      ({ kind, apiVersion, ...print({ metadata }) }) as KubernetesObject,
    refuseShape: (asked) =>
      refuseShape(asked, asked === "PartialObjectMetadata" ? `a list (*${goType}List)` : `not a list (*${goType})`),
  };
}

/** Go tells of unknown and repeated fields as it comes upon them. */
function inTextOrder(problems: readonly string[], bytes: Uint8Array): readonly string[] {
  const untold = new Set(problems);
  const told: string[] = [];
  visitMembers(new TextDecoder().decode(bytes), (field, isRepeated) => {
    const problem = isRepeated ? duplicateField(field) : unknownField(field);
    if (untold.delete(problem)) told.push(problem);
  });
  return [...told, ...untold];
}

/** What does not fit its type is kept as it is: it was not refused, and so must not be lost. */
function printTyped(object: JsonObject, message: string): JsonObject {
  try {
    return printTypedObject(object, message);
  } catch (error) {
    if (!(error instanceof TypedObjectError)) throw error;
    return sortMembers(object) as JsonObject;
  }
}

function otherKind({ apiVersion, kind }: JsonObject, { group, names }: Form): string {
  const sent = parseApiVersion(String(apiVersion));
  return findType(`${packageOf(sent.group)}.${sent.version}.${kind}`) !== undefined
    ? `converting (${sent.version}.${kind}) to (${packageOf(group)}.${names.kind}): unknown conversion`
    : `no kind "${kind}" is registered for version "${apiVersion}" in scheme "pkg/runtime/scheme.go:111"`;
}

/** Where Go keeps the kinds of a group. */
function packageOf(group: string): string {
  return group === "" ? "core" : (group.split(".", 1)[0] ?? "");
}

function readTyped(
  value: JsonObject,
  { group, version, names }: Form,
  message: string,
  source: TypedSource,
  refuse: (why: string) => Error,
): Pick<ReadObject, "object" | "problems"> {
  const { object, unknown } = refusing(refuse, () => readTypedObject(value, message, source));
  const { selfLink: _, ...metadata } = object.metadata as JsonObject;
  // An empty list is left out like any other, but here it has a meaning: managers are to be forgotten.
  const sent = isJsonObject(value.metadata) ? value.metadata.managedFields : undefined;
  const kept = isJsonArray(sent) && sent.length === 0 ? { ...metadata, managedFields: sent } : metadata;
  return {
    object: { ...object, apiVersion: formatApiVersion(group, version), kind: names.kind, metadata: kept },
    problems: unknown.map(unknownField),
  };
}

function refusing<Result>(refuse: (why: string) => Error, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof TypedObjectError)) throw error;
    throw refuse(error.message);
  }
}
