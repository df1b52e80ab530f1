import { describe, expect, test } from "vitest";
import type { JsonObject } from "../json/json.ts";
import { withKubernetesDefaults } from "./defaults.ts";

const filledSpec = (type: string, spec: JsonObject): unknown => withKubernetesDefaults({ spec }, type).spec;

test("constants are filled in on every level, and what is given stays", () => {
  const template = { spec: { containers: [{ name: "web", image: "nginx:1.27", ports: [{ containerPort: 80 }] }] } };
  expect(filledSpec("apps.v1.Deployment", { replicas: 0, template })).toMatchObject({
    replicas: 0,
    revisionHistoryLimit: 10,
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "25%", maxUnavailable: "25%" } },
    template: {
      spec: {
        dnsPolicy: "ClusterFirst",
        containers: [{ imagePullPolicy: "IfNotPresent", ports: [{ containerPort: 80, protocol: "TCP" }] }],
      },
    },
  });
  expect(template.spec.containers[0]).not.toHaveProperty("imagePullPolicy");
});

test("an object without a spec gets one where its kind has defaults there", () => {
  expect(withKubernetesDefaults({}, "core.v1.PersistentVolumeClaim")).toEqual({
    spec: { volumeMode: "Filesystem" },
    status: { phase: "Pending" },
  });
  expect(withKubernetesDefaults({}, "policy.v1.PodDisruptionBudget")).toEqual({});
});

test.each([
  ["nginx", "Always"],
  ["nginx:latest", "Always"],
  ["nginx:1.27", "IfNotPresent"],
  ["registry.example.dev:5000/shop/web", "Always"],
  ["localhost/web:1", "IfNotPresent"],
  [`nginx@sha256:${"a".repeat(64)}`, "IfNotPresent"],
  [`nginx:latest@sha256:${"a".repeat(64)}`, "Always"],
  ["Not An Image", "IfNotPresent"],
])("%s is pulled %s", (image, policy) => {
  expect(filledSpec("core.v1.Pod", { containers: [{ image }] })).toMatchObject({
    containers: [{ imagePullPolicy: policy }],
  });
});

describe("limits", () => {
  const resources = { limits: { cpu: "1", memory: "1Gi" }, requests: { cpu: "100m" } };

  test("become requests in a pod, not in a template", () => {
    const spec = { containers: [{ resources }] };
    expect(filledSpec("core.v1.Pod", spec)).toMatchObject({
      containers: [{ resources: { requests: { cpu: "100m", memory: "1Gi" } } }],
    });
    expect(filledSpec("apps.v1.Deployment", { template: { spec } })).toMatchObject({
      template: { spec: { containers: [{ resources: { limits: resources.limits, requests: { cpu: "100m" } } }] } },
    });
    expect(filledSpec("apps.v1.Deployment", { template: { spec } })).not.toHaveProperty(
      "template.spec.containers.0.resources.requests.memory",
    );
  });

  test("of a whole pod bring the requests of its containers along", () => {
    const spec = {
      resources: { limits: { cpu: "2", memory: "1Gi" } },
      containers: [{ resources: { requests: { cpu: "500m" } } }, { resources: { requests: { cpu: "1" } } }],
    };
    expect(filledSpec("core.v1.Pod", spec)).toMatchObject({ resources: { requests: { cpu: "1500m", memory: "1Gi" } } });
  });
});

test("amounts are rounded up to a thousandth", () => {
  const spec = { containers: [{ resources: { requests: { cpu: "0.0005" } } }] };
  expect(filledSpec("core.v1.Pod", spec)).toMatchObject({ containers: [{ resources: { requests: { cpu: "1m" } } }] });
});

test("zero stands for nothing, but where Go has a pointer", () => {
  const probe = { timeoutSeconds: 0, terminationGracePeriodSeconds: 0 };
  expect(filledSpec("core.v1.Pod", { containers: [{ livenessProbe: probe }] })).toMatchObject({
    containers: [{ livenessProbe: { timeoutSeconds: 1, terminationGracePeriodSeconds: 0 } }],
  });
});

test("what has its defaults already is given back as it is", () => {
  const containers = [{ name: "web", image: "nginx:1.27", resources: { requests: { cpu: "100m" } } }];
  const filled = withKubernetesDefaults({ spec: { template: { spec: { containers } } } }, "apps.v1.Deployment");
  expect(withKubernetesDefaults(filled, "apps.v1.Deployment")).toBe(filled);
});
