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
  readonly setByPresent: string;
}

/** The spec of an object that another field manager has published anew, without what only its predecessors have set. */
export function withoutFormerPublishers(
  object: KubernetesObject,
  { setByAll, setByPresent }: PublisherFields,
): JsonValue {
  const sets = ({ fieldsV1 }: ManagedFieldsEntry, name: string): boolean =>
    treeAt(fieldsV1, ["f:spec", `f:${name}`]) !== undefined;
  const entries = managedFieldsOf(object);
  const publishers = entries.filter((entry) => sets(entry, setByAll));
  const present = publishers.filter((entry) => sets(entry, setByPresent));
  // Publishers of the same value share that field. An entry whose apply has changed nothing may have no time.
  const timeOf = (entry: ManagedFieldsEntry): number => Date.parse(textAt(entry, "time"));
  const former = publishers.filter(
    (entry) => !present.includes(entry) || present.some((other) => timeOf(other) > timeOf(entry)),
  );
  const spec = objectAt(object, "spec");
  if (former.length === publishers.length) return spec; // the object was only edited
  const others = entries.filter((entry) => !former.includes(entry));
  return removeFields(spec, treeAt(subtractFields(fieldsOf(former), fieldsOf(others)), ["f:spec"]) ?? {});
}
