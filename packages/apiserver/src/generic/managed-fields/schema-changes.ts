import { FIELD, type FieldSet, isEmptyFieldSet, type MutableFieldSet } from "./field-set.ts";
import type { FieldType } from "./field-type.ts";

/**
 * `set` as it is under today's schema: what has become atomic is owned as a whole by whoever owned a part of it. What
 * was atomic and is no longer stays as it was.
 */
export function adaptToSchema(set: FieldSet, type: FieldType): FieldSet {
  const result: MutableFieldSet = {};
  let isChanged = false;
  for (const element in set) {
    const node = set[element] ?? FIELD;
    const next = isEmptyFieldSet(node) ? node : adaptNode(node, typeBelow(element, type));
    result[element] = next;
    if (next !== node) isChanged = true;
  }
  return isChanged ? result : set;
}

function typeBelow(element: string, { map, list }: FieldType): FieldType | undefined {
  return element.startsWith("f:") ? map?.field(element.slice(2))?.type : list?.items;
}

function adaptNode(node: FieldSet, type: FieldType | undefined): FieldSet {
  const container = type?.map ?? (type?.scalar === undefined ? type?.list : undefined);
  if (type === undefined || container === undefined || type.map?.isDeduced === true) return node;
  return container.isAtomic ? FIELD : adaptToSchema(node, type);
}
