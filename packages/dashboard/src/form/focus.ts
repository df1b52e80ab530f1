import { useEffect, useRef } from "preact/hooks";

export function reveal(element: HTMLElement | null): void {
  for (let up = element; up !== null; up = up.parentElement) if (up instanceof HTMLDetailsElement) up.open = true;
  element?.focus();
}

/** Moves the focus to an element whenever `occasion` changes, so that it is seen and read aloud. */
export function useFocus<Element extends HTMLElement>(occasion: unknown): { current: Element | null } {
  const element = useRef<Element>(null);
  useEffect(() => element.current?.focus(), [occasion]);
  return element;
}
