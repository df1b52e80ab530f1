import { ApiObject, type App, Chart } from "@slipway/core";
import type { Compiled } from "@slipway/objects";

/** Returns the objects of an app, followed by its hooks. `compile` hands hooks over only along with another object. */
export function compileWithHooks(app: App, count: number): readonly Compiled[] {
  const compiled = app.compile();
  if (compiled.length > 0 || count === 0) return [...compiled, ...(compiled[0]?.hooks ?? [])];
  new ApiObject(new Chart(app, "Carrier"), "carrier", { apiVersion: "v1", kind: "ConfigMap" });
  try {
    return app.compile()[0]?.hooks ?? [];
  } finally {
    app.node.tryRemoveChild("Carrier");
  }
}

/** Throws if an app has a hook. The build cannot see those of a library, so a bundle may reach a controller that cannot run them. */
export function refuseHooks(app: App): void {
  for (const { kind, name, metadata } of app.node.findAll().filter(ApiObject.isApiObject)) {
    if (metadata.toJson()?.annotations?.["helm.sh/hook"] === undefined) continue;
    throw new Error(`${kind}/${name} is a hook, and this controller is too old to run it. Upgrade it.`);
  }
}
