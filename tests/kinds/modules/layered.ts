import { ApiObject } from "slipway/core";
import { defineKind, hook } from "slipway/kinds";
import * as z from "zod";

/** A database with all that a restore must not run or restart, below `depth` instances of the kind in `inner.example`. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "App",
  spec: z.object({ depth: z.int().default(0), level: z.string().default("info") }),
  config: z.object({ group: z.string().default("inner.example"), release: z.string().optional() }),
  creates: ["configmaps", "statefulsets.apps", "jobs.batch", "secrets", "apps.inner.example"],
  render(chart, { name, spec, config, secret }) {
    const add = (apiVersion: string, kind: string, id: string, rest: object, annotations = {}) =>
      new ApiObject(chart, id, { apiVersion, kind, metadata: { name: id, annotations }, ...rest });
    if (spec.depth > 0) {
      add(`${config.group}/v1`, "App", name, { spec: { ...spec, depth: spec.depth - 1 } });
      return;
    }
    add("v1", "ConfigMap", "settings", { data: { level: spec.level } });
    add("v1", "Secret", "login", { stringData: { password: secret("password") } });
    const envFrom = [{ configMapRef: { name: "settings" } }, { secretRef: { name: "login" } }];
    const restarts = { "slipway/restart-on-config-change": "true" };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const server = {
      selector: { matchLabels: { name } },
      template: { metadata: { labels: { name } }, spec: { containers: [{ name, image: "server", envFrom }] } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    };
    add("apps/v1", "StatefulSet", "server", { spec: server }, restarts);
    const containers = [{ name, image: "job", command: ["sh", "-c", "true"], envFrom }];
    const job = { spec: { template: { spec: { restartPolicy: "Never", containers } } } };
    add("batch/v1", "Job", "prepare", job, { ...restarts, "slipway/replace-on-change": "true" });
    hook(add("batch/v1", "Job", "seed", job), "post-install");
    hook(add("batch/v1", "Job", "migrate", job), "pre-upgrade");
  },
});
