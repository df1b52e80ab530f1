import type { Target } from "@slipway/deploy";
import { noteStalePods, withConfigChecksums } from "@slipway/deploy/engine";
import { formatObjectKey, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { sentencesOfFindings } from "../status/wording.ts";
import { configChecksumOf } from "./config-sources.ts";
import { followConfig } from "./follow-config.ts";
import { findStalePods } from "./stale-pods.ts";

const targetOf = (body: KubernetesObject) => ({ body, ref: refOf(body), key: formatObjectKey(refOf(body)) }) as Target;
const place = { namespace: "n", name: "s" };
const marked = { "slipway/restart-on-config-change": "true" };
const workloadOf = (pod: JsonObject, annotations = {}, spec = {}) =>
  targetOf({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { ...place, uid: "w", annotations },
    spec: { ...spec, template: { spec: pod } },
  });

/** `1a` has the uid 1 and the value a, and `1` lacks the key. */
const secretOf = ([uid, value]: string): KubernetesObject => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { ...place, uid },
  data: value ? { key: value } : {},
});
const readsKey = (optional = false) => ({
  containers: [{ env: [{ valueFrom: { secretKeyRef: { name: "s", key: "key", optional } } }] }],
});
const pulls = { imagePullSecrets: [{ name: "s" }] };
const logsIn = { volumes: [{ csi: { nodePublishSecretRef: { name: "s" } } }] };

/** Runs a pass for each state of the Secret. `-` is a deleted one, and `1a>b` is a child that is rendered with the value b. */
async function play(workload: Target, history: string, by = ["tenant"]) {
  const pod = { metadata: { ownerReferences: [{ uid: "w" }] } };
  const shared = {
    cause: { by: new Set(by), isWholeRender: true },
    parent: { object: {} },
    revision: { name: "r" },
    host: { now: () => new Date() },
    reader: { list: async () => ({ items: [pod] }) },
  };
  const [restarts, notes]: [number[], string[]] = [[], []];
  let record = {};
  const kind = { secretUids: new Map(), state: { definition: { spec: { reads: ["secrets"] } } } };
  for (const [index, step] of history.split(" ").entries()) {
    const [state = "", value] = step.split(">");
    const secret = state === "-" ? undefined : secretOf(state);
    const rendered = value ? [targetOf(secretOf(`0${value}`))] : [];
    const live = new Map([[workload.key, workload.body]]);
    if (secret && value) live.set(targetOf(secret).key, secret);
    const recorded = new Map([[workload.key, record]]);
    const options = {
      ...shared,
      recorded,
      kind: { ...kind, readChild: async () => secret },
    } as never;
    const { targets, followed } = await followConfig([workload, ...rendered], live, options);
    const stale = await findStalePods(workload, live, options);
    record = { followedConfig: followed.get(workload.key), startedConfig: stale?.started };
    if (targets[0] !== workload) restarts.push(index);
    notes.push(sentencesOfFindings(stale?.finding ? [stale.finding] : []).join());
  }
  return { restarts, note: notes.at(-1) };
}

test.for<[string, JsonObject, string, number[]]>([
  ["a new value", readsKey(), "1a 1b 1b", [1]],
  ["a required key that is removed and comes back", readsKey(), "1a 1 1a 1 1b", [4]],
  ["an optional key that is removed", readsKey(true), "1a 1", [1]],
  ["a Secret that is created anew", readsKey(), "1a - 2a 3a 3a 3b", [5]],
  ["one that is created empty and then filled", readsKey(), "1a 2 2a", []],
  ["one that is created with another value", readsKey(), "1a - 2b", [2]],
  ["the credentials of a registry", pulls, "1a 1b 1b>c", []],
  ["the credentials of a volume", logsIn, "1a 1b 1b>c", []],
  ["a pull secret that containers read", { ...pulls, ...readsKey() }, "1a 1b", [1]],
  ["a rendered one", { ...pulls, ...readsKey() }, "1a>a 1a>b 1b>b", [1]],
  ["one that changes right after its creation", { ...pulls, ...readsKey() }, "->a 1a>b", [1]],
  ["one that is repaired", { ...pulls, ...readsKey() }, "1a>a 1x>a ->a 2a>a ->b 3b>b", [5]],
])("the passes that restart a marked workload, for %s", async ([, pod, history, restarts]) => {
  expect((await play(workloadOf(pod, marked), history)).restarts).toEqual(restarts);
});

test.for([
  ["RollingUpdate", {}, "1a 2b 2b", /kubectl rollout restart/],
  ["RollingUpdate", {}, "1a - 2a", /^$/],
  ["RollingUpdate", {}, "1a 1b 2b", /keep the old values/],
  ["RollingUpdate", marked, "1a 1b", /^$/],
  ["OnDelete", {}, "1a 1b 1b", /Delete them, since its update strategy is OnDelete/],
  ["OnDelete", marked, "1a 1b 1b", /Delete them, since its update strategy is OnDelete/],
] as const)("under %s with %j, the note after %s is %s", async ([type, annotations, history, note]) => {
  expect((await play(workloadOf(readsKey(), annotations, { updateStrategy: { type } }), history)).note).toMatch(note);
});

test("a rendered pull secret that others have rotated restarts nothing when the controller is upgraded", async () => {
  const workload = workloadOf({ ...pulls, ...readsKey() }, marked);
  expect((await play(workload, "1x>a 1x>a", [])).restarts).toEqual([]);
});

test("a guess of a Secret's value cannot be tested without its uid", () => {
  const sums = (kind: string) =>
    new Set(["1a", "1a", "2a"].map((each) => configChecksumOf({ ...secretOf(each), kind }, () => true)));
  expect([sums("Secret").size, sums("ConfigMap").size]).toEqual([2, 1]);
});

test("the checksum in a pod template covers the same Secrets as in earlier versions", () => {
  const sumOf = (pod: JsonObject) => {
    const [workload] = withConfigChecksums([workloadOf(pod, marked), targetOf(secretOf("1a"))], place as never);
    return textAt(workload?.body, "spec", "template", "metadata", "annotations", "slipway/config-checksum");
  };
  expect(sumOf(readsKey())).toHaveLength(8);
  expect([pulls, logsIn, { ...pulls, ...readsKey() }, { ...logsIn, ...readsKey() }].map(sumOf)).toEqual([
    "",
    "",
    "",
    sumOf(readsKey()),
  ]);
});

test.for([
  [{}, "keep the old values"],
  [marked, "also in its imagePullSecrets"],
] as const)("a plan names a workload with %j that reads its changed pull secret", ([annotations, text]) => {
  const secret = targetOf(secretOf("1a"));
  const changes = new Map([[secret.key, { differences: [{ path: "data.key" }] } as never]]);
  expect(noteStalePods([workloadOf({ ...pulls, ...readsKey() }, annotations), secret], changes)[0]?.text).toContain(
    text,
  );
});
