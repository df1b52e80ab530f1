import { startTestCluster } from "@slipway/apiserver/testing";
import { createPlan } from "@slipway/deploy";
import { createValue, type JsonValue, SlipwayError } from "@slipway/objects";
import { readYamlDocuments } from "@slipway/objects/yaml";
import { expect, test } from "vitest";

/** The fields that the engine reads. */
const samples = `
apiVersion: v1
kind: ConfigMap
metadata: {name: a, namespace: default, labels: {a: b}, annotations: {a: b}, ownerReferences: [], finalizers: [a/b]}
data: {a: b}
binaryData: {b: YQ==}
---
{apiVersion: v1, kind: Secret, metadata: {name: a}, type: Opaque, data: {a: YQ==}, stringData: {b: c}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {a: b}, ports: [{port: 80}]}, status: {}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a}
spec:
  replicas: 1
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec:
      serviceAccountName: a
      volumes: [{name: v, configMap: {name: a}}]
      containers: [{name: a, image: a, envFrom: [{secretRef: {name: a}}], env: [{name: A}]}]
---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {maxReplicas: 2, scaleTargetRef: {kind: Deployment, name: a}}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: a}, roleRef: {kind: Role, name: a}, subjects: [{kind: ServiceAccount, name: a}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: a}
webhooks: [{name: a.example.com, clientConfig: {service: {name: a, namespace: default}}, rules: [{resources: [pods]}]}]
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.b.example.com}, spec: {group: b.example.com, version: v1, service: {name: a}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: as.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {kind: A, plural: as}
  versions: [{name: v1, served: true, storage: true, subresources: {}, schema: {openAPIV3Schema: {type: object}}}]
`;

/** Yields `value` with each of its parts replaced in turn. */
function* spoil(value: JsonValue): Generator<JsonValue> {
  if (typeof value !== "object" || value === null) return;
  for (const [key, member] of Object.entries(value)) {
    for (const wrong of [null, 7, typeof member === "string" ? { a: null } : "a", [null], ...spoil(member ?? null)]) {
      yield Array.isArray(value) ? value.with(Number(key), wrong) : { ...value, [key]: wrong };
    }
  }
}

test("a null or a wrong type in any field gives a plan or a refusal", async () => {
  await using cluster = await startTestCluster();
  const crashes: string[] = [];
  let plans = 0;
  for (const { value } of readYamlDocuments(samples, { source: "samples" })) {
    for (const object of spoil(value)) {
      const compiled = { value: createValue(object), instance: "", component: "a", transformer: "manifest" };
      try {
        await createPlan([compiled], cluster.client, { set: { name: "shop", namespace: "default" } });
        plans += 1;
      } catch (error) {
        if (!SlipwayError.isSlipwayError(error))
          crashes.push(`${JSON.stringify(object)}\n${(error as Error).stack?.slice(0, 300)}`);
      }
    }
  }
  expect(crashes).toEqual([]);
  expect(plans).toBeGreaterThan(100);
});
