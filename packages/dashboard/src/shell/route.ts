/** Addresses are `#/NAMESPACE/PAGE/KIND/NAME`. In the fragment, they work under any path of a login proxy. */
import { useEffect, useState } from "preact/hooks";
import { acceptLink } from "../session.ts";

export function linkTo(...parts: readonly string[]): string {
  return `#/${parts.map(encodeURIComponent).join("/")}`;
}

export function goTo(...parts: readonly string[]): void {
  location.hash = linkTo(...parts);
}

/** Takes a token out of the address, and stays on the page that was shown, so that nothing typed is lost. */
function readHash(previous: string): string {
  if (acceptLink(location.hash)) history.replaceState(null, "", previous || "#/");
  return location.hash;
}

export function useRoute(): string[] {
  const [hash, setHash] = useState(() => readHash(""));
  useEffect(() => {
    const update = (): void => setHash(readHash);
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  try {
    return hash.split("/").slice(1).filter(Boolean).map(decodeURIComponent);
  } catch {
    return [];
  }
}
