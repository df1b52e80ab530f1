import { formatApiVersion, type JsonObject, type KubernetesObject, objectAt, SlipwayError } from "@slipway/objects";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { keyOfQuestion } from "../../guest/protocol.ts";
import { describeLookup } from "../lookup-rules.ts";
import { renderOffline } from "../offline.ts";
import { type Cast, renderWithStandIns } from "../offline-play.ts";
import type { Lookup, LookupAnswer, Renderer } from "../renderer.ts";
import type { TrialResult } from "./trial-result.ts";

export interface SampleOptions {
  readonly renderer: Renderer;
  /** The objects that exist already. @default none */
  readonly observed?: readonly JsonObject[] | undefined;
  /** @default a `need` ends the render */
  readonly cast?: Cast | undefined;
  /** Answers the calls of `lookup` and `list` that would find nothing. @default they find nothing */
  readonly makeUp?: ((lookup: Lookup) => KubernetesObject) | undefined;
}

type Noted = Pick<TrialResult, "emptyReads" | "asked" | "hasObserved" | "hasSecrets" | "selections" | "unsetStatus">;

/** Renders an instance with a made-up spec, and notes what the render has depended on. */
export async function renderSample(
  kind: KindSpec,
  spec: JsonObject,
  { renderer, observed = [], cast, makeUp }: SampleOptions,
): Promise<TrialResult> {
  let noted: Noted = { emptyReads: [], asked: [], hasObserved: false, hasSecrets: false, selections: [] };
  const answer = (given: LookupAnswer): LookupAnswer => {
    if (makeUp === undefined || !isEmpty(given)) return given;
    return given.selector === undefined ? { ...given, object: makeUp(given) } : { ...given, items: [makeUp(given)] };
  };
  const render: Renderer["render"] = async (revision, code, input) => {
    const result = await renderer.render(revision, code, { ...input, lookups: input.lookups.map(answer) });
    const rendered = result.outcome === "rendered" ? result : undefined;
    noted = {
      emptyReads: input.lookups.filter(isEmpty),
      asked: [...(rendered?.asked ?? []).map(keyOfQuestion), ...input.lookups.map(describeLookup)],
      hasObserved: rendered?.asked?.length !== 0,
      hasSecrets: Object.keys({ ...input.secrets, ...rendered?.generated }).length > 0,
      selections: rendered?.selections ?? [],
      unsetStatus: rendered?.statusFields?.filter((name) => !Object.hasOwn(rendered.status, name)),
    };
    return result;
  };
  // With a uid, the instance counts as admitted, whatever the kind asks of names.
  const metadata = { name: "sample", uid: "00000000-0000-4000-8000-000000000000" };
  const instance = { apiVersion: formatApiVersion(kind.group, kind.version), kind: kind.kind, metadata, spec };
  const options = { renderer: { ...renderer, render }, revision: `${kind.kind}.${kind.group}`, observed };
  const empty = {
    spec,
    children: [],
    compiled: [],
    problems: [],
    played: [],
    invented: [],
    isPlayed: cast !== undefined,
  };
  try {
    const result = await (cast
      ? renderWithStandIns(kind, instance, { ...options, cast })
      : renderOffline(kind, instance, options));
    const compiled = result.children;
    const children = compiled.map(({ value }) => ({ metadata: {}, ...objectAt(value.toJSON()) }) as KubernetesObject); // the render has checked them
    return { ...empty, ...result, ...noted, compiled, children };
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return { ...empty, ...noted, failure: error.message };
  }
}

function isEmpty({ object, items = [] }: LookupAnswer): boolean {
  return object === undefined && items.length === 0;
}
