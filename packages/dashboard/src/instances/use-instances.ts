/** The live rows of some kinds, over one connection, which a hidden tab gives up: all tabs share only six. */
import type { RolloutInstance } from "@slipway/kinds/release";
import { useEffect, useState } from "preact/hooks";
import { send } from "../api.ts";
import type { State } from "../shell/parts.tsx";

/** An instance's value in one of its kind's `columns`. */
export interface Cell {
  readonly name: string;
  readonly text: string;
  readonly isDate?: boolean;
}

export interface Row {
  /** `GROUP/VERSION/KIND` */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string | undefined;
  /** The uid of its controller, which for a nested instance is its parent. */
  readonly ownerUid?: string | undefined;
  readonly created: string;
  readonly resourceVersion: string;
  readonly revision: string;
  readonly state: State;
  readonly message: string;
  readonly cells: readonly Cell[];
  readonly isProtected: boolean;
  /** As a rollout judges the instance. */
  readonly trouble?: RolloutInstance["trouble"];
}

export function nameOf({ namespace, name }: Row): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

/** One line of `/slipway/instances`. */
interface Line {
  readonly kind: string;
  readonly rows?: readonly Omit<Row, "kind">[];
  readonly row?: Omit<Row, "kind">;
  readonly gone?: Omit<Row, "kind">;
  readonly error?: string;
}

interface Instances {
  /** Sorted by name. Absent until there is a row, or every kind has answered. */
  readonly rows?: readonly Row[] | undefined;
  readonly error?: Error | undefined;
}

/** Changes are drawn together, so a burst costs no more than one. */
const drawMs = 120;
const retryMs = 1500;

/** @param namespace `""`: all */
export function useInstances(kinds: readonly string[], namespace: string, name = ""): Instances {
  const query = String(
    new URLSearchParams([...kinds.map((kind) => ["kind", kind]), ["namespace", namespace], ["name", name]]),
  );
  const [instances, setInstances] = useState<Instances>({});
  useEffect(() => {
    if (kinds.length === 0) return undefined;
    const byKind = new Map<string, Map<string, Row>>();
    const errors = new Map<string, Error>();
    let drawing: number | undefined;
    let connection = new AbortController();

    function draw(): void {
      drawing ??= window.setTimeout(() => {
        drawing = undefined;
        const rows = [...byKind.values()].flatMap((each) => [...each.values()]);
        rows.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : a.kind < b.kind ? -1 : 1));
        const isKnown =
          rows.length > 0 || (byKind.size > 0 && kinds.every((kind) => byKind.has(kind) || errors.has(kind)));
        setInstances({ rows: isKnown ? rows : undefined, error: [...errors.values()][0] });
      }, drawMs);
    }

    function apply({ kind, rows, row, gone, error }: Line): void {
      const keyOf = (each: Omit<Row, "kind">): string => `${each.namespace}/${each.name}`;
      errors.delete("");
      if (error === undefined) errors.delete(kind);
      else errors.set(kind, new Error(error));
      if (rows) byKind.set(kind, new Map());
      for (const each of rows ?? (row ? [row] : [])) byKind.get(kind)?.set(keyOf(each), { ...each, kind });
      if (gone) byKind.get(kind)?.delete(keyOf(gone));
      draw();
    }

    async function follow(signal: AbortSignal): Promise<void> {
      while (!signal.aborted) {
        try {
          const response = await send("GET", `/slipway/instances?${query}`, { signal });
          await readLines(response, (line) => apply(JSON.parse(line))).catch(() => {}); // the next attempt tells why
        } catch (error) {
          if (signal.aborted) return;
          errors.set("", error as Error);
          draw();
        }
        await new Promise((resolve) => setTimeout(resolve, retryMs));
      }
    }

    function connect(): void {
      connection.abort();
      connection = new AbortController();
      if (!document.hidden) void follow(connection.signal);
    }
    connect();
    document.addEventListener("visibilitychange", connect);
    return () => {
      document.removeEventListener("visibilitychange", connect);
      connection.abort();
      clearTimeout(drawing);
    };
  }, [query]);
  return kinds.length === 0 ? { rows: [] } : instances;
}

async function readLines(response: Response, onLine: (line: string) => void): Promise<void> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let chunk = await reader?.read(); chunk?.value !== undefined; chunk = await reader?.read()) {
    const lines = chunk.value.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const line of lines) if (line !== "") onLine(line);
  }
}
