import { classesOf, noteAbsentClasses, type Reader } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import type { PassContext } from "../../instances/context.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import type { AncestorChanges } from "./changes-above.ts";
import type { PlannedConsequence } from "./describe-plan.ts";

/** Finds the classes that a render begins to name, and that do not exist. */
export async function findMissingClasses(
  { targets, hooks, live }: PassPlan,
  { kind, reader, secrets, signal }: PassContext,
  above: AncestorChanges | undefined,
): Promise<readonly PlannedConsequence[]> {
  // The controller's own check shows no warnings, and has no right to list classes.
  if (kind.options.watches === undefined) return [];
  const wanted = [...targets, ...hooks];
  const uses = wanted
    .flatMap(({ key, body }) => classesOf(body, live.get(key)))
    .filter(({ ref }) => !above?.touches(ref));
  const coming = wanted.map(({ body }) => body);
  const notes = await noteAbsentClasses(
    uses.map((use) => ({ ...use, user: { ...use.user, namespace: "" } })),
    coming,
    reader,
    signal,
  );
  return notes.map(({ object, text }) => ({
    topic: "Interruptions",
    reason: "ClassAbsent",
    text: secrets.mask(`${object}: ${text}`),
  }));
}

/** Lists the classes that are applied along with a kind as if the cluster had them already. */
export function withComingClasses(reader: Reader, input: readonly KubernetesObject[]): Reader {
  return {
    get: (ref, options) => reader.get(ref, options),
    async list(listed, options) {
      const found = await reader.list(listed, options);
      if (!listed.kind.endsWith("Class")) return found;
      return { ...found, items: [...found.items, ...input.filter(({ kind }) => kind === listed.kind)] };
    },
  };
}
