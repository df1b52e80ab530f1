import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { images, type RealCluster, type RealNode, runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { cgroupsOf, readHierarchies } from "../../testbed/src/node/cgroups.ts";
import { namedContext } from "./cluster.ts";

type Cluster = RealCluster & { readonly node: RealNode };

const repository = resolve(import.meta.dirname, "../..");
const kernelSettings = () =>
  ["vm/overcommit_memory", "kernel/panic", "kernel/panic_on_oops", "net/ipv4/ip_forward"].map((name) =>
    readFileSync(`/proc/sys/${name}`, "utf8"),
  );
const supervisorOf = ({ programs }: Cluster) => Number(programs.find(({ name }) => name === "supervisor")?.pid);

async function startWebServer({ node }: Cluster): Promise<void> {
  await runProgram(node.enter, ["kubectl", "run", "web", `--image=${images.web}`, "--port=8080", "--expose"]);
  await runProgram(node.enter, ["kubectl", "wait", "--for=condition=Ready", "--timeout=120s", "pod/web"]);
}

/** The folder, cgroups and processes of a cluster that still exist. */
async function remainsOf(cluster: Cluster): Promise<string[]> {
  const folder = dirname(cluster.kubeconfig);
  const paths = [folder, ...cgroupsOf(await readHierarchies(), supervisorOf(cluster))].filter(existsSync);
  const commands = execFileSync("ps", ["-eww", "-o", "args="], { encoding: "utf8" }).split("\n");
  return [...paths, ...commands.filter((line) => line.includes(folder))];
}

describe.runIf(namedContext === undefined)("the testbed's node", () => {
  let cluster: Cluster;
  let settingsBefore: string[];
  const inPod = (...command: string[]) => cluster.run(["exec", "web", "--", ...command]);
  beforeAll(async () => {
    settingsBefore = kernelSettings();
    cluster = await startRealCluster({ pods: true, ingress: true });
    await startWebServer(cluster);
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    expect(await remainsOf(cluster)).toEqual([]);
  });

  test("lets a pod reach itself by the name of its Service", async () => {
    await expect.poll(() => inPod("timeout", "5", "wget", "-qO-", "http://web:8080")).toBe("v1\n");
  });

  test("routes requests from pods and from the node by host name", async () => {
    await cluster.run(["create", "ingress", "web", "--rule=shop.example.com/*=web:8080"]);
    await expect.poll(() => inPod("timeout", "5", "wget", "-qO-", "http://shop.example.com")).toBe("v1\n");
    const ask = (host: string) => cluster.node.run(["busybox", "wget", "-Y", "off", "-qO-", `http://${host}`]);
    expect(await ask("shop.example.com")).toBe("v1\n");
    await expect(ask("blog.test")).rejects.toThrow("404");
    await expect.poll(() => cluster.run(["get", "ingress", "web", "-ojsonpath={..ip}"])).toBe("198.18.0.1");
  });

  test("binds no claim that has no pod", async () => {
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const input = JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "idle" }, spec });
    await cluster.run(["create", "-f", "-"], { input });
    await expect.poll(() => cluster.run(["events", "--for=pvc/idle"])).toContain("WaitForFirstConsumer");
    expect(await cluster.run(["get", "pvc/idle", "-ojsonpath={.status.phase}"])).toBe("Pending");
  });

  test("keeps PostgreSQL's rows on a volume when its pod is replaced", async () => {
    const input = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: db
          image: postgres:17
          env: [{ name: POSTGRES_USER, value: shop }, { name: POSTGRES_PASSWORD, value: word }]
          volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`;
    await cluster.run(["create", "service", "clusterip", "db", "--clusterip=None", "--tcp=5432"]);
    await cluster.run(["apply", "-f", "-"], { input });
    const query = (sql: string) => inPod("psql", "postgres://shop:word@db-0.db/shop?connect_timeout=5", "-Atc", sql);
    await expect.poll(() => query("create table orders as select 7")).toBe("SELECT 1\n");
    await cluster.run(["delete", "pod", "db-0"]);
    await expect.poll(() => query("select * from orders")).toBe("7\n");
  });

  test("has no route, mount or kernel setting in common with the machine", async () => {
    const routes: { dst: string; dev: string }[] = JSON.parse(await cluster.node.run(["ip", "-json", "route"]));
    expect(routes.map(({ dst, dev }) => `${dst} ${dev}`)).toEqual(["198.18.0.0/24 pods", "198.19.0.0/16 pods"]);
    expect(await cluster.node.run(["cat", "/etc/resolv.conf"])).toBe("nameserver 127.0.0.1\n");
    for (const name of ["cgroup", "ipc", "mnt", "net", "pid", "uts"]) {
      const link = `/proc/self/ns/${name}`;
      expect((await cluster.node.run(["readlink", link])).trim()).not.toBe(readlinkSync(link));
    }
    await cluster.node.run(["touch", "/run/of-the-node", "/var/lib/of-the-node", "/var/log/of-the-node"]);
    for (const folder of ["/run", "/var/lib", "/var/log"]) expect(readdirSync(folder)).not.toContain("of-the-node");
    expect(kernelSettings()).toEqual(settingsBefore);
  });

  test("lets a test kill kube-apiserver and start it again", async () => {
    const restart = await cluster.kill("kube-apiserver");
    await expect(cluster.run(["get", "--raw", "/readyz", "--request-timeout=2s"])).rejects.toThrow();
    await restart();
    await expect.poll(() => cluster.run(["get", "--raw", "/readyz"])).toBe("ok");
  });

  test("runs beside another, which leaves nothing behind when its runner is killed", async () => {
    execFileSync(process.execPath, ["scripts/testbed.mjs", "help"], { cwd: repository }); // compiles the testbed
    const program = `import { startRealCluster } from ${JSON.stringify(join(repository, "testbed/dist/index.js"))};
      console.log(JSON.stringify(await startRealCluster({ pods: true })));`;
    const runner = spawn(process.execPath, ["--input-type=module", "-e", program], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void runner.kill());
    const other: Cluster = JSON.parse(String(await once(runner.stdout, "data")));
    await startWebServer(other);
    expect(await remainsOf(other)).toContainEqual(expect.stringMatching(/^kubelet /));
    runner.kill("SIGKILL");
    await expect.poll(() => remainsOf(other)).toEqual([]);
    expect(await inPod("echo", "still here")).toBe("still here\n");
  });

  test("leaves nothing behind when its supervisor is killed", async () => {
    await using other = await startRealCluster({ pods: true });
    await startWebServer(other);
    process.kill(supervisorOf(other), "SIGKILL");
    await other.firstExit;
    await other[Symbol.asyncDispose]();
    await expect.poll(() => remainsOf(other)).toEqual([]);
  });
});
