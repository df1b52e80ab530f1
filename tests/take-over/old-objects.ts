/** The objects of an old controller. */
import type { JsonObject, KubernetesObject } from "@slipway/objects";

const text = { type: "string" };
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

export const specSchema = { type: "object", properties: { image: text } };

export function crdOf(kind: string, spec: JsonObject = specSchema): KubernetesObject {
  const plural = `${kind.toLowerCase()}s`;
  const status = {
    type: "object",
    properties: { state: text, revision: text, conditions: { type: "array", items: open } },
  };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: [{ name: "State", type: "string", jsonPath: ".status.state" }],
    schema: { openAPIV3Schema: { type: "object", properties: { spec, status } } },
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.acme.example` },
    spec: {
      group: "acme.example",
      scope: "Namespaced",
      names: { kind, plural, shortNames: [`${plural}x`] },
      versions: [version],
    },
  };
}

/** The children of an instance. A kind gets this function as text, so it uses nothing outside itself. */
export function childrenOf(name: string, image: string, password: string): KubernetesObject[] {
  const [metadata, labels] = [{ name }, { app: name }];
  const containers = [{ name: "web", image, envFrom: [{ secretRef: { name } }] }];
  const template = {
    metadata: { labels },
    spec: { containers, volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] },
  };
  return [
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: "v1", kind: "Secret", metadata, stringData: { password } },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata,
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
  ];
}
