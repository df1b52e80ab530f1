import { X509Certificate } from "node:crypto";
import { describe, expect, test } from "vitest";
import { attachCertManager, hasOnlyLoopback } from "../../../../testbed/src/index.ts";
import { kinds, type Live, type PublishedKind, stateOf } from "../../support/platform.ts";
import { real, usePlatform } from "../../support/sites.ts";

const certificate = { group: "cert-manager.io", version: "v1", kind: "Certificate" };

async function issuedTo(identity: PublishedKind, name: string): Promise<X509Certificate> {
  const secret = await identity.child(kinds.secret, `${name}-tls`);
  return new X509Certificate(Buffer.from(secret?.data["tls.crt"], "base64"));
}

describe.runIf(hasOnlyLoopback())("a kind on cert-manager (needs `npm run test:long -- cert-manager`)", () => {
  const open = usePlatform(async (folder, toClose) => {
    const site = await real(folder, toClose);
    toClose.push(await attachCertManager(site.kubeconfig));
    return site;
  });

  test("is ready when its certificate is issued", async () => {
    const identity = await open().publish("identity");
    const { status } = await identity.ready();
    const issued = await issuedTo(identity, "shop");
    expect(issued.subjectAltName).toBe("DNS:shop.one.example");
    expect(new Date(status.expires)).toEqual(new Date(issued.validTo));
    expect(open().logged).toEqual([]);
  });

  test("shows cert-manager's message while its issuer is missing, and recovers when that is created", async () => {
    const identity = await open().publish("identity");
    const shop = await identity.order({ issuer: "missing" });
    await identity.reach(shop, "False Waiting", "Issuing certificate as Secret does not exist");
    await identity.order({ issuer: "missing", readsRequest: true });
    await identity.reach(shop, "False Waiting", /Referenced "Issuer" not found.*"missing"/);

    const metadata = { name: "missing", namespace: identity.namespace };
    await open().admin.create({ apiVersion: "cert-manager.io/v1", kind: "Issuer", metadata, spec: { selfSigned: {} } });
    await identity.reach(shop, "True Ready");
  });

  test("a revision that names a missing issuer stops at the first instance, and the next one reaches all", async () => {
    const identity = await open().publish("identity");
    const names = ["a", "b", "c"];
    for (const name of names) await identity.ready({}, name);
    const first = identity.at(identity.kind, "a");

    await identity.republish({ config: { issuer: "missing" } });
    await identity.reach(first, "False Waiting", "IncorrectIssuer");
    open().clock.advance(601_000);
    await identity.reach(identity.ref, "False RolloutStopped, stalled", /\/a: .*IncorrectIssuer.*1 of 3 instances/);
    const issuers = (await identity.list(certificate)).map(({ spec }: Live) => spec.issuerRef.name);
    expect(issuers).toEqual(["missing", "b", "c"]);
    expect((await identity.list(identity.kind)).slice(1).map(stateOf)).toEqual(["True Ready", "True Ready"]);

    await identity.republish({ config: { issuer: undefined, domain: "two.example" } });
    await identity.reach(identity.ref, "True Ready");
    for (const name of names) {
      await identity.reach(identity.at(identity.kind, name), "True Ready");
      expect((await issuedTo(identity, name)).subjectAltName).toBe(`DNS:${name}.two.example`);
    }
  });
});
