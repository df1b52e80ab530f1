import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { OidcCredentials } from "./oidc.ts";

test("the refresh token is not spent while its successor could not be saved", async () => {
  let requests = 0;
  const issuer = createServer((_, response) => response.end(`${++requests}`)).listen(0, "127.0.0.1");
  await once(issuer, "listening");
  const folder = await mkdtemp(join(tmpdir(), "slipway-oidc-"));
  onTestFinished(async () => {
    issuer.close();
    await rm(folder, { recursive: true });
  });
  const issuerUrl = `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`;
  const config = { "idp-issuer-url": issuerUrl, "client-id": "shop", "refresh-token": "once" };
  const source = join(folder, "config");
  await writeFile(
    source,
    JSON.stringify({ users: [{ name: "u", user: { "auth-provider": { name: "oidc", config } } }] }),
  );
  await writeFile(`${source}.lock`, "");
  const credentials = new OidcCredentials({ source, user: "u", issuerUrl, clientId: "shop" }, { env: {} } as never);
  await expect(credentials.get()).rejects.toThrow("config.lock");
  expect(requests).toBe(0);
});
