/** What a release makes of a verification that cannot start after the move, or that says that it cannot judge. */
import { conditionOf, type KubernetesObject, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { verificationsOf } from "../../../packages/kinds/src/record/verifications.ts";
import { refs } from "../support/operator-cluster.ts";
import { passes, startReturning, thingWith } from "../support/returning-thing.ts";

const uses = (options: string) => `verifies("exit 0", { ${options} });`;
const readsKey = uses(
  'container: { env: [{ name: "URL", valueFrom: { configMapKeyRef: { name: "x", key: "url" } } }] }',
);
const mountsSecret = uses(
  'pod: { volumes: [{ name: "v", secret: { secretName: "x" } }] }, container: { volumeMounts: [{ name: "v", mountPath: "/v" }] }',
);
const hasKey = (key: string) => `add("v1", "ConfigMap", { name: "x" }, { data: { ${key}: "a" } });`;
const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "default", name } });
const isComplete = (definition: KubernetesObject) => textsAt(definition, "status", "completedRevisions").length === 2;

test.for([
  { from: hasKey("url") + readsKey, to: hasKey("address") + readsKey, says: "couldn't find key url" },
  { from: passes, to: mountsSecret, says: 'secret "x" not found' },
  { from: passes, to: uses('pod: { serviceAccountName: "x" }'), says: 'serviceaccount "x" not found' },
])("one that passed before the move has failed after a minute of $says", async ({ from, to, says }) => {
  await using cluster = await startReturning(thingWith("old", from));
  await cluster.begin(thingWith("new", to));
  await cluster.untilValue("new");
  await cluster.pass(55);
  expect(conditionOf(await cluster.client.get(refs.definition), "Ready")?.reason).not.toBe("RolloutStopped");
  await cluster.pass(25);
  expect(await cluster.value()).toBe("old");
  await cluster.untilReturn("recovered");
  expect(await cluster.status()).toMatch(new RegExp(`has not been able to start for a minute: .*${says}`));
});

test("one whose key arrives within the minute passes", async () => {
  await using cluster = await startReturning(thingWith("old", passes));
  await cluster.begin(thingWith("new", readsKey));
  await cluster.untilValue("new");
  await cluster.pass(45);
  await cluster.client.create({ ...configMap("x"), data: { url: "a" } });
  await cluster.reach(refs.definition, isComplete);
  expect(await cluster.value()).toBe("new");
});

test("a try with another obstacle begins the minute anew, and has no result however long that lasts", async () => {
  const script = `if (lookup("configmaps", "policy")) ${uses('pod: { priorityClassName: "none" }')} else ${readsKey}`;
  await using cluster = await startReturning(thingWith("old", passes));
  await cluster.begin(thingWith("new", script));
  await cluster.untilValue("new");
  await cluster.pass(20);
  const policy = await cluster.client.create(configMap("policy"));
  await cluster.pass(100);
  await cluster.client.delete(refOf(policy));
  await cluster.pass(55);
  expect(await cluster.value()).toBe("new");
  await cluster.untilValue("old");
});

test.for([
  { title: "at once", backoffLimit: 0, rollout: "" },
  { title: "after the Job's own retry", backoffLimit: 1, rollout: "" },
  { title: "until the deadline", backoffLimit: 6, rollout: "progressDeadlineSeconds: 25" },
])("one that exits with 75 $title is repeated, and passes after the outage", async ({ backoffLimit, rollout }) => {
  const asks = `verifies(lookup("configmaps", "outage") ? "exit 75" : "exit 0", { backoffLimit: ${backoffLimit} });`;
  await using cluster = await startReturning(thingWith("old", passes, { rollout }));
  const outage = await cluster.client.create(configMap("outage"));
  await cluster.begin(thingWith("new", asks, { rollout }));
  await cluster.reach(refs.thing, (each) => verificationsOf(each)[0]?.postponed !== undefined);
  await cluster.pass(70);
  expect([await cluster.value(), await cluster.status()]).toEqual(["new", expect.stringMatching(/exit\s+code\s+75/)]);

  await cluster.client.delete(refOf(outage));
  await cluster.reach(refs.definition, isComplete);
  expect([await cluster.value(), await cluster.status()]).toEqual(["new", expect.stringMatching(/Phase: +Complete/)]);
});
