import { useEffect, useRef, useState } from "preact/hooks";
import { namespacePattern } from "./namespaces.ts";

interface PickerProps {
  tenants: readonly string[];
  namespaces: readonly string[];
  namespace: string;
  onPick(namespace: string): void;
}

/** Offers the namespaces that were found. Any other can be typed, since most users may list none. */
export function Picker({ tenants, namespaces, namespace, onPick }: PickerProps) {
  const [isTyping, setTyping] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => field.current?.focus(), [isTyping]);
  if (isTyping) {
    const submit = (event: Event): void => {
      event.preventDefault();
      setTyping(false);
      if (field.current?.value) onPick(field.current.value);
    };
    return (
      <form class="picker" onSubmit={submit}>
        <input
          ref={field}
          aria-label="Namespace"
          placeholder="Namespace"
          pattern={namespacePattern}
          title="Lower-case letters, digits and hyphens"
          onKeyDown={({ key }) => key === "Escape" && setTyping(false)}
        />
        <button type="submit" class="button">
          Open
        </button>
      </form>
    );
  }
  const others = [...new Set([namespace, ...namespaces])]
    .filter((name) => !tenants.includes(name))
    .sort((a, b) => a.localeCompare(b));
  const group = (label: string, names: readonly string[]) =>
    names.length > 0 && (
      <optgroup label={label}>
        {names.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </optgroup>
    );
  return (
    <div class="picker">
      <label for="namespace-picker">Namespace</label>
      <select
        id="namespace-picker"
        value={namespace}
        onChange={({ currentTarget: { value } }) => (value === "" ? setTyping(true) : onPick(value))}
      >
        {group("Tenants", tenants)}
        {group("Namespaces", others)}
        <option value="">Another namespace…</option>
      </select>
    </div>
  );
}
