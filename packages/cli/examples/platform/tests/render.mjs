import { renderKind } from "slipway/testing";

/** Renders an instance named shop. `child(kind)` finds its first child of a kind. */
export async function render(module, spec, options) {
  const instance = { metadata: { name: "shop", namespace: "team-a" }, spec };
  const result = await renderKind(new URL(`../kinds/${module}`, import.meta.url), instance, options);
  return { ...result, child: (kind) => result.children.find((each) => each.kind === kind) };
}
