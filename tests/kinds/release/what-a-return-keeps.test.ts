/** What a return does with the values that a bad release has generated, and says of the pods that have read its settings. */
import { type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isReady } from "@slipway/objects/facts";
import { decodedDataOf } from "@slipway/objects/secrets";
import { expect, test } from "vitest";
import { fails, passes, startReturning, thingWith } from "../support/returning-thing.ts";

const secretWith = (entries: string) => `add("v1", "Secret", { name: "login" }, { stringData: { ${entries} } });`;
const holds = (entries: string) =>
  `${secretWith(entries)} pods({ container: { envFrom: [{ secretRef: { name: "login" } }] } });`;
const variable = (source: string) => `pods({ container: { env: [{ name: "PASSWORD", ${source} }] } });`;
const password = 'PASSWORD: secret("password")';

test.for([password, 'USER: "app"'])(
  "a value that was only added to %s is no cost, and the next try gets it again",
  async (from) => {
    await using cluster = await startReturning(thingWith("old", holds(from) + passes));
    const added = holds(`${from}, SESSION: secret("session")`);
    const dataOf = async (stem: string) =>
      decodedDataOf((await cluster.list("Secret")).find(({ metadata }) => metadata.name?.startsWith(stem)));
    await cluster.begin(thingWith("new", added + fails));
    await cluster.untilReturn("recovered");
    const { session } = await dataOf("thing-shop-");
    expect([await cluster.value(), (await dataOf("login")).SESSION, session]).toEqual([
      "old",
      undefined,
      expect.any(String),
    ]);

    await cluster.begin(thingWith("fixed", added + passes));
    await cluster.untilValue("fixed");
    await cluster.pass(1);
    expect((await dataOf("login")).SESSION).toBe(session);
  },
);

test("a value that has come in a Secret of its own is no cost", async () => {
  await using cluster = await startReturning(thingWith("old", `pods(); ${passes}`));
  await cluster.begin(thingWith("new", holds(password) + fails));
  await cluster.untilReturn("recovered");
  const secrets = await cluster.list("Secret");
  expect(secrets.flatMap((each) => Object.keys(decodedDataOf(each)))).toEqual(["password"]);
});

test("a value that a nested instance has added for its parent's new spec is no cost", async () => {
  const options = { nests: '"vaults.acme.example"' };
  const inner = thingWith("", secretWith('...(spec.hasKey && { KEY: secret("key") })'), { kind: "Vault" });
  const nests = (hasKey: boolean) => `add("acme.example/v1", "Vault", { name: "a" }, { spec: { hasKey: ${hasKey} } });`;
  await using cluster = await startReturning(inner, thingWith("old", nests(false) + passes, options));
  await cluster.begin(thingWith("new", nests(true) + fails, options));
  await cluster.untilReturn("recovered");
  const secrets = await cluster.list("Secret");
  expect(secrets.flatMap((each) => Object.keys(decodedDataOf(each)))).toEqual(["key"]);
});

test.for([
  { was: "another key's value", from: holds(password), to: holds('PASSWORD: secret("next")') },
  { was: "another key's value in another entry", from: holds(password), to: holds('NEXT: secret("next")') },
  {
    was: "a part of an entry",
    from: secretWith('URL: "db://u:x@h"'),
    to: secretWith('URL: "db://u:" + secret("password") + "@h"'),
  },
  { was: "a fixed entry", from: secretWith('PASSWORD: "x"'), to: secretWith(password) },
  {
    was: "a fixed variable",
    from: variable('value: "x"'),
    to: secretWith(password) + variable('valueFrom: { secretKeyRef: { name: "login", key: "PASSWORD" } }'),
  },
])("the instance stays if a new value has replaced $was", async ({ from, to }) => {
  await using cluster = await startReturning(thingWith("old", from + passes));
  await cluster.begin(thingWith("new", to + fails));
  await cluster.untilReturn("stays");
  expect([await cluster.value(), await cluster.status()]).toEqual([
    "new",
    expect.stringContaining("a cost under Credentials"),
  ]);
});

test("the instance stays if the way back would delete a nested instance's generated values", async () => {
  const options = { nests: '"vaults.acme.example"' };
  await using cluster = await startReturning(
    thingWith("", secretWith(password), { kind: "Vault" }),
    thingWith("old", passes, options),
  );
  await cluster.begin(
    thingWith("new", `add("acme.example/v1", "Vault", { name: "a" }, { spec: {} }); ${fails}`, options),
  );
  await cluster.untilReturn("stays");
  expect(await cluster.status()).toContain("going back would delete Vault/a with its generated values");
});

const reads = (options = "") =>
  `pods({ container: { envFrom: [{ configMapRef: { name: "settings" } }] }, ${options} });`;
const marked = 'annotations: { "slipway/restart-on-config-change": "true" }';

test.for([
  { title: "has no restarts", from: reads(), to: `${reads()} verifies("sleep 20; exit 1");` },
  { title: "could not roll out", from: reads(marked), to: reads(`${marked}, failure: "ImagePullBackOff"`) + passes },
])("a pod that has read the bad setting is named until it is gone, if its workload $title", async ({ from, to }) => {
  await using cluster = await startReturning(thingWith("old", from + passes));
  const replacePod = async () => {
    const pods = await cluster.list("Pod");
    const pod = pods.find((each) => textAt(each, "metadata", "labels", "app") === "web" && isReady(each));
    await cluster.client.delete(refOf(pod as KubernetesObject));
  };
  await cluster.begin(thingWith("new", to));
  await cluster.untilValue("new");
  await cluster.pass(1);
  await replacePod();
  await cluster.untilReturn("recovered");
  const status = await cluster.status();
  expect(status).toMatch(
    /pods of Deployment\/web that started during the release still have its values of ConfigMap\/settings.*kubectl rollout restart deployment\/web -n default/,
  );
  expect(status).not.toContain("works again");

  await replacePod();
  await cluster.pass(10);
  expect(await cluster.status()).toContain("and works again");
});

test.for([
  { title: "is older than the release", options: "" },
  { title: "has come with the return", options: marked },
])("an instance works again if its pod $title", async ({ options }) => {
  await using cluster = await startReturning(thingWith("old", reads(options) + passes));
  await cluster.begin(thingWith("new", reads(options) + fails));
  await cluster.untilReturn("recovered");
  expect(await cluster.status()).toMatch(/and works again.* recovered .*works again/s);
});
