import { ApiObject } from "slipway/core";
import { defineKind, hook } from "slipway/kinds";
import * as z from "zod";

/** PostgreSQL that is seeded once, and dumped to a claim of its own before it goes. Its disk goes with it. */
export default defineKind({
  apiVersion: "pods.example/v1",
  kind: "App",
  spec: z.object({ size: z.string() }),
  config: z.object({ image: z.string() }),
  creates: ["jobs.batch", "persistentvolumeclaims", "secrets", "services", "statefulsets.apps"],
  render(chart, { name, spec, config: { image }, secret }) {
    const add = (apiVersion: string, kind: string, suffix: string, rest: object) =>
      new ApiObject(chart, kind + suffix, { apiVersion, kind, metadata: { name: name + suffix }, ...rest });
    const claim = (storage: string) => ({ accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } });
    const [labels, envFrom] = [{ app: name }, [{ secretRef: { name } }]];
    const password = secret("password");
    add("v1", "Secret", "", { stringData: { POSTGRES_PASSWORD: password, PGPASSWORD: password, PGUSER: "postgres" } });
    add("v1", "Service", "", { spec: { selector: labels, ports: [{ port: 5432 }] } });
    add("v1", "PersistentVolumeClaim", "-dumps", { spec: claim("1Gi") });
    const server = {
      name: "postgres",
      image,
      envFrom,
      readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 1 },
      volumeMounts: [
        { name: "data", mountPath: "/var/lib/postgresql" },
        { name: "dumps", mountPath: "/dumps" },
      ],
    };
    const volumes = [{ name: "dumps", persistentVolumeClaim: { claimName: `${name}-dumps` } }];
    add("apps/v1", "StatefulSet", "", {
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [server], volumes } },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim(spec.size) }],
        persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
      },
    });
    const job = (suffix: string, script: string) => {
      const command = ["sh", "-ec", `export PGHOST=${name}; until pg_isready; do sleep 1; done; ${script}`];
      const containers = [{ name: "job", image, command, envFrom, volumeMounts: server.volumeMounts.slice(1) }];
      const template = { spec: { restartPolicy: "Never", containers, volumes } };
      return add("batch/v1", "Job", suffix, { spec: { ttlSecondsAfterFinished: 0, template } });
    };
    const seed = "psql -c 'create table if not exists rows (n int); insert into rows values (0)'";
    hook(job("-seed", `if [ -e /dumps/last.sql ]; then psql -f /dumps/last.sql; else ${seed}; fi`), "post-install");
    hook(job("-dump", "pg_dump -f /dumps/last.sql"), "pre-delete");
  },
});
