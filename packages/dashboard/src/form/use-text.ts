import { type JsonValue, jsonEquals } from "@slipway/objects";
import { useState } from "preact/hooks";

type Value = JsonValue | undefined;

export interface TextOfValue {
  readonly text: string;
  /** Why the text cannot be read. The value is then still the last one that could. */
  readonly problem: string | undefined;
  type(text: string): void;
}

/** The text of a value as the user typed it, such as `1.50` or YAML with comments, until the value changes elsewhere. */
export function useText(
  value: Value,
  onChange: (value: Value) => void,
  format: (value: Value) => string,
  read: (text: string) => Value,
): TextOfValue {
  const [typed, setTyped] = useState<{ text: string; value: Value; problem?: string }>();
  const current = typed !== undefined && jsonEquals(typed.value ?? null, value ?? null) ? typed : undefined;
  return {
    text: current?.text ?? format(value),
    problem: current?.problem,
    type(text) {
      try {
        const next = read(text);
        setTyped({ text, value: next });
        onChange(next);
      } catch (error) {
        const [problem = ""] = (error instanceof Error ? error.message : String(error)).split(/:?\n/);
        setTyped({ text, value, problem });
      }
    },
  };
}
