/** What a publisher says about the definitions that it has built together. */

import { isJsonObject, type JsonValue, type KubernetesObject, sortMembers } from "@slipway/objects";
import { releaseAnnotation } from "@slipway/objects/internal";

/** The format of the annotation on a KindDefinition: `{"digest":"…","format":1,"with":{"stores.acme.example":"…"}}`. */
export { releaseAnnotation };

const format = 1;

export interface Publication {
  /** A digest of the definition's code and config as they were built. Digests are compared with each other, and never recomputed. */
  readonly digest: string;
  /** The digests of the kinds that were built with it and can share a tree with it, by the names of their definitions. */
  readonly with: Readonly<Record<string, string>>;
}

/** Reads the publication that a definition states. Returns `undefined` if the annotation is missing, malformed or of another format. */
export function publicationOf({ metadata }: Pick<KubernetesObject, "metadata">): Publication | undefined {
  const stated = parse(metadata.annotations?.[releaseAnnotation]);
  if (!isJsonObject(stated) || stated.format !== format) return undefined;
  const { digest, with: others } = stated;
  return isDigest(digest) && areDigests(others) ? { digest, with: others } : undefined;
}

/** The value of the annotation. Its keys are sorted, so the order of a build does not change it. */
export function formatPublication(publication: Publication): string {
  return JSON.stringify(sortMembers({ format, ...publication }));
}

function parse(text: string | undefined): JsonValue | undefined {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    return undefined; // somebody has edited the annotation
  }
}

function isDigest(value: JsonValue | undefined): value is string {
  return typeof value === "string" && value !== "";
}

function areDigests(value: JsonValue | undefined): value is Publication["with"] {
  return isJsonObject(value) && Object.values(value).every(isDigest);
}
