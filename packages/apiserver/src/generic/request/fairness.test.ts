import { expect, test } from "vitest";
import { systemHost } from "../host.ts";
import { createApiServer } from "../server.ts";
import type { ApiResponse } from "./request.ts";

test.for([
  ["one user", () => "flooder"],
  ["the ServiceAccounts of one namespace", (index: number) => `system:serviceaccount:blue:robot-${index}`],
] as const)("a flood by %s gets 429, and others are still served", async ([, nameOf]) => {
  let release = (_allowed: boolean): void => {};
  const slow = new Promise<boolean>((resolve) => {
    release = resolve;
  });
  const server = createApiServer({
    host: systemHost(() => {}),
    authenticate: async ({ headers }) => ({ name: headers.user ?? "", groups: [] }),
    authorize: ({ name }) => name === "jane" || slow,
    version: {},
    info: { title: "", version: "" },
    operation: { maxRequestsInFlight: 40 },
  });
  const get = (user: string): Promise<ApiResponse> => {
    const { signal } = new AbortController();
    return server.handle({ method: "GET", url: "/apis", headers: { user }, body: (async function* () {})(), signal });
  };
  const flood = Array.from({ length: 100 }, (_, index) => get(nameOf(index)));
  expect(await flood.at(-1)).toMatchObject({ status: 429, headers: { "retry-after": "1" } });
  expect((await get("jane")).status).toBe(200);
  release(true);
  expect((await Promise.all(flood)).filter(({ status }) => status === 200)).toHaveLength(30);
});
