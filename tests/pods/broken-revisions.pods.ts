import { describe, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { isChosen } from "../support/cases.ts";
import { openCluster, openDev } from "./cluster.ts";
import { expectSuccess, usePods } from "./harness.ts";

const runs = (script: string) => ({ container: { command: ["sh", "-c", script] } });
const failing = { exec: { command: ["false"] }, periodSeconds: 3 };

/** `says` is in the output of `apply`. A revision is rejected before any instance moves, or else stops at the first. */
const faults: { name: string; config: object; says: string; base?: object; isRejected?: true; needsPods?: true }[] = [
  { name: "pods that fail after 20 seconds", config: runs("httpd -f -p 8080 & sleep 20; exit 3"), says: "code 3" },
  { name: "a container that exits at once", config: runs("echo no licence; exit 1"), says: "no licence" },
  { name: "a StatefulSet that crashes", base: { workload: "StatefulSet" }, config: runs("exit 1"), says: "a-0" },
  { name: "a failing liveness probe", config: { container: { livenessProbe: failing } }, says: "iveness" },
  { name: "a failing readiness probe", config: { container: { readinessProbe: failing } }, says: "Deployment/" },
  { name: "a missing Secret", config: { container: { envFrom: [{ secretRef: { name: "lost" } }] } }, says: '"lost"' },
  { name: "a missing account", config: { pod: { serviceAccountName: "nobody" } }, says: "nobody", isRejected: true },
  { name: "a bad ConfigMap", config: { mode: "bad" }, says: "code 1", needsPods: true },
  { name: "a missing image", config: { image: "images.test/none:1" }, says: "none:1", needsPods: true },
  { name: "a failing migration", config: { migration: "exit 1" }, says: "kubectl delete job a" },
  {
    name: "a wrong targetPort",
    config: { service: { ports: [{ port: 80, targetPort: "htp" }] } },
    says: '"htp"',
    isRejected: true,
  },
  {
    name: "a wrong selector",
    config: { service: { selector: { app: "none" } } },
    says: "matches no pod",
    isRejected: true,
  },
];

const places = [
  { place: "pods", open: openCluster, hasPods: true },
  { place: "dev", open: openDev, hasPods: false },
];

describe.for(places.filter(({ place }) => isChosen(place)))("on $place", ({ open, hasPods }) => {
  const openScene = usePods(open);

  test.concurrent.for(faults.filter(({ needsPods }) => hasPods || !needsPods))(
    "a revision with $name reaches at most one instance",
    async ({ base, config, says, isRejected }, context) => {
      const { expect } = context;
      const scene = await openScene(context, "breakable.ts");
      const good = { image: images.web, ...base };
      const revisions = async () =>
        (await scene.kubectl("get", scene.kind, "-o=jsonpath={.items[*].status.revision}")).split(" ");
      expectSuccess(await scene.publish(good));
      await scene.order(["a", "b"]);
      const before = await revisions();
      const answers = hasPods ? await scene.call(["a", "b"]) : undefined;

      const { code, output } = await scene.publish({ ...good, ...config });
      expect(code, output).toBe(1);
      expect(output).toContain(isRejected ? "nothing was changed" : "RolloutStopped");
      expect(output).toContain(says);
      expect((await revisions()).map((each, index) => each === before[index])).toEqual([isRejected ?? false, true]);

      if (!isRejected) expectSuccess(await scene.slipway("kinds", "undo", scene.kind));
      expect(await revisions()).toEqual(before);
      if (answers === undefined) return;
      await expect.poll(answers.latest).toEqual({ a: "good", b: "good" });
      expect((await answers.seen()).b).toEqual(["good"]);
    },
  );

  if (!hasPods) return;
  test.concurrent("a wrong address from a nested kind reaches one site of three", async (context) => {
    const { expect } = context;
    const scene = await openScene(context, "site");
    const sites = ["a", "b", "c"];
    expectSuccess(await scene.publish({ image: images.web, port: 8080 }));
    await scene.order(sites);
    const answers = await scene.call(sites);

    const { code, output } = await scene.publish({ image: images.web, port: 8081 });
    expect(code, output).toBe(1);
    expect(output).toContain("RolloutStopped");
    expect(await answers.latest()).toEqual({ a: "down", b: "v1", c: "v1" });

    expectSuccess(await scene.slipway("kinds", "undo", scene.kind.replace("apps", "databases")));
    await expect.poll(answers.latest).toEqual({ a: "v1", b: "v1", c: "v1" });
    expect(await answers.seen()).toEqual({ a: ["v1", "down"], b: ["v1"], c: ["v1"] });
  });
});
