import { ApiObject } from "slipway/core";
import { defineKind, readyWhen } from "slipway/kinds";
import * as z from "zod";

/** Its config says which of its rights the code uses, and which status field it writes. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "Entitled",
  spec: z.object({ note: z.string().default("") }),
  status: z.object({ host: z.string().optional() }),
  config: z.object({ uses: z.string().default(""), field: z.string().default("host"), release: z.number().default(0) }),
  creates: [
    "configmaps",
    "secrets",
    "serviceaccounts",
    { resource: "ingressclasses.networking.k8s.io", scope: "Cluster" },
  ],
  reads: ["services", { resource: "limitranges", namespace: "default" }, { resource: "namespaces", scope: "Cluster" }],
  rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["delete"] }],
  render(chart, { name, namespace, spec, config: { uses, field, release }, lookup, secret }) {
    const data = { note: spec.note, release: `${release}` };
    const settings = new ApiObject(chart, "settings", {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name },
      data,
    });
    if (uses === "services" || uses === "limitranges" || uses === "namespaces") lookup(uses, "default");
    if (uses === "a named namespace") {
      try {
        lookup("limitranges", "default", "default");
      } catch {
        settings.metadata.addLabel("fallback", "true");
      }
    }
    if (uses === "secrets") secret("password");
    if (uses === "serviceaccounts")
      new ApiObject(chart, "account", { apiVersion: "v1", kind: "ServiceAccount", metadata: { name } });
    if (uses === "ingressclasses") {
      const rest = { metadata: { name: `${namespace}-${name}` }, spec: { controller: "acme.example/proxy" } };
      new ApiObject(chart, "class", { apiVersion: "networking.k8s.io/v1", kind: "IngressClass", ...rest });
    }
    if (release < 0) readyWhen(settings, () => "it crashes");
    return { [field]: name };
  },
});
