/** The ways in which users meet a failure. Each returns a scene. */
import type { JsonObject } from "@slipway/objects";
import type { Code } from "./modules.ts";
import type { Scene, Stage } from "./play.ts";

interface Setting {
  readonly spec?: JsonObject;
  readonly prepare?: (stage: Stage) => Promise<unknown>;
}

/** A tenant applies an instance that stalls at once. */
export function failedOrder(
  kind: string,
  code: Code,
  { spec, prepare, name }: Setting & { readonly name?: string } = {},
): Scene {
  return {
    kind,
    async play(stage) {
      await prepare?.(stage);
      await stage.publish(code);
      stage.writeInstance(spec, name);
      await stage.show(`apply shop.yaml -n ${stage.namespace} --yes`);
      await stage.describeInstance(name);
    },
  };
}

/** A tenant asks why an instance is not ready, once its message has `text`. */
export function explained(kind: string, code: Code, text: string | RegExp, { spec, prepare }: Setting = {}): Scene {
  return {
    kind,
    async play(stage) {
      await prepare?.(stage);
      await stage.publish(code);
      await stage.order(spec);
      await stage.until(text);
      await stage.show(`explain ${stage.type}/shop -n ${stage.namespace}`, 0);
      await stage.describeInstance();
    },
  };
}

async function applyOverThreeTenants(stage: Stage, good: Code, bad: Code, { spec, prepare }: Setting): Promise<void> {
  const names = ["blog", "shop", "wiki"];
  await stage.publish(good);
  for (const name of names) await stage.order(spec, name);
  for (const name of names) await stage.until(undefined, name);
  await prepare?.(stage);
  await stage.show(`apply ${stage.writeModule(bad)} --yes`);
}

/** New code is refused before it is published, so the cluster has nothing to describe. */
export function refusedRevision(kind: string, good: Code, bad: Code, setting: Setting = {}): Scene {
  return { kind, play: (stage) => applyOverThreeTenants(stage, good, bad, setting) };
}

/** New code breaks the first of three instances. `waits` shortens the deadline, for a fault that does not stall an instance at once. */
export function stoppedRelease(
  kind: string,
  good: Code,
  render: string,
  setting: Setting & { readonly waits?: true } = {},
): Scene {
  const members = setting.waits ? "rollout: { progressDeadlineSeconds: 5 }," : "";
  return {
    kind,
    async play(stage) {
      await applyOverThreeTenants(stage, good, { render, members }, setting);
      await stage.describeKind();
    },
  };
}
