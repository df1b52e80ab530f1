/**
 * What a render does about the labels that Velero and Argo CD put on an instance. It travels in the bundle, so that it reaches
 * running children with a new revision and in waves, and not with an upgrade of the controller.
 */
import type { JsonObject } from "@slipway/objects";
import type { GuestRequest } from "./protocol.ts";

type Texts = Readonly<Record<string, string>>;

/** What is read of a child or a claim template. The readers of `@slipway/objects` would make every bundle larger. */
type Shape = JsonObject & {
  readonly metadata?: { readonly labels?: Texts; readonly annotations?: Texts };
  readonly spec?: { readonly selector?: { readonly matchLabels?: Texts }; readonly volumeClaimTemplates?: Shape[] };
};

/** Leaves out the marks that Velero puts on all that it restores. A copy of them would change Jobs and claim templates. */
export function withoutVeleroMarks(marks: Texts): Texts {
  return Object.fromEntries(Object.entries(marks).filter(([key]) => !key.startsWith("velero.io/")));
}

/** The label by which Argo CD tracks objects. Selectors use it too, so it cannot be hidden like Argo CD's other marks. */
const trackingLabel = "app.kubernetes.io/instance";
const syncOptions = "argocd.argoproj.io/sync-options";

/**
 * Marks a claim, a Namespace, a volume or the claim templates of a StatefulSet if they have the instance's tracking label. They
 * get no owner, so Argo CD would take them for its own objects that have left Git, and prune them.
 */
export function withPruneGuards(
  child: Shape,
  { labels, runsHooks }: Pick<GuestRequest & { readonly call: "render" }, "labels" | "runsHooks">,
): JsonObject {
  const application = labels?.[trackingLabel];
  if (!application) return child;
  const isTracked = (object: Shape): boolean => object.metadata?.labels?.[trackingLabel] === application;
  if (child.apiVersion === "v1" && /^(?:PersistentVolume(?:Claim)?|Namespace)$/.test(String(child.kind))) {
    const hasOwner = child.metadata?.annotations?.["slipway/prune"] === "true";
    return isTracked(child) && !hasOwner ? guarded(child) : child;
  }
  // A controller without hooks would also send the mark to an existing StatefulSet, whose templates cannot change.
  if (runsHooks !== true) return child;
  const templates = child.spec?.volumeClaimTemplates;
  if (child.apiVersion !== "apps/v1" || child.kind !== "StatefulSet" || !Array.isArray(templates)) return child;
  const isSelected = child.spec?.selector?.matchLabels?.[trackingLabel] === application;
  const volumeClaimTemplates = templates.map((each) => (isSelected || isTracked(each) ? guarded(each) : each));
  return { ...child, spec: { ...child.spec, volumeClaimTemplates } };
}

/** Tells Argo CD neither to prune nor to delete an object. An option that the author has set stays. */
function guarded(object: Shape): JsonObject {
  const { metadata } = object;
  const own = metadata?.annotations?.[syncOptions] ?? "";
  const added = ["Prune=", "Delete="].filter((option) => !own.includes(option)).map((option) => `${option}false`);
  const annotations = { ...metadata?.annotations, [syncOptions]: [own, ...added].filter(Boolean).join() };
  return { ...object, metadata: { ...metadata, annotations } };
}
