/**
 * How each sort of read is answered. A new sort needs its question in `guest/protocol.ts`, a function that asks it with the
 * host call `read`, and an entry here. Caching, masking, the limits and the rules for pruning then cover it.
 */
import { byCodeUnit, formatJson, type KubernetesObject } from "@slipway/objects";
import { hashOf } from "../definition/hash.ts";
import type { Question } from "../guest/protocol.ts";
import { findChild } from "./find-child.ts";
import { type ReadBounds, selectionOf, sortListedObjects } from "./lookup-rules.ts";
import type { ObjectSource } from "./object-source.ts";
import type { RenderInput } from "./renderer.ts";

/** What a render can read without a request. */
export type CachedRenderState = Pick<RenderInput, "labels" | "annotations" | "secrets" | "observed">;

interface FetchContext {
  readonly source: ObjectSource;
  readonly bounds: ReadBounds;
  readonly known: CachedRenderState;
  /** Counts the bytes of an answer while it arrives, and throws once there are too many. */
  readonly onBytes: (bytes: number) => void;
}

interface ReadSort<Asked> {
  /** The digest of the answer, for a sort that needs no request. */
  digest?(question: Asked, known: CachedRenderState): string;
  /** Gets an answer that the sandbox has asked for. */
  fetch?(question: Asked, context: FetchContext): Promise<readonly KubernetesObject[]>;
  /** Whether only the controller writes the answer, so that it is taken to be unchanged after a restart. */
  readonly isWrittenOnce?: true;
}

const sorts: { readonly [Asked in Question as Asked["sort"]]: ReadSort<Asked> } = {
  labels: { digest: (_, { labels }) => digestOfTexts(labels) },
  annotations: { digest: (_, { annotations }) => digestOfTexts(annotations) },
  secret: { digest: ({ key }, { secrets }) => hashOf(secrets[key] ?? ""), isWrittenOnce: true },
  // The answer follows from the question and the revision, so a chart is never the cause of a change. The resolver fetches it.
  chart: { digest: () => "", isWrittenOnce: true },
  children: { digest: (_, { observed }) => digestOfObjects(observed) },
  observed: {
    digest: (question, { observed }) => digestOfObjects([findChild(observed, question) ?? []].flat()),
    async fetch(question, { source, known }) {
      const child = findChild(known.observed, question);
      return [(child && (await source.inVersion(child, question.version ?? ""))) ?? []].flat();
    },
  },
  lookup: {
    fetch: (lookup, { source, bounds, onBytes }) =>
      source.find(selectionOf(lookup, source.scopeOf(lookup.resource), bounds), onBytes),
  },
  list: {
    fetch: async (list, { source, bounds, onBytes }) =>
      sortListedObjects(list, await source.find(selectionOf(list, source.scopeOf(list.resource), bounds), onBytes)),
  },
};

/** How a question is answered. It comes from a bundle, so this controller may not know its sort, and nothing answers it then. */
export function readSortOf({ sort }: Question): ReadSort<Question> {
  return Object.hasOwn(sorts, sort) ? sorts[sort] : {};
}

/** A digest of some objects. For one stored object it is the resourceVersion, and for none it is empty. */
export function digestOfObjects(objects: readonly KubernetesObject[]): string {
  const versions = objects.map((object) => object.metadata.resourceVersion ?? hashOf(formatJson(object)));
  return versions.length > 1 ? hashOf(versions.sort(byCodeUnit).join()) : (versions[0] ?? "");
}

function digestOfTexts(texts: Readonly<Record<string, string>> = {}): string {
  const entries = Object.entries(texts).sort(([a], [b]) => byCodeUnit(a, b));
  return entries.length === 0 ? "" : hashOf(JSON.stringify(entries));
}
