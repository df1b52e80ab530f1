import { suggest } from "@slipway/objects/check";

/** Advice for an unknown name: the closest known one, or else `otherwise`. */
export function hint(name: string, known: Iterable<string>, otherwise: string): string {
  const closest = suggest(name, known);
  return closest === undefined ? otherwise : `Did you mean "${closest}"?`;
}
