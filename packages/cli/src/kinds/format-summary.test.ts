import { expect, test } from "vitest";
import { describeChanges } from "./format-changes.ts";
import { instanceLines } from "./format-preview.ts";
import { readGains, summaryLines } from "./format-summary.ts";
import { groupAlike } from "./group-previews.ts";
import { summariesOf } from "./subjects.ts";

const rbac = "rbac.authorization.k8s.io";
const ref = (kind: string, name: string, group = "") => ({ group, version: "v1", kind, namespace: "", name });
const changed = (path: string, before = "1", after = "2") => ({ change: "changed", path, before, after }) as const;
const label = changed('metadata.labels["helm.sh/chart"]');
const changesOf = (name: string) =>
  [
    { action: "change", ref: ref("Role", name, rbac), differences: [label], restarts: false },
    {
      action: "change",
      ref: ref("ConfigMap", name),
      differences: [label, changed("data.a", "a\nb\n", "a\nc\n")],
      restarts: false,
    },
    {
      action: "change",
      ref: ref("StatefulSet", name),
      differences: [changed(`spec.template.${label.path}`)],
      restarts: true,
    },
    { action: "recreate", ref: ref("Service", name), differences: [changed("spec.selector.version")], restarts: false },
  ] as const;

test("a plan folds the labels that carry the version, and shows the changed lines of a file", () => {
  expect(describeChanges(changesOf("a"), false).map(({ name, facts }) => [name, ...facts])).toEqual([
    ["ConfigMap/a", "data.a: changed (lines: +1 -1)", "  -b", "  +c"],
    ["StatefulSet/a", "its pods restart"],
    ["Service/a", "is replaced, which interrupts service", 'spec.selector.version: "1" → "2"'],
    ["labels of 3 objects", 'helm.sh/chart: "1" → "2"'],
  ]);
  expect(describeChanges(changesOf("a"), true)[0]?.name).toBe("Role/a");
});

test("the summary counts over all groups, and names the rights that the kind gains", async () => {
  const hooks = [{ event: "pre-upgrade", ref: ref("Job", "shop-migrate") }];
  const costs = (name: string) =>
    [
      { topic: "Replacements", reason: "Replaced", text: `Service/${name} is replaced, which interrupts service` },
      { topic: "Restarts", reason: "Restarted", text: `StatefulSet/${name}` },
    ] as const;
  const unmounted = { topic: "Data", reason: "ClaimUnmounted", text: "shop-cache is unmounted" } as const;
  const moving = [
    { instance: "n/blog", changes: changesOf("blog"), consequences: costs("blog") },
    { instance: "n/shop", changes: changesOf("shop"), hooks, consequences: [...costs("shop"), unmounted] },
  ];
  const role = (verbs: string[], resources: string[]) => ({
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name: "slipway:kind:apps.a" },
    rules: [{ apiGroups: ["apps"], resources, verbs }],
  });
  const wanted = role(["get", "list"], ["deployments", "statefulsets/scale"]);
  const client = { get: async () => role(["*"], ["deployments"]) };
  const gains = await readGains("apps.a", [wanted], client, new AbortController().signal);
  expect(
    summaryLines("App", [{ of: "", value: { instances: moving, ofKind: { Rights: gains } } }]).map(({ text }) => text),
  ).toEqual([
    "Summary of App",
    "  Data:          shop-cache is unmounted (1 instance)",
    "  Replacements:  Service/<name> is replaced, which interrupts service (2 instances)",
    "  Restarts:      StatefulSet/<name> (2 instances)",
    "  Hooks:         Job/shop-migrate runs at pre-upgrade (1 instance)",
    "  Rights:        the kind may now get, list statefulsets.apps/scale",
  ]);
});

test.for([
  ['spec.template.metadata.annotations["checksum/config"]', 1],
  ["spec.token", 2],
] as const)("instances with different digests in %s form %i groups", ([path, count]) => {
  const previews = ["1", "2"].map((digit) => ({
    instance: `n/shop${digit}`,
    changes: [{ ...changesOf("a")[2], differences: [changed(path, "0".repeat(64), digit.repeat(64))] }],
  }));
  expect(groupAlike(previews)).toHaveLength(count);
});

type Child = Parameters<typeof describeChanges>[0][number];
const child = (name: string, ...differences: Child["differences"]): Child => ({
  action: "change",
  ref: ref("Deployment", name),
  differences,
  restarts: false,
});
const textOf = (lines: readonly { text: string }[]) => lines.map(({ text }) => text).join("\n");
const listed = (instances: { instance: string; changes: Child[] }[]) =>
  textOf(instanceLines([{ of: "", value: { heading: "", instances } }], {}));
const web = 'spec.template.spec.containers[name="web"]';
const many = [..."abcdefghijkl"];

test("what many objects gain is said once, also where they had no labels", () => {
  const changes = many.map((name) =>
    child(
      name,
      { change: "added", path: "metadata.labels", after: { team: "x", part: name } },
      changed("metadata.annotations.owner"),
    ),
  );
  expect(describeChanges(changes, false).map(({ name, facts }) => [name, facts.at(-1)])).toEqual([
    ["12 objects alike", 'metadata.annotations.owner: "1" → "2"'],
    ["labels of 12 objects", 'team: added "x", part: added, with 12 values'],
  ]);
});

test("no image, command or volume is left out, of a child or with a group", () => {
  const essential = [`${web}.image`, `${web}.command`, `${web}.args`, 'spec.template.spec.volumes[name="a"].secret'];
  const instances = many.map((each) => ({
    instance: `n/x${each}`,
    changes: [child("web", changed("spec.other", each))],
  }));
  const last = child("web", ...[...many.map((each) => `spec.${each}`), ...essential].map((path) => changed(path)));
  const text = listed([...instances, { instance: "n/last", changes: [last] }]);
  for (const part of [...essential, "and 12 more", "and 2 more"]) expect(text).toContain(part);
});

test("a later group refers to an earlier one, and shows what differs", () => {
  const children = (start: string) => many.map((each) => child(`${start}-${each}x`, changed(`spec.${each}`)));
  const text = listed([
    { instance: "n/shop", changes: children("shop-redis") },
    { instance: "n/my-redis", changes: [...children("my-redis"), child("more", changed("spec.z"))] },
  ]);
  expect(text).toMatch(/n\/my-redis\n +~ as for n\/shop +all of its changes\n +~ Deployment\/more .*\n2 instances/);
});

test("the summary follows its cause, and has every restart and the total of the requests", () => {
  const consequences = many.map(
    (each) => ({ topic: "Restarts", reason: "Restarted", text: `Deployment/${each}` }) as const,
  );
  const requests = [{ cpuMillis: 500, memoryBytes: -(2 ** 29), storageBytes: 5e9 }];
  const instances = ["n/x", "n/y"].map((instance) => ({ instance, changes: [], consequences, requests }));
  const text = textOf(
    summariesOf([
      { of: "", value: [{ title: "App", heading: "", instances, causes: ["Warning: why"], after: () => [] }] },
    ]),
  );
  expect(text).toMatch(/^Warning: why\nSummary of App\n/);
  expect(text.match(/Deployment/g)).toHaveLength(12);
  expect(text).toMatch(
    /CPU \+500m, memory -512Mi, storage \+5G each .*\n +CPU \+1, memory -1Gi, storage \+10G in total/,
  );
});

test("the total of the requests counts every environment", () => {
  const requests = [{ cpuMillis: 500, memoryBytes: 0, storageBytes: 0 }];
  const value = { instances: ["n/x", "n/y"].map((instance) => ({ instance, changes: [], requests })) };
  expect(
    summaryLines(
      "App",
      ["a", "b"].map((of) => ({ of, value })),
    ).at(-1),
  ).toEqual({ text: expect.stringContaining("CPU +2 in total (4 instances)"), of: ["a", "b"] });
});

test("a reference to an earlier group hides no child that only the later one loses", () => {
  const common = many.map((each) => child(`${each}x`, changed(`spec.${each}`)));
  const deleted = (name: string): Child => ({ ...child(name), action: "delete" });
  const text = listed([
    { instance: "n/blog", changes: [...common, deleted("blog"), deleted("blog-cache")] },
    { instance: "n/webshop", changes: [...common, deleted("webshop"), deleted("webshop-web")] },
  ]);
  expect(text).toMatch(/Deployment\/webshop-web +is deleted/);
  expect(text).not.toContain("all of its changes");
});
