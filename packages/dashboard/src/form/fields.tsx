import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue, jsonEquals } from "@slipway/objects";
import { describeRange } from "@slipway/objects/facts";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { withMember } from "./changes.ts";
import type { FieldProps } from "./field.ts";
import { reveal, useFocusLater } from "./focus.ts";
import {
  ChoiceField,
  Description,
  Messages,
  messagesAt,
  NumberField,
  SwitchField,
  TextField,
  YamlField,
} from "./inputs.tsx";
import { idOf } from "./problems.ts";
import { blankValue, controlFor, isImmutable, memberSchema, orderedMembers, withDefaults } from "./schema.ts";
import { labelOf } from "./wording.ts";

function Field(given: FieldProps): VNode {
  const props = { ...given, isLocked: given.isLocked || (given.saved !== undefined && isImmutable(given.schema)) };
  // While somebody types YAML, its value passes through other types. The control must not change under their hands.
  const [wasYaml, setWasYaml] = useState(false);
  // An empty checkbox would look like an answer, although nothing is sent for it.
  const [needsAnswer] = useState(props.isRequired && props.value === undefined);
  const control = wasYaml ? "yaml" : controlFor(props.schema, props.value);
  switch (control) {
    case "group":
      return (
        <Section {...props}>
          <Inclusion {...props} />
          <Members {...props} />
        </Section>
      );
    case "map":
      return <MapField {...props} />;
    case "list":
      return <ListField {...props} />;
    case "choice":
      return <ChoiceField {...props} />;
    case "switch":
      return needsAnswer ? (
        <ChoiceField {...props} schema={{ ...props.schema, enum: [true, false] }} />
      ) : (
        <SwitchField {...props} />
      );
    case "number":
    case "quantity":
      return <NumberField {...props} isQuantity={control === "quantity"} />;
    case "text":
      return <TextField {...props} />;
    case "yaml": {
      const onChange = (value: JsonValue | undefined): void => {
        setWasYaml(true);
        props.onChange(value);
      };
      return <YamlField {...props} onChange={onChange} />;
    }
  }
}

function objectOf(value: JsonValue | undefined): JsonObject {
  return isJsonObject(value) ? value : {};
}

/** An optional object or list that has become empty is removed, unless it is saved that way or has a default. */
function unlessEmpty(value: JsonObject | readonly JsonValue[], props: FieldProps): JsonValue | undefined {
  const isKept = props.isRequired || props.saved !== undefined || props.schema.default !== undefined;
  // Defaults alone are no input, and would be refused while a required field is missing.
  const isAbandoned =
    props.schema.required?.some((name) => !Object.hasOwn(value, name)) === true &&
    jsonEquals(value, withDefaults({}, props.schema));
  return isKept || (Object.keys(value).length > 0 && !isAbandoned) ? value : undefined;
}

/** An optional object shows the defaults of its fields even while it is absent, so they alone could neither add nor remove it. */
function Inclusion({ label, schema, value, isRequired, isLocked, onChange }: FieldProps): VNode | null {
  const defaults = objectOf(withDefaults({}, schema));
  if (isRequired || schema.default !== undefined || Object.keys(defaults).length === 0) return null;
  return (
    <label class="field field-switch inclusion">
      <input
        type="checkbox"
        checked={value !== undefined}
        disabled={isLocked}
        onChange={(event) => onChange(event.currentTarget.checked ? defaults : undefined)}
      />
      Include {label}
    </label>
  );
}

/** The declared fields of an object. */
export function Members(props: FieldProps): VNode {
  const { form, path, schema, value, saved, onChange } = props;
  const first = form.order.filter((each) => idOf(each.slice(0, -1)) === idOf(path)).flatMap((each) => each.slice(-1));
  const change = (name: string, member: JsonValue | undefined): void => {
    const object = isJsonObject(value) ? value : objectOf(withDefaults({}, schema));
    onChange(unlessEmpty(withMember(object, name, member), props));
  };
  return (
    <div class="fields">
      {orderedMembers(schema, first).map(([name, own]) => (
        <Field
          {...props}
          key={name}
          path={[...path, name]}
          label={labelOf(name)}
          schema={own}
          value={isJsonObject(value) ? getMember(value, name) : withDefaults(undefined, own)}
          saved={getMember(objectOf(saved), name)}
          isRequired={schema.required?.includes(name) === true}
          onChange={(member) => change(name, member)}
        />
      ))}
    </div>
  );
}

/** A part of the form that can be folded. It opens by itself when something in it is wrong. */
function Section(props: FieldProps & { readonly count?: number; readonly children: ComponentChildren }): VNode {
  const { form, path, label, schema, isRequired, count = 0, children } = props;
  const id = idOf(path);
  const range = describeRange(schema, props.value);
  const hasProblem = range?.isOutside || form.problems.some(({ at }) => `${at}/`.startsWith(`${id}/`));
  const [isOpen, setOpen] = useState(isRequired && schema.default === undefined);
  useEffect(() => {
    if (hasProblem) setOpen(true);
  }, [hasProblem, form.problems]);
  return (
    <details class="fold field-wide" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary id={id}>
        <span class="fold-title">{label}</span>
        {count > 0 && <span class="fold-count">{count}</span>}
        <span class="fold-hint">
          <Description text={schema.description} />
        </span>
      </summary>
      <Messages messages={messagesAt(form.problems, id)} range={range} />
      {children}
    </details>
  );
}

function Entry(props: FieldProps & { readonly onRemove: () => void }): VNode {
  const remove = (): void => {
    // The button is about to go, and would take the focus with it.
    reveal(document.getElementById(idOf(props.path.slice(0, -1))));
    props.onRemove();
  };
  return (
    <div class="entry">
      <Field {...props} />
      {!props.isLocked && (
        <button type="button" class="button small" aria-label={`Remove ${props.label}`} onClick={remove}>
          Remove
        </button>
      )}
    </div>
  );
}

function ListField(props: FieldProps): VNode {
  const { path, label, value, isLocked, onChange } = props;
  const items = isJsonArray(value) ? value : [];
  const schema = props.schema.items ?? {};
  const blankIfUnset = (item: JsonValue | undefined): JsonValue => item ?? (schema.type === "object" ? {} : "");
  const focusLater = useFocusLater();
  const add = (): void => {
    focusLater(idOf([...path, String(items.length)]));
    onChange([...items, blankValue(schema)]);
  };
  return (
    <Section {...props} count={items.length}>
      {items.map((item, index) => (
        <Entry
          {...props}
          key={`${index} of ${items.length}`}
          path={[...path, String(index)]}
          label={`${label} ${index + 1}`}
          schema={schema}
          value={item}
          saved={undefined}
          isRequired
          onChange={(next) => onChange(items.with(index, blankIfUnset(next)))}
          onRemove={() => onChange(unlessEmpty(items.toSpliced(index, 1), props))}
        />
      ))}
      {!isLocked && (
        <button type="button" class="button" aria-label={`Add to ${label}`} onClick={add}>
          Add
        </button>
      )}
    </Section>
  );
}

function MapField(props: FieldProps): VNode {
  const { path, label, saved, isLocked, onChange } = props;
  const entries = objectOf(props.value);
  const schema = memberSchema(props.schema, "") ?? {};
  const [typed, setTyped] = useState("");
  const newKey = typed.trim();
  const canAdd = newKey !== "" && !Object.hasOwn(entries, newKey);
  const focusLater = useFocusLater();
  const add = (): void => {
    if (!canAdd) return;
    focusLater(idOf([...path, newKey]));
    onChange(withMember(entries, newKey, blankValue(schema)));
    setTyped("");
  };
  const addOnEnter = (event: KeyboardEvent): void => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    add();
  };
  return (
    <Section {...props} count={Object.keys(entries).length}>
      {Object.entries(entries).map(([key, member]) => (
        <Entry
          {...props}
          key={key}
          path={[...path, key]}
          label={key}
          schema={schema}
          value={member}
          saved={getMember(objectOf(saved), key)}
          isRequired
          onChange={(next) => onChange(withMember(entries, key, next ?? (schema.type === "object" ? {} : "")))}
          onRemove={() => onChange(unlessEmpty(withMember(entries, key, undefined), props))}
        />
      ))}
      {!isLocked && (
        <div class="field-row">
          <input
            type="text"
            aria-label={`Name of a new entry in ${label}`}
            placeholder="Name of a new entry"
            value={typed}
            onInput={(event) => setTyped(event.currentTarget.value)}
            onKeyDown={addOnEnter}
          />
          <button type="button" class="button" aria-label={`Add to ${label}`} disabled={!canAdd} onClick={add}>
            Add
          </button>
        </div>
      )}
    </Section>
  );
}
