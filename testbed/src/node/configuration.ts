import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { ClusterFiles } from "../cluster-files.ts";
import { flags } from "../command-lines.ts";
import { images } from "../images/images.ts";
import { formatKubeconfig } from "../kubeconfig.ts";
import { type NodePlace, network } from "./network.ts";

export type NodePrograms = Readonly<Record<"containerd" | "kube-proxy" | "kubelet", readonly string[]>>;

/** The flags in which a node's kube-apiserver differs. It needs no egress proxy, because its network leads nowhere. */
export function apiServerFlags({ pki }: ClusterFiles): Record<string, string> {
  return {
    "egress-selector-config-file": "",
    "bind-address": "0.0.0.0",
    "advertise-address": network.node,
    "service-cluster-ip-range": network.services,
    "endpoint-reconciler-type": "lease",
    "authorization-mode": "Node,RBAC",
    "enable-admission-plugins": "NodeRestriction",
    "kubelet-preferred-address-types": "InternalIP",
    "kubelet-client-certificate": join(pki, "kubelet-client.crt"),
    "kubelet-client-key": join(pki, "kubelet-client.key"),
  };
}

async function write(folder: string, name: string, content: string | object): Promise<string> {
  const path = join(folder, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, typeof content === "string" ? content : JSON.stringify(content), { mode: 0o600 });
  return path;
}

/** Writes the files that only the first node's programs read, and returns the arguments of each program. */
export async function configureControlPlane(
  { admin, data, kubeconfig, pki }: ClusterFiles,
  ownDomains: readonly string[],
): Promise<Readonly<Record<"coredns" | "kube-scheduler", readonly string[]>>> {
  await write(pki, "kubelet-client.crt", admin.certificate);
  await write(pki, "kubelet-client.key", admin.key);
  return {
    coredns: flags({ conf: await write(data, "Corefile", corefile(kubeconfig, ownDomains)) }),
    "kube-scheduler": flags({ kubeconfig, "leader-elect": "false", "secure-port": "0" }),
  };
}

/** Does the same for the programs of any node. */
export async function configureNode(
  { admin, authority, ca, data, pki }: ClusterFiles,
  node: NodePlace,
  port: number,
  cniPlugins: string,
): Promise<NodePrograms> {
  const [folder, server] = [join(data, node.name), `https://${network.node}:${port}`];
  const client = authority.issue({
    usage: "client",
    commonName: `system:node:${node.name}`,
    organizations: ["system:nodes"],
  });
  const cni = dirname(await write(folder, "cni/pods.conflist", podNetwork(node)));
  return {
    containerd: flags({ config: await write(folder, "containerd.toml", containerd(cniPlugins, cni)) }),
    "kube-proxy": flags({
      kubeconfig: await write(folder, "kube-proxy.kubeconfig", formatKubeconfig({ server, ca, client: admin })),
      "cluster-cidr": network.pods,
      "conntrack-max-per-core": "0", // the size of that table is the machine's
      "oom-score-adj": "0",
    }),
    kubelet: flags({
      config: await write(folder, "kubelet.json", kubelet(pki)),
      kubeconfig: await write(folder, "kubelet.kubeconfig", formatKubeconfig({ server, ca, client })),
      "node-ip": node.address,
      ...(node.zone && { "node-labels": `topology.kubernetes.io/zone=${node.zone}` }),
    }),
  };
}

function podNetwork({ subnet, address }: NodePlace): object {
  const routes = [network.pods, network.services].map((dst) => ({ dst }));
  const ipam = { type: "host-local", subnet, gateway: address, routes };
  // On some kernels, a pod reaches itself through a Service only with `hairpinMode`.
  return {
    cniVersion: "0.4.0",
    name: "pods",
    plugins: [{ type: "bridge", bridge: network.bridge, hairpinMode: true, ipam }],
  };
}

/** The plugin `opt` is off, because it would create a folder in the machine's `/opt`. */
function containerd(cniPlugins: string, cniConfiguration: string): string {
  return `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${images.pause}"
restrict_oom_score_adj = true

[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = ${JSON.stringify(cniPlugins)}
conf_dir = ${JSON.stringify(cniConfiguration)}
`;
}

/** CoreDNS knows the cluster's names, gives the node's address for every name in `ownDomains`, and forwards no question. */
function corefile(kubeconfig: string, ownDomains: readonly string[]): string {
  const own = ownDomains.map(
    (domain) => `${domain} {
  template IN A {
    answer "{{ .Name }} 60 IN A ${network.node}"
  }
  template ANY ANY {
    rcode NOERROR
  }
}
`,
  );
  return `${own.join("")}cluster.local {
  kubernetes {
    kubeconfig "${kubeconfig}" testbed
  }
}
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;
}

function kubelet(pki: string): object {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    authentication: { x509: { clientCAFile: join(pki, "ca.crt") } },
    clusterDNS: [network.node],
    clusterDomain: "cluster.local",
    maxPods: 250,
    resolvConf: "",
    // These settings keep the kubelet away from the machine's folders, kernel and cgroups.
    volumePluginDir: "/var/lib/plugins",
    protectKernelDefaults: true,
    oomScoreAdj: 1,
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    failCgroupV1: false,
    // A full disk evicts no pod and removes no image, since no image can be pulled again.
    imageGCHighThresholdPercent: 100,
    evictionHard: { "nodefs.available": "0%", "imagefs.available": "0%" },
  };
}
