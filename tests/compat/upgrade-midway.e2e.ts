/** An earlier release leaves its instances in the middle of their changes, and this checkout's controller takes over. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasesWithLinkedKinds } from "./releases.ts";
import { startRelease } from "./upgrade.ts";

/** The hook's pod cannot start while its namespace lacks the ConfigMap `gate`. */
const moduleOf = (kind: string, release: string) => `
import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "${kind}",
  spec: { type: "object", properties: { store: { type: "boolean", default: true } } },
  creates: ["configmaps", "deployments.apps", "statefulsets.apps", "jobs.batch"],
  render(chart, { name, spec }) {
    const add = (apiVersion, kind, suffix, rest, annotations = {}) =>
      new ApiObject(chart, suffix, { apiVersion, kind, metadata: { name: name + "-" + suffix, annotations }, ...rest });
    const pods = (role, command) => ({
      selector: { matchLabels: { app: name + role } },
      template: { metadata: { labels: { app: name + role } }, spec: { containers: [{ name: "main", image: "app:${release}", command }] } },
    });
    const settings = add("v1", "ConfigMap", "settings", { data: { release: "${release}" } });
    add("apps/v1", "Deployment", "web", { spec: pods("web", ${release === "bad" ? '["sh", "-c", "exit 1"]' : "undefined"}) }).addDependency(settings);
    const claim = { metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } };
    if (spec.store) add("apps/v1", "StatefulSet", "store", { spec: { ...pods("store"), serviceName: name, volumeClaimTemplates: [claim] } });
    const migrate = { name: "main", image: "app:${release}", envFrom: [{ configMapRef: { name: "gate" } }] };
    const template = { spec: { restartPolicy: "Never", containers: [migrate] } };
    add("batch/v1", "Job", "migrate", { spec: { template } }, { "helm.sh/hook": "pre-upgrade" });
  },
});
`;

test.for(releasesWithLinkedKinds)(
  "an upgrade from %s in the middle of a rollout, an undo and an edit that waits for a hook changes no child",
  { timeout: 600_000 },
  async (commit) => {
    const { cwd, kubectl, each, slipway, upgrade } = await startRelease(commit);
    const publish = (kind: string, release: string, ...flags: string[]) => {
      writeFileSync(join(cwd, `${kind}.ts`), moduleOf(kind, release));
      return slipway("apply", `${kind}.ts`, "--set", kind.toLowerCase(), "--yes", ...flags);
    };
    const messages = (scene: string) =>
      each(`${scene}s -n ${scene}`, '{.status.conditions[?(@.type=="Ready")].message}');
    const images = (scene: string) => each(`deployments -n ${scene}`, "{..image}");
    const children = () =>
      each(
        "configmaps,deployments,statefulsets,jobs,pvc -A -l slipway/kind",
        "{.metadata.name} {.metadata.uid} {.spec} {.data}",
      );

    const scenes = { wave: "Wave", undo: "Undo", edit: "Edit" };
    for (const [scene, kind] of Object.entries(scenes)) {
      await kubectl(`create namespace ${scene}`);
      await publish(kind, "1");
      const items = ["a", "b", "c"].map((name) => ({
        apiVersion: "acme.example/v1",
        kind,
        metadata: { name },
        spec: {},
      }));
      writeFileSync(join(cwd, "orders.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      await kubectl(`apply -n ${scene} -f orders.json`);
      await kubectl(`wait -n ${scene} --for=condition=Ready ${scene}s --all --timeout 120s`);
    }
    await publish("Wave", "2", "--no-wait");
    await kubectl("create configmap gate -n undo");
    await publish("Undo", "bad", "--no-wait");
    await expect.poll(() => images("undo")).toContain("app:bad");
    await kubectl("delete configmap gate -n undo");
    await slipway("kinds", "undo", "Undo", "--no-wait");
    await kubectl("patch edit a -n edit --type merge -p", '{"spec":{"store":false}}');
    for (const scene of Object.keys(scenes))
      await expect.poll(() => messages(scene)).toMatch(/waiting for the pre-upgrade hook Job/);
    const before = await children();
    expect(before).toContain("app:bad");

    await upgrade();
    for (const scene of Object.keys(scenes)) {
      // Each pass writes this annotation again, so its return shows that the new controller has been there.
      await kubectl(`annotate -n ${scene} ${scene}s --all slipway/record-`);
      await kubectl(
        `wait -n ${scene} ${scene}s --all --timeout 60s --for`,
        "jsonpath={.metadata.annotations.slipway/record}",
      );
    }
    expect(await children()).toBe(before);

    for (const scene of Object.keys(scenes)) await kubectl(`create configmap gate -n ${scene}`);
    await expect.poll(() => images("wave")).toBe("app:2\n".repeat(3));
    await expect.poll(() => images("undo")).toBe("app:1\n".repeat(3));
    await expect.poll(() => each("statefulsets -n edit", "{.metadata.name}")).toBe("b-store\nc-store\n");
    for (const scene of Object.keys(scenes))
      await kubectl(`wait -n ${scene} --for=condition=Ready ${scene}s --all --timeout 120s`);
  },
);
