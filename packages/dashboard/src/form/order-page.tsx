import { isJsonObject, type JsonObject, jsonEquals } from "@slipway/objects";
import { maskCredentials } from "@slipway/objects/secrets";
import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Kind, Scope } from "../catalog/kind.ts";
import type { Parent } from "../instances/description.ts";
import { ParentNotice } from "../instances/parent-notice.tsx";
import { NamedSecrets } from "../secrets/named-secrets.tsx";
import { Pending } from "../shell/parts.tsx";
import { DataHolders } from "./data-holders.tsx";
import type { Draft } from "./draft.ts";
import { Members } from "./fields.tsx";
import { reveal, useFocus } from "./focus.ts";
import { Labelled, messagesAt } from "./inputs.tsx";
import { manifestOf } from "./manifest.ts";
import { ManifestDialog } from "./manifest-dialog.tsx";
import { idOf, nameId, type Problem } from "./problems.ts";
import { readParent, readSaved } from "./requests.ts";
import { countOf, Review } from "./review.tsx";
import { withDefaults } from "./schema.ts";
import { type OrderState, useOrder } from "./use-order.ts";
import { useText } from "./use-text.ts";
import { YamlEditor } from "./yaml-editor.tsx";
import { fromYaml, toYaml } from "./yaml-text.ts";
import "./form.css";

export interface OrderPageProps extends Scope {
  readonly kind: Kind;
  /** The instance to edit. Without it, a new one is ordered. */
  readonly name?: string | undefined;
  readonly onDone: (name: string) => void;
  readonly onCancel: () => void;
}

/** Orders or edits an instance: a form with its YAML beside it, then the changes, then the write. */
export function OrderPage(props: OrderPageProps): VNode {
  const { kind, namespace, name } = props;
  return <Loaded {...props} key={[kind.group, kind.plural, namespace, name].join("/")} />;
}

function Loaded(props: OrderPageProps): VNode {
  const { kind, namespace, name } = props;
  const [first, setFirst] = useState<Draft | { parent: Parent } | Error | undefined>(() => {
    const spec = withDefaults({}, kind.schema) as JsonObject;
    return name === undefined ? { name: kind.fixedName ?? "", spec, saved: undefined } : undefined;
  });
  useEffect(() => {
    if (name === undefined || first !== undefined) return;
    const target = { kind, namespace, name };
    Promise.all([readSaved(target), readParent(target)]).then(
      ([saved, parent]) => setFirst(parent ? { parent } : { name, spec: saved.spec, saved }),
      setFirst,
    );
  }, [first]);
  if (first === undefined) return <Pending />;
  if ("parent" in first) return <ParentNotice {...props} parent={first.parent} />;
  if (!(first instanceof Error)) return <OrderForm {...props} first={first} />;
  return (
    <div class="notice error" role="alert">
      <p>{first.message}</p>
      <button type="button" class="button" onClick={() => setFirst(undefined)}>
        Try again
      </button>
    </div>
  );
}

function OrderForm({
  kind,
  namespace,
  can,
  first,
  onDone,
  onCancel,
}: OrderPageProps & { readonly first: Draft }): VNode {
  const order = useOrder(kind, namespace, first);
  const { draft, step, isBusy } = order;
  const isNew = draft.saved === undefined;
  const problems = step.is === "refused" ? step.problems : noProblems;
  const setSpec = (spec: unknown): void => order.edit({ spec: (spec ?? {}) as JsonObject });

  const review = (event: SubmitEvent): void => {
    event.preventDefault();
    if (confirmReadable(event.currentTarget as HTMLFormElement) && !isBusy) void order.review();
  };
  const [showsManifest, setShowsManifest] = useState(false);
  const showManifest = (form: HTMLFormElement | null): void =>
    setShowsManifest(form?.reportValidity() === true && confirmReadable(form));
  const save = async (): Promise<void> => {
    if (isBusy || !(await order.save())) return;
    order.discard();
    onDone(draft.name);
  };
  const submit = useRef<HTMLButtonElement>(null);
  const wasReviewing = useRef(false);
  useEffect(() => {
    if (wasReviewing.current && step.is === "editing") submit.current?.focus();
    wasReviewing.current = step.is === "reviewing";
  }, [step]);
  const cancel = (): void => {
    order.discard();
    onCancel();
  };
  const namedSecrets = <NamedSecrets kind={kind} spec={draft.spec} namespace={namespace} can={can} />;

  return (
    <div class="order">
      {step.is === "reviewing" && (
        <Review order={order} place={kind.isClusterScoped ? "" : ` in ${namespace}`} onSave={save}>
          {!isNew && order.changes.length > 0 && <DataHolders kind={kind} namespace={namespace} name={draft.name} />}
          {namedSecrets}
        </Review>
      )}
      <form hidden={step.is === "reviewing"} onSubmit={review}>
        {step.is === "refused" && <Refusal step={step} />}
        <div class="order-columns">
          <div class="card order-fields">
            <Labelled
              id={nameId}
              label="Name"
              description={
                isNew && kind.fixedName === undefined
                  ? (kind.nameDescription ??
                    "Lowercase letters, digits and dashes. Begin with a letter. It cannot be changed later.")
                  : undefined
              }
              problems={messagesAt(problems, nameId)}
              isRequired
              isLocked={!isNew || kind.fixedName !== undefined}
            >
              <input
                id={nameId}
                type="text"
                required
                autocomplete="off"
                spellcheck={false}
                disabled={!isNew || kind.fixedName !== undefined}
                aria-invalid={messagesAt(problems, nameId).length > 0}
                aria-describedby={`${nameId}:notes`}
                value={draft.name}
                onInput={(event) => order.edit({ name: event.currentTarget.value.trim() })}
              />
            </Labelled>
            <Members
              form={{ namespace, problems, order: kind.keysOrder ?? [] }}
              path={[]}
              label="spec"
              schema={kind.schema}
              value={draft.spec}
              saved={draft.saved?.spec}
              isRequired
              isLocked={false}
              onChange={setSpec}
            />
            {step.is !== "reviewing" && namedSecrets}
          </div>
          <YamlPane spec={draft.spec} onChange={setSpec} />
        </div>
        <div class="order-actions">
          <button type="submit" ref={submit} class="button primary" aria-busy={isBusy}>
            {isBusy ? "Checking…" : "Review"}
          </button>
          <button type="button" class="button" onClick={(event) => showManifest(event.currentTarget.form)}>
            Manifest
          </button>
          <button type="button" class="button" onClick={cancel}>
            Cancel
          </button>
          <span class="field-hint">{countOf(order)}</span>
        </div>
      </form>
      {showsManifest && (
        <ManifestDialog manifest={manifestOf(kind, namespace, draft)} onClose={() => setShowsManifest(false)} />
      )}
    </div>
  );
}

/** Reveals any text that cannot be read. It is not in the draft, so going on would drop it. */
function confirmReadable(form: HTMLFormElement): boolean {
  const unreadable = form.querySelector<HTMLElement>("[data-unreadable=true]");
  if (unreadable !== null) reveal(unreadable);
  return unreadable === null;
}

const noProblems: readonly Problem[] = [];

function Refusal({ step }: { readonly step: Extract<OrderState["step"], { is: "refused" }> }): VNode {
  return (
    <div class="notice error order-refusal" role="alert" tabIndex={-1} ref={useFocus<HTMLDivElement>(step)}>
      <p>{step.problems.length === 0 ? step.message : "Nothing was saved. Correct these fields:"}</p>
      {step.problems.map(({ field, message, at }) => (
        <p key={field + message}>
          <button type="button" onClick={() => reveal(document.getElementById(at))}>
            {field}
          </button>{" "}
          {message}
        </p>
      ))}
    </div>
  );
}

function readSpec(text: string): JsonObject {
  const value = fromYaml(text) ?? {};
  if (!isJsonObject(value)) throw new Error("Write fields with their values, such as replicas: 2");
  return value;
}

function YamlPane({
  spec,
  onChange,
}: {
  readonly spec: JsonObject;
  readonly onChange: (spec: unknown) => void;
}): VNode {
  const { text, type, problem } = useText(spec, onChange, toYaml, readSpec);
  const [isAsked, setAsked] = useState(false);
  const isHidden = !isAsked && !jsonEquals(maskCredentials(spec), spec);
  const onType = (typed: string): void => {
    setAsked(true);
    type(typed);
  };
  return (
    <section class="card order-yaml" aria-label="YAML" id={idOf([])} tabIndex={-1}>
      <h2>spec, as YAML</h2>
      {problem !== undefined && (
        <p class="field-problem" role="status" tabIndex={-1} data-unreadable="true">
          {problem}
        </p>
      )}
      {isHidden ? (
        <>
          <pre>{toYaml(maskCredentials(spec))}</pre>
          <button type="button" class="button" onClick={() => setAsked(true)}>
            Show credentials and edit
          </button>
        </>
      ) : (
        <YamlEditor text={text} onType={onType} />
      )}
    </section>
  );
}
