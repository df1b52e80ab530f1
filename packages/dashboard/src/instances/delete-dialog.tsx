import { useEffect, useRef, useState } from "preact/hooks";
import { request } from "../api.ts";
import { isApplication, type Kind, pathOf } from "../catalog/kind.ts";
import { Failure } from "../shell/parts.tsx";
import type { Description } from "./description.ts";

interface DeleteDialogProps {
  kind: Kind;
  namespace: string;
  description: Description;
  onClose(): void;
  onDeleted(): void;
}

export function DeleteDialog({ kind, namespace, description, onClose, onDeleted }: DeleteDialogProps) {
  // The instance that the user was looking at, not another that has taken its name since.
  const [{ name = "", uid }] = useState(description.object.metadata);
  const { goes, stays } = description.deletion;
  const dialog = useRef<HTMLDialogElement>(null);
  const [typed, setTyped] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error>();
  useEffect(() => dialog.current?.showModal(), []);

  function submit(event: Event): void {
    event.preventDefault();
    setBusy(true);
    const body = { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } };
    request("DELETE", pathOf(kind, namespace, name), { body }).then(onDeleted, (failure) => {
      setError(failure);
      setBusy(false);
    });
  }
  const list = (items: readonly string[]) => (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
    <ul tabIndex={0}>
      {items.length === 0 && <li>Nothing</li>}
      {items.map((item) => (
        <li key={item}>{item}</li>
      ))}
    </ul>
  );
  return (
    <dialog ref={dialog} class="card" aria-labelledby="delete-title" onClose={onClose}>
      <form onSubmit={submit}>
        <h2 id="delete-title">
          Delete {kind.title} {name}?
        </h2>
        <div class="fates">
          <div>
            <h3>Deleted for good</h3>
            {list(isApplication(kind) ? [...goes, "Everything else that its chart installed"] : goes)}
          </div>
          <div>
            <h3>Kept</h3>
            {list(isApplication(kind) ? [...stays, "Volumes and backups that the chart does not remove"] : stays)}
          </div>
        </div>
        <label>
          <span>
            Type <code>{name}</code> to confirm
          </span>
          <input
            autofocus
            value={typed}
            autocomplete="off"
            spellcheck={false}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
        <Failure error={error} />
        <div class="dialog-actions">
          <button type="button" class="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button type="submit" class="button destructive" disabled={typed !== name || isBusy}>
            Delete
          </button>
        </div>
      </form>
    </dialog>
  );
}
