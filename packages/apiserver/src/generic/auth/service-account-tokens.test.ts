import type { KubernetesObject } from "@slipway/objects";
import { beforeAll, describe, expect, test } from "vitest";
import { type BoundKind, ServiceAccountTokens } from "./service-account-tokens.ts";
import { createSigningKey, readSigningKey, type SigningKey } from "./signing-key.ts";

const issuer = "https://kubernetes.default.svc";
const robot = object("ServiceAccount", "robot", "u1");
const pod = object("Pod", "p", "u2");
let key: SigningKey;
let otherKey: SigningKey;

beforeAll(async () => {
  key = await readSigningKey(await createSigningKey());
  otherKey = await readSigningKey(await createSigningKey());
});

function object(kind: string, name: string, uid: string): KubernetesObject {
  return { apiVersion: "v1", kind, metadata: { name, namespace: "a", uid } };
}

function deleted(held: KubernetesObject): KubernetesObject {
  return { ...held, metadata: { ...held.metadata, deletionTimestamp: "2025-12-31T23:58:59Z" } };
}

interface Surroundings {
  readonly now?: string;
  readonly objects?: readonly KubernetesObject[];
  readonly key?: SigningKey;
}

function tokens({
  now = "2026-01-01T00:00:00Z",
  objects = [robot, pod],
  ...own
}: Surroundings = {}): ServiceAccountTokens {
  return new ServiceAccountTokens({
    key: async () => own.key ?? key,
    issuer,
    host: { now: () => new Date(now), uuid: () => "j1" },
    find: async (kind: BoundKind | "ServiceAccount", _namespace, name) =>
      objects.find((each) => each.kind === kind && each.metadata.name === name),
  });
}

const hour = { account: robot, audiences: [issuer], expirationSeconds: 3_600 };

test("a token names its account, its groups and the pod that it is bound to", async () => {
  const token = await tokens().issue({ ...hour, bound: pod, node: { name: "n", uid: "u3" } });
  const [header = "", claims = ""] = token.split(".").map((part) => Buffer.from(part, "base64url").toString());
  expect(JSON.parse(header)).toEqual({ alg: "RS256", kid: key.id });
  expect(Object.keys(JSON.parse(claims))).toEqual(["aud", "exp", "iat", "iss", "jti", "kubernetes.io", "nbf", "sub"]);
  expect(await tokens().review(token)).toEqual({
    audiences: [issuer],
    user: {
      name: "system:serviceaccount:a:robot",
      uid: "u1",
      groups: ["system:serviceaccounts", "system:serviceaccounts:a", "system:authenticated"],
      extra: {
        "authentication.kubernetes.io/credential-id": ["JTI=j1"],
        "authentication.kubernetes.io/node-name": ["n"],
        "authentication.kubernetes.io/node-uid": ["u3"],
        "authentication.kubernetes.io/pod-name": ["p"],
        "authentication.kubernetes.io/pod-uid": ["u2"],
      },
    },
  });
});

describe("a token does not hold", () => {
  test.for<{ when: string; at: Surroundings; says: string }>([
    { when: "after its time", at: { now: "2026-01-01T01:01:01Z" }, says: "service account token has expired" },
    { when: "before its time", at: { now: "2025-12-31T23:00:00Z" }, says: "service account token is not valid yet" },
    { when: "without its account", at: { objects: [pod] }, says: 'serviceaccounts "robot" not found' },
    {
      when: "when its account was made anew",
      at: { objects: [object("ServiceAccount", "robot", "u9"), pod] },
      says: "service account UID (u9) does not match claim (u1)",
    },
    {
      when: "when only a finalizer keeps its account",
      at: { objects: [deleted(robot), pod] },
      says: "a/robot has been deleted",
    },
    {
      when: "when only a finalizer keeps its pod",
      at: { objects: [robot, deleted(pod)] },
      says: "has been invalidated",
    },
    { when: "without its pod", at: { objects: [robot] }, says: "service account token has been invalidated" },
    {
      when: "when its pod was made anew",
      at: { objects: [robot, object("Pod", "p", "u9")] },
      says: "pod UID (u9) does not match service account pod ref claim (u2)",
    },
  ])("$when", async ({ at, says }) => {
    const token = await tokens().issue({ ...hour, bound: pod });
    await expect(tokens(at).review(token)).rejects.toThrow(says);
  });

  test("for another audience", async () => {
    const token = await tokens().issue({ ...hour, audiences: ["vault"] });
    await expect(tokens().review(token)).rejects.toThrow(
      `token audiences ["vault"] is invalid for the target audiences ["${issuer}"]`,
    );
    expect((await tokens().review(token, ["vault", "other"]))?.audiences).toEqual(["vault"]);
  });
});

describe("a forged token is refused:", () => {
  const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  const decode = (part = ""): object => JSON.parse(Buffer.from(part, "base64url").toString());

  test.for<{ what: string; forge: (parts: readonly string[]) => string }>([
    { what: "without a signature", forge: ([header, claims]) => `${header}.${claims}.` },
    { what: "with the algorithm none", forge: ([, claims]) => `${encode({ alg: "none" })}.${claims}.` },
    {
      what: "for another account",
      forge: ([header, claims, signature]) => `${header}.${encode({ ...decode(claims), sub: "x" })}.${signature}`,
    },
    {
      what: "with an algorithm that takes the public key for a secret",
      forge: ([, claims, signature]) => `${encode({ alg: "HS256", kid: key.id })}.${claims}.${signature}`,
    },
  ])("$what", async ({ forge }) => {
    const token = await tokens().issue(hour);
    await expect(tokens().review(forge(token.split(".")))).rejects.toThrow();
  });

  test("signed by another key, whichever it names", async () => {
    const foreign = await tokens({ key: otherKey }).issue(hour);
    await expect(tokens().review(foreign)).rejects.toThrow("no keys found");
    const [, claims, signature] = foreign.split(".");
    await expect(tokens().review(`${encode({ alg: "RS256", kid: key.id })}.${claims}.${signature}`)).rejects.toThrow();
  });

  test.for(["", "nonsense", "a.b.c", "..", "{}.{}.{}", `${encode({})}.${encode({ iss: "other" })}.x`])(
    "what is no token of ours is nobody's: %s",
    async (token) => {
      expect(await tokens().review(token)).toBeUndefined();
    },
  );
});
