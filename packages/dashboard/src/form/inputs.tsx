import { type JsonValue, jsonEquals, parseJson } from "@slipway/objects";
import { describeRange, type RangeNote } from "@slipway/objects/facts";
import { isCredentialName } from "@slipway/objects/secrets";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { FieldProps } from "./field.ts";
import { idOf, type Problem } from "./problems.ts";
import { type Choice, readOption } from "./requests.ts";
import { useText } from "./use-text.ts";
import { fromYaml, toYaml } from "./yaml-text.ts";

interface LabelledProps {
  readonly id: string;
  readonly label: string;
  readonly description: string | undefined;
  readonly problems: readonly string[];
  readonly range?: RangeNote | undefined;
  readonly isRequired: boolean;
  readonly isLocked: boolean;
  readonly class?: string | undefined;
  readonly children: ComponentChildren;
}

export function messagesAt(problems: readonly Problem[], id: string): string[] {
  return problems.filter(({ at }) => at === id).map(({ message }) => message);
}

/** A field's problems and its range. Once the server has refused the value, the range is only a hint, so that the fault is said once. */
export function Messages({
  messages,
  range,
}: { readonly messages: readonly string[] } & Pick<LabelledProps, "range">): VNode {
  return (
    <>
      {messages.map((message) => (
        <p class="field-problem" key={message}>
          {message}
        </p>
      ))}
      {range && <p class={range.isOutside && messages.length === 0 ? "field-problem" : "field-hint"}>{range.text}</p>}
    </>
  );
}

/** Schemas mark code with backticks. */
export function Description({ text = "" }: { readonly text: string | undefined }): VNode {
  return (
    <>{text.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}</>
  );
}

/** Of a longer description, as Kubernetes' own types have, only the first sentence is shown at once. */
const longestHint = 240;

function Hint({ text }: { readonly text: string }): VNode {
  const end = text.length > longestHint ? text.search(/\.\s+[A-Z]/) + 1 : 0;
  if (end === 0)
    return (
      <p class="field-hint">
        <Description text={text} />
      </p>
    );
  return (
    <details class="field-hint">
      <summary>
        <Description text={text.slice(0, end)} />
      </summary>
      <Description text={text.slice(end)} />
    </details>
  );
}

/** A control with its label above it, and its problems and description below. */
export function Labelled(props: LabelledProps): VNode {
  const { id, label, description, problems, range, isRequired, isLocked, children } = props;
  return (
    <div class={`field ${props.class ?? ""}`}>
      <label for={id}>{label}</label>
      {(isLocked || isRequired) && <span class="field-tag">{isLocked ? "cannot be changed" : "required"}</span>}
      {children}
      <div class="field-notes" id={`${id}:notes`}>
        <Messages messages={problems} range={range} />
        {description && <Hint text={description} />}
      </div>
    </div>
  );
}

/** The props of a field's frame, and of the control inside. */
function partsOf({ form, path, label, schema, value, isRequired, isLocked }: FieldProps, ownProblem?: string) {
  const id = idOf(path);
  const problems = [...(ownProblem === undefined ? [] : [ownProblem]), ...messagesAt(form.problems, id)];
  const { description } = schema;
  const range = describeRange(schema, value);
  const needsValue = isRequired && schema.default === undefined;
  return {
    frame: { id, label, description, problems, range, isLocked, isRequired: needsValue },
    control: {
      id,
      disabled: isLocked,
      "aria-required": needsValue,
      "aria-invalid": problems.length > 0 || range?.isOutside === true,
      "aria-describedby": `${id}:notes`,
    },
  };
}

function plain(value: JsonValue | undefined): string {
  return value === undefined || value === null ? "" : String(value);
}

/** Clearing a field unsets it, unless its default would then come back. */
function textValue(text: string, { schema }: FieldProps): string | undefined {
  return text === "" && schema.default === undefined ? undefined : text;
}

export function SwitchField(props: FieldProps): VNode {
  const { frame, control } = partsOf(props);
  return (
    <Labelled {...frame} class="field-switch">
      <input
        {...control}
        type="checkbox"
        aria-required={false} // on a checkbox, it would mean that it must be checked
        checked={props.value === true}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
    </Labelled>
  );
}

export function ChoiceField(props: FieldProps & { readonly choices?: readonly Choice[] }): VNode {
  const { frame, control } = partsOf(props);
  const { schema, value, onChange } = props;
  const offered = props.choices ?? (schema.enum ?? []).map((each) => ({ value: each, label: plain(each) }));
  // The default and the present value can always be chosen, whatever is offered.
  const choices: { value: JsonValue | undefined; label: string }[] = [...offered];
  const indexOf = (wanted: JsonValue | undefined): number =>
    choices.findIndex((choice) => jsonEquals(choice.value ?? null, wanted ?? null));
  for (const each of [schema.default, value])
    if (indexOf(each) < 0) choices.unshift({ value: each, label: plain(each) });
  return (
    <Labelled {...frame}>
      <select
        {...control}
        value={indexOf(value)}
        onChange={(event) => onChange(choices[Number(event.currentTarget.value)]?.value)}
      >
        {choices.map(({ label }, index) => (
          <option key={label} value={index}>
            {label || "Not set"}
          </option>
        ))}
      </select>
    </Labelled>
  );
}

/** A number, or a quantity such as `500m`. Other text is sent as it is, and the server says what is wrong with it. */
export function NumberField(props: FieldProps & { readonly isQuantity: boolean }): VNode {
  const numeric = props.isQuantity ? /^-?\d{1,15}$/ : /^-?\d{1,15}(?:\.\d+)?$/;
  const read = (text: string): JsonValue | undefined => {
    if (!props.isQuantity && /^-?[1-9]\d{15,18}$/.test(text)) return parseJson(text); // an int64, which Number would round
    return numeric.test(text) ? Number(text) : text || undefined;
  };
  const { text, type } = useText(props.value, props.onChange, plain, (typed) => read(typed.trim()));
  const { frame, control } = partsOf(props);
  return (
    <Labelled {...frame}>
      <input
        {...control}
        type="text"
        inputMode={props.isQuantity ? "text" : "decimal"}
        autocomplete="off"
        placeholder={plain(props.schema.default)}
        value={text}
        onInput={(event) => type(event.currentTarget.value)}
      />
    </Labelled>
  );
}

export function TextField(props: FieldProps): VNode {
  const { form, path, schema, onChange } = props;
  const source = schema["x-cozystack-options"]?.source;
  const [choices, setChoices] = useState<readonly Choice[]>([]);
  const [isRevealed, setRevealed] = useState(false);
  const text = plain(props.value);
  const [hasHadLines, setHasHadLines] = useState(text.includes("\n"));
  useEffect(() => {
    if (source !== undefined) void readOption(form.namespace, source).then(setChoices);
  }, [form.namespace, source]);
  if (choices.length > 0) return <ChoiceField {...props} choices={choices} />;

  const { frame, control } = partsOf(props);
  const set = (typed: string): void => onChange(textValue(typed, props));
  if (hasHadLines || text.includes("\n")) {
    return (
      <Labelled {...frame} class="field-wide">
        <textarea
          {...control}
          rows={6}
          spellcheck={false}
          value={text}
          onInput={(event) => set(event.currentTarget.value)}
        />
      </Labelled>
    );
  }
  const isSecret = schema.format === "password" || isCredentialName(path.at(-1) ?? "");
  /** A one-line input would join the lines of a certificate or a script. */
  const pasteLines = (event: ClipboardEvent): void => {
    const [input, pasted] = [event.currentTarget as HTMLInputElement, event.clipboardData?.getData("text") ?? ""];
    if (!pasted.trimEnd().includes("\n")) return;
    event.preventDefault();
    setHasHadLines(true);
    set(text.slice(0, input.selectionStart ?? 0) + pasted + text.slice(input.selectionEnd ?? 0));
  };
  return (
    <Labelled {...frame}>
      <div class="field-row">
        <input
          {...control}
          {...(isSecret && !isRevealed ? ({ type: "password" } as const) : ({ type: "text" } as const))}
          autocomplete={isSecret ? "new-password" : "off"}
          spellcheck={false}
          value={text}
          onInput={(event) => set(event.currentTarget.value)}
          onPaste={pasteLines}
        />
        {isSecret && (
          <button type="button" class="button" onClick={() => setRevealed(!isRevealed)}>
            {isRevealed ? "Hide" : "Show"}
          </button>
        )}
      </div>
    </Labelled>
  );
}

/** For values without a schema. */
export function YamlField(props: FieldProps): VNode {
  const { text, type, problem } = useText(props.value, props.onChange, toYaml, fromYaml);
  const { frame, control } = partsOf(props, problem);
  return (
    <Labelled {...frame} class="field-wide">
      <textarea
        {...control}
        data-unreadable={problem !== undefined}
        rows={3}
        spellcheck={false}
        placeholder="YAML"
        value={text}
        onInput={(event) => type(event.currentTarget.value)}
      />
    </Labelled>
  );
}
