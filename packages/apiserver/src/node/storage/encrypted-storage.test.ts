import type { JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { startCluster } from "../../cluster.ts";
import { systemHost } from "../../generic/host.ts";
import { createMemoryStorage } from "../../generic/storage/memory-storage.ts";
import type { ObjectStorage } from "../../generic/storage/storage.ts";
import { startTestCluster } from "../../testing/testing.ts";
import { encryptAtRest } from "./encrypted-storage.ts";
import { readEncryptionConfiguration } from "./encryption-config.ts";

const key = (name: string, secret = btoa(name.padEnd(32))) => ({ aesgcm: { keys: [{ name, secret }] } });
const rules = (providers: JsonValue[], resources = ["secrets"]) =>
  readEncryptionConfiguration({ kind: "EncryptionConfiguration", resources: [{ resources, providers }] }, "e.yaml");
const plain = new TextEncoder().encode("hunter2");
const login = "//secrets/default/login";
const read = async (storage: ObjectStorage, at = login) => new TextDecoder().decode((await storage.get(at))?.value);

test("reads, lists and events are in plain text, and the storage below is not", async () => {
  const raw = createMemoryStorage();
  const storage = await encryptAtRest(raw, rules([key("a")]));
  const events: unknown[] = [];
  storage.follow(login, (event) => events.push(event));
  const { revision } = await storage.update(login, plain, (await storage.create(login, plain)).revision);
  expect(await read(raw)).not.toContain("hunter2");
  expect((await storage.list(login)).items).toEqual([{ key: login, revision, value: plain }]);
  for await (const event of storage.watch(login, { after: 0, through: revision })) events.push(event);
  const expected = [{ value: plain }, { value: plain, previous: plain }];
  expect(events).toMatchObject([...expected, ...expected]);
});

test("existing data is encrypted, moved to a new key, and decrypted again", async () => {
  const raw = createMemoryStorage();
  await raw.create(login, plain);
  for (const [providers, stored] of [
    [[key("a")], /^k8s:enc:aesgcm:v1:a:/],
    [[key("b"), key("a")], /^k8s:enc:aesgcm:v1:b:/],
    [[{ identity: {} }, key("b")], /^hunter2$/],
  ] as const) {
    expect(await read(await encryptAtRest(raw, rules([...providers])))).toBe("hunter2");
    expect(await read(raw)).toMatch(stored);
  }
  expect(await read(await encryptAtRest(raw, []))).toBe("hunter2");
});

test("a missing key, a wrong key or a misspelled resource is refused, and a ciphertext is bound to its object", async () => {
  const raw = createMemoryStorage();
  const storage = await encryptAtRest(raw, rules([key("a")]));
  await storage.create(login, plain);
  for (const wrong of [[], rules([key("a")], ["secret"]), rules([key("b")]), rules([key("a", btoa("x".repeat(16)))])]) {
    await expect(encryptAtRest(raw, wrong)).rejects.toMatchObject({ code: "DECRYPTION_FAILED" });
  }
  await raw.create("//secrets/mine/copy", (await raw.get(login))?.value ?? plain);
  expect(await read(storage, "//secrets/mine/copy")).not.toContain("hunter2");
});

test.for([
  ["secrets", "/example.dev/secrets/a/b", false],
  ["secrets", "/_slipway/keys", true],
  ["widgets.example.dev", "/example.dev/widgets/a/b", true],
  ["*.", "//configmaps/a/b", true],
  ["*.", "/apps/deployments/a/b", false],
  ["*.*", "/apps/deployments/a/b", true],
] as const)("%s covers %s: %s", async ([resource, at, isCovered]) => {
  const raw = createMemoryStorage();
  await (await encryptAtRest(raw, rules([key("a")], [resource]))).create(at, plain);
  expect((await read(raw, at)) !== "hunter2").toBe(isCovered);
});

test("a configuration that would not encrypt is refused", () => {
  expect(() => rules([{ kms: {} }])).toThrow("e.yaml: resources[0].providers[0] must be either aesgcm or identity");
  expect(() => rules([key("a", "c2hvcnQ=")])).toThrow("keys[0].secret must be 16, 24 or 32 bytes in base64");
  expect(() => rules([key("a")], ["Secret"])).toThrow("resources must be a list of lower-case plural names");
  expect(() => rules([])).toThrow("providers must be a list with at least one entry");
});

test("a server that lacks another server's key stops, and reports no object as deleted", async () => {
  const raw = createMemoryStorage();
  const seen: string[] = [];
  const shared = { ...raw, catchUp: async () => {}, [Symbol.asyncDispose]: async () => void seen.push("closed") };
  await using cluster = await startTestCluster({ storage: raw });
  const host = systemHost(() => {});
  const storage = await encryptAtRest(shared, [], ({ code }) => seen.push(code));
  await using lacking = startCluster({
    storage,
    host,
    version: {},
    authenticate: async () => undefined,
    authorize: () => true,
  });
  await cluster.client.create({ apiVersion: "v1", kind: "Secret", metadata: { name: "login", namespace: "default" } });
  await lacking.server.catalog.find("", "v1", "secrets")?.kind.reader?.follow?.(() => seen.push("changed"));
  await encryptAtRest(raw, rules([key("a")]));
  expect(seen).toEqual(["DECRYPTION_FAILED", "closed"]);
});
