import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { undoKind } from "@slipway/kinds/operations";
import { byCodeUnit, type GroupVersionKind, type KubeClient } from "@slipway/objects";
import { expect, onTestFinished } from "vitest";
import { kinds, type Live, messageOf, type Platform, patience } from "../kinds/support/platform.ts";
import { streams } from "../support/dev-run.ts";
import type { KindFolder } from "../support/kind-folder.ts";
import { habits } from "./habits.ts";

const members = `apiVersion: "test.example/v1", spec: counted, status: counted,
scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" }, rollout: { minReadySeconds: 0 },
creates: ["deployments.apps", "statefulsets.apps", "jobs.batch", "persistentvolumeclaims", "secrets", "serviceaccounts", "services",
"roles.rbac.authorization.k8s.io", "rolebindings.rbac.authorization.k8s.io"],`;

let count = 0;

/** The lines that a refusal asks an author to paste. */
export function linesIn(message: string): string[] {
  return [...new Set(message.match(/\b(?:annotate|keepClaim)\(.*?\);/g))];
}

/** A kind around version 1 of a chart, with ready instances. */
export async function upgradeScene(
  platform: Platform,
  folder: KindFolder,
  habit: keyof typeof habits,
  names = ["shop"],
) {
  const { admin } = platform;
  const home = `scene-${count++}`;
  for (const v of [1, 2]) {
    folder.write(`${home}/${v}/Chart.yaml`, `apiVersion: v2\nname: notes\nversion: ${v}.0.0\n`);
    folder.write(`${home}/${v}/values.yaml`, "replicas: 1\n");
    folder.write(
      `${home}/${v}/templates/all.yaml`,
      habits[habit](v)
        .map((each) => JSON.stringify(each))
        .join("\n---\n"),
    );
    const env = { PATH: process.env.PATH, HOME: folder.path };
    expect(
      await main(["import", `${home}/${v}`, "-o", `${home}/imports-${v}`], { ...streams(folder.path).host, env }),
    ).toBe(0);
  }
  const moduleOf = (v: number, lines: readonly string[] = []) =>
    folder.kind(
      `${home}/kind-${count++}.ts`,
      `${members} render(chart, { spec }) { ${lines.join(" ")} new Notes(chart, "notes", { values: spec }); }`,
      `import { annotate, keepClaim } from "slipway/kinds"; import { Notes } from "./imports-${v}/notes.ts";
      const counted = { type: "object", properties: { replicas: { type: "integer", default: 1 } } };`,
    );
  const kind = await platform.publish(moduleOf(1).replace(/\.ts$/, ""));
  const { namespace } = kind;
  const jobs: string[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const { resourceVersion } = await admin.list(kinds.job, { namespace });
  void (async () => {
    for await (const event of admin.watch(kinds.job, { namespace, resourceVersion, signal: stop.signal }))
      if (event.type === "ADDED") jobs.push(event.object.metadata.name?.replace("shop-notes-", "") ?? "");
  })().catch(() => {});
  await Promise.all(names.map((name) => kind.ready({}, name)));
  const publish = async (lines: readonly string[], state: string) => {
    const text = JSON.stringify((await buildKind(moduleOf(2, lines))).objects.at(-1));
    await admin.apply(JSON.parse(text.replaceAll("test.example", kind.kind.group)), {
      fieldManager: "test",
      force: true,
    });
    return messageOf(await kind.reach(kind.ref, state));
  };
  // The test's controller holds no Lease, which a user who may not read it cannot notice.
  const client: KubeClient = {
    ...admin,
    get: (ref, options) => (ref.kind === "Lease" ? admin.as({ name: "nobody", groups: [] }) : admin).get(ref, options),
  };
  const describePod = ({ spec }: Live) =>
    [
      spec.containers[0].image,
      ...(spec.volumes ?? []).flatMap((each: Live["spec"]) => each.persistentVolumeClaim?.claimName ?? []),
    ].join(" ");
  const servers = async () =>
    (await kind.list(kinds.pod))
      .map(describePod)
      .filter((each) => each.startsWith("notes:"))
      .sort();
  return {
    kind,
    upgrade: (...lines: string[]) => publish(lines, "True Ready"),
    refusal: (...lines: string[]) => publish(lines, "False RevisionRejected, stalled"),
    /** Resolves to why not all instances have returned. */
    async undo() {
      const options = { client, signal: stop.signal, now: () => new Date(), onProgress() {} };
      const [change] = await undoKind(kind.ref.name, {}, options);
      return change?.follow(patience.timeout);
    },
    /** Expects the image and the claims of each server's pod. */
    runs: (...pods: string[]) => expect.poll(servers, patience).toEqual(pods),
    uids: async (of: GroupVersionKind) =>
      (await kind.list(of)).map(({ metadata }) => metadata.deletionTimestamp ?? metadata.uid),
    /** Expects that exactly these Jobs were created since the last call. */
    async ran(...ends: string[]) {
      await expect.poll(() => jobs.toSorted(byCodeUnit), patience).toEqual(ends);
      jobs.length = 0;
    },
  };
}
