/** A cluster with RBAC, whose kinds come from Git. The requests are those of Flux and of Argo CD 3. */
import { execFile } from "node:child_process";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { main } from "@slipway/cli";
import { type JsonObject, type KubernetesObject, lastAppliedAnnotation } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { afterAll, expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { command } from "./fleet.ts";
import { isReady } from "./kind-cluster.ts";

const rbac = "rbac.authorization.k8s.io";

const marks = {
  flux: () => ({
    labels: { "kustomize.toolkit.fluxcd.io/name": "kinds", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" },
  }),
  argo(object: KubernetesObject) {
    const { group, kind, namespace, name } = refOf(object);
    const id = `kinds:${group}/${kind}:${namespace || "default"}/${name}`;
    return { annotations: { "argocd.argoproj.io/tracking-id": id } };
  },
  argolabel: () => ({ labels: { "app.kubernetes.io/instance": "kinds" } }),
};

export type Tool = keyof typeof marks;

export async function syncScene() {
  const folder = kindFolder();
  const cluster = await startTestCluster({ definitions: [folder.kind("thing.ts", "")], roles: true });
  const { client } = cluster;
  cluster.clock.run();
  const server = await serve(cluster.server.handle);
  const servers = [server];
  afterAll(async () => {
    for (const each of [...servers, cluster]) await each[Symbol.asyncDispose]();
  });

  /** Resolves to all that the command has printed. */
  async function run(expected: number, ...args: string[]) {
    const { host, stdout, stderr } = streams(folder.path);
    expect(await main(args, host), stdout() + stderr()).toBe(expected);
    return args.includes("json") ? stdout() : stdout() + stderr();
  }
  const runWith = (kubeconfig: string) => (expected: number, line: string) =>
    run(expected, ...line.split(" "), "--kubeconfig", kubeconfig);

  async function write(object: KubernetesObject, tool: Tool) {
    const more: Partial<KubernetesObject["metadata"]> = marks[tool](object);
    const labels = { ...object.metadata.labels, ...more.labels, team: "from-an-overlay" };
    const metadata = {
      ...object.metadata,
      labels,
      annotations: { ...object.metadata.annotations, ...more.annotations },
    };
    const fieldManager = tool === "flux" ? "kustomize-controller" : "argocd-controller";
    if (tool === "flux" || object.kind === "KindDefinition")
      return client.apply({ ...object, metadata }, { fieldManager, force: true });
    const annotations = { ...metadata.annotations, [lastAppliedAnnotation]: JSON.stringify({ ...object, metadata }) };
    const live = await client.get(refOf(object));
    const sent = { ...object, metadata: { ...live?.metadata, ...metadata, annotations } };
    return client[live === undefined ? "create" : "update"](sent, { fieldManager });
  }

  return {
    folder,
    cluster,
    server,
    admin: runWith(server.kubeconfig),
    /** Commits the output of `synth`, and has the tool apply it. */
    async sync(tool: Tool, line: string) {
      const git = join(folder.path, "git");
      rmSync(git, { recursive: true, force: true });
      await promisify(execFile)(process.execPath, [command, "synth", ...line.split(" "), "-o", git], {
        cwd: folder.path,
      });
      const objects: KubernetesObject[] = readdirSync(git)
        .filter((name) => name.endsWith(".yaml"))
        .flatMap((name) => parseAllDocuments(readFileSync(join(git, name), "utf8")).map((each) => each.toJS()));
      for (const object of objects) await write(object, tool);
      for (const object of objects) if (object.kind === "KindDefinition") await cluster.reach(refOf(object), isReady);
    },
    write,
    async order(kind: string, name: string, spec: JsonObject = {}, apiVersion = "acme.example/v1") {
      const metadata = { name, namespace: "default" };
      await cluster.reach(refOf(await client.create({ apiVersion, kind, metadata, spec })), isReady);
    },
    /** Resolves to the command of a user who has only these rights. */
    async user(name: string, rules: readonly JsonObject[]) {
      await client.create({ apiVersion: `${rbac}/v1`, kind: "ClusterRole", metadata: { name }, rules });
      await client.create({
        ...{ apiVersion: `${rbac}/v1`, kind: "ClusterRoleBinding", metadata: { name } },
        roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
        subjects: [{ apiGroup: rbac, kind: "User", name }],
      });
      const own = await serve((request) =>
        cluster.server.handle({
          ...request,
          headerLines: undefined,
          headers: { ...request.headers, "impersonate-user": name },
        }),
      );
      servers.push(own);
      return Object.assign(runWith(own.kubeconfig), { kubeconfig: own.kubeconfig });
    },
  };
}
