import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

export default defineKind({
  apiVersion: "nested.example/v1",
  kind: "Database",
  spec: { type: "object", properties: { fails: { type: "boolean" } } },
  creates: ["persistentvolumeclaims", "secrets", "statefulsets.apps"],
  render(chart, { name, spec, secret }) {
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const add = (apiVersion: string, kind: string, rest: object) =>
      new ApiObject(chart, kind, { apiVersion, kind, metadata: { name }, ...rest });
    add("v1", "Secret", { stringData: { password: secret("password") } });
    add("v1", "PersistentVolumeClaim", { spec: claim });
    add("apps/v1", "StatefulSet", {
      spec: {
        selector: { matchLabels: { db: name } },
        template: {
          metadata: { labels: { db: name }, annotations: spec.fails ? { "slipway/failure": "ImagePullBackOff" } : {} },
          spec: {
            terminationGracePeriodSeconds: 0,
            containers: [{ name: "db", image: "db", envFrom: [{ secretRef: { name } }] }],
            volumes: [{ name: "backups", persistentVolumeClaim: { claimName: name } }],
          },
        },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      },
    });
  },
});
