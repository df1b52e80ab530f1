import { spawnSync } from "node:child_process";
import { renderKind } from "slipway/testing";

export const lacksHelm = spawnSync("helm", ["version"]).error !== undefined && "helm is not on the PATH";

/** Renders an instance. `child(kind)` finds its first child of a kind. */
export async function render(module, spec, { name = "shop", uid, ...options } = {}) {
  const instance = { metadata: { name, namespace: "team-a", ...(uid && { uid }) }, spec };
  const result = await renderKind(new URL(`../kinds/${module}`, import.meta.url), instance, options);
  return { ...result, child: (kind) => result.children.find((each) => each.kind === kind) };
}
