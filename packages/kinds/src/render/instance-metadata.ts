import { byCodeUnit, type JsonObject, objectAt } from "@slipway/objects";

type Texts = Readonly<Record<string, string>>;

/** Keys that `render` does not see. The controller writes some of Slipway's after a render, and kubectl's repeats the whole spec. */
const bookkeeping = /^slipway\/|^kubectl\.kubernetes\.io\/last-applied-configuration$/;

/** The marks by which tools track, prune or keep the instance itself. A key that ends in a slash stands for all below it. */
const toolMarks = [
  "kustomize.toolkit.fluxcd.io/",
  "helm.toolkit.fluxcd.io/",
  "argocd.argoproj.io/",
  "meta.helm.sh/",
  "helm.sh/resource-policy",
  "helm.sh/hook",
  "helm.sh/hook-weight",
  "helm.sh/hook-delete-policy",
  "kapp.k14s.io/",
  "applyset.kubernetes.io/",
  "config.k8s.io/owning-inventory",
  "cli-utils.sigs.k8s.io/",
  "client.lifecycle.config.k8s.io/",
];

function isHidden(key: string): boolean {
  return bookkeeping.test(key) || toolMarks.some((mark) => (mark.endsWith("/") ? key.startsWith(mark) : key === mark));
}

/**
 * The labels and annotations of an instance as `render` gets them: without bookkeeping, and without the marks of Flux, Argo CD,
 * Helm and similar tools. A child that got a copy of those would look like the tool's own object, or outlive its instance.
 */
export function metadataForRender(instance: JsonObject): { readonly labels: Texts; readonly annotations: Texts } {
  const read = (field: string): Texts =>
    Object.fromEntries(
      Object.entries(objectAt(instance, "metadata", field))
        .filter((entry): entry is [string, string] => typeof entry[1] === "string" && !isHidden(entry[0]))
        .sort(([a], [b]) => byCodeUnit(a, b)),
    );
  return { labels: read("labels"), annotations: read("annotations") };
}
