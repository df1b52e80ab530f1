import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { CustomObjectsApi, KubeConfig, makeInformer } from "@kubernetes/client-node";
import { objectsAt } from "@slipway/apiserver";
import type { JsonObject } from "@slipway/objects";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createAuthority, ensurePrograms, type ProgramName, runProgram } from "../../../testbed/src/index.ts";
import { HttpsClient } from "../../support/control-plane-process.ts";
import { type ChartRepository, startChartRepository } from "../chart-repository.ts";
import { hasFlux } from "../flux-programs.ts";
import {
  apiVersion,
  applyCrds,
  cluster,
  definition,
  discovered,
  eventually,
  folder,
  https,
  install,
  kubectl,
  pods,
  postgres,
  postgreses,
  type SeenEvent,
  send,
  usePlatform,
  watch,
} from "./platform.ts";

const group = "apps.cozystack.io";
const read = async (what: string) => JSON.parse(await kubectl(`get ${what} -o json`));
const gone = (what: string) => eventually(async () => expect(await kubectl(`get ${what} --ignore-not-found`)).toBe(""));

/** Flux runs for the last tests only: it would keep changing the releases of the others. */
let startHelmController: () => Promise<unknown>;

usePlatform({ flux: hasFlux });
beforeAll(async () => {
  if (hasFlux) startHelmController = await cluster.kill("helm-controller");
  await applyCrds("packages/applications/crds -R");
  await kubectl("create -f examples/platform/definitions", definition("Greeting"));
  await install(1);
  // It looks for new kinds every 30 seconds, and at its start.
  await (await cluster.kill("kube-controller-manager"))();
});

describe("aggregation", () => {
  test("discovery lists the kinds of all three groups", async () => {
    const names = (await kubectl("api-resources -o name")).split("\n");
    const count = (prefix: string) => names.filter((name) => name.endsWith(`.${prefix}.cozystack.io`)).length;
    expect(["apps", "core", "sdn"].map(count)).toEqual([32, 4, 1]);
  });

  test.for(["plaintext", "plaintext-openapiv2"])(
    "kubectl explain -o %s knows built-in kinds and ours",
    async (format) => {
      for (const field of [
        "postgres.spec.replicas",
        "deployment.spec.replicas",
        "tenantsecret.type",
        "securitygroup.spec",
      ]) {
        await eventually(async () =>
          expect(await kubectl(`explain ${field} -o ${format}`)).toContain(`${field.split(".").at(-1)} <`),
        );
      }
    },
  );

  test("every reference in the merged OpenAPI v2 document resolves, and ours replace no built-in type", async () => {
    const { text: document, body } = await https.send("GET", "/openapi/v2");
    const names = new Set(Array.from(document.matchAll(/"\$ref":"#\/definitions\/([^"]+)"/g), ([, name = ""]) => name));
    expect([...names].filter((name) => body.definitions[name] === undefined)).toEqual([]);
    expect(body.definitions["io.k8s.api.apps.v1.Deployment"].properties.metadata.$ref).toMatch(/\.ObjectMeta$/);
  });

  test("the cluster's roles decide, and kubectl auth can-i agrees", async () => {
    await expect(kubectl("get postgreses --as=jane")).rejects.toThrow("(Forbidden)");
    await kubectl("create rolebinding jane --clusterrole=view --user=jane");
    await eventually(() => kubectl("get postgreses --as=jane"));
    expect(await kubectl("auth can-i list postgreses --as=jane")).toBe("yes\n");
    await expect(kubectl("auth can-i create postgreses --as=jane")).rejects.toMatchObject({ stdout: "no\n" });
  });

  test("a direct caller needs a token: forged headers are ignored, and reviews are cached", async () => {
    const [replica] = pods.running.values();
    const stranger = new HttpsClient(replica?.url ?? "", undefined, "", "");
    onTestFinished(() => stranger.close());
    const status = async (headers: Record<string, string>) =>
      (await stranger.send("GET", postgreses, undefined, headers)).status;
    expect(await status({ "x-remote-user": "admin", "x-remote-group": "system:masters" })).toBe(403);
    expect(await status({ authorization: "Bearer forged" })).toBe(401);
    await kubectl("create rolebinding default --clusterrole=view --serviceaccount=default:default");
    const authorization = `Bearer ${(await kubectl("create token default")).trim()}`;
    await eventually(async () => expect(await status({ authorization })).toBe(200));
    const reviews = async () =>
      Number(
        /^apiserver_request_total.*"tokenreviews".* (\d+)$/m.exec((await https.send("GET", "/metrics")).text)?.[1],
      );
    const before = await reviews();
    for (let count = 0; count < 20; count++) await status({ authorization });
    expect((await reviews()) - before).toBeLessThan(10);
  });
});

describe("clients", () => {
  test("kubectl", async () => {
    await kubectl("apply", postgres("orders"));
    await expect(kubectl("diff", postgres("orders", { replicas: 3 }))).rejects.toThrow("+  replicas: 3");
    expect(await kubectl("apply", postgres("orders", { replicas: 3 }))).toContain("configured");
    await expect(kubectl("create", postgres("typo", { replica: 3 }))).rejects.toThrow('unknown field "spec.replica"');
    await kubectl("replace", postgres("orders", { replicas: 4 }));
    await cluster.run(["edit", "postgres", "orders"], {
      env: { KUBE_EDITOR: "sed -i.bak 's/replicas: 4/replicas: 5/'", TMPDIR: folder },
    });
    for (const [line, output] of [
      ["get helmrelease postgres-orders -o jsonpath={.spec.values.replicas}", "5"],
      ["label postgres orders team=shop", "labeled"],
      ["annotate postgres orders note=hello", "annotated"],
      ['patch postgres orders --type=merge -p {"spec":{"replicas":6}}', "patched"],
      ['patch postgres orders --type=json -p [{"op":"add","path":"/spec/size","value":"1Gi"}]', "patched"],
      ["wait postgres/orders --for=jsonpath={.spec.replicas}=6", "condition met"],
      ["get postgreses -A -l team=shop --show-labels --chunk-size=1", /default +orders +Unknown .* team=shop/],
      ["get postgreses --field-selector=metadata.name=orders -o custom-columns=SIZE:.spec.size", "SIZE\n1Gi"],
      ["describe postgres orders", "note: hello"],
      ["delete postgres orders --dry-run=server", "(server dry run)"],
      ["delete postgreses -l team=shop", '"orders" deleted'],
      ["get helmreleases -o name", /^$/],
    ] as const) {
      expect(await kubectl(line), line).toMatch(output);
    }
  });

  test("server-side apply by two managers", async () => {
    const apply = (flags: string, spec: JsonObject) =>
      kubectl(`apply --server-side --field-manager=${flags}`, postgres("shared", spec));
    await apply("a", { replicas: 3 });
    await apply("b", { size: "1Gi" });
    await expect(apply("b", { size: "1Gi", replicas: 4 })).rejects.toThrow('conflict with "a"');
    await apply("b --force-conflicts", { replicas: 4 });
    expect((await read("helmrelease postgres-shared")).spec.values).toEqual({ replicas: 4 });
  });

  test("a watch, a get and a list show the same object, whose version rises with its workloads", async () => {
    const { metadata } = await send("GET", postgreses);
    const events = watch(https, `${postgreses}?watch=true&resourceVersion=${metadata.resourceVersion}`);
    const labels = {
      [`${group}/application.group`]: group,
      [`${group}/application.kind`]: "Postgres",
      [`${group}/application.name`]: "shared",
    };
    await kubectl("create", {
      apiVersion: "cozystack.io/v1alpha1",
      kind: "WorkloadMonitor",
      metadata: { name: "shared", labels },
      spec: { selector: { app: "shared" } },
    });
    for (const operational of [false, true]) {
      const status = JSON.stringify({ status: { operational, availableReplicas: 1, observedReplicas: 1 } });
      await kubectl(`patch workloadmonitor shared --subresource=status --type=merge -p ${status}`);
    }
    const states = () => events.map(({ object }) => objectsAt(object, "status", "conditions").at(-1)?.status);
    await eventually(() => expect(states()).toEqual(["Unknown", "False", "True"]));
    expectRising(events);
    expect(await send("GET", `${postgreses}/shared`)).toEqual(events.at(-1)?.object);
    expect((await send("GET", postgreses)).items).toEqual([events.at(-1)?.object]);
  });

  test("helm installs, upgrades, rolls back and uninstalls a chart of applications", async () => {
    await mkdir(join(folder, "shop/templates"), { recursive: true });
    await writeFile(join(folder, "shop/Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}");
    await writeFile(
      join(folder, "shop/templates/db.yaml"),
      JSON.stringify(postgres("shop", { size: "{{ .Values.size }}" })),
    );
    const env = { KUBECONFIG: cluster.kubeconfig, HOME: folder };
    for (const [line, size] of [
      ["install shop ./shop --set size=1Gi", "1Gi"],
      ["upgrade shop ./shop --set size=2Gi", "2Gi"],
      ["rollback shop 1", "1Gi"],
      ["uninstall shop", undefined],
    ] as const) {
      await runProgram(cluster.helm, line.split(" "), { cwd: folder, env });
      expect((await https.send("GET", `${postgreses}/shop`)).body.spec?.size, line).toBe(size);
    }
  });

  /** Runs a program of the testbed during the current test. Returns a function that reads its output. */
  async function start(name: ProgramName, args: readonly string[], env: object = {}): Promise<() => string> {
    const child = spawn((await ensurePrograms([name]))[name], args, {
      env: { KUBECONFIG: cluster.kubeconfig, ...env },
      stdio: ["pipe", "pipe", "ignore"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    let output = "";
    child.stdout.on("data", (chunk) => (output += chunk));
    return () => output;
  }

  test.for(["true", "false"])("a client-go informer with WatchListClient=%s", async (streams) => {
    const output = await start("client-go", ["informer", `postgreses.v1alpha1.${group}`, "default"], {
      KUBE_FEATURE_WatchListClient: streams,
    });
    await eventually(() => expect(output()).toContain("SYNCED"));
    await send("POST", postgreses, postgres("informed"));
    await send("PUT", `${postgreses}/informed`, postgres("informed", { replicas: 3 }));
    await send("DELETE", `${postgreses}/informed`);
    await eventually(() =>
      expect(output().match(/\w+(?=","name":"informed")/g)).toEqual(["ADDED", "MODIFIED", "DELETED"]),
    );
  });

  test("@kubernetes/client-node", async () => {
    const config = new KubeConfig();
    config.loadFromFile(cluster.kubeconfig);
    const api = config.makeApiClient(CustomObjectsApi);
    const where = { group, version: "v1alpha1", namespace: "default", plural: "postgreses" };
    const informer = makeInformer(config, postgreses, () => api.listNamespacedCustomObject(where));
    await informer.start();
    onTestFinished(() => informer.stop());
    await api.createNamespacedCustomObject({ ...where, body: postgres("node") });
    await api.patchNamespacedCustomObject({
      ...where,
      name: "node",
      body: [{ op: "add", path: "/spec/replicas", value: 3 }],
    });
    await eventually(() => expect(informer.get("node", "default")).toMatchObject({ spec: { replicas: 3 } }));
    await api.deleteNamespacedCustomObject({ ...where, name: "node" });
    await eventually(() => expect(informer.get("node", "default")).toBeUndefined());
  });

  describe("the garbage collector", () => {
    const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
    /** Creates the objects, each one owned by the one before it. */
    async function createChain(...objects: readonly { readonly metadata: object }[]): Promise<void> {
      let ownerReferences: object[] = [];
      for (const object of objects) {
        const created = JSON.parse(
          await kubectl("create -o json", { ...object, metadata: { ...object.metadata, ownerReferences } }),
        );
        const { name, uid } = created.metadata;
        ownerReferences = [{ apiVersion: created.apiVersion, kind: created.kind, name, uid, blockOwnerDeletion: true }];
      }
    }

    test("deletes an application with its owner, and then what the application owns", async () => {
      await createChain(configMap("top"), postgres("middle"), configMap("bottom"));
      await kubectl("delete configmap top");
      await gone("postgres/middle configmap/bottom");
    });

    test.for([
      ["foreground", ""],
      ["orphan", "configmap/orphan\n"],
    ] as const)("honours --cascade=%s", async ([mode, left]) => {
      await createChain(postgres(mode), configMap(mode));
      // Once the collector has removed a later ConfigMap, it knows of the dependent.
      await createChain(configMap("later"), configMap("latest"));
      await kubectl("delete configmap later");
      await gone("configmap/latest");
      await kubectl(`delete postgres ${mode} --cascade=${mode} --timeout=120s`);
      await eventually(async () =>
        expect(await kubectl(`get configmap ${mode} -o name --ignore-not-found`)).toBe(left),
      );
    });
  });

  test("a controller-runtime operator", async () => {
    await start("go-operator", []);
    await send("POST", postgreses, postgres("operated", { replicas: 7 }));
    await eventually(async () => expect((await read("configmap operated-backup")).data.spec).toContain('"replicas":7'));
    expect((await read("postgres operated")).metadata.finalizers).toEqual(["example.dev/backup"]);
    await kubectl("delete postgreses --all --timeout=120s");
    await gone("configmap operated-backup");
  });
});

describe("admission", () => {
  const registration = "admissionregistration.k8s.io/v1";
  const rules = (...resources: string[]) => [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources }];

  test("a policy with parameters from the cluster guards spec.host of tenants", async () => {
    const metadata = { name: "cozystack-tenant-host-policy" };
    const expression =
      "object == null || params.metadata.labels.trusted in request.userInfo.groups || " +
      "object.spec.?host.orValue('') == (oldObject == null ? '' : oldObject.spec.?host.orValue(''))";
    await kubectl(
      "create",
      { apiVersion: "v1", kind: "Namespace", metadata: { name: "tenant-root", labels: { trusted: "operators" } } },
      {
        apiVersion: registration,
        kind: "ValidatingAdmissionPolicy",
        metadata,
        spec: {
          paramKind: { apiVersion: "v1", kind: "Namespace" },
          matchConstraints: { resourceRules: rules("tenants") },
          validations: [{ expression, message: "spec.host is reserved" }],
        },
      },
      {
        apiVersion: registration,
        kind: "ValidatingAdmissionPolicyBinding",
        metadata,
        spec: {
          policyName: metadata.name,
          validationActions: ["Deny"],
          paramRef: { name: "tenant-root", parameterNotFoundAction: "Deny" },
        },
      },
    );
    const tenant = (spec: object) => ({
      apiVersion,
      kind: "Tenant",
      metadata: { name: "shop", namespace: "tenant-root" },
      spec,
    });
    const claiming = tenant({ host: "bank.example.com" });
    await eventually(() =>
      expect(kubectl("create --dry-run=server", claiming)).rejects.toThrow("spec.host is reserved"),
    );
    await kubectl("create", tenant({}));
    for (const line of ["replace", "apply", "apply --server-side --force-conflicts"]) {
      await expect(kubectl(line, claiming), line).rejects.toThrow("spec.host is reserved");
    }
    await kubectl("replace --as=olga --as-group=operators --as-group=system:masters", claiming);
  });

  describe("webhooks", () => {
    const calls: string[] = [];
    beforeAll(async () => {
      const authority = createAuthority("webhook");
      const { certificate: cert, key } = authority.issue({
        usage: "server",
        commonName: "hook",
        dnsNames: ["hook.default.svc"],
      });
      const server = createServer({ cert, key }, async (incoming, outgoing) => {
        const { request, ...type } = JSON.parse(await text(incoming));
        const phase = /\w+/.exec(incoming.url ?? "")?.[0];
        calls.push(`${phase} ${request.operation} ${request.dryRun}`);
        const patch = btoa(JSON.stringify([{ op: "add", path: "/metadata/labels/mutated", value: "yes" }]));
        const change = phase === "mutating" && request.operation === "CREATE" ? { patch, patchType: "JSONPatch" } : {};
        const allowed = request.name !== phase;
        outgoing.end(JSON.stringify({ ...type, response: { uid: request.uid, allowed, ...change } }));
      });
      await once(server.listen(0, "127.0.0.1"), "listening");
      await kubectl("create service externalname hook --external-name=localhost");
      for (const phase of ["Mutating", "Validating"]) {
        const service = {
          namespace: "default",
          name: "hook",
          path: `/${phase.toLowerCase()}`,
          port: (server.address() as AddressInfo).port,
        };
        const webhook = {
          name: "hook.example.com",
          clientConfig: { service, caBundle: btoa(authority.certificate) },
          rules: rules("redises", "tenantsecrets", "securitygroups"),
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
        };
        await kubectl("create", {
          apiVersion: registration,
          kind: `${phase}WebhookConfiguration`,
          metadata: { name: "hook" },
          webhooks: [webhook],
        });
        // Each webhook denies objects that are named after it.
        const denied = { apiVersion, kind: "Redis", metadata: { name: phase.toLowerCase(), labels: { a: "b" } } };
        await eventually(() =>
          expect(kubectl("create --dry-run=server", denied)).rejects.toThrow("denied the request"),
        );
      }
      return () => void server.close().closeAllConnections();
    });

    test.for([
      ["apps", "Redis", "redises"],
      ["core", "TenantSecret", "tenantsecrets"],
      ["sdn", "SecurityGroup", "securitygroups"],
    ])("see every write in the %s group, dry runs included", async ([prefix, kind, plural]) => {
      const object = {
        apiVersion: `${prefix}.cozystack.io/v1alpha1`,
        kind,
        metadata: { name: "x", labels: { a: "b" } },
      };
      const path = `/apis/${object.apiVersion}/namespaces/default/${plural}`;
      for (const [operation, method, name, type] of [
        ["CREATE", "POST", "", "json"],
        ["UPDATE", "PUT", "/x", "json"],
        ["UPDATE", "PATCH", "/x", "merge-patch+json"],
        ["DELETE", "DELETE", "/x", "json"],
        ["CREATE", "PATCH", "/x", "apply-patch+yaml"],
        ["DELETE", "DELETE", "", "json"],
      ] as const) {
        for (const dryRun of [true, false]) {
          calls.length = 0;
          const url = `${path}${name}?fieldManager=test${dryRun ? "&dryRun=All" : ""}`;
          const answer = await send(method, url, method === "DELETE" ? undefined : object, {
            "content-type": `application/${type}`,
          });
          expect(calls, `${method} ${url}`).toEqual([
            `mutating ${operation} ${dryRun}`,
            `validating ${operation} ${dryRun}`,
          ]);
          if (operation === "CREATE") expect(answer.metadata.labels.mutated).toBe("yes");
        }
      }
    });
  });

  test("an object-count quota is counted, but not enforced", async () => {
    await kubectl("create namespace counted");
    await kubectl(`create quota few -n counted --hard=count/postgreses.${group}=0`);
    await kubectl("wait quota/few -n counted --for=jsonpath={.status.used} --timeout=120s");
    await kubectl("create -n counted", postgres("one"), postgres("two"));
    // The controller counts again every five minutes, and after a deletion.
    await kubectl("delete -n counted postgres two");
    await eventually(async () =>
      expect((await read("quota few -n counted")).status.used).toEqual({ [`count/postgreses.${group}`]: "1" }),
    );
  });
});

describe.runIf(hasFlux)("Flux behind an application (needs Flux)", () => {
  const greetings = `/apis/${apiVersion}/namespaces/default/greetings`;
  const greeting = (spec: object) => ({ apiVersion, kind: "Greeting", metadata: { name: "hi" }, spec });
  const chart = (version: string) => ({
    apiVersion: "source.toolkit.fluxcd.io/v1",
    kind: "HelmChart",
    metadata: { name: "hello" },
    spec: { chart: "hello", version, interval: "1m", sourceRef: { kind: "HelmRepository", name: "charts" } },
  });
  let charts: ChartRepository;
  let events: SeenEvent[];
  beforeAll(async () => {
    charts = await startChartRepository(cluster.helm);
    await kubectl("create secret generic cozystack-values --from-literal=values.yaml={}");
    await kubectl("apply", charts.source, chart("0.1.0"));
    await kubectl("wait helmchart/hello --for=condition=Ready --timeout=120s");
    await startHelmController();
    events = watch(https, `${greetings}?watch=true`);
  });
  afterAll(() => charts?.[Symbol.asyncDispose]());

  /** The object, its last watch event and its table row agree with what Flux has installed. */
  async function expectState(status: string, reason: string, chartVersion: string, message: string): Promise<void> {
    await eventually(async () => {
      const shown = await send("GET", `${greetings}/hi`);
      expect(shown.status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status, reason }));
      expect(events.at(-1)).toEqual({ type: "MODIFIED", object: shown });
      expect(await kubectl("get greetings")).toMatch(new RegExp(`^hi +${status} +\\w+ +${chartVersion}$`, "m"));
      expect((await read("configmap greeting-hi")).data).toEqual({ chartVersion, message });
    });
    expectRising(events);
  }

  test("installs", async () => {
    await kubectl("apply", greeting({ message: "one" }));
    await expectState("True", "InstallSucceeded", "0.1.0", "one");
  });

  test("upgrades to new values, and kubectl wait does not take the old condition for the new one", async () => {
    await kubectl("apply", greeting({ message: "two" }));
    await kubectl("wait greeting/hi --for=condition=Ready --timeout=120s");
    expect((await read("configmap greeting-hi")).data.message).toBe("two");
  });

  test("upgrades to a new chart", async () => {
    await kubectl("apply", chart("0.2.0"));
    await expectState("True", "UpgradeSucceeded", "0.2.0", "two");
  });

  test("fails", async () => {
    await kubectl("apply", greeting({ message: "three", labels: { bad: "not a label" } }));
    // Flux replaces the reason of Ready when it reconciles again before the retry is due. Released keeps the failure.
    await expectState("False", expect.stringMatching(/^(UpgradeFailed|RetryAfterInterval)$/), "0.2.0", "two");
    expect((await send("GET", `${greetings}/hi`)).status.conditions).toContainEqual(
      expect.objectContaining({ type: "Released", status: "False", reason: "UpgradeFailed" }),
    );
  });

  test("rolls back when an operator asks for remediation, and recovers with corrected values", async () => {
    const upgrade = { strategy: null, remediation: { remediateLastFailure: true } };
    await kubectl(`patch helmrelease greeting-hi --type=merge -p ${JSON.stringify({ spec: { upgrade } })}`);
    await expectState("False", "RollbackSucceeded", "0.2.0", "two");
    await kubectl("apply", greeting({ message: "four" }));
    await expectState("True", "UpgradeSucceeded", "0.2.0", "four");
  });

  test("a deletion waits for Flux to uninstall the chart, also across a restart of the server", async () => {
    const resume = await cluster.kill("helm-controller");
    await kubectl("delete greeting hi --wait=false");
    for (const [name, replica] of [...pods.running]) {
      expect(replica.log()).toBe("");
      await replica.stop("SIGKILL");
      await kubectl(`delete pod -n cozy-system ${name}`);
    }
    await discovered();
    const { items, metadata } = await send("GET", greetings);
    expect(items).toMatchObject([{ metadata: { deletionTimestamp: expect.any(String) } }]);
    const later = watch(https, `${greetings}?watch=true&resourceVersion=${metadata.resourceVersion}`);
    await resume();
    await eventually(() => expect(later.at(-1)?.type).toBe("DELETED"));
    expect(await kubectl("get configmap greeting-hi --ignore-not-found")).toBe("");
  });
});

function expectRising(events: readonly SeenEvent[]): void {
  const versions = events.map(({ object }) => Number(object.metadata.resourceVersion));
  expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
}
