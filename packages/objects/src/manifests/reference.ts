import { getMember, isJsonObject, type JsonObject } from "../json/json.ts";

/** The parts of an object's display name. The namespace may be empty. */
export interface Reference {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** `Kind/namespace/name`, or `Kind/name` without a namespace: how messages name an object. */
export function formatReference({ kind, namespace, name }: Reference): string {
  return namespace === "" ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}

/** Returns the reference of an unvalidated object. Missing or non-string parts become `""`. */
export function referenceOf(object: JsonObject): Reference {
  const metadata = getMember(object, "metadata");
  const member = (of: unknown, name: string): string => {
    const value = isJsonObject(of) ? getMember(of, name) : undefined;
    return typeof value === "string" ? value : "";
  };
  return { kind: member(object, "kind"), namespace: member(metadata, "namespace"), name: member(metadata, "name") };
}
