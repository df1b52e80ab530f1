/** The small examples under the installed controller, and with the operators' own CRDs. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { images, installExternalSecrets } from "../../testbed/src/index.ts";
import { ensureQueueDefinition } from "../examples/ack.ts";
import { ExampleCopy } from "../examples/example-copy.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext, openNode } from "./cluster.ts";

const folder = kindFolder();
const importAndCheck = "slipway import\nslipway import --cluster\nslipway check --strict --all-kinds .";

// The pages use fixed names, which they could not leave clean in somebody's own cluster.
describe.skipIf(namedContext)("on real pods", () => {
  let cluster: Awaited<ReturnType<typeof openNode>>;
  const open = (name: string) => new ExampleCopy(name, folder.path).useCluster(cluster.kubeconfig);
  const kubectl = (line: string) => cluster.run(line.split(" "));
  const messageOf = (instance: string) => kubectl(`get ${instance} -o jsonpath={.status.conditions[*].message}`);

  beforeAll(async () => {
    cluster = await openNode();
    const nginx = "docker.io/nginxinc/nginx-unprivileged:1.29";
    await cluster.node.run(["ctr", "--namespace=k8s.io", "images", "tag", images.web, nginx]);
    await cluster.run(["apply", "-f", await ensureQueueDefinition()]);
    await installExternalSecrets(cluster.node);
    await open("team").run(`slipway install --kinds --image ${images.slipway} --yes`);
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  test("the page of Team works, and the quota holds", async () => {
    const team = open("team");
    await team.followPage();
    const container = { name: "big", image: images.web, resources: { requests: { cpu: "5" } } };
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "big" }, spec: { containers: [container] } };
    const creation = cluster.run(["create", "-n", "team-checkout", "-f", "-"], { input: JSON.stringify(pod) });
    await expect(creation).rejects.toThrow("exceeded quota: team");
  });

  test("the page of Preview works, and leaves nothing behind", async () => {
    await open("preview").followPage();
    await expect.poll(() => kubectl("get namespaces,clusterroles,clusterrolebindings -o name")).not.toContain("pr-42");
  });

  test("a QueueWorker fits ACK's CRD, which refuses another name for the queue", async () => {
    const worker = open("queue-worker");
    await worker.run(`${importAndCheck}\nslipway apply queue-worker.ts --yes\nkubectl apply -f invoices.yaml`);
    await expect.poll(() => messageOf("queueworker/invoices")).toContain("ACK has not reported");
    expect(await kubectl("get deployment invoices --ignore-not-found")).toBe("");

    // The test answers in place of ACK's controller, which must never run here.
    const status = { queueURL: "https://sqs.example/1", conditions: [{ type: "ACK.ResourceSynced", status: "True" }] };
    await kubectl(`patch queue invoices --subresource=status --type=merge -p ${JSON.stringify({ status })}`);
    await kubectl("wait --for=condition=Ready --timeout=3m queueworker/invoices");
    expect(await kubectl("exec deployment/invoices -- env")).toContain(`QUEUE_URL=${status.queueURL}\n`);

    const rename = "echo 'cluster: other' > config.yaml\nslipway apply queue-worker.ts --config config.yaml --yes";
    expect(await worker.run(rename, "refused")).toMatch(/spec\.queueName.*immutable/);
  });

  test("a Backend waits for External Secrets, restarts for a new value, and shows none", async () => {
    const backend = open("secret-from-a-store");
    const environment = () => kubectl("exec deployment/payments -- env");
    const generation = () => kubectl("get deployment payments --ignore-not-found -o jsonpath={.metadata.generation}");
    async function store(value: string): Promise<void> {
      const spec = { provider: { fake: { data: [{ key: "payments/api-token", value }] } } };
      const object = { apiVersion: "external-secrets.io/v1", kind: "SecretStore", metadata: { name: "team" }, spec };
      await cluster.run(["apply", "-f", "-"], { input: JSON.stringify(object) });
      await kubectl("wait --for=condition=Ready --timeout=2m secretstore/team");
      // A changed annotation makes the operator ask the store before its interval is over.
      await kubectl(`annotate externalsecret payments --overwrite force-sync=${Date.now()}`);
    }

    await backend.run(`${importAndCheck}\nslipway apply backend.ts --yes\nkubectl apply -f payments.yaml`);
    await expect.poll(() => messageOf("backend/payments")).toContain("could not get secret data");
    expect(await generation()).toBe("");

    await store("swordfish-1");
    await kubectl("wait --for=condition=Ready --timeout=3m backend/payments");
    expect(await environment()).toContain("API_TOKEN=swordfish-1\n");
    await store("swordfish-2");
    await expect.poll(environment).toContain("API_TOKEN=swordfish-2\n");
    expect(await generation()).toBe("2");

    const shown = await backend.run(`
      sed -i 's/api-token/missing/; s|image: .*|image: ${images.nextWeb}|' payments.yaml
      slipway plan payments.yaml
      slipway plan payments.yaml -o json
      kubectl get backends,deployments,events -o yaml`);
    expect(shown).toContain("ExternalSecret/payments");
    expect(shown).not.toMatch(new RegExp(`swordfish|${btoa("swordfish")}`));

    await backend.run("kubectl apply -f payments.yaml");
    await expect.poll(() => messageOf("backend/payments")).toContain("could not get secret data");
    expect(await generation()).toBe("2");

    await kubectl("delete backend payments");
    await kubectl("wait --for=delete --timeout=2m secret/payments");
  });
});
