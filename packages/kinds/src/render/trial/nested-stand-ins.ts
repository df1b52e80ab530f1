import { formatApiVersion, type JsonObject } from "@slipway/objects";
import type { StandIn } from "../../author/stand-in.ts";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { type Cast, renderWithStandIns } from "../offline-play.ts";
import type { Renderer } from "../renderer.ts";

/** Lets each of `kinds` play itself with its own render, because a written stand-in would fight its controller in `slipway dev`. */
export function withNestedKinds(cast: Cast, kinds: readonly KindSpec[], renderer: Renderer): Cast {
  const standInFor = (kind: KindSpec): StandIn => ({
    standsInFor: { apiVersion: formatApiVersion(kind.group, kind.version), kind: kind.kind },
    async react(instance: JsonObject) {
      const others = kinds.filter((each) => each !== kind);
      const revision = `${kind.kind}.${kind.group}`;
      const options = { renderer, revision, observed: [], cast: withNestedKinds(cast, others, renderer) };
      const { status, played, stop } = await renderWithStandIns(kind, instance, options, "settled");
      if (stop !== undefined) throw new Error(`the render of ${kind.kind} is itself ${stop.needs}.`);
      const conditions = [{ type: "Ready", status: "True", reason: "Ready", observedGeneration: 1 }];
      return {
        status: { ...status, observedGeneration: 1, conditions },
        objects: played.filter((object) => !kinds.some((each) => each.kind === object.kind)),
      };
    },
  });
  return { ...cast, standIns: [...kinds.map(standInFor), ...cast.standIns] };
}
