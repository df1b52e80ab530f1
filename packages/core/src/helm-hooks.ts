import { getMember, isJsonObject } from "@slipway/objects/compose";

/** @see Helm, pkg/release: what makes an object a hook */
const HOOK_ANNOTATION = "helm.sh/hook";

/**
 * Returns the object's Helm hook events, such as `["pre-install", "post-upgrade"]` or `["test"]`, or none for an
 * ordinary object. `test-success` is the old name of `test`. Unknown events are included, because Helm also excludes
 * such objects from the release.
 *
 * @see Helm, pkg/releaseutil: a comma-separated list that ignores case and whitespace
 */
export function hooksOf(object: unknown): string[] {
  const metadata = isJsonObject(object) ? getMember(object, "metadata") : undefined;
  const annotations = isJsonObject(metadata) ? getMember(metadata, "annotations") : undefined;
  const hooks = isJsonObject(annotations) ? getMember(annotations, HOOK_ANNOTATION) : undefined;
  if (typeof hooks !== "string") return [];
  const names = hooks.split(",").map((name) => name.trim().toLowerCase());
  return [...new Set(names.map((name) => (name === "test-success" ? "test" : name)))].filter((name) => name !== "");
}
