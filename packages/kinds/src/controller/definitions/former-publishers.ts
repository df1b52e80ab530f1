import { type JsonValue, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import {
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  removeFields,
  subtractFields,
  treeAt,
} from "@slipway/objects/facts";

/** Two fields of a spec that tell its publishers apart from each other, and from those who only edit it. */
interface PublisherFields {
  readonly setByAll: string;
  readonly heldByPresent: string;
}

/** The spec of an object that another field manager has published anew, without what only its predecessors hold. */
export function withoutFormerPublishers(
  object: KubernetesObject,
  { setByAll, heldByPresent }: PublisherFields,
): JsonValue {
  const holds = ({ fieldsV1 }: ManagedFieldsEntry, name: string): boolean =>
    treeAt(fieldsV1, ["f:spec", `f:${name}`]) !== undefined;
  const entries = managedFieldsOf(object);
  const publishers = entries.filter((entry) => holds(entry, setByAll));
  const holders = publishers.filter((entry) => holds(entry, heldByPresent));
  // Publishers of the same value share that field. An entry whose apply has changed nothing may have no time.
  const timeOf = (entry: ManagedFieldsEntry): number => Date.parse(textAt(entry, "time"));
  const former = publishers.filter(
    (entry) => !holders.includes(entry) || holders.some((other) => timeOf(other) > timeOf(entry)),
  );
  const spec = objectAt(object, "spec");
  if (former.length === publishers.length) return spec; // the object was only edited
  const others = entries.filter((entry) => !former.includes(entry));
  return removeFields(spec, treeAt(subtractFields(fieldsOf(former), fieldsOf(others)), ["f:spec"]) ?? {});
}
