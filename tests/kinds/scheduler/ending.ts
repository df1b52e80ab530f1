import type { Fleet } from "./fleet.ts";
import { isOwnFailure, type Step } from "./history.ts";
import { type Codes, isFaulty, isMismatched } from "./kinds.ts";
import { gateOf, isPaused, publishedCodes, rootOf } from "./view.ts";

/** Every history ends alike: all obstacles go, bad code is fixed, and the operator passes the gates that the definitions name. */
export function* endingOf(fleet: Fleet): Generator<Step> {
  yield* mendAll(fleet, 99);
  // With `in vain`, a defect in stable code damages a tree again just before the fix reaches it, so that needs a second repair.
  if ([...fleet.trees.values()].some(({ trouble }) => trouble)) yield* mendAll(fleet, 100);
}

function* mendAll(fleet: Fleet, version: number): Generator<Step> {
  const { kinds, steps } = fleet.history;
  yield { do: "rest" };
  for (const tree of fleet.trees.values()) if (isPaused(rootOf(tree))) yield { do: "unpauseTree", tree: tree.key };
  for (const [kind, { spec }] of fleet.definitions)
    if (spec.rollout.hold.length > 0) yield { do: "hold", kind, namespaces: [] };
  for (const namespace of fleet.windows.keys()) yield { do: "window", namespace, opensInMinutes: 0 };
  for (const { key, trouble } of fleet.trees.values()) if (trouble) yield { do: "trouble", tree: key };

  // After an undo, a tenant's own failure or the loss of its only witness, a release may wait for a person. A new one does not.
  const renewsAll =
    fleet.history.returns !== undefined ||
    steps.some((each) => each.do === "undo" || each.do === "delete" || isOwnFailure(each));
  const [present, codes] = [publishedCodes(fleet), {} as Codes];
  for (const kind of kinds)
    if (renewsAll || isFaulty(present[kind]) || (kind === "Shop" && isMismatched(present)))
      codes[kind] = {
        version,
        protocol: present.Store?.protocol ?? 0,
        ...(present[kind]?.verifier !== undefined && { verifier: version }),
      };
  if (Object.keys(codes).length > 0) yield { do: "commit", codes };
  yield { do: "rest" };

  const paused = new Set(steps.flatMap((each) => (each.do === "pause" ? (each.release ? kinds : each.kind) : [])));
  const findAt = (gate: string) => kinds.filter((kind) => gateOf(fleet.definitionOf(kind)) === gate);
  for (let left = 2 * kinds.length; left > 0 && findAt("Approval").length + findAt("Paused").length > 0; left--) {
    if (findAt("Paused").length > 0) for (const kind of paused) yield { do: "resume", kind };
    for (const kind of findAt("Approval")) yield { do: "approve", kind, release: true };
    yield { do: "rest" };
  }
}
