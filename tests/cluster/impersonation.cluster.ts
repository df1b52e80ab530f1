/** The dashboard with the account and the flags of its installation, on a kube-apiserver that knows no provider. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { chromiumPath } from "../../scripts/chromium.mjs";
import { startRealCluster } from "../../testbed/src/index.ts";
import { useBrowser } from "../dashboard/browser.ts";
import { slipway } from "../dashboard/commands.ts";
import { startIngress, startProvider } from "../dashboard/company.ts";
import { startReplicas } from "../dashboard/replicas.ts";

// Skipped without Chromium.
describe.skipIf(chromiumPath === undefined)("impersonation (needs Chromium)", () => {
  const open = useBrowser();

  test("a person has the rights of their listed groups, and the account can become nobody else", async () => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-impersonation-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    using ingress = await startIngress();
    using provider = await startProvider(ingress.url, { Łucja: ["CN=Zoë,OU=a", "unlisted", "system:masters"] });
    await using cluster = await startRealCluster();
    const kubectl = (line: string) => cluster.run(line.split(" "));
    const install = (flags: string) =>
      slipway(
        folder,
        ...`install --dashboard --image a:1 --yes --no-wait --kubeconfig ${cluster.kubeconfig} --oidc-issuer-url ${provider.issuer} --oidc-client-id slipway --public-url ${ingress.url} ${flags}`.split(
          " ",
        ),
      );
    const name = "slipway-dashboard -n slipway-dashboard";
    const pod = async () => JSON.parse(await kubectl(`get deployment ${name} -o json`)).spec.template.spec;
    await install("--impersonate-group CN=Zoë,OU=a --impersonate-group depot");
    await install("--replicas 1");
    await kubectl("create rolebinding team --clusterrole edit --group CN=Zoë,OU=a -n default");
    const { serviceAccountName, containers } = await pod();
    const token = (await kubectl(`create token ${serviceAccountName} -n slipway-dashboard`)).trim();
    const config = JSON.parse(await kubectl("config view --flatten --minify -o json"));
    config.users[0].user = { token };
    await writeFile(join(folder, "kubeconfig"), JSON.stringify(config));
    await startReplicas(
      folder,
      ingress,
      provider,
      containers[0].args.filter((flag: string) => flag.startsWith("--impersonate")),
    );

    const visitor = await open(ingress.url, provider.url);
    await visitor.look("sign-in");
    await visitor.signIn("Łucja");
    await visitor.see("Łucja@example.com", visitor.page.locator("body"));
    const ask = (path: string, init = {}) =>
      visitor.page.evaluate(async ([url, options]) => (await fetch(url, options)).json(), [
        path,
        { ...init, headers: { "slipway-token": "none", "content-type": "application/json" } },
      ] as const);
    expect(
      await ask("apis/authentication.k8s.io/v1/selfsubjectreviews", { method: "POST", body: "{}" }),
    ).toHaveProperty("status.userInfo", {
      username: "slipway:dashboard-user",
      groups: ["CN=Zoë,OU=a", "system:authenticated"],
      extra: { "dashboard.slipway/user": ["Łucja@example.com"] },
    });
    expect(await ask("api/v1/namespaces/default/configmaps")).toMatchObject({ kind: "ConfigMapList" });
    expect(await ask("api/v1/namespaces/kube-system/configmaps")).toMatchObject({ code: 403 });
    const asAccount = `get configmaps -n default --kubeconfig ${join(folder, "kubeconfig")}`;
    const user = " --as slipway:dashboard-user";
    for (const flags of ["", user]) await expect(kubectl(asAccount + flags)).rejects.toThrow("cannot list");
    for (const flags of [" --as somebody", `${user} --as-group unlisted`, `${user} --as-group system:masters`])
      await expect(kubectl(asAccount + flags)).rejects.toThrow("cannot impersonate");

    await writeFile(join(folder, "off.yaml"), "impersonation: { enabled: false }");
    await install("--values off.yaml");
    expect(await pod()).toMatchObject({ serviceAccountName: "default", volumes: [{ name: "ca" }] });
    expect(await kubectl("get clusterroles,clusterrolebindings -o name")).not.toContain("slipway-dashboard");
  });
});
