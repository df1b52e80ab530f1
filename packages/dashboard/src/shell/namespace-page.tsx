import { useState } from "preact/hooks";
import type { Kind } from "../catalog/kind.ts";
import { isUsable, namespacePattern } from "./namespaces.ts";
import { Failure, Heading } from "./parts.tsx";
import { goTo, linkTo } from "./route.ts";

/** Asks a new user where to work, if no namespace or several were found. */
export function NamespacePage({ usable, kinds }: { usable: readonly string[]; kinds: readonly Kind[] }) {
  const [typed, setTyped] = useState("");
  const [refused, setRefused] = useState<string>();
  const [error, setError] = useState<Error>();
  function submit(event: Event): void {
    event.preventDefault();
    setError(undefined);
    isUsable(typed, kinds).then((isAllowed) => (isAllowed ? goTo(typed, "catalog") : setRefused(typed)), setError);
  }
  const advice = usable.length > 0 ? "You can work in these." : "The platform team can tell you its name.";
  return (
    <form class="card gate" onSubmit={submit}>
      <Heading title="Choose your namespace" summary={`${advice} This browser remembers your choice.`} />
      {usable.map((name) => (
        <a key={name} class="button" href={linkTo(name, "catalog")}>
          {name}
        </a>
      ))}
      <label>
        {usable.length > 0 ? "Another namespace" : "Namespace"}
        <input
          required
          value={typed}
          pattern={namespacePattern}
          title="Lower-case letters, digits and hyphens"
          autocapitalize="none"
          spellcheck={false}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
      </label>
      {refused === typed && (
        <p class="notice error" role="alert">
          You seem to have no access to {typed}. Check the spelling, ask the platform team, or{" "}
          <a href={linkTo(typed, "catalog")}>open it anyway</a>.
        </p>
      )}
      <Failure error={error} />
      <button type="submit" class="button primary">
        Continue
      </button>
    </form>
  );
}
