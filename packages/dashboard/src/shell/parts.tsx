/** Small pieces that several pages share. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ApiError } from "../api.ts";

export type State = "ready" | "waiting" | "failed" | "terminating" | "missing" | "unknown";

export const stateNames: Readonly<Record<State, string>> = {
  ready: "Ready",
  waiting: "In progress",
  failed: "Failed",
  terminating: "Deleting",
  missing: "Missing",
  unknown: "Not readable",
};

export function Badge({ state, children }: { state: State; children?: ComponentChildren }) {
  return <span class={`badge ${state}`}>{children ?? stateNames[state]}</span>;
}

interface HeadingProps {
  title: string;
  /** The links above the title. */
  trail?: readonly (readonly [text: string, href: string])[];
  icon?: ComponentChildren;
  badge?: ComponentChildren;
  summary?: ComponentChildren;
  /** Actions. */
  children?: ComponentChildren;
}

export function Heading({ title, trail = [], icon, badge, summary, children }: HeadingProps) {
  useEffect(() => {
    document.title = `${title} · Slipway`;
  }, [title]);
  return (
    <div class="heading">
      {trail.length > 0 && (
        <nav class="trail" aria-label="Breadcrumb">
          {trail.map(([text, href]) => (
            <a key={href} href={href}>
              {text}
            </a>
          ))}
        </nav>
      )}
      {icon}
      <div class="heading-text">
        <div class="heading-title">
          <h1>{title}</h1>
          {badge}
        </div>
        {summary && <p class="muted">{summary}</p>}
      </div>
      <div class="heading-actions">{children}</div>
    </div>
  );
}

export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <h2>{title}</h2>
      {children}
    </div>
  );
}

export function Failure({ error }: { error: Error | undefined }) {
  return error === undefined ? null : (
    <p class="notice error" role="alert">
      {error.message}
    </p>
  );
}

/** Stands in for what has not arrived yet. */
export function Pending({ error }: { error?: Error | undefined }) {
  if (error instanceof ApiError && error.code === 403) {
    return (
      <Empty title="You do not have the right to see this">
        <p role="alert">{error.message}</p>
        <p>Ask an administrator of the cluster for access.</p>
      </Empty>
    );
  }
  if (error !== undefined) {
    return (
      <Empty title="This could not be loaded">
        <p role="alert">{error.message}</p>
        <p>The page keeps trying.</p>
      </Empty>
    );
  }
  return (
    <div class="skeleton" role="status" aria-label="Loading">
      <div />
      <div />
      <div />
    </div>
  );
}

export function Section({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <section class="card panel" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

/** A message that would repeat the failure with which its page leads. */
export function Folded({ summary = "Message", text }: { summary?: string | undefined; text: string }) {
  return (
    <details class="folded">
      <summary>{summary}</summary>
      {text}
    </details>
  );
}

export function Search({ label, value, onInput }: { label: string; value: string; onInput(value: string): void }) {
  return (
    <input
      class="search"
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  );
}

export function Chip({ isOn, onClick, children }: { isOn: boolean; onClick(): void; children: ComponentChildren }) {
  return (
    <button type="button" class="chip" aria-pressed={isOn} onClick={onClick}>
      {children}
    </button>
  );
}

/** Browsers offer the clipboard only on loopback and over HTTPS. */
export function Copy({ text, label }: { text: string; label: string }) {
  const [result, setResult] = useState("Copy");
  if (navigator.clipboard === undefined) return null;
  const copy = (): void =>
    void navigator.clipboard.writeText(text).then(
      () => setResult("Copied"),
      () => setResult("Not copied"),
    );
  return (
    <button
      type="button"
      class="button small"
      aria-label={`${result} ${label}`}
      onClick={copy}
      onBlur={() => setResult("Copy")}
    >
      {result}
    </button>
  );
}

export function Age({ time }: { time: string }) {
  const [, setNow] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 30_000);
    return () => clearInterval(timer);
  }, []);
  const minutes = Math.floor((Date.now() - Date.parse(time)) / 60_000);
  if (Number.isNaN(minutes)) return null;
  const hours = Math.floor(minutes / 60);
  const span = hours >= 48 ? `${Math.floor(hours / 24)} days` : hours >= 1 ? `${hours} h` : `${minutes} min`;
  return (
    <time dateTime={time} title={time}>
      {minutes < 1 ? "just now" : `${span} ago`}
    </time>
  );
}

export function counted(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}
