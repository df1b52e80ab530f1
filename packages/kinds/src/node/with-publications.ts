import { formatJson, sortMembers } from "@slipway/objects";
import { hashOf } from "../definition/hash.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { digestOfCode } from "../definition/packed-code.ts";
import { formatPublication, releaseAnnotation } from "../definition/publication.ts";
import { nameOfDefinition, nestedKinds } from "../release/stored/links.ts";

/**
 * Annotates definitions that were built together, and keeps their order. One that shares a tree with none of the others lists
 * nothing, which says that its release is complete. A build of one kind knows of no others, so it says nothing.
 */
export function withPublications(definitions: readonly KindDefinition[]): readonly KindDefinition[] {
  if (definitions.length < 2) return definitions;
  const trees = definitions.map((root) => [root, ...nestedKinds(root, definitions)]);
  return definitions.map((definition) => {
    const related = new Set(trees.filter((tree) => tree.includes(definition)).flat());
    related.delete(definition);
    const publication = {
      digest: digestOf(definition),
      with: Object.fromEntries([...related].map((other) => [nameOfDefinition(other), digestOf(other)])),
    };
    const annotations = { ...definition.metadata.annotations, [releaseAnnotation]: formatPublication(publication) };
    return { ...definition, metadata: { ...definition.metadata, annotations } };
  });
}

/** A digest of what makes a revision, which is neither the source map nor the way in which the bundle is compressed. */
function digestOf(definition: KindDefinition): string {
  const { bundle, config, readiness, holdsData } = definition.spec;
  const code = { bundle: digestOfCode(bundle), config, readiness, holdsData };
  return hashOf(nameOfDefinition(definition), formatJson(sortMembers(code)));
}
