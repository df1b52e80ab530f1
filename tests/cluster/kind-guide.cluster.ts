import { onTestFinished, test } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { User } from "../start/user.ts";
import { startServing } from "../support/dev-run.ts";
import { followKindGuide } from "../support/kind-guide.ts";

test("Write a kind, from an empty folder to a rollout on a real cluster", { timeout: 1_200_000 }, async () => {
  const user = await User.create();
  onTestFinished(() => user.remove());
  await user.receiveTarball();
  const cluster = await startRealCluster();
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const node = await startServing(user.home, ["node", "--kubeconfig", cluster.kubeconfig], "takes pods");
  onTestFinished(async () => node[Symbol.asyncDispose]());
  await followKindGuide(user, cluster.kubectl, cluster.kubeconfig);
});
