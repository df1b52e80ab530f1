/** The script with which the starter verifies a WebApp, against an application and a proxy on loopback. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isOnPath, runProgram } from "../../../testbed/src/index.ts";
import { kindFolder } from "../../support/kind-folder.ts";

type Answer = (request: IncomingMessage) => readonly [status: number, body?: string, location?: string] | undefined;

const script = join(import.meta.dirname, "../../../examples/platform/kinds/verify/request.sh");
const folder = kindFolder();

async function serve(answer: Answer): Promise<string> {
  const server = createServer((request, response) => {
    const [status, body, location] = answer(request) ?? [];
    if (status === undefined) response.destroy();
    else response.writeHead(status, location ? { location } : {}).end(body);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const pages: Readonly<Record<string, ReturnType<Answer>>> = {
  "/": [200],
  "/admin": [401],
  "/old": [302, "", "/"],
  "/loop": [302, "", "/loop"],
  "/orders": [503],
  "/$(false);[1]": [200],
};
const app: Answer = ({ url = "" }) => pages[url] ?? [404, "no such page"];
const unrouted = [404, "no such route"] as const;
const proxy: Answer = (request) => (request.headers.host?.startsWith("127.") ? app(request) : unrouted);

test.skipIf(!isOnPath("curl")).each<[string, string, Answer | undefined, RegExp]>([
  ["a Service", "/", undefined, /^passed/],
  ["a public address", "/", proxy, /^passed/],
  ["a path with a shell's signs", "/$(false);[1]", proxy, /^passed/],
  ["a redirect", "/old", proxy, /^passed/],
  ["the application's login", "/admin", proxy, /^passed/],
  ["a missing page", "/none", undefined, /answers 404.*spec\.verifyPath/],
  ["an error", "/orders", proxy, /answers 503, and .* answers 503/],
  ["endless redirects", "/loop", proxy, /redirects without end/],
  ["a proxy that denies all", "/", () => [403], /answers 403, although/],
  ["a proxy without the route", "/", () => unrouted, /answers 404, although .* answers 200(?!.*verifyPublicAddress)/s],
  ["a proxy with only the front page", "/", ({ url }) => (url === "/" ? [200] : unrouted), /pages below it/],
  ["an address out of reach", "/", () => undefined, /gives no answer.*verifyPublicAddress: false/s],
])("%s (needs curl)", async (_, VERIFY_PATH, front, expected) => {
  const [service, host] = [await serve(app), front && (await serve(front))];
  const addresses = {
    SERVICE_URL: `http://${service}`,
    PUBLIC_URL: host ? `http://${host}` : "",
    HOST: host ?? service,
  };
  const env = { ...addresses, VERIFY_PATH, TMPDIR: folder.path, no_proxy: "*" };
  expect(await runProgram("sh", ["-eu", script], { env }).then(() => "passed", String)).toMatch(expected);
});
