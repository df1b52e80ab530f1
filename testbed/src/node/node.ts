import { delimiter, dirname, join } from "node:path";
import { type ApiClient, poll } from "../api-client.ts";
import type { ClusterFiles } from "../cluster-files.ts";
import { apiServerArguments, controllerManagerArguments, etcdArguments } from "../command-lines.ts";
import { ensureWorkloadImages } from "../images/images.ts";
import { type OidcOptions, oidcFlags } from "../oidc.ts";
import { ensurePrograms, type ProgramPaths } from "../program-cache.ts";
import { type RunOptions, runProgram } from "../run-program.ts";
import { isSocketHealthy, type Start } from "../start.ts";
import { apiServerFlags, configureControlPlane, configureNode } from "./configuration.ts";
import { type FurtherNode, loadImages, startFurtherNode } from "./further-nodes.ts";
import { ensureTraefik, ingressClass, ingressDomains, traefikArguments } from "./ingress.ts";
import { network, placeNodes } from "./network.ts";
import { ensureKubeRouter } from "./network-policies.ts";
import { configurePrometheus, ensurePrometheus, prometheusAddress } from "./prometheus.ts";
import { startSandbox } from "./sandbox.ts";
import { assertMachineRunsPods, ensureDebianTools, ensureKubernetes } from "./tools.ts";
import { storageClass, volumeFolders, volumesOf } from "./volumes.ts";

/** The first node of a cluster with pods. Only what runs on it can reach pods and Services. */
export interface RealNode {
  /** Path of a script that runs its arguments on the node, with `KUBECONFIG` set and kubectl on the PATH. */
  readonly enter: string;
  /** Path of a Unix socket that leads to Traefik, if the node has `ingress`. */
  readonly ingressSocket: string;
  /** Runs a command on the node and resolves to what it printed. */
  run(command: readonly string[], options?: RunOptions): Promise<string>;
  /** Loads the images of an archive, as `docker save` writes it, into every node. No node can pull any. */
  loadImages(archive: string, signal?: AbortSignal): Promise<void>;
  readonly others: readonly FurtherNode[];
}

/**
 * Downloads and builds what a cluster with pods needs, unless it is in the cache.
 *
 * @throws {MachineLacksError} when this machine cannot run one.
 */
export async function ensureNodePrograms(signal?: AbortSignal): Promise<ProgramPaths<"etcd" | "helm" | "kubectl">> {
  await assertMachineRunsPods();
  const folder = await ensureKubernetes(signal);
  await ensureWorkloadImages(signal);
  const { etcd } = await ensurePrograms(["etcd"], { signal });
  return { etcd, helm: join(folder, "helm"), kubectl: join(folder, "kubectl") };
}

interface NodeOptions {
  readonly oidc?: OidcOptions | undefined;
  readonly ingress?: boolean | undefined;
  readonly prometheus?: boolean | undefined;
  readonly networkPolicies?: boolean | undefined;
  readonly nodes?: number | undefined;
}

/** Starts a control plane and a node in one sandbox, and further nodes in their own. Resolves when pods can run and find Services. */
export async function startNode(
  start: Start,
  files: ClusterFiles,
  url: string,
  client: ApiClient,
  { oidc, ingress = false, prometheus = false, networkPolicies = false, nodes = 1 }: NodeOptions,
): Promise<RealNode> {
  const debian = await ensureDebianTools();
  const env = {
    ...debian.env,
    PATH: [dirname(start.paths.kubectl), debian.env.PATH].join(delimiter),
    KUBECONFIG: files.kubeconfig,
    KUBECACHEDIR: join(files.runtime, "kubectl-cache"),
  };
  const places = placeNodes(nodes);
  const [port, cniPlugins] = [Number(new URL(url).port), join(debian.root, "usr/lib/cni")];
  const sandbox = await startSandbox(start, places[0], env);
  const others: FurtherNode[] = [];
  const node = nodeAt(sandbox.enter, join(files.runtime, "ingress.sock"), others);
  const programs = {
    ...(await configureControlPlane(files, ingress ? ingressDomains : [])),
    ...(await configureNode(files, places[0], port, cniPlugins)),
  };
  const succeeds = (name: string, ...command: string[]): Promise<void> =>
    start.ready(name, (signal) => poll(() => node.run(command, { signal }).then(() => true), signal, 250));

  // A Unix socket carries connections from the machine's loopback to kube-apiserver, so one kubeconfig works on both sides.
  const socket = join(files.runtime, "api.sock");
  const listen = [`TCP4-LISTEN:${port},bind=127.0.0.1,fork,nodelay,backlog=512`, `UNIX-CONNECT:${socket}`];
  await start.supervisor.start({ name: "relay-outside", command: "socat", args: listen, env: debian.env });
  await sandbox.start("relay", [`UNIX-LISTEN:${socket},fork,backlog=512`, `TCP4:127.0.0.1:${port},nodelay`], "socat");
  if (oidc !== undefined) {
    // Another socket carries connections the other way, from the node's address to the provider's port on loopback.
    const path = join(files.runtime, "oidc.sock");
    const args = [`UNIX-LISTEN:${path},fork`, `TCP4:127.0.0.1:${oidc.port}`];
    await start.supervisor.start({ name: "oidc-relay-outside", command: "socat", args, env: debian.env });
    await sandbox.start(
      "oidc-relay",
      [`TCP4-LISTEN:${oidc.port},bind=${network.node},fork`, `UNIX-CONNECT:${path}`],
      "socat",
    );
  }

  await sandbox.start("containerd", programs.containerd);
  await sandbox.start("etcd", etcdArguments(files, { isKept: false }), start.paths.etcd);
  await start.ready("etcd", (signal) => poll(() => isSocketHealthy(files.etcdSocket), signal));
  const overrides = { ...apiServerFlags(files), ...(await oidcFlags(files, network.node, oidc)) };
  await sandbox.start("kube-apiserver", apiServerArguments(files, port, overrides));
  await succeeds("containerd", "ctr", "version");
  await start.ready("containerd", async (signal) => node.loadImages(await ensureWorkloadImages(signal), signal));
  await start.ready("kube-apiserver", (signal) => client.waitFor("/readyz", signal));

  const plugins = "--flex-volume-plugin-dir=/var/lib/plugins"; // the default is a folder of the machine
  await sandbox.start("kube-controller-manager", [...controllerManagerArguments(files), plugins]);
  for (const name of ["kubelet", "kube-scheduler", "kube-proxy", "coredns"] as const) {
    await sandbox.start(name, programs[name]);
  }
  await start.ready("kube-controller-manager", async (signal) => {
    const input = JSON.stringify({
      apiVersion: "v1",
      kind: "List",
      items: [storageClass, ...places.flatMap(volumesOf), ...(ingress ? [ingressClass] : [])],
    });
    await node.run(["mkdir", "-p", "-m", "777", ...volumeFolders], { signal });
    await node.run(["kubectl", "create", "--validate=false", "-f", "-"], { input, signal });
    await client.waitFor("/api/v1/namespaces/default/serviceaccounts/default", signal);
  });
  for (const place of places.slice(1)) {
    const own = await configureNode(files, place, port, cniPlugins);
    others.push(await startFurtherNode(start, place, own, { first: sandbox, env }));
  }
  await succeeds("kubelet", "kubectl", "wait", "--for=condition=Ready", ...places.map(({ name }) => `node/${name}`));
  await succeeds("kube-proxy", "socat", "/dev/null", `TCP4:${network.apiService}:443,connect-timeout=1`);
  await succeeds("coredns", "busybox", "nslookup", "-type=a", "kubernetes.default.svc.cluster.local");
  if (networkPolicies) {
    await sandbox.start("kube-router", await ensureKubeRouter(), "sh");
    await succeeds("kube-router", "iptables", "--list-rules", "KUBE-ROUTER-FORWARD");
  }
  if (ingress) {
    await sandbox.start("traefik", traefikArguments, await ensureTraefik());
    await succeeds("traefik", "socat", "/dev/null", `TCP4:${network.node}:80,connect-timeout=1`);
    const relay = [`UNIX-LISTEN:${node.ingressSocket},fork,backlog=512`, `TCP4:${network.node}:80,nodelay`];
    await sandbox.start("ingress-relay", relay, "socat");
  }
  if (prometheus) {
    await sandbox.start("prometheus", await configurePrometheus(files.data), await ensurePrometheus());
    await succeeds("prometheus", "socat", "/dev/null", `TCP4:${prometheusAddress},connect-timeout=1`);
  }
  return node;
}

function nodeAt(enter: string, ingressSocket: string, others: readonly FurtherNode[]): RealNode {
  return {
    enter,
    ingressSocket,
    others,
    run: (command, options) => runProgram(enter, command, options),
    async loadImages(archive, signal) {
      for (const each of [{ enter }, ...others]) await loadImages(each.enter, archive, signal);
    },
  };
}
