/** Takes the marks of `action` off a render, so that adding one changes neither a child nor a hook. */

import type { Target } from "@slipway/deploy";
import { byCodeUnit, type Compiled, createValue, type KubernetesObject } from "@slipway/objects";
import { isHook, isInstance } from "@slipway/objects/facts";
import type { RunningKind } from "../cache/running-kind.ts";
import { definitionOf } from "../cluster/definition-of.ts";

const markAnnotation = "slipway/action";

export interface ActionMark {
  readonly actions: readonly string[];
  readonly component: string;
  readonly body: KubernetesObject;
  /** Whether the object is an instance that stays a child. Any other becomes a hook, with the event `action` if it has none. */
  readonly isNested: boolean;
}

export async function takeActionMarks(
  children: readonly Compiled[],
  cached: readonly KubernetesObject[],
  { state, options }: RunningKind,
): Promise<{ readonly children: readonly Compiled[]; readonly actionMarks?: readonly ActionMark[] }> {
  const isOfKind = async (body: KubernetesObject): Promise<boolean> =>
    cached.some((live) => live.kind === body.kind && live.apiVersion === body.apiVersion && isInstance(live)) ||
    (await definitionOf(body, state.kinds, options)) !== undefined;
  const marks = new Map<Compiled, ActionMark>();
  for (const child of children) {
    const marked = child.value.toJSON() as KubernetesObject; // the render has checked it
    if (typeof marked.metadata?.annotations?.[markAnnotation] !== "string") continue;
    const { annotations: { [markAnnotation]: names = "", ...own } = {}, ...metadata } = marked.metadata;
    const isNested = !isHook(marked) && (await isOfKind(marked));
    const annotations = isNested ? own : { "helm.sh/hook": "action", ...own };
    const body = {
      ...marked,
      metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations },
    };
    marks.set(child, { actions: names.split(","), component: child.component, body, isNested });
  }
  if (marks.size === 0) return { children };
  const copies = new Map(children.map((child) => [child, { ...child }]));
  for (const [child, copy] of copies) {
    if (marks.has(child)) copy.value = createValue(marks.get(child)?.body);
    copy.dependsOn = child.dependsOn?.map((other) => copies.get(other) ?? other);
  }
  return { children: [...copies.values()], actionMarks: [...marks.values()] };
}

export function isMarkOfAction(
  { component, body: { kind, metadata } }: ActionMark,
  { construct = component, ref }: Target,
): boolean {
  return construct === component && ref.kind === kind && ref.name === (metadata.name || ref.name);
}

export function actionNamesIn(marks: readonly ActionMark[] = []): readonly string[] {
  return [...new Set(marks.flatMap(({ actions }) => actions))].sort(byCodeUnit);
}
