/** The token of the printed link, and whether the server still accepts the user. */

const storageKey = "slipway.token";

export type Connection = "connected" | "signed-out" | "rejected" | "unreachable";

let connection: Connection = "connected";
let tokenOfTab = "";
const listeners = new Set<(connection: Connection) => void>();

/** Keeps the token of a link, if it has one. All tabs share it, so a new link opened anywhere signs them all in. */
export function acceptLink(link: string): boolean {
  const token = /#token=([\w-]+)/.exec(link)?.[1];
  if (token === undefined) return false;
  tokenOfTab = token;
  remember(storageKey, token);
  return true;
}

export function currentToken(): string {
  return recall(storageKey) ?? tokenOfTab;
}

export function setConnection(next: Connection): void {
  if (next === connection) return;
  connection = next;
  for (const listener of listeners) listener(next);
}

/** Calls `listener` now and on every change, until the result is called. */
export function followConnection(listener: (connection: Connection) => void): () => void {
  listeners.add(listener);
  listener(connection);
  return () => listeners.delete(listener);
}

export function remember(key: string, value: string): void {
  try {
    localStorage.setItem(key, value);
  } catch {
    // The browser blocks storage. The page works without it until it is reloaded.
  }
}

export function recall(key: string): string | undefined {
  try {
    return localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}
