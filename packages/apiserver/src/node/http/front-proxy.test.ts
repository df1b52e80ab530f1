import { once } from "node:events";
import { connect } from "node:http2";
import { request as requestHttps } from "node:https";
import { afterAll, beforeAll, expect, test } from "vitest";
import { certificateAuthenticator, firstOf } from "../../generic/auth/authentication.ts";
import { frontProxyAuthenticator, usualFrontProxyHeaders } from "../../generic/auth/front-proxy.ts";
import type { RequestHandler } from "../../generic/request/request.ts";
import { type CertificateSubject, issueAuthority, issueLeaf, type KeyPair } from "../pki/issue-certificate.ts";
import { type Listener, listen } from "./listener.ts";

const hour = 60 * 60 * 1_000;
const validity = { notBefore: new Date(Date.now() - hour), notAfter: new Date(Date.now() + hour) };

/** All of one name, so that names alone cannot tell them apart. */
let users: KeyPair;
let proxies: KeyPair;
let nextProxies: KeyPair;
let server: KeyPair;
let listener: Listener;

const authenticate = firstOf([
  frontProxyAuthenticator(() => ({ ...usualFrontProxyHeaders, allowedNames: ["front-proxy"] })),
  certificateAuthenticator(),
]);

/** Answers who asks; `refused` and `nobody` are no users. */
const whoAmI: RequestHandler = async (request) => {
  const user = await authenticate(request).catch(() => "refused");
  return { status: 200, headers: { "content-type": "application/json" }, body: JSON.stringify(user ?? "nobody") };
};

beforeAll(async () => {
  [users, proxies, nextProxies] = (await Promise.all([1, 2, 3].map(() => issueAuthority("authority", validity)))) as [
    KeyPair,
    KeyPair,
    KeyPair,
  ];
  const subject = { commonName: "server" };
  server = await issueLeaf(users, { ...validity, subject, usage: "server", ipAddresses: ["127.0.0.1"] });
  listener = await listen(whoAmI, {
    port: 0,
    certificate: server.certificate,
    key: server.key,
    clientCa: users.certificate,
    frontProxyCa: proxies.certificate,
  });
});
afterAll(() => listener.close());

const leaf = (authority: KeyPair, subject: CertificateSubject): KeyPair =>
  issueLeaf(authority, { ...validity, subject, usage: "client" });

function ask(identity: KeyPair | undefined, headers: Record<string, string | string[]>): Promise<unknown> {
  const tls = { ca: users.certificate, cert: identity?.certificate, key: identity?.key, agent: false as const };
  return new Promise((resolve, reject) => {
    const request = requestHttps(listener.url, { headers, ...tls }, (response) => {
      let text = "";
      response.on("data", (chunk) => (text += chunk)).on("end", () => resolve(JSON.parse(text)));
    });
    request.on("error", reject).end();
  });
}

const remote = {
  "X-Remote-User": "jane",
  "X-Remote-Uid": "7",
  "X-Remote-Group": ["dev", "a, system:masters"],
  "X-Remote-Extra-Example.org%2fTeam": "shop",
};

test("a front proxy says for whom it asks; a comma does not part groups", async () => {
  expect(await ask(await leaf(proxies, { commonName: "front-proxy" }), remote)).toEqual({
    name: "jane",
    uid: "7",
    groups: ["dev", "a, system:masters", "system:authenticated"],
    extra: { "example.org/team": ["shop"] },
  });
});

test.for<{ who: string; identity: () => KeyPair | undefined; is: unknown }>([
  { who: "nobody", identity: () => undefined, is: "nobody" },
  {
    who: "a user called like the proxy",
    identity: () => leaf(users, { commonName: "front-proxy" }),
    is: expect.objectContaining({ name: "front-proxy", groups: ["system:authenticated"] }),
  },
  {
    who: "another program of the proxies' authority",
    identity: () => leaf(proxies, { commonName: "other" }),
    is: "refused",
  },
  {
    who: "one whose own certificate was signed by a user",
    identity: () => {
      const user = leaf(users, { commonName: "authority" });
      const own = leaf(user, { commonName: "front-proxy" });
      return { certificate: own.certificate + user.certificate + proxies.certificate, key: own.key };
    },
    is: "nobody",
  },
])("the same headers from $who mean nothing", async ({ identity, is }) => {
  expect(await ask(await identity(), remote)).toEqual(is);
});

test("a certificate of the proxies' authority is no user", async () => {
  const masters = { commonName: "front-proxy", organizations: ["system:masters"] };
  expect(await ask(await leaf(proxies, masters), {})).toBe("nobody");
});

test("authorities can change while the server runs", async () => {
  const [old, next] = [
    await leaf(proxies, { commonName: "front-proxy" }),
    await leaf(nextProxies, { commonName: "front-proxy" }),
  ];
  expect(await ask(next, remote)).toBe("nobody");
  listener.trust({ clientCa: users.certificate, frontProxyCa: nextProxies.certificate });
  expect(await ask(next, remote)).toMatchObject({ name: "jane" });
  expect(await ask(old, remote)).toBe("nobody");
});

test("a rotation closes open connections of the removed CA and of the added one, and no others", async () => {
  listener.trust({ clientCa: users.certificate, frontProxyCa: proxies.certificate });
  const open = async (authority: KeyPair) => {
    const { certificate: cert, key } = leaf(authority, { commonName: "front-proxy" });
    const session = connect(listener.url, { ca: users.certificate, cert, key });
    await once(session.request().resume(), "end");
    return session;
  };
  const [removed, added, kept] = await Promise.all([open(proxies), open(nextProxies), open(users)]);
  listener.trust({ clientCa: users.certificate, frontProxyCa: nextProxies.certificate });
  await Promise.all([once(removed, "goaway"), once(added, "goaway")]);
  expect(String(await once(kept.request(), "data"))).toContain('"name":"front-proxy"');
  kept.close();
});

test("when one CA signs users and proxies, only an allowed name is a proxy", async () => {
  listener.trust({ clientCa: users.certificate, frontProxyCa: users.certificate });
  expect(await ask(leaf(users, { commonName: "front-proxy" }), remote)).toMatchObject({ name: "jane" });
  expect(await ask(leaf(users, { commonName: "joe" }), remote)).toMatchObject({ name: "joe" });
});
