import { badRequest, formatApiVersion, isJsonObject, type JsonObject } from "@slipway/objects";
import type { Dialect, Form, ReadObject } from "../kinds/kind.ts";
import { unsupportedMediaType } from "./body.ts";
import { customDialect } from "./custom-dialect.ts";
import { commonPatches, readStrategicMergePatch } from "./patches.ts";
import {
  cannotBeHandled,
  isOfForm,
  keptUnknownFields,
  missingKind,
  notAnObject,
  parseText,
  protobufType,
  readFields,
  textTypes,
  unknownField,
  unrecognized,
  withIdentity,
} from "./read-body.ts";
import { untypedKind } from "./strategic-merge-patch.ts";

/**
 * The dialect of an extension API server, aggregated or standalone. Its kinds are typed like built-in kinds, but
 * described by a schema.
 */
export const aggregatedDialect: Dialect = {
  hasOwnRoutes: true,
  patches: commonPatches,
  // What `kubectl patch` sends without `--type`.
  unlistedPatches: { "application/strategic-merge-patch+json": (text) => readStrategicMergePatch(text, untypedKind) },
  published: {
    verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"],
    listing: "list or watch",
    namesSelectableFields: false,
  },

  readBody({ bytes, type }, form) {
    if (type === protobufType) throw unsupportedMediaType(textTypes);
    const refuse = (why: string): Error => badRequest(unrecognized(form, bytes, why));
    const { value, problems } = parseText(bytes, type, refuse);
    if (value === null) throw refuse(missingKind(new TextDecoder().decode(bytes)));
    if (!isJsonObject(value)) throw refuse(notAnObject(value));
    const read = readObject(value, form, refuse);
    return {
      object: read.object,
      problems: [...problems, ...read.problems, ...keptUnknownFields(read.object, form)],
      refuse: (why) => badRequest(cannotBeHandled(read.object, form, why)),
    };
  },

  readPatched(patched, form) {
    const refuse = (why: string): Error => badRequest(unrecognized(form, new Uint8Array(), why));
    if (!isJsonObject(patched)) throw refuse(notAnObject(patched));
    return readObject(patched, form, refuse);
  },

  readApplied: (applied, form) => readFields(applied, form, "ObjectMeta.metadata", (why) => why, "keep").object,
  arrange: (object) => object,
  printList: ({ apiVersion, kind }, metadata, items) => ({ kind, apiVersion, metadata, items }),
  printItem: (text) => text,
  printBookmark: ({ apiVersion, kind }, metadata) => ({ kind, apiVersion, metadata }),
  refuseShape: customDialect.refuseShape,
};

function readObject(
  value: JsonObject,
  form: Form,
  refuse: (why: string) => Error,
): Pick<ReadObject, "object" | "problems"> {
  const identified = withIdentity(value, form, refuse);
  const describe = (why: string): string => cannotBeHandled(identified, form, why);
  if (!isOfForm(identified, form)) {
    const { apiVersion, kind } = identified;
    const expected = `${form.names.kind} in ${formatApiVersion(form.group, form.version)}`;
    throw badRequest(
      describe(`no kind "${kind}" is registered for version "${apiVersion}" at this address: must be ${expected}`),
    );
  }
  const { object, unknown } = readFields(identified, form, "ObjectMeta.metadata", describe);
  return { object, problems: asTheyStand(unknown, value).map(unknownField) };
}

/** Sorts paths by the order of the fields in `body`. */
function asTheyStand(paths: readonly string[], body: JsonObject): readonly string[] {
  const places = new Map(Object.keys(body).map((name, index) => [name, index]));
  const placed = paths.map((path) => ({ path, place: placeOf(path, places) }));
  return placed.sort((a, b) => a.place - b.place).map(({ path }) => path);
}

/** Returns the position of the first field that equals `path` or is a dotted prefix of it. Other paths sort first. */
function placeOf(path: string, places: ReadonlyMap<string, number>): number {
  let place = places.get(path) ?? Number.POSITIVE_INFINITY;
  for (let dot = path.indexOf("."); dot !== -1; dot = path.indexOf(".", dot + 1)) {
    place = Math.min(place, places.get(path.slice(0, dot)) ?? place);
  }
  return place === Number.POSITIVE_INFINITY ? -1 : place;
}
