import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterFiles } from "../cluster-files.ts";
import { flags } from "../command-lines.ts";
import { images } from "../images/images.ts";
import { formatKubeconfig } from "../kubeconfig.ts";
import { network } from "./network.ts";

type NodeProgram = "containerd" | "coredns" | "kube-proxy" | "kube-scheduler" | "kubelet";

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

/** Writes the files that a node's programs read, and returns the arguments of each program. */
export async function configureNode(
  files: ClusterFiles,
  url: string,
  cniPlugins: string,
  ownDomains: readonly string[],
): Promise<Record<NodeProgram, string[]>> {
  const write = async (name: string, content: string | object): Promise<string> => {
    const path = join(files.data, name);
    await writeFile(path, typeof content === "string" ? content : JSON.stringify(content), { mode: 0o600 });
    return path;
  };
  const client = files.authority.issue({
    usage: "client",
    commonName: `system:node:${network.nodeName}`,
    organizations: ["system:nodes"],
  });
  await write("pki/kubelet-client.crt", files.admin.certificate);
  await write("pki/kubelet-client.key", files.admin.key);
  await mkdir(join(files.data, "cni"));
  await write("cni/pods.conflist", podNetwork);
  const { kubeconfig } = files;
  return {
    containerd: flags({ config: await write("containerd.toml", containerd(cniPlugins, join(files.data, "cni"))) }),
    coredns: flags({ conf: await write("Corefile", corefile(kubeconfig, ownDomains)) }),
    "kube-scheduler": flags({ kubeconfig, "leader-elect": "false", "secure-port": "0" }),
    "kube-proxy": flags({
      kubeconfig,
      "cluster-cidr": network.pods,
      "conntrack-max-per-core": "0", // the size of that table is the machine's
      "oom-score-adj": "0",
    }),
    kubelet: flags({
      config: await write("kubelet.json", kubelet(files.pki)),
      kubeconfig: await write("pki/kubelet.kubeconfig", formatKubeconfig({ server: url, ca: files.ca, client })),
      "node-ip": network.node,
    }),
  };
}

const ipam = { type: "host-local", subnet: network.pods, gateway: network.node, routes: [{ dst: network.services }] };
const podNetwork = { cniVersion: "0.4.0", name: "pods", plugins: [{ type: "bridge", bridge: network.bridge, ipam }] };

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
    resolvConf: "",
    // These settings keep the kubelet away from the machine's folders, kernel and cgroups.
    volumePluginDir: "/var/lib/plugins",
    protectKernelDefaults: true,
    oomScoreAdj: 1,
    cgroupsPerQOS: false,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    // A full disk evicts no pod and removes no image, since no image can be pulled again.
    imageGCHighThresholdPercent: 100,
    evictionHard: { "nodefs.available": "0%", "imagefs.available": "0%" },
  };
}
