/** What the scenes of `remedies.slow.ts` play on: a kind and a namespace of their own, in one cluster. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { main } from "@slipway/cli";
import { conditionOf, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import type { Remedy } from "@slipway/objects/facts";
import { afterAll, beforeAll, expect, vi } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
let cluster: Awaited<ReturnType<typeof startTestCluster>>;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  cluster = await startTestCluster({ definitions: [folder.kind("thing.ts", "")] });
  cluster.clock.run();
  server = await serve(cluster.server.handle);
});
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
});

/** Objects for a render or a set, as code. `name` is the instance's. */
const parts = `
  const disk = { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } };
  const object = (apiVersion, kind, name, more, annotations) => add({ apiVersion, kind, metadata: { name, annotations }, ...more });
  const settings = (name, data = {}) => object("v1", "ConfigMap", name, { data });
  const claim = (name) => object("v1", "PersistentVolumeClaim", name, { spec: disk });
  const workload = (kind, name, { app = name, image = "web:1", failure, claim, path = "/data", env, envFrom, ...spec } = {}) =>
    object("apps/v1", kind, name, { spec: { selector: { matchLabels: { app } }, ...spec, template: {
      metadata: { labels: { app }, annotations: failure && { "slipway/failure": failure } },
      spec: {
        containers: [{ name: "web", image, env, envFrom, volumeMounts: (claim || spec.volumeClaimTemplates) && [{ name: claim ? "files" : "data", mountPath: path }] }],
        volumes: claim && [{ name: "files", persistentVolumeClaim: { claimName: claim } }],
      },
    } } });
  const web = (name, more) => workload("Deployment", name, more);
  const db = (name, more) => workload("StatefulSet", name, { serviceName: name, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: disk }], ...more });
  const job = (name, { fails, annotations } = {}) => object("batch/v1", "Job", name, { spec: { backoffLimit: 0, template: {
    metadata: { annotations: fails && { "slipway/failure": "CrashLoopBackOff" } },
    spec: { restartPolicy: "Never", containers: [{ name: "job", image: "job:1" }] },
  } } }, annotations);`;

const types: Record<string, readonly [string, string]> = {
  Deployment: ["apps", "v1"],
  StatefulSet: ["apps", "v1"],
  Job: ["batch", "v1"],
  Store: ["operator.example", "v1"],
};
let count = 0;

export async function openStage() {
  const id = count++;
  // The namespace is named like a word of the children's names, which a plan must not take for it.
  const [kind, namespace] = [`App${id}`, `data${id}`];
  const { client } = cluster;
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const ref = (reference: string) => {
    const [type = "", name = ""] = reference.split("/");
    const [group, version] = type === "App" ? ["acme.example", "v1"] : (types[type] ?? ["", "v1"]);
    return { group, version, kind: type === "App" ? kind : type, namespace, name };
  };
  const run = async (...args: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    const code = await main([...args, "--kubeconfig", server.kubeconfig], host);
    return { code, output: stdout() + stderr() };
  };
  /** Runs the last command again, with more flags, lines at the start of `render`, or settings of the rollout. */
  let repeat = (_: { flags?: string[]; lines?: string; rollout?: string }) => run();
  const reach = async (reference: string, isDone: (each: KubernetesObject | undefined) => unknown) => {
    await vi.waitUntil(async () => isDone(await client.get(ref(reference))), { interval: 100, timeout: 90_000 });
    return client.get(ref(reference));
  };
  const messageOf = (each: KubernetesObject | undefined) => textAt(each && conditionOf(each, "Ready"), "message");
  return {
    kind,
    namespace,
    client,
    ref,
    run,
    reach,
    get: (reference: string) => client.get(ref(reference)),
    /** Publishes a kind whose `render` has `body`, and resolves to what the command has printed. */
    async publish(body: string, expected = 0, settings = "", nested?: string) {
      repeat = ({ lines = "", rollout = "" }) => {
        const module = folder.kind(
          `${kind}-${count++}.ts`,
          `kind: "${kind}", spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true }, reads: ["configmaps"], holdsData: ["services"],
          creates: ["configmaps", "secrets", "services", "persistentvolumeclaims", "deployments.apps", "statefulsets.apps", "jobs.batch"${nested ? `, "${nested.toLowerCase()}s.acme.example"` : ""}],
          rollout: { ${settings}${rollout} },
          render(chart, { name, spec, secret, lookup }) {
            ${lines}
            const add = (value) => new ApiObject(chart, value.kind + value.metadata.name, value);
            ${parts}
            ${body}
          }`,
          'import { annotate, hook, keepClaim } from "slipway/kinds";',
        );
        return run("apply", module, "--set", kind.toLowerCase(), "--yes");
      };
      const { code, output } = await repeat({});
      expect(code, output).toBe(expected);
      return output;
    },
    /** Tries to take over the kind's CRD, and resolves to the refusal. */
    async adopt() {
      repeat = () => run("adopt", folder.kind(`${kind}.ts`, `kind: "${kind}"`), "--yes");
      const { code, output } = await repeat({});
      expect(code, output).toBe(1);
      return output;
    },
    /** Applies the objects of `body` as a set. */
    async apply(body: string, expected = 0, ...firstFlags: string[]) {
      const items: unknown[] = [];
      new Function("add", `${parts}; ${body}`)((value: unknown) => items.push(value));
      const file = folder.write(`set-${count++}.json`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      repeat = ({ flags = [] }) => run("apply", file, "--set", "shop", "-n", namespace, "--yes", ...flags);
      const { code, output } = await repeat({ flags: firstFlags });
      expect(code, output).toBe(expected);
      return output;
    },
    order: (name: string, spec: JsonObject = {}, metadata: JsonObject = {}) =>
      client.apply(
        { apiVersion: "acme.example/v1", kind, metadata: { name, namespace, ...metadata }, spec },
        { fieldManager: "test" },
      ),
    async ready(...names: string[]) {
      for (const name of names)
        await reach(
          `App/${name}`,
          (each) =>
            each &&
            conditionOf(each, "Ready")?.status === "True" &&
            conditionOf(each, "Ready")?.observedGeneration === each.metadata.generation,
        );
    },
    /** Resolves to the instance's message once that has `text`. */
    says: async (name: string, text: string) =>
      messageOf(await reach(`App/${name}`, (each) => messageOf(each).includes(text))),
    /** Does what the remedies say, and then repeats the refused command if there was one. */
    async follow(remedies: readonly Remedy[], repeats: boolean) {
      const texts = [...new Set(remedies.map(({ text }) => text))];
      const having = (pattern: RegExp) => texts.filter((text) => pattern.test(text));
      for (const command of having(/^(?:kubectl|echo) /))
        await promisify(execFile)("sh", ["-c", command], {
          env: { ...process.env, HOME: folder.path, KUBECONFIG: server.kubeconfig },
        });
      const results = [];
      for (const command of having(/^slipway /)) results.push(await run(...command.split(" ").slice(1)));
      const flags = having(/^--/).flatMap((each) => each.split(" "));
      if (repeats)
        results.push(await repeat({ flags, lines: having(/;$/).join("\n"), rollout: having(/^\w+: /).join() }));
      for (const { code, output } of results) expect(code, output).toBe(0);
    },
  };
}

export type Stage = Awaited<ReturnType<typeof openStage>>;
