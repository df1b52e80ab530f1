/** One Thing under `returnOnFailure`, whose pods and verifications the simulated node runs. */
import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import { type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { streams } from "../../support/dev-run.ts";
import { folder, isReady, refs, startWith } from "./operator-cluster.ts";

const head = `import { verify } from "slipway/kinds";
const adds = (chart) => {
  const add = (apiVersion, kind, metadata, fields) => new ApiObject(chart, kind + metadata.name, { apiVersion, kind, metadata, ...fields });
  const labels = { app: "web" };
  return {
    add,
    verifies: (script, { container, pod, backoffLimit = 0 } = {}) => verify(add("batch/v1", "Job", { name: "try" }, { spec: { backoffLimit,
      template: { spec: { restartPolicy: "Never", ...pod, containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script], ...container }] } } } })),
    pods: ({ container, annotations, failure } = {}) => add("apps/v1", "Deployment", { name: "web", annotations }, { spec: { selector: { matchLabels: labels },
      template: { metadata: { labels, annotations: failure ? { "slipway/failure": failure } : {} }, spec: { containers: [{ name: "main", image: "web", ...container }] } } } }),
  };
};`;

/**
 * A module that renders `ConfigMap/settings` with `value`, and then `body`. There, `add(apiVersion, kind, metadata, fields)`,
 * `verifies(script, options)` and `pods(options)` add children.
 */
export function thingWith(value: string, body: string, { kind = "Thing", rollout = "", nests = "" } = {}): string {
  return folder.numberedKind(
    "returning",
    `kind: "${kind}", spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
    creates: ["configmaps", "secrets", "jobs.batch", "deployments.apps", ${nests}], reads: ["configmaps"],
    rollout: { returnOnFailure: true, ${rollout} },
    render(chart, { spec, secret, lookup }) {
      const { add, verifies, pods } = adds(chart);
      ${value && `add("v1", "ConfigMap", { name: "settings" }, { data: { value: "${value}" } });`}
      ${body}
    }`,
    head,
  );
}

export const passes = 'verifies("exit 0");';
export const fails = 'verifies("exit 1");';

export async function startReturning(...modules: string[]) {
  const cluster = await startWith(modules);
  const { client, clock, reach } = cluster;
  await reach(refs.thing, isReady);
  const returnOf = (definition: KubernetesObject) =>
    objectsAt(definition, "status", "rollout", "release", "returns")[0];
  return {
    ...cluster,
    /** Unlike `publish`, it does not wait. */
    begin: async (module: string) => publishKind(await buildKind(module), client),
    value: async () => textAt(await client.get(refs.settings("settings")), "data", "value"),
    untilValue: (value: string) => reach(refs.settings("settings"), (each) => textAt(each, "data", "value") === value),
    untilReturn: (state: string) => reach(refs.definition, (each) => returnOf(each)?.state === state),
    async pass(seconds: number) {
      const endMs = clock.now().getTime() + seconds * 1000;
      await reach(refs.thing, () => clock.now().getTime() >= endMs);
    },
    list: async (kind: string) =>
      (await client.list({ group: "", version: "v1", kind }, { namespace: "default" })).items,
    async status() {
      const { host, stdout, stderr } = streams(folder.path);
      const env = { KUBECONFIG: folder.write("kubeconfig", cluster.kubeconfig) };
      await main(["kinds", "status", "Thing"], { ...host, env });
      return stdout() + stderr();
    },
  };
}
