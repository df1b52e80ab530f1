import {
  type KindDefinition,
  lastCompleted,
  offeredActions,
  type RolloutAction,
  statusOf,
  withdrawnOf,
} from "@slipway/kinds/rollout-model";
import { useEffect, useRef, useState } from "preact/hooks";
import { request } from "../api.ts";
import { Failure } from "../shell/parts.tsx";
import { may } from "../shell/rights.ts";
import { useLoaded } from "../shell/use-loaded.ts";

const labels = { approve: "Approve", pause: "Pause", resume: "Resume", undo: "Undo" } as const;
const styles = { approve: "button primary", pause: "button", resume: "button", undo: "button danger" } as const;

/** An action, with the definition as it was shown at that moment. */
interface Choice {
  action: RolloutAction;
  definition: KindDefinition;
}

/** The buttons that apply to a rollout, and for which the user has the right. */
export function RolloutActions({ definition, onChange }: { definition: KindDefinition; onChange(): void }) {
  const { name = "" } = definition.metadata;
  const [choice, setChoice] = useState<Choice>();
  const { value: [onDefinition, onStatus] = [] } = useLoaded(name, (signal) => {
    const patch = { verb: "patch", group: "kinds.slipway", resource: "kinddefinitions", name };
    return Promise.all([may(patch, signal), may({ ...patch, subresource: "status" }, signal)]);
  });
  const isWithdrawn = withdrawnOf(definition).includes(statusOf(definition).revision ?? "");
  const isAllowed = (action: RolloutAction) =>
    action === "undo" ? onDefinition : onStatus && (onDefinition || !isWithdrawn);
  function close(): void {
    setChoice(undefined);
    onChange();
  }
  return (
    <>
      {offeredActions(definition)
        .filter(isAllowed)
        .map((action) => (
          <button key={action} type="button" class={styles[action]} onClick={() => setChoice({ action, definition })}>
            {labels[action]}
          </button>
        ))}
      {choice && <ActionDialog {...choice} onClose={close} />}
    </>
  );
}

function effectOf({ action, definition }: Choice): string {
  const { revision = "", rollout } = statusOf(definition);
  switch (action) {
    case "approve":
      return `The instances of stage ${rollout?.gate?.stage} move to ${revision} in waves.`;
    case "pause":
      return "The present wave finishes, and no further wave begins until somebody resumes the rollout.";
    case "resume":
      if (rollout?.stopped)
        return `${revision} goes on to other instances, although it has failed: ${rollout.stopped.message}`;
      return rollout?.gate?.reason === "Proof"
        ? `${revision} goes on, although no instance has proved it.`
        : `The rollout of ${revision} goes on.`;
    case "undo":
      return `${revision} is withdrawn, and its instances return to ${lastCompleted(definition, [...withdrawnOf(definition), revision])} at once, also outside their maintenance windows.`;
  }
}

function ActionDialog({ action, definition, onClose }: Choice & { onClose(): void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error>();
  useEffect(() => dialog.current?.showModal(), []);
  const { revision: latest, rollout: { release } = {} } = statusOf(definition);
  const others = release?.revisions.filter((each) => each !== latest) ?? [];
  const close = () => dialog.current?.close();

  function submit(event: Event): void {
    event.preventDefault();
    setBusy(true);
    const { revision = "", rollout } = statusOf(definition);
    const seen = { revision, stage: String(rollout?.gate?.stage ?? ""), reason: rollout?.stopped?.reason ?? "" };
    const query = new URLSearchParams({ name: definition.metadata.name ?? "", action, ...seen });
    request("POST", `/slipway/rollout?${query}`).then(close, (failure) => {
      setError(failure);
      setBusy(false);
    });
  }
  return (
    <dialog ref={dialog} class="card" aria-labelledby="action-title" onClose={onClose}>
      <form onSubmit={submit}>
        <h2 id="action-title">
          {labels[action]} the rollout of {definition.spec.kind}?
        </h2>
        <p>{effectOf({ action, definition })}</p>
        {others.length > 0 && (
          <p>
            This applies to the whole release, which also has {others.join(", ")}, as does{" "}
            <code>
              slipway kinds {action} {definition.spec.kind} --release
            </code>
            .
          </p>
        )}
        <Failure error={error} />
        <div class="dialog-actions">
          <button type="button" class="button" onClick={close}>
            Cancel
          </button>
          <button type="submit" class={`button ${action === "undo" ? "destructive" : "primary"}`} disabled={isBusy}>
            {labels[action]} rollout
          </button>
        </div>
      </form>
    </dialog>
  );
}
