/** With the value "true", this label makes the API server refuse to delete an instance of a kind, or a Namespace. */
export const protectedLabel = "slipway/protected";

export function isProtected(object: {
  readonly metadata: { readonly labels?: Readonly<Record<string, string>> | undefined };
}): boolean {
  return object.metadata.labels?.[protectedLabel] === "true";
}
