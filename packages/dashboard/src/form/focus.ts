import { useEffect, useLayoutEffect, useRef } from "preact/hooks";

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

/** The result takes the id of an element that the next render creates, and moves the focus there. */
export function useFocusLater(): (id: string) => void {
  const wanted = useRef<string | undefined>(undefined);
  useLayoutEffect(() => {
    if (wanted.current !== undefined) reveal(document.getElementById(wanted.current));
    wanted.current = undefined;
  });
  return (id) => {
    wanted.current = id;
  };
}
