import type { KubernetesObject } from "@slipway/objects";
import { findChild } from "./find-child.ts";
import { describeLookup } from "./lookup-rules.ts";
import type { ResolvedRender } from "./resolver.ts";

/** Where a `need` has ended a render without a cluster. */
export interface RenderStop {
  /** The call of `need`, as `file:line:column`. Earlier bundles cannot say. */
  readonly place: string | undefined;
  /** What it lacks, as `waiting for …`. */
  readonly needs: string;
  /** Whether the render has looked at the cluster, so that stand-ins could help it on. */
  readonly hasAsked: boolean;
  /** The kinds of the observed children that do not exist. */
  readonly absentKinds: readonly string[];
  /** The calls of `lookup` and `list` that have found nothing. */
  readonly emptyReads: readonly string[];
  /** Why a stand-in could not play its part. */
  readonly standInFailure?: string | undefined;
}

export function stopOf(render: ResolvedRender, existing: readonly KubernetesObject[]): RenderStop | undefined {
  const { needs, needsAt, asked = [], fetched } = render;
  if (needs === undefined) return undefined;
  const observed = asked.filter((each) => each.sort === "observed");
  const reads = fetched.flatMap(({ question, objects }) => ("resource" in question ? { question, objects } : []));
  return {
    place: needsAt,
    needs,
    hasAsked: observed.length + reads.length > 0,
    absentKinds: [...new Set(observed.filter((each) => !findChild(existing, each)).map(({ kind }) => kind))],
    emptyReads: reads.filter(({ objects }) => objects.length === 0).map(({ question }) => describeLookup(question)),
  };
}

/** Says what would let a render of `kind` go on. */
export function remedyForStop(kind: string, stop: Omit<RenderStop, "place" | "needs">): string {
  const { hasAsked, absentKinds, emptyReads, standInFailure } = stop;
  if (standInFailure !== undefined) return `To go on, correct this: ${standInFailure}`;
  if (!hasAsked) return "If that value comes from the config, pass a file that has it with --config.";
  const wanted = [
    ...(absentKinds.length > 0 ? [`for ${absentKinds.join(" and ")}`] : []),
    ...(emptyReads.length > 0 ? [`for ${kind} whose objects answer ${emptyReads.join(" and ")}`] : []),
  ];
  if (wanted.length === 0)
    return "To go on, have a stand-in (defineStandIn of slipway/testing) beside the kind return that value.";
  const ofNested =
    absentKinds.length > 0 ? " A nested kind of your own needs none if check is given both modules." : "";
  return `To go on, put a stand-in (defineStandIn of slipway/testing) beside the kind: one ${wanted.join(", or one ")}.${ofNested}`;
}
