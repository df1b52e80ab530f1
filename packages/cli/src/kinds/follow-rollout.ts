import type { KindDefinition } from "@slipway/kinds/definitions";
import { numberAt, SlipwayError } from "@slipway/objects";
import { type Waiting, whileControllerRuns } from "./await-controller.ts";
import { printable, stateOf, watchDefinition } from "./definition-state.ts";

/** Prints each wave of a definition's rollout until it ends. Returns why it has failed, if it has. */
export async function followRollout({ metadata, spec }: KindDefinition, waiting: Waiting): Promise<string | undefined> {
  const { client, host } = waiting;
  let [step, last] = ["", "the controller has not reported on it yet"];
  const decide = (definition: KindDefinition | undefined): { readonly failure?: string } | undefined => {
    if (definition === undefined) return { failure: "its definition was deleted" };
    const { state, reason, message } = stateOf(definition);
    if (state === "unseen") return undefined;
    if (state === "stalled") return { failure: `${reason}: ${message}` };
    last = message;
    const next = `${reason} ${numberAt(definition, "status", "rollout", "waves")}`;
    if (next !== step && reason !== "Waiting") host.stderr.write(`${printable(`${spec.kind}: ${message}`)}\n`);
    step = next;
    return state === "ready" ? {} : undefined;
  };
  try {
    const ended = await whileControllerRuns(waiting, (signal) =>
      watchDefinition(metadata.name ?? "", client, signal, decide),
    );
    return ended === undefined ? `timed out: ${last}. The rollout goes on without this command.` : ended.failure;
  } catch (error) {
    if (host.interrupted.aborted) {
      host.stderr.write(`${spec.kind}: the rollout goes on. To go back: slipway kinds undo ${spec.kind}\n`);
    }
    if (SlipwayError.isSlipwayError(error) && error.code === "NO_CONTROLLER") return error.message;
    throw error;
  }
}
