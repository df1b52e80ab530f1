/** The page's side of the dashboard's own login. The tokens stay in cookies that scripts cannot read. */

let isOffered = false;
let refreshing: Promise<Response> | undefined;
let tabs: BroadcastChannel | undefined;

/** Whether the server signs users in by itself, which its first answer shows. */
export function hasLogin(): boolean {
  return isOffered;
}

/** Sends a request, and once more after refreshing a stale token. The server has then passed nothing on to the cluster. */
export async function withFreshToken(send: () => Promise<Response>): Promise<Response> {
  let response = await send();
  if (sessionIn(response) === "stale") {
    refreshing ??= changeSession("refresh").finally(() => (refreshing = undefined));
    const refreshed = await refreshing;
    response = refreshed.ok ? await send() : refreshed.clone();
  }
  isOffered ||= sessionIn(response) !== null;
  if (isOffered) tabs ??= Object.assign(new BroadcastChannel(`slipway ${location.pathname}`), { onmessage: leave });
  return response;
}

/** Whether the user is signed in, and it is the cluster that refuses the token. */
export function isRejection(response: Response): boolean {
  return response.status === 401 && sessionIn(response) === "fresh";
}

/** @param asksAgain makes the provider ask who the user is, even if it remembers somebody */
export function signInLink(asksAgain = false): string {
  return `./auth/sign-in?${new URLSearchParams({ route: location.hash.slice(1), ...(asksAgain && { again: "" }) })}`;
}

/** Ends the session, and empties every tab of the dashboard. */
export async function signOut(): Promise<void> {
  const { ok, status } = await changeSession("sign-out");
  if (!ok) throw new Error(`The server answered with status ${status}.`);
  tabs?.postMessage("signed out");
  leave();
}

export function askLogin(route: string, options: RequestInit): Promise<Response> {
  return fetch(`./auth/${route}`, { ...options, headers: { "Slipway-Token": "none" } });
}

function sessionIn(response: Response): string | null {
  return response.headers.get("Slipway-Session");
}

/** Tabs take turns, because a refresh token may work only once. `keepalive` saves the next one even if the tab closes. */
async function changeSession(route: "refresh" | "sign-out"): Promise<Response> {
  return navigator.locks.request("slipway.session", () => askLogin(route, { method: "POST", keepalive: true }));
}

function leave(): void {
  sessionStorage.clear(); // drafts may hold passwords
  location.replace("./?login=ended");
}
