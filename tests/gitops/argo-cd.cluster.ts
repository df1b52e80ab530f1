import { describe, vi } from "vitest";
import { attachArgoCd, hasOnlyLoopback, type RealCluster } from "../../testbed/src/index.ts";
import type { Live } from "../kinds/support/live.ts";
import { patience } from "./production.ts";
import { gitOpsScenes } from "./scenes.ts";

const kubectl = (cluster: RealCluster, ...args: string[]) => cluster.run(["--namespace=argocd", ...args]);
const refresh = (cluster: RealCluster, which: string) =>
  kubectl(cluster, "annotate", "--overwrite", "application", which, "argocd.argoproj.io/refresh=normal");

// Argo CD may run only where loopback is the only network.
describe.runIf(hasOnlyLoopback())("the guide with Argo CD (needs `npm run test:long -- argo-cd`)", () => {
  gitOpsScenes({
    otherSection: "Flux",
    stateDuringRollout: "busy",
    stateOfStuckDeletion: "busy",
    showsMessage: true,
    attach: ({ kubeconfig }) => attachArgoCd(kubeconfig),
    connect(repository) {
      repository.copy("clusters/production/argo-cd.yaml");
      return repository.follow("argo-cd.yaml");
    },
    async notify(cluster, repository) {
      const commit = await repository.head();
      // A refresh that is under way removes the annotation of the next one too.
      const hasSeen = async () => {
        await refresh(cluster, "--all");
        const seen = await kubectl(cluster, "get", "applications", "-o=jsonpath={.items[*].status.sync.revision}");
        return seen === `${commit} ${commit}`;
      };
      await vi.waitUntil(hasSeen, patience);
    },
    resync: refresh,
    async verdict(cluster, folder) {
      const { status = {} } = JSON.parse(await kubectl(cluster, "get", "application", folder, "-o=json"));
      const { sync, health, operationState, conditions = [], resources = [] } = status;
      const odd = resources.filter(
        (each: Live) => each.status !== "Synced" || each.health?.status.match(/^(?!Healthy)/),
      );
      const lines = odd.map((each: Live) => `${each.name}: ${each.status} ${each.health?.message}`);
      const isSynced = sync?.status === "Synced" && operationState?.phase === "Succeeded" && conditions.length === 0;
      const states: Record<string, "healthy" | "failed"> = { Healthy: "healthy", Degraded: "failed" };
      return {
        commit: sync?.revision,
        state: (isSynced && states[health.status]) || "busy",
        message: [...lines.slice(0, 10), operationState?.message, JSON.stringify(conditions)].join("\n"),
      };
    },
    async disconnect(cluster) {
      const cascade = JSON.stringify({ metadata: { finalizers: ["resources-finalizer.argocd.argoproj.io"] } });
      await kubectl(cluster, "patch", "application", "kinds", "instances", "--type=merge", "--patch", cascade);
      await kubectl(cluster, "delete", "applications", "--all", "--timeout=600s");
    },
  });
});
