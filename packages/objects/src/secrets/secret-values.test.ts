import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { SecretValues } from "./secret-values.ts";

function holding(...values: string[]): SecretValues {
  const secrets = new SecretValues();
  secrets.addObjects([{ apiVersion: "v1", kind: "Secret", metadata: { name: "a" }, stringData: { ...values } }]);
  return secrets;
}

test("a value with quotes or line breaks is masked in a difference, and in a message that quotes it", () => {
  const value = 'first "line"\nsecond\\line';
  const secrets = holding(value);
  const difference = { change: "added", path: "env", after: [{ value: `key=${value}` }] } as const;
  expect(secrets.maskDifference(difference)).toEqual({ ...difference, after: [{ value: "key=***" }] });
  expect(secrets.mask(`Invalid value: ${JSON.stringify(value)}`)).toBe('Invalid value: "***"');
});

test("a value that looks like a number or a part of a difference leaves its shape alone", () => {
  const difference = { change: "changed", path: "spec.size", before: 1000000, after: 10000001 } as const;
  expect(holding("1000000", "changed", "before").maskDifference(difference)).toEqual({ ...difference, before: "***" });
});

test.for([
  { key: "password", value: "hunter2", text: "hunter2", isMasked: true, isRevealed: true },
  { key: "password", value: "hunter2", text: btoa("hunter2"), isMasked: true, isRevealed: true },
  { key: "password", value: "short", text: "short", isMasked: false, isRevealed: false },
  { key: "host", value: "db.shop", text: "db.shop", isMasked: true, isRevealed: false },
])("$text, of the key $key: masked $isMasked, a leak $isRevealed", ({ key, value, text, isMasked, isRevealed }) => {
  const secrets = new SecretValues();
  secrets.addObjects([{ apiVersion: "v1", kind: "Secret", stringData: { [key]: value } }]);
  expect(secrets.mask(text)).toBe(isMasked ? "***" : text);
  expect(secrets.isRevealedBy({ urls: [`x:${text}@y`] })).toBe(isRevealed);
});

function withData(stringData: Record<string, string>): SecretValues {
  const secrets = new SecretValues();
  secrets.addObjects([{ apiVersion: "v1", kind: "Secret", stringData }]);
  return secrets;
}

const password = "cörrect horse/?>>";
const lines = Array.from({ length: 50 }, (_, line) => createHash("sha384").update(`${line}`).digest("base64"));
const privateKey = `-----BEGIN PRIVATE KEY-----\n${lines.join("\n")}\n-----END PRIVATE KEY-----\n`;

test.for([
  ["base64", Buffer.from(password).toString("base64")],
  ["base64 after a user name", Buffer.from(`bob:${password}`).toString("base64")],
  ["base64 for URLs", Buffer.from(`al${password}`).toString("base64url")],
  ["hexadecimal", Buffer.from(password).toString("hex")],
  ["percent-encoding", encodeURIComponent(password)],
  ["a query", new URLSearchParams({ p: password }).toString()],
])("a password is recognised in %s", ([, text]) => {
  expect(withData({ password }).mask(`got ${text} here`)).toBe("got *** here");
  expect(withData({ password }).isRevealedBy({ text: text ?? "" })).toBe(true);
});

test.for([
  ["its beginning", privateKey.slice(0, 1_000)],
  ["its end", privateKey.slice(-333)],
  ["one line", lines[12]],
  ["a piece of its base64", btoa(privateKey).slice(401, 700)],
])("a long value is masked where a text has only %s", ([, part]) => {
  expect(withData({ "tls.key": privateKey }).mask(`got ${part} here`)).toBe("got *** here");
});

const url = "postgres://shop:correct%20horse@shop-database.tenant.svc.cluster.local/shop";

test.for<[string, string, string, boolean]>([
  ["DATABASE_URL", url, url, true],
  ["DATABASE_URL", url, "correct horse", true],
  ["DATABASE_URL", url, "postgres://shop-database.tenant.svc.cluster.local/shop", false],
  ["DATABASE_URL", "postgres://a:b@db/shop", "postgres://a:b@db/shop", true],
  ["endpoint", "https://db.example/shop", "https://db.example/shop", false],
  ["config.yaml", "host: db.example\npassword: hunter2\n", "hunter2", true],
  ["config.yaml", "host: db.example\npassword: hunter2\n", "db.example", false],
  ["identity", privateKey, lines.join(""), true],
  ["token", "hunter2\n", "hunter2", true],
  ["stripe", "sk_4eC39HqLyjWDarjtT1", "sk_4eC39HqLyjWDarjtT1", true],
  ["client-id", "4eC39HqLyjWDarjtT1", "4eC39HqLyjWDarjtT1", false],
  ["keycloak-host", "login.example", "login.example", false],
])("case %#: what a status may show of the key %s", ([key, value, shown, isRevealed]) => {
  expect(withData({ [key]: value }).isRevealedBy({ shown })).toBe(isRevealed);
});

test("a long name stays readable although it is the host in a secret URL", () => {
  const name = "customer-portal-of-the-north-db";
  const url = `postgres://app:hunter2hunter2@${name}:5432/app`;
  const secrets = holding(url);
  secrets.setSubject(name);
  expect(secrets.mask(`Job/${name}: cannot reach ${url}`)).toBe(`Job/${name}: cannot reach ***`);
});

test.for([
  [{ username: "postgres" }, 'containers[name="postgres"] postgres:12 library/postgres /var/lib/postgresql'],
  [{ POSTGRES_DB: "postgres" }, "postgres@sha256:0"],
  [{ username: "postgres" }, 'the user "postgres" of db://postgres:x@a', 'the user "***" of db://***:x@a'],
  [{ username: "postgres", password: "postgres" }, "postgres:12", "***:12"],
  [{ pin: "postgres", username: "postgres" }, "postgres:12", "***:12"],
  [{ "password-of-user": "postgres" }, "postgres:12", "***:12"],
] as const)("with the Secret %j, only a name stays readable inside other words: %s", ([stringData, text, masked]) => {
  const secrets = new SecretValues();
  secrets.addObjects([{ apiVersion: "v1", kind: "Secret", metadata: { name: "a" }, stringData }]);
  expect(secrets.mask(text)).toBe(masked ?? text);
});

test("an object's name is readable although its own Secret repeats it, unless it has a secret from elsewhere", () => {
  const secrets = withData({ account: "looked-up" });
  secrets.addGenerated({ key: "GeneRated" });
  const stringData = { host: "shop-db", password: "postgres", a: "looked-up", b: "generated" };
  const names = ["shop-db", "postgres", "a-looked-up", "a-generated"];
  secrets.addOwnObjects(names.map((name) => ({ apiVersion: "v1", kind: "Secret", metadata: { name }, stringData })));
  expect(names.map((name) => secrets.mask(`Job/${name}`))).toEqual([
    "Job/shop-db",
    "Job/postgres",
    "Job/a-***",
    "Job/a-***",
  ]);
  expect(secrets.mask("the claim data-shop-db-0, PASSWORD=postgres")).toBe("the claim data-shop-db-0, PASSWORD=***");
});

test("a looked-up credential is masked in a name, which has it in lower case", () => {
  const secrets = withData({ token: "Xk29LmQp7" });
  secrets.addOwnObjects([{ apiVersion: "batch/v1", kind: "Job", metadata: { name: "a-xk29lmqp7" } }]);
  expect(secrets.mask("Job/a-xk29lmqp7")).toBe("Job/a-***");
});

test.for([
  ["postgres://app:Generated123@orders-db.team:5432/app", "***@orders-db.team:5432/***"],
  ["https://hooks.example.com/services/T0/B0", "***://hooks.example.com/***"],
  ["orders-db.team", "orders-db.team"],
  ["https://generated123.example.com", "***://***.example.com"],
  ["https://db-generat.example.com", "***://db-***.example.com"],
  ["https://api.looked-up.test/v1", "***://api.***/***"],
  ["redis://hidden.corp:6379", "***"],
  ["postgres://app:1234/56@orders-db/app", "***"],
] as const)("of the rendered address %s, a message shows %s", ([address, shown]) => {
  const secretWith = (stringData: Record<string, string>) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "a" },
    stringData,
  });
  const values = new SecretValues();
  values.addGenerated({ password: "Generated123" });
  values.addObjects([secretWith({ domain: "looked-up.test", url: "https://hidden.corp/x" })]);
  values.addOwnObjects([secretWith({ address })]);
  expect(values.mask(`no route to ${address} now`), "earlier code may have read other values").toBe(
    "no route to *** now",
  );
  values.addRendered([secretWith({ address })]);
  expect(values.mask(`no route to ${address} now`)).toBe(`no route to ${shown} now`);
});
