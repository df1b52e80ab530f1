import { setTimeout as sleep } from "node:timers/promises";
import type { HttpsClient, HttpsResponse } from "../support/control-plane-process.ts";

type Body = HttpsResponse["body"];

const groups: Readonly<Record<string, string>> = {
  cronjobs: "batch",
  daemonsets: "apps",
  deployments: "apps",
  endpointslices: "discovery.k8s.io",
  jobs: "batch",
  poddisruptionbudgets: "policy",
  replicasets: "apps",
  statefulsets: "apps",
};

const patienceMs = 180_000;

/** Requests within a namespace. Paths look like `deployments/web`; `""` is the namespace itself. */
class Namespace {
  readonly #client: HttpsClient;
  readonly #name: string;

  constructor(client: HttpsClient, name: string) {
    this.#client = client;
    this.#name = name;
  }

  async send(method: string, path: string, body?: object): Promise<Body> {
    const group = groups[path.replace(/[/?].*/, "")];
    const url = `/${group === undefined ? "api" : `apis/${group}`}/v1/namespaces/${this.#name}${path.replace(/^\w/, "/$&")}`;
    const headers = method === "PATCH" ? { "content-type": "application/merge-patch+json" } : {};
    const answer = await this.#client.send(method, url, body, headers);
    if (answer.status >= 300 && !(method === "GET" && answer.status === 404))
      throw new Error(`${method} ${url}: ${answer.text}`);
    return answer.body;
  }

  create(resource: string, name: string, spec: object): Promise<Body> {
    return this.send("POST", resource, { metadata: { name }, spec });
  }

  async until(path: string, isReached: (body: Body) => unknown): Promise<Body> {
    for (const deadline = Date.now() + patienceMs; ; await sleep(250)) {
      const body = await this.send("GET", path);
      if (isReached(body)) return body;
      if (Date.now() > deadline)
        throw new Error(`${this.#name}/${path} does not reach ${isReached}: ${JSON.stringify(body)}`);
    }
  }

  async remove(path: string, propagationPolicy = "Background"): Promise<void> {
    await this.send("DELETE", `${path}?propagationPolicy=${propagationPolicy}`);
    await this.until(path, ({ code }) => code === 404);
  }

  /** Waits until all these counters of a workload's status have the value. */
  settled(path: string, count: number, counters = ["replicas", "updatedReplicas", "availableReplicas"]): Promise<Body> {
    return this.until(
      path,
      ({ metadata, status }) =>
        status.observedGeneration === metadata.generation && counters.every((name) => status[name] === count),
    );
  }

  pods(app: string, count: number): Promise<Body> {
    return this.until(`pods?labelSelector=app=${app}`, ({ items }) => items.length === count);
  }
}

function workload(app: string, image = "nginx:1") {
  const template = { metadata: { labels: { app } }, spec: { containers: [{ name: app, image }] } };
  return { selector: { matchLabels: { app } }, template };
}

function job(command: string) {
  const containers = [{ name: "task", image: "busybox", command: ["sh", "-c", command] }];
  return { template: { spec: { restartPolicy: "Never", containers } } };
}

const lifeCycles: Readonly<Record<string, (namespace: Namespace) => Promise<void>>> = {
  async deployment(ns) {
    await ns.create("services", "web", { selector: { app: "web" }, ports: [{ port: 80 }] });
    await ns.create("deployments", "web", { ...workload("web"), replicas: 2 });
    await ns.settled("deployments/web", 2);
    await ns.send("PATCH", "deployments/web", { spec: workload("web", "nginx:2") });
    await ns.settled("deployments/web", 2);
    await ns.send("PATCH", "deployments/web/scale", { spec: { replicas: 3 } });
    await ns.until("endpointslices", ({ items }) => items[0]?.endpoints?.length === 3);
    await ns.create("poddisruptionbudgets", "web", { selector: workload("web").selector, maxUnavailable: 1 });
    await ns.until("poddisruptionbudgets/web", ({ status }) => status.disruptionsAllowed === 1);
    const { name } = (await ns.pods("web", 3)).items[0].metadata;
    await ns.send("POST", `pods/${name}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
    await ns.until(`pods/${name}`, ({ code }) => code === 404);
    await ns.settled("deployments/web", 3);
    await ns.remove("poddisruptionbudgets/web");
    await ns.remove("deployments/web", "Foreground");
    await ns.pods("web", 0);
    await ns.remove("services/web");
  },
  async statefulSet(ns) {
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
    await ns.create("statefulsets", "db", { ...workload("db"), replicas: 2, volumeClaimTemplates });
    await ns.settled("statefulsets/db", 2);
    await ns.send("PATCH", "statefulsets/db", { spec: workload("db", "nginx:2") });
    await ns.settled("statefulsets/db", 2);
    await ns.remove("statefulsets/db");
    await ns.pods("db", 0);
    await ns.remove("persistentvolumeclaims/data-db-0");
  },
  async daemonSet(ns) {
    await ns.create("daemonsets", "agent", workload("agent"));
    await ns.settled("daemonsets/agent", 1, ["numberAvailable"]);
    await ns.send("PATCH", "daemonsets/agent", { spec: workload("agent", "nginx:2") });
    await ns.settled("daemonsets/agent", 1, ["numberAvailable", "updatedNumberScheduled"]);
    await ns.remove("daemonsets/agent");
    await ns.pods("agent", 0);
  },
  async orphans(ns) {
    await ns.create("replicasets", "kept", workload("kept"));
    await ns.settled("replicasets/kept", 1, ["readyReplicas"]);
    await ns.remove("replicasets/kept", "Orphan");
    await ns.until("pods?labelSelector=app=kept", ({ items }) => items[0].metadata.ownerReferences === undefined);
  },
  async jobs(ns) {
    await ns.create("jobs", "good", { ...job("true"), completions: 2, completionMode: "Indexed" });
    await ns.create("jobs", "bad", { ...job("exit 1"), backoffLimit: 0 });
    await ns.until("jobs/good", ({ status }) => status.completionTime);
    await ns.until("jobs/bad", ({ status }) => status.conditions?.at(-1).type === "Failed");
    await ns.send("PATCH", "jobs/good", { spec: { ttlSecondsAfterFinished: 0 } });
    await ns.until("jobs/good", ({ code }) => code === 404);
  },
  async cronJob(ns) {
    await ns.create("cronjobs", "tick", { schedule: "* * * * *", jobTemplate: { spec: job("true") } });
    await ns.until("cronjobs/tick", ({ status }) => status.lastSuccessfulTime);
    await ns.remove("cronjobs/tick", "Foreground");
  },
  async quota(ns) {
    await ns.create("resourcequotas", "few", { hard: { secrets: "2" } });
    await ns.until("resourcequotas/few", ({ status }) => status.used?.secrets === "0");
    const metadata = { name: "token", annotations: { "kubernetes.io/service-account.name": "default" } };
    await ns.send("POST", "secrets", { metadata, type: "kubernetes.io/service-account-token" });
    await ns.until("secrets/token", ({ data }) => data?.token);
    await ns.remove("secrets/token");
    await ns.until("resourcequotas/few", ({ status }) => status.used.secrets === "0");
  },
};

/** Takes every kind of workload through its life in a new namespace, and deletes the namespace. Rejects if one gets stuck. */
export async function runLifeCycles(client: HttpsClient, name: string): Promise<void> {
  const namespace = new Namespace(client, name);
  await client.send("POST", "/api/v1/namespaces", { metadata: { name } });
  for (const path of ["serviceaccounts/default", "configmaps/kube-root-ca.crt"])
    await namespace.until(path, ({ code }) => code !== 404);
  await Promise.all(Object.values(lifeCycles).map((run) => run(namespace)));
  await namespace.remove("");
}
