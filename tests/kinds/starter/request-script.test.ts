/** The script with which the starter verifies a WebApp, against an application and a proxy on loopback. */
import { test } from "vitest";
import { isOnPath } from "../../../testbed/src/index.ts";
import { type Answer, serve, useScripts } from "./scripts.ts";

const runScript = useScripts();

const pages: Readonly<Record<string, ReturnType<Answer>>> = {
  "/": [200],
  "/admin": [401],
  "/old": [302, "", "/"],
  "/loop": [302, "", "/loop"],
  "/to-orders": [302, "", "/orders"],
  "/orders": [503],
  "/$(false);[1]": [200],
};
const app: Answer = ({ url = "" }) => pages[url] ?? [404, "no such page"];
const unrouted = [404, "no such route"] as const;
const proxy: Answer = (request) => (request.headers.host?.startsWith("127.") ? app(request) : unrouted);

const ownLogin: Answer = ({ url }) => (url === "/sign-in" ? [200] : [302, "", "/sign-in"]);
const foreignLogin: Answer = () => [302, "", "http://localhost:1/sign-in"];

/** Gives `loss` in place of every `nth` answer. */
function losing(nth: number, loss: ReturnType<Answer>, answer = app): Answer {
  let count = 0;
  return (request) => (count++ % nth === 0 ? loss : answer(request));
}

/** Answers by whether the header Host names the server itself, or the public host. */
const byHost =
  (own: Answer, other: Answer): Answer =>
  (request) =>
    (request.headers.host?.endsWith(`:${request.socket.localPort}`) ? own : other)(request);

const toHttps: Answer = ({ headers, url }) => [301, "", `https://${headers.host}${url}`];
const behindTls: Answer = (request) => (request.headers["x-forwarded-proto"] === "https" ? app : toHttps)(request);

type Row = [title: string, path: string, service: Answer, front: Answer | undefined, expected: RegExp];

test.skipIf(!isOnPath("curl")).concurrent.for<Row>([
  ["a Service", "/", app, undefined, /^passed/],
  ["a public address", "/", app, proxy, /^passed/],
  ["a path with a shell's signs", "/$(false);[1]", app, proxy, /^passed/],
  ["a redirect", "/old", app, proxy, /^passed/],
  ["the application's login", "/admin", app, proxy, /^passed/],
  ["its login on another port", "/", () => [302, "", "http://127.0.0.1:1/"], undefined, /^passed/],
  ["a missing page", "/none", app, undefined, /^1: .*answers 404.*spec\.verifyPath/],
  ["an error", "/orders", app, proxy, /^1: .*answers 503: 15 of 15/],
  ["endless redirects", "/loop", app, proxy, /^1: .*redirects without end/],
  ["a proxy's login", "/", app, foreignLogin, /^passed.*has not been tried/s],
  ["an error behind a proxy's login", "/orders", app, ownLogin, /^1: .*answers 503/],
  ["an error behind the application's redirect", "/to-orders", app, foreignLogin, /^1: .*\/orders answers 503/],
  ["an error behind its redirect to HTTPS", "/orders", behindTls, undefined, /^1: .*answers 503/],
  ["an application that insists on TLS", "/", toHttps, proxy, /^passed/],
  ["one error in five", "/", losing(5, [503]), losing(5, [503]), /^passed/],
  ["one lost connection in five", "/", losing(5, undefined), proxy, /^passed/],
  ["one error in three", "/", losing(3, [503]), undefined, /^1: .*answers 503/],
  ["one error in two", "/", losing(2, [503]), ownLogin, /^1: .*answers 503/],
  ["a mesh that routes by Host", "/", byHost(app, () => [502]), proxy, /^passed/],
  ["an error in such a mesh", "/orders", byHost(app, () => [502]), ownLogin, /^1: /],
  ["an application that knows only its host", "/", byHost(() => [400], app), proxy, /^passed/],
  ["an error in such an application", "/orders", byHost(() => [403], app), ownLogin, /^1: .*answers 503/],
  ["a proxy that denies pods", "/", app, () => [403], /^passed.*has not been tried/s],
  ["a proxy that drops half of a pod's connections", "/", app, losing(2, undefined, proxy), /^passed/],
  ["a proxy that fails half of the requests", "/", app, losing(2, [502]), /^1: .*answers 502.*although/],
  ["a proxy without the route", "/", app, () => unrouted, /^1: .*answers 404.*although(?!.*verifyPublicAddress)/s],
  ["a proxy with only the front page", "/", app, ({ url }) => (url === "/" ? [200] : unrouted), /^1: .*pages below it/],
  ["an address out of reach", "/", app, () => undefined, /^2: .*gives no answer.*verifyPublicAddress: false/s],
])("%s (needs curl)", async ([, VERIFY_PATH, inner, front, expected], context) => {
  const [service, host] = [await serve(inner, context), front && (await serve(front, context))];
  const addresses = {
    SERVICE_URL: `http://${service}`,
    PUBLIC_URL: host ? `http://${host}` : "",
    HOST: host ?? service,
  };
  context.expect(await runScript("request", { ...addresses, VERIFY_PATH })).toMatch(expected);
});
