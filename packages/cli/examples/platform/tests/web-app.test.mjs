import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "./render.mjs";

const image = "shop:1";

test("a release keeps every pod serving until its successor does", async () => {
  const { child } = await render("web-app.ts", { image });
  const { strategy, template } = child("Deployment").spec;
  assert.equal(strategy.rollingUpdate.maxUnavailable, 0);
  assert.ok(template.spec.containers[0].lifecycle.preStop.sleep.seconds > 0);
  assert.deepEqual(child("PodDisruptionBudget").spec.selector.matchLabels, template.metadata.labels);
});

test("restricted covers the smoke test as well as the server", async () => {
  const { children } = await render("web-app.ts", { image, restricted: true, smokeTest: ["./check"] });
  const containers = children.flatMap(({ spec }) => spec.template?.spec.containers ?? []);
  assert.deepEqual(
    containers.map(({ securityContext }) => securityContext.runAsNonRoot),
    [true, true, true],
  );
});

test("a release asks for the tenant's path at the public address, unless the config rules that out", async () => {
  const requestOf = async (spec, config) => {
    const { child } = await render("web-app.ts", { image, ...spec }, { config });
    const env = Object.fromEntries(
      child("Job").spec.template.spec.containers[0].env.map(({ name, value }) => [name, value]),
    );
    return (env.PUBLIC_URL || env.SERVICE_URL) + env.VERIFY_PATH;
  };
  const spec = { host: "shop.example.com", verifyPath: "/orders" };
  assert.equal(await requestOf({}), "http://shop/");
  assert.equal(await requestOf(spec), "http://shop.example.com/orders");
  assert.equal(await requestOf(spec, { verifyPublicAddress: false }), "http://shop/orders");
});

test("with a Prometheus, a release also judges the real requests of a host", async () => {
  const renderWith = (url) =>
    render("web-app.ts", { image, host: "shop.example.com" }, { config: { prometheus: { url } } });
  const { children } = await renderWith("http://prometheus:9090");
  const { env } = children.find(({ metadata }) => metadata.name === "shop-5xx").spec.template.spec.containers[0];
  assert.match(env.find(({ name }) => name === "REQUESTS").value, /\{service="[-a-z]+-shop-http@kubernetes"\}$/);
  await assert.rejects(renderWith("http://user:secret@prometheus:9090"), /prometheus\.url/);
});

test("the counters of a name with two hyphens in a row are found under the name that the proxy gives them", async () => {
  const selectorOf = async (prometheus) => {
    const options = { name: "my--shop", config: { prometheus: { url: "http://prometheus:9090", ...prometheus } } };
    const { children } = await render("web-app.ts", { image, host: "shop.example.com" }, options);
    const { env } = children.find(({ metadata }) => metadata.name === "my--shop-5xx").spec.template.spec.containers[0];
    return env.find(({ name }) => name === "REQUESTS").value;
  };
  assert.match(await selectorOf({}), /"team-a-my-shop-http@kubernetes"/);
  assert.match(await selectorOf({ requests: 'requests{namespace="{namespace}",service="{service}"}' }), /"my--shop"/);
});

test("a Job that gets no answer from Prometheus ends with that pod's exit code", async () => {
  const config = { prometheus: { url: "http://prometheus:9090" } };
  const { children } = await render("web-app.ts", { image, host: "shop.example.com" }, { config });
  const [rule] = children.find(({ metadata }) => metadata.name === "shop-5xx").spec.podFailurePolicy.rules;
  assert.deepEqual([rule.action, rule.onExitCodes.values], ["FailJob", [1, 75]]);
});

test("the proxies may reach the pod that answers a challenge for the certificate", async () => {
  const proxies = [{ ipBlock: { cidr: "192.0.2.0/24" } }];
  const rulesOf = async (spec, settings) => {
    const config = { networkPolicies: { proxies }, ...settings };
    const { children } = await render("web-app.ts", { image, ...spec }, { config });
    return children.find(({ spec }) => spec.podSelector?.matchLabels["acme.cert-manager.io/http01-solver"])?.spec
      .ingress;
  };
  const [spec, issuer] = [{ host: "shop.example.com" }, { clusterIssuer: "letsencrypt" }];
  assert.deepEqual(await rulesOf(spec, issuer), [{ ports: [{ port: 8089 }], from: proxies }]);
  assert.equal(await rulesOf(spec, {}), undefined);
  assert.equal(await rulesOf({}, issuer), undefined);
});

test("a host name gets a certificate where the environment names an issuer", async () => {
  const config = { clusterIssuer: "letsencrypt" };
  const { child, status } = await render("web-app.ts", { image, host: "shop.example.com" }, { config });
  assert.deepEqual(child("Ingress").spec.tls[0].hosts, ["shop.example.com"]);
  assert.equal(status.url, "https://shop.example.com");
});

test("the environment annotates the Ingress, or replaces it with a route to its Gateway", async () => {
  const spec = { image, host: "shop.example.com" };
  const annotated = await render("web-app.ts", spec, { config: { ingressAnnotations: { "example.com/a": "b" } } });
  assert.equal(annotated.child("Ingress").metadata.annotations["example.com/a"], "b");

  const gateway = { name: "public", namespace: "gateways" };
  const { child, children, status } = await render("web-app.ts", spec, { config: { gateway } });
  assert.deepEqual(child("HTTPRoute").spec, {
    parentRefs: [gateway],
    hostnames: [spec.host],
    rules: [{ backendRefs: [{ name: child("Service").metadata.name, port: child("Service").spec.ports[0].port }] }],
  });
  assert.ok(children.every(({ kind }) => kind !== "Ingress"));
  assert.equal(status.url, "https://shop.example.com");
});

test("a route is ready only once its Gateway has accepted its present spec", async () => {
  const spec = { image, host: "shop.example.com" };
  const config = { gateway: { name: "public", namespace: "gateways" } };
  const route = (await render("web-app.ts", spec, { config })).child("HTTPRoute");
  const waitWith = async (...conditions) => {
    const former = { parentRef: { name: "former" }, conditions: [{ type: "Accepted", status: "True" }] };
    const parents = [former, { parentRef: config.gateway }, { parentRef: config.gateway, conditions }];
    const live = { ...route, metadata: { ...route.metadata, generation: 2 }, status: { parents } };
    return (await render("web-app.ts", spec, { config, observed: [live] })).waiting?.join();
  };
  const accepted = { type: "Accepted", status: "True", observedGeneration: 2 };
  assert.equal(await waitWith(accepted), undefined);
  assert.match(await waitWith(), /gateways\/public does not serve it: check that it exists/);
  assert.match(await waitWith({ ...accepted, observedGeneration: 1 }), /check that it exists/);
  assert.match(await waitWith(accepted, { type: "ResolvedRefs", status: "False", message: "no port" }), /no port/);
});

test("an autoscaler has a request for CPU to go by, even if the tenant sets only memory", async () => {
  const { child } = await render("web-app.ts", { image, maxReplicas: 5, resources: { limits: { memory: "32Mi" } } });
  assert.equal(child("HorizontalPodAutoscaler").spec.maxReplicas, 5);
  assert.deepEqual(child("Deployment").spec.template.spec.containers[0].resources.requests, { cpu: "50m" });
});

test("a host serves HTTPS without an issuer where the load balancer has the certificate", async () => {
  const config = { ingressScheme: "https" };
  const { child, status } = await render("web-app.ts", { image, host: "shop.example.com" }, { config });
  assert.equal(child("Ingress").spec.tls, undefined);
  assert.equal(status.url, "https://shop.example.com");
});

test("only a host lets the proxies in, and its verifications out", async () => {
  const proxies = [{ ipBlock: { cidr: "192.0.2.0/24" } }];
  const config = { networkPolicies: { proxies }, prometheus: { url: "http://prometheus:9090/metrics" } };
  const policiesOf = async (spec) => {
    const { children } = await render("web-app.ts", { image, ...spec }, { config });
    return JSON.stringify(children.filter(({ kind }) => kind === "NetworkPolicy").map(({ spec }) => spec));
  };
  const [open, closed] = [await policiesOf({ host: "shop.example.com" }), await policiesOf({})];
  for (const part of [/192\.0\.2\.0/, /"port":443/, /"port":9090/]) {
    assert.match(open, part);
    assert.doesNotMatch(closed, part);
  }
});
