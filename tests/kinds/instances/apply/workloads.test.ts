import { buildKind } from "@slipway/kinds/build";
import { previewKind } from "@slipway/kinds/controller";
import { createRenderer } from "@slipway/kinds/sandbox";
import { conditionOf, type KubernetesObject, numberAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { renderKind } from "../../../../packages/cli/src/testing.ts";
import { previewText } from "../../../support/preview-text.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const always = () => true;
const at = (group: string, kind: string, name = "shop") => ({ ...refs.settings(name), group, kind });
const [deployment, job] = [at("apps", "Deployment"), at("batch", "Job")];
const restarts = '{ "slipway/restart-on-config-change": "true" }';

/** A module in whose body `workload(kind, container, annotations, podAnnotations)` and `job(name, script)` add children. */
const kindWith = (body: string, members = "") =>
  moduleOf(
    `const labels = { app: name };
    const workload = (kind, container, annotations, ofPod) => add("apps/v1", kind)(name, { metadata: { name, annotations }, spec: {
      replicas: 2, selector: { matchLabels: labels },
      template: { metadata: { labels, annotations: ofPod }, spec: { containers: [{ name: "a", image: "a:1", ...container }] } } } });
    const job = (name, script, ofPod) => add("batch/v1", "Job")(name, { metadata: { name, annotations: { "slipway/replace-on-change": "true" } }, spec: {
      backoffLimit: 0,
      template: { metadata: { annotations: ofPod }, spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a:1", command: ["sh", "-c", script] }] } } } });
    ${body}`,
    `creates: ["deployments.apps", "statefulsets.apps", "jobs.batch", "services", "configmaps", "secrets"], ${members}`,
  );

test.for([true, false])(
  "a corrected template heals a StatefulSet, if the kind may delete pods: %s",
  async (mayDelete) => {
    const rules = mayDelete ? 'rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["delete"] }],' : "";
    const body =
      'workload("StatefulSet", {}, undefined, spec.bad ? { "slipway/failure": "ImagePullBackOff" } : undefined);';
    await using cluster = await startWith([kindWith(body, rules)]);
    await cluster.reach(refs.thing, isReady);
    const good = await cluster.client.get(at("", "Pod", "shop-0"));
    await cluster.edit(refs.thing, { spec: { bad: true } });
    await cluster.says("ImagePull");
    await cluster.edit(refs.thing, { spec: { bad: false } });
    if (mayDelete) await cluster.reach(refs.thing, isReady);
    else expect(messageOf(await cluster.says("kubectl delete pod shop-1 -n default"))).toContain("in its rules");
    expect(await cluster.client.get(at("", "Pod", "shop-0"))).toEqual(good);
  },
);

test("a revision that cuts a Service off is rejected, and a render warns of it", async () => {
  const withPort = (port: string) =>
    kindWith(`workload("Deployment", { ports: [{ name: "${port}", containerPort: 80 }] });
      add("v1", "Service")(name, { spec: { selector: labels, ports: [{ port: 80, targetPort: "http" }] } });`);
  await using cluster = await startWith([withPort("http")]);
  await cluster.reach(refs.thing, isReady);
  const renamed = withPort("web");
  expect(conditionOf(await cluster.publish(renamed), "Ready")).toMatchObject({
    reason: "RevisionRejected",
    message: expect.stringContaining('cut off Service/shop: none of its pods declares the targetPort "http"'),
  });
  expect((await renderKind(renamed, { metadata: { name: "shop" } })).warnings.join()).toContain('a port named "http"');
});

test("a Job with the selected labels does not stand in for the Deployment behind a Service", async () => {
  const body = `add("v1", "Service")(name, { spec: { selector: labels, ports: [{ port: 80 }] } });
    const pod = { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] };
    add("batch/v1", "Job")(name, { spec: { template: { metadata: { labels }, spec: pod } } });`;
  await using cluster = await startWith([kindWith(`${body} workload("Deployment", {});`)]);
  await cluster.reach(refs.thing, isReady);
  expect(messageOf(await cluster.publish(kindWith(body)))).toContain("matches no pod");
});

test("the plan and the instance name pods that keep old values, until they are replaced", async () => {
  const withMode = (mode: string) =>
    kindWith(`settings("a", { data: { MODE: spec.mode ?? "${mode}", UNREAD: spec.unread ?? "" } });
      workload("Deployment", { env: [{ name: "MODE", valueFrom: { configMapKeyRef: { name: "a", key: "MODE" } } }] });`);
  await using cluster = await startWith([withMode("first")]);
  await cluster.reach(refs.thing, isReady);
  await using renderer = createRenderer();
  const preview = await previewKind((await buildKind(withMode("second"))).definition, cluster.client, renderer);
  expect(previewText("Thing", preview)).toMatch(/Deployment.*keep the old values.*restart-on-config-change/);

  const after = async (spec: object) => {
    await cluster.edit(refs.thing, { spec: { ...spec } });
    return messageOf(await cluster.reach(refs.thing, isReady));
  };
  expect(await after({ unread: "x" })).toBe("All children are ready");
  expect(await after({ mode: "second" })).toContain("kubectl rollout restart deployment/shop -n default");
  expect(await after({ unread: "y" })).toContain("keep the old values of ConfigMap/a");
  expect(await after({ mode: "first" })).toBe("All children are ready");
  await after({ mode: "third" });
  await cluster.client.patch(deployment, [
    { op: "add", path: "/spec/template/metadata/annotations", value: { restarted: "now" } },
  ]);
  await cluster.reach(refs.thing, (each) => messageOf(each) === "All children are ready");
});

test("a marked workload follows what others write into a Secret or a child, and nothing else restarts it", async () => {
  const body = `settings("filled");
    if (spec.on) workload("Deployment", { envFrom: [{ secretRef: { name: "token" } }, { configMapRef: { name: "filled" } }] }, ${restarts});`;
  await using cluster = await startWith([kindWith(body)]);
  const token = at("", "Secret", "token");
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: "default", name: "token" } };
  await cluster.client.create({ ...secret, stringData: { a: "1" } });
  let edits = 0;
  const generation = async () => {
    await cluster.edit(refs.thing, { spec: { on: ++edits } });
    await cluster.reach(refs.thing, isReady);
    const live = await cluster.reach(deployment, always);
    return textAt(live, "metadata", "annotations", "deployment.kubernetes.io/revision");
  };
  expect(await generation()).toBe("1");
  await cluster.edit(token, { data: { a: btoa("2") } });
  await cluster.reach(deployment, (each) => JSON.stringify(each.spec).includes("live-config-checksum"));
  expect(await generation()).toBe("2");
  await cluster.edit(refs.settings("filled"), { data: { ca: "injected" } });
  await cluster.reach(deployment, ({ metadata }) => metadata.generation === 3);
  expect(await generation()).toBe("3");
  await cluster.client.patch({ ...refs.thing, subresource: "status" }, [{ op: "remove", path: "/status/children" }]);
  expect(await generation()).toBe("3");
  await cluster.client.delete(token);
  expect(await generation()).toBe("3");
  await cluster.client.create({ ...secret, stringData: { a: "2" } });
  expect(await generation()).toBe("3");
});

const isActive = (each: KubernetesObject) => numberAt(each, "status", "active") === 1;

test.for(["shop", "renamed"])(
  "a running Job finishes before its successor %s starts, and a failed one says how to retry",
  async (name) => {
    await using cluster = await startWith([kindWith("job(spec.name, spec.script);")], {
      name: "shop",
      script: "sleep 100",
    });
    const { uid } = (await cluster.reach(job, isActive)).metadata;
    await cluster.edit(refs.thing, { spec: { name, script: "exit 1" } });
    await cluster.says("it is still running");
    expect((await cluster.client.list(job)).items).toMatchObject([{ metadata: { uid } }]);
    cluster.clock.advance(100_000);
    await cluster.says(`To run it again: kubectl delete job ${name} -n default`);
    const { items } = await cluster.client.list(at("", "Event"));
    expect(items.filter((each) => textAt(each, "involvedObject", "uid") === uid).map(({ reason }) => reason)).toContain(
      "Completed",
    );
  },
);

test("two Jobs that are renamed together both finish", async () => {
  const body = 'for (const each of spec.names) job(each, "sleep 100");';
  await using cluster = await startWith([kindWith(body)], { names: ["a", "b"] });
  for (const name of ["a", "b"]) await cluster.reach({ ...job, name }, isActive);
  await cluster.edit(refs.thing, { spec: { names: ["c", "d"] } });
  await cluster.says("it is still running");
  expect((await cluster.client.list(job)).items.map(({ metadata }) => metadata.name)).toEqual(["a", "b"]);
});

test("a Job that cannot start is replaced at once, and one that does not end at its deadline", async () => {
  const body = 'job(name, spec.script, spec.bad ? { "slipway/failure": "ImagePullBackOff" } : undefined);';
  await using cluster = await startWith([kindWith(body, "rollout: { progressDeadlineSeconds: 90_000 },")], {
    script: "sleep infinity",
    bad: true,
  });
  await cluster.says("ImagePull");
  await cluster.edit(refs.thing, { spec: { bad: false } });
  await cluster.reach(job, (each) => isActive(each) && !JSON.stringify(each.spec).includes("ImagePull"));
  await cluster.edit(refs.thing, { spec: { script: "exit 0" } });
  await cluster.says("it is still running");
  cluster.clock.advance(90_000_000);
  expect(isReady(await cluster.reach(refs.thing, isReady))).toBe(true);
});

test("scaling an instance is no edit that would excuse it in a rollout", async () => {
  const members = `spec: { type: "object", default: {}, properties: { replicas: { type: "integer", default: 1 } } },
    status: { type: "object", properties: { replicas: { type: "integer" } } },
    scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" },`;
  const release = (text: string) => kindWith(`settings("a", { data: { text: "${text}" } });`, members);
  await using cluster = await startWith([release("first")], { replicas: 2 });
  const state = async () => textAt(await cluster.reach(refs.thing, isReady), "status", "revisionChange", "state");
  await state();
  await cluster.publish(release("second"));
  await cluster.client.patch({ ...refs.thing, subresource: "scale" }, [
    { op: "add", path: "/spec/replicas", value: 3 },
  ]);
  expect(await state()).toBe("Changed");
  await cluster.edit(refs.thing, { spec: { replicas: 4 } });
  expect(await state()).toBe("Edited");
});

test("a rendered pull secret that containers read restarts them when it changes", async () => {
  const body = `add("v1", "Secret")("login", { metadata: { name: "login" }, stringData: { a: spec.a } });
    const pod = { imagePullSecrets: [{ name: "login" }], containers: [{ name: "a", image: "a", envFrom: [{ secretRef: { name: "login" } }] }] };
    add("apps/v1", "Deployment")(name, { metadata: { name, annotations: ${restarts} },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } } });`;
  await using cluster = await startWith([kindWith(body)], { a: "1" });
  for (const [edits, a] of ["1", "1", "2", "2"].entries()) {
    await cluster.edit(refs.thing, { spec: { a, edits } });
    await cluster.reach(refs.thing, isReady);
    const { metadata } = await cluster.reach(deployment, always);
    expect(metadata.annotations?.["deployment.kubernetes.io/revision"]).toBe(a);
  }
});
