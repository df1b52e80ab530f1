import { accessSync, constants } from "node:fs";
import { symlink } from "node:fs/promises";
import { machine } from "node:os";
import { delimiter, join } from "node:path";
import { openApt } from "../debian-packages.ts";
import { ensureCondaPackages, isOnPath, unpackOnce } from "../downloads.ts";
import { MachineLacksError } from "../errors.ts";
import { runProgram } from "../run-program.ts";
import { readHierarchies } from "./cgroups.ts";

/** The programs of a node come from packages, which are unpacked into the cache. Nothing is installed on the machine. */

const condaPackages = [
  "coredns==1.8.4",
  "kubernetes-client==1.34.3",
  "kubernetes-helm==4.2.0",
  "kubernetes-node==1.34.3",
  "kubernetes-server==1.34.3",
];
const debianPackages = [
  "busybox-static",
  "containerd",
  "containernetworking-plugins",
  "curl",
  "iproute2",
  "iptables",
  "memcached",
  "runc",
  "socat",
];

/** Debian's packages, unpacked below `root`, and the environment in which their programs run from there. */
export interface DebianTools {
  readonly root: string;
  readonly env: { readonly PATH: string; readonly LD_LIBRARY_PATH: string; readonly XTABLES_LIBDIR: string };
}

/** @throws {MachineLacksError} naming everything that a node needs and the testbed cannot install. */
export async function assertMachineRunsPods(): Promise<void> {
  if (process.platform !== "linux") throw new MachineLacksError(["Linux"]);
  const hierarchies = await readHierarchies();
  const isRoot = process.getuid?.() === 0;
  const mayUnshare = await runProgram("unshare", ["--net", "--mount", "true"]).then(
    () => true,
    () => false,
  );
  const needs = {
    "the user root, with the right to create namespaces": isRoot && mayUnshare,
    "cgroup v1": hierarchies.length > 0,
    "the right to create cgroups": !isRoot || hierarchies.every(({ folder }) => isWritable(folder)),
    "unshare, nsenter and setpriv from util-linux": ["unshare", "nsenter", "setpriv"].every(isOnPath),
    "apt-get, to download containerd": isOnPath("apt-get"),
    "Go, or etcd in KUBEBUILDER_ASSETS": isOnPath("go") || Boolean(process.env.KUBEBUILDER_ASSETS),
  };
  const missing = Object.entries(needs).flatMap(([need, isMet]) => (isMet ? [] : need));
  if (missing.length > 0) throw new MachineLacksError(missing);
}

/** Resolves to the folder with Kubernetes' programs, Helm and CoreDNS. */
export function ensureKubernetes(signal?: AbortSignal): Promise<string> {
  return ensureCondaPackages(condaPackages, signal);
}

export async function ensureDebianTools(signal?: AbortSignal): Promise<DebianTools> {
  if (!isOnPath("apt-get")) throw new MachineLacksError(["apt-get, to download busybox and PostgreSQL"]);
  const root = await unpackOnce([...debianPackages, "postgresql"], (target) => unpackDebian(target, signal));
  const below = (...folders: string[]): string => folders.map((folder) => join(root, folder)).join(delimiter);
  const libraries = `lib/${machine()}-linux-gnu`;
  const env = {
    PATH: [below("usr/sbin", "usr/bin", "sbin", "bin"), process.env.PATH].join(delimiter),
    LD_LIBRARY_PATH: below(libraries, `usr/${libraries}`),
    XTABLES_LIBDIR: below(`usr/${libraries}/xtables`),
  };
  return { root, env };
}

async function unpackDebian(target: string, signal: AbortSignal | undefined): Promise<void> {
  const apt = await openApt(target, signal);
  const [, major] = /postgresql-(\d+)/.exec(await apt.run("apt-cache", "depends", "postgresql")) ?? [];
  await apt.unpack([...debianPackages, `postgresql-${major}`, `postgresql-client-${major}`]);
  // An installation would create these links.
  for (const name of ["iptables", "iptables-save", "iptables-restore"]) {
    await symlink("xtables-nft-multi", join(target, "usr/sbin", name));
  }
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
