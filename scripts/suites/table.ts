/** Every check of the repository. A file may be in two suites, to run as a sample in CI and in full in a later tier. */
import { nodeVersions } from "../../testbed/src/index.ts";
import { releases } from "../../tests/compat/releases.ts";
import { currentCommit, seedOf } from "./commit.ts";
import type { Suite } from "./suite.ts";

type Row = Omit<Suite, "tier">;

const tsc = (project: string): string[] => ["node_modules/typescript/bin/tsc", "-p", project];
const inFreshClone = (node: string): string[] => ["scripts/test-process.mjs", "start/fresh-clone", node];
const without = (patterns: readonly string[]): string[] => patterns.map((pattern) => `!${pattern}`);
const cluster = (...names: string[]): string[] => names.map((name) => `tests/cluster/${name}.cluster.ts`);
const pods = (...names: string[]): string[] => names.map((name) => `tests/pods/${name}.pods.ts`);
const start = (...names: string[]): string[] => names.map((name) => `tests/start/${name}.e2e.ts`);
const inParts = (parts: readonly string[][], row: Row): Row[] =>
  parts.map((files, index) => ({ ...row, name: `${row.name}-${index + 1}`, files }));
const otherTitles = (patterns: readonly string[]): string => `^(?!.*(?:${patterns.join("|")}))`;
/** Makes a part for each pattern of titles, and a last part for all other tests. */
const byTitles = (patterns: readonly string[], row: Row): Row[] =>
  [...patterns, otherTitles(patterns)].map((pattern, index) => ({
    ...row,
    name: `${row.name}-${index + 1}`,
    args: ["-t", pattern],
  }));
/** Plays only the numbered histories, because CI runs the other tests of that file. */
const hundredHistories = (name: string, firstSeed: () => number): Row => ({
  name,
  minutes: 10,
  files: ["tests/kinds/simulation/histories.test.ts"],
  args: ["-t", "history \\d+ keeps"],
  env: () => ({ SLIPWAY_SEED: String(firstSeed()), SLIPWAY_RUNS: "100" }),
});
const linkedHistories = (name: string, firstSeed: () => number): Row => ({
  ...hundredHistories(name, firstSeed),
  minutes: 6,
  files: ["tests/kinds/release/linked/histories.test.ts"],
  args: [],
});
/** Only the long tier explores. A gate that draws new histories would fail for faults that its commit has not caused. */
const freshSeeds = (part: number) => (): number => seedOf(currentCommit()) + 100 * part;
const about = (packages: readonly string[], rows: readonly Row[]): Row[] => rows.map((row) => ({ ...row, packages }));

const ofComposing = ["cdk8s", "core", "objects"];
const ofLaunching = ["cli", "deploy", "inputs", "objects"];
const ofServing = ["apiserver", "applications", "cel", "dev", "objects"];
const ofKinds = ["controller", "core", "deploy", "kinds", "objects"];
const everyPackage = [...new Set([...ofComposing, ...ofLaunching, ...ofServing, ...ofKinds, "dashboard", "install"])];

/** Makes a test do all of its work, and not a sample. */
const inFull = { SLIPWAY_LONG: "1" };
const built = { needs: ["build", "clients"] } as const;
const packed = { needs: ["build", "clients", "tarball"] } as const;
const onCluster = { needs: ["build", "kubernetes-1.34"], waits: true } as const;
const onNewest = { needs: ["build", "kubernetes-1.36"], waits: true } as const;
const onPods = { needs: [...onCluster.needs, "tarball", "pods"], waits: true } as const;

/** The slower tests of code that rarely changes: the imitation of Kubernetes, and the drop-in. */
const slowServer = [
  "packages/apiserver/src/hostile-{costs,requests}.test.ts",
  "packages/apiserver/src/node/http/{hostile-clients,listener,many-watchers,operation}.test.ts",
  "packages/apiserver/src/node/storage/{data-folder,sqlite-storage,storage-failures}.test.ts",
  "packages/objects/src/schema/laws.test.ts",
  "tests/cli/{data-folder,serve}.test.ts",
  "tests/cluster/applies.test.ts",
  "tests/{public-data,simulator}/*.test.ts",
];
const slowDropIn = ["packages/core/src/{order,node/load}.test.ts", "tests/cdk8s/{include,large}.test.ts"];
const recordings = ["tests/replay/recordings.test.ts"];
const synth = ["tests/cli/synth-*.test.ts"];
const commands = ["tests/cli/*.test.ts", "tests/deploy/rules.test.ts"];
const kinds = ["tests/kinds/**/*.test.ts", "tests/kinds/instances/restores.slow.ts"];
const charts = ["tests/charts/*.test.ts"];
const storedData = ["tests/compat/data*.test.ts"];
const linters = ["tests/house/{lint,published,unused}.test.ts"];
/** The slower tests of commands that rarely change. */
const slowCommands = ["tests/cli/{history,import,kind-settings,kinds-adopt,leaving-helm,plan-sync,take-over}.test.ts"];
/** A real server needs five times the CPU for these cases of kinds, so CI runs them on the embedded one. */
const acceptance = [cluster("kinds"), cluster("kind-hooks", "kind-rollouts")];
const embeddedAcceptance = ["tests/kinds/controller/acceptance.slow.ts"];
/** These depend most on admission and the garbage collector, so CI runs them on a real server. */
const deletions = cluster("protection", "unseen-deletion");
const embeddedDeletions = ["tests/kinds/instances/deletion/{protection,unseen-deletion}.test.ts"];
/** A real garbage collector takes up to 30 seconds to notice each test's CRD, so CI deletes and restores on the embedded server. */
const slowAcceptance = [
  cluster("kind-actions", "kind-deletion", "kind-evidence"),
  cluster("kind-mishaps", "kind-restores"),
  cluster("kind-holds"),
];
const launch = [...cluster("hooks", "sets"), "tests/compat/data-etcd.cluster.ts"];
const clusters = ["tests/cli/clusters.slow.ts"];
const schedulerModel = ["tests/kinds/scheduler/*.test.ts"];
const plantedFaults = ["tests/kinds/simulation/planted.test.ts"];

/** Slow files of which CI runs the tests with these patterns of titles. The release tier runs the others. */
interface Sampled extends Row {
  readonly sample: { readonly minutes: number; readonly titles: readonly string[] };
}

const sampled: readonly Sampled[] = [
  {
    name: "consequences",
    minutes: 4,
    files: ["tests/cli/consequences.test.ts"],
    sample: { minutes: 2, titles: ["two levels down", "the plan of", "a plan that prunes", "whether check warns"] },
  },
  {
    name: "remedies",
    minutes: 2.5,
    files: ["tests/cli/remedies.slow.ts"],
    needs: ["clients"],
    waits: true,
    sample: { minutes: 1.5, titles: ["Adopt", "Fields", "KeepClaim.*scene 1", "AllowDataPath", "RetryHook", "Resume"] },
  },
  {
    name: "linked-scenes",
    minutes: 3,
    files: ["tests/kinds/release/linked/scenes.test.ts"],
    sample: {
      minutes: 1.5,
      titles: ["the order", "takes one tree down", "as a whole", "of the root", "wait for each other"],
    },
  },
  {
    name: "instances",
    minutes: 3,
    files: ["tests/kinds/instances/{apply/{other-controllers,workloads},changed-reads,status/nested-causes}.test.ts"],
    needs: ["clients"],
    sample: {
      minutes: 1,
      titles: [
        "earlier release",
        "named revisionChange",
        "a listed field",
        "a marked workload",
        "an unrelated edit",
        "a root over Inner",
      ],
    },
  },
];
const sampledFiles = sampled.flatMap(({ files = [] }) => files);
const sampleOf = ({ sample, ...row }: Sampled): Row => ({
  ...row,
  name: `${row.name}-sample`,
  minutes: sample.minutes,
  args: ["-t", sample.titles.join("|")],
});
const restOf = ({ sample, ...row }: Sampled): Row => ({ ...row, args: ["-t", otherTitles(sample.titles)] });

const quick: readonly Row[] = [
  {
    name: "types",
    minutes: 1,
    commands: ["tsconfig.test.json", "packages/dashboard/src", "tsconfig.examples.json"].map(tsc),
  },
  {
    name: "unit",
    minutes: 3,
    files: [
      "{packages/*/src,scripts,testbed/src,tests}/**/*.test.ts",
      ...[slowServer, slowDropIn, recordings, commands, kinds, charts, storedData, linters].flatMap(without),
    ],
  },
  { name: "scheduler-sample", minutes: 0.5, files: schedulerModel },
];

const ci: readonly Row[] = [
  { name: "lint", minutes: 1, commands: [["node_modules/@biomejs/biome/bin/biome", "check", "."]] },
  { name: "unused", minutes: 0.5, commands: [["node_modules/knip/bin/knip.js"]], needs: ["build"] },
  { name: "promises", minutes: 0.5, files: ["tests/house/promises.slow.ts"], needs: ["tools"] },
  { name: "api", minutes: 0.5, commands: [["scripts/api-report.mjs"]], needs: ["build", "tools"] },
  { name: "workflows", minutes: 0.5, files: ["tests/house/workflows.slow.ts"], needs: ["actionlint"] },
  {
    name: "commands",
    minutes: 7,
    files: [...commands, ...without([...slowServer, ...synth, ...slowCommands, ...sampledFiles])],
    needs: ["build"],
  },
  ...[1, 2].map((part) => ({
    name: `kinds-${part}`,
    minutes: 6,
    files: [...kinds, ...[embeddedDeletions, plantedFaults, schedulerModel, sampledFiles].flatMap(without)],
    args: [`--shard=${part}/2`],
    needs: ["clients" as const],
  })),
  { name: "acceptance", minutes: 3, files: embeddedAcceptance, waits: true },
  { name: "charts", minutes: 2.5, files: charts, ...built },
  { name: "gallery", minutes: 2, files: ["tests/gallery/*.slow.ts"], needs: ["clients"] },
  ...sampled.map(sampleOf),
  { name: "clusters-sample", minutes: 1, files: clusters, args: ["-t", "a bad release"], ...built, waits: true },
  { name: "stored-data", minutes: 1.5, files: storedData },
  { name: "first-minutes", minutes: 1, files: start("first-minutes"), needs: ["build"] },
  { name: "drop-in-sample", minutes: 0.5, files: ["tests/drop-in/mixed.e2e.ts"], needs: ["build"] },
  {
    name: "dashboard-sample",
    minutes: 1,
    files: ["tests/dashboard/dashboard.e2e.ts"],
    args: ["-t", "an administrator orders"],
    needs: ["build", "chromium"],
    waits: true,
  },
  { name: "deletions", minutes: 2, files: deletions, ...onCluster },
  { name: "pods", minutes: 4, files: pods("hooks", "site"), ...onPods },
];

const release: readonly Row[] = [
  ...releases.map(
    (commit, index): Row => ({
      name: `kept-${index + 1}`,
      minutes: 4,
      files: ["tests/compat/kept/{api,data,kinds}.e2e.ts"],
      args: ["-t", commit],
      needs: [...built.needs, "releases"],
    }),
  ),
  { name: "planted-breaks", minutes: 1, files: ["tests/compat/kept/planted.e2e.ts"], needs: ["build", "releases"] },
  { name: "image-node", minutes: 6, commands: [inFreshClone(nodeVersions.image)], needs: ["other-nodes"] },
  { name: "newest-node", minutes: 6, commands: [inFreshClone(nodeVersions.newest)], needs: ["other-nodes"] },
  // These start many commands at once. As short suites they come late in the run, when the long ones with pods have ended.
  ...["linked", "midway", "nested"].map(
    (name): Row => ({
      name: `upgrade-${name}`,
      minutes: 4,
      files: [`tests/compat/upgrade-${name}.e2e.ts`],
      needs: [...built.needs, "releases"],
    }),
  ),
  ...[0, 1, 2].map((part) => hundredHistories(`histories-${part + 1}`, () => 1 + 100 * part)),
  linkedHistories("linked-histories", () => 1),
  { name: "scheduler", minutes: 15, files: ["tests/kinds/scheduler/histories.test.ts"], env: inFull },
  { name: "slow-commands", minutes: 7, files: slowCommands, needs: ["build"] },
  ...sampled.map(restOf),
  { name: "cluster-releases", minutes: 2, files: clusters, args: ["-t", "a good release|a dead server"], ...built },
  { name: "install-sample", minutes: 3, files: start("install"), args: ["-t", "the tutorial"], ...packed },
  { name: "site", minutes: 1.5, files: ["tests/house/site.slow.ts"], needs: ["site"] },
  { name: "launch", minutes: 4, files: launch, ...onCluster },
  ...inParts(acceptance, { name: "real-acceptance", minutes: 8, ...onCluster }),
  { name: "change-order", minutes: 3, files: cluster("change-order", "owner-rights"), ...onCluster },
  { name: "chart-guide", minutes: 3, files: pods("chart-guide"), ...onPods },
];

const slow: readonly Row[] = [
  ...about(everyPackage, [
    { name: "packages", minutes: 2, commands: [["scripts/check-packages.mjs"]], needs: ["build"] },
    { name: "image", minutes: 14, files: start("image"), needs: ["buildah"] },
    { name: "guides", minutes: 6, files: start("guide", "kind-operations"), ...built },
  ]),
  { name: "linters", minutes: 1, files: linters, packages: [] },
  {
    name: "kill",
    minutes: 8,
    files: start("dev-process", "kill", "killed-runs"),
    env: inFull,
    ...built,
    packages: [...ofServing, ...ofLaunching],
  },
  ...about(
    ["cli", "dev"],
    [
      { name: "start", minutes: 5, files: start("start", "loaded-modules", "runners"), env: inFull, ...built },
      {
        name: "egress",
        minutes: 1,
        files: cluster("egress"),
        ...onCluster,
        needs: [...onCluster.needs, "only-loopback"],
      },
      ...byTitles(
        [
          "Start a project|the Dockerfile",
          "^the tarball",
          "^the other routes \\W?npm",
          "^the other routes (?!\\W?npm)",
        ],
        { name: "install-routes", minutes: 15, files: start("install"), env: inFull, ...packed },
      ),
    ],
  ),

  ...about(
    ["cli", "kinds", "objects"],
    [
      {
        name: "tenant-tools",
        minutes: 1,
        files: ["tests/tenants/tools.slow.ts"],
        needs: ["yaml-language-server", "kubeconform", "only-loopback"],
      },
      { name: "tenant-schemas", minutes: 1, files: ["tests/tenants/published.cluster.ts"], ...onCluster },
    ],
  ),

  ...about(ofComposing, [
    {
      name: "synth",
      minutes: 9,
      files: [...synth, ...slowDropIn, "tests/cdk8s/*.slow.ts", "tests/cli/synth-*.slow.ts"],
      ...built,
    },
    ...inParts(
      [["tests/drop-in/project.e2e.ts"], ["tests/drop-in/*.e2e.ts", "!tests/drop-in/{project,managers}.e2e.ts"]],
      {
        name: "drop-in",
        minutes: 10,
        env: inFull,
        needs: ["build", "cdk8s-peers"],
      },
    ),
    { name: "package-managers", minutes: 3, files: ["tests/drop-in/managers.e2e.ts"], needs: ["build"] },
  ]),

  ...about(ofLaunching, [
    {
      name: "inputs",
      minutes: 10,
      files: start("inputs", "public-sets"),
      env: inFull,
      needs: [...built.needs, "promtool"],
    },
    {
      name: "launch-guide",
      minutes: 9,
      files: cluster("chart-inputs", "killed-runs", "kube-client", "launch-guide", "node"),
      ...onCluster,
    },
    { name: "clusters", minutes: 6, files: clusters, ...built },
    { name: "launch-rules", minutes: 10, files: cluster("deploy", "history"), ...onCluster },
    {
      name: "newest-launch",
      minutes: 8,
      files: [...launch, ...charts, ...cluster("chart-inputs", "kubeconfigs", "manifests")],
      ...onNewest,
    },
  ]),

  ...about(ofServing, [
    { name: "server", minutes: 6, files: slowServer, needs: ["build"] },
    { name: "fuzz", minutes: 2, files: ["tests/{fuzz,simulator,soak}/*.slow.ts"] },
    { name: "etcd", minutes: 6, files: cluster("etcd-storage", "two-servers"), ...onCluster },
    { name: "recordings", minutes: 11, files: [...recordings, ...start("kubectl")], needs: onNewest.needs },
    {
      name: "differential",
      minutes: 9,
      files: cluster("access", "applies", "built-in-kinds", "conversion", "definitions", "differential", "strings"),
      ...onNewest,
    },
    {
      name: "real-clients",
      minutes: 4,
      files: cluster("controller-manager", "helm", "kubectl", "kubectl-commands", "simulator"),
      ...onNewest,
    },
    { name: "aggregation", minutes: 9, files: cluster("aggregation", "serve/faults", "serve/guides"), ...onNewest },
    {
      name: "go-clients",
      minutes: 6,
      files: cluster("cel", "client-go", "go-clients", "order"),
      needs: [...onNewest.needs, "go-clients"],
    },
    {
      name: "flux",
      minutes: 8,
      files: cluster("flux", "lifecycle", "serve/clients"),
      ...onNewest,
      needs: [...onNewest.needs, "go-clients", "flux"],
    },
    {
      name: "conformance",
      minutes: 2,
      commands: [["scripts/test-process.mjs", "conformance/conformance", "--quick", "--jobs=4"]],
      needs: ["build", "conformance"],
      waits: true,
    },
  ]),

  ...about(
    ["dashboard", "install"],
    [
      {
        name: "dashboard",
        minutes: 12,
        files: ["dashboard", "forms", "rollout"].map((name) => `tests/dashboard/${name}.e2e.ts`),
        needs: ["build", "chromium"],
      },
      { name: "second-day", minutes: 9, files: ["tests/dashboard/second-day.e2e.ts"], needs: ["build", "chromium"] },
      {
        name: "second-day-pods",
        minutes: 8,
        files: ["tests/dashboard/second-day.pods.ts"],
        ...onPods,
        needs: [...onPods.needs, "chromium"],
      },
      {
        name: "installation",
        minutes: 5,
        files: cluster("dashboard", "impersonation", "install-charts", "login"),
        ...onCluster,
        needs: [...onCluster.needs, "chromium"],
      },
    ],
  ),

  ...about(ofKinds, [
    { name: "embedded-deletions", minutes: 2, files: embeddedDeletions },
    {
      name: "kinds-killed",
      minutes: 9,
      files: embeddedAcceptance,
      args: ["-t", "next leader"],
      env: inFull,
      waits: true,
    },
    { name: "sandbox", minutes: 15, files: ["tests/kinds/node/sandbox-soak.test.ts"], env: inFull },
    { name: "planted-faults", minutes: 3, files: plantedFaults, env: inFull },
    ...Array.from({ length: 20 }, (_, index) => hundredHistories(`simulation-${index + 1}`, freshSeeds(index))),
    ...[0, 1, 2].map((index) => linkedHistories(`linked-simulation-${index + 1}`, freshSeeds(index))),
    ...inParts(slowAcceptance, { name: "mishaps", minutes: 14, ...onCluster }),
    ...byTitles(["real pods"], { name: "broken-revisions", minutes: 13, files: pods("broken-revisions"), ...onPods }),
    // Among the mishaps is a test that needs Kubernetes 1.36.
    ...inParts([...acceptance, [...deletions, ...cluster("kind-mishaps")]], {
      name: "newest-kinds",
      minutes: 8,
      ...onNewest,
    }),
    { name: "real-clusters", minutes: 4, files: cluster("clusters"), ...onCluster },
    { name: "chart-upgrades", minutes: 8, files: cluster("chart-upgrades"), ...onNewest },
    {
      name: "cert-manager",
      minutes: 3,
      files: ["tests/kinds/instances/status/cert-manager.cluster.ts"],
      ...onCluster,
      needs: ["only-loopback", ...onCluster.needs, "cert-manager"],
    },
  ]),

  // The starter platform is in the package cli.
  ...about(
    [...ofKinds, "cli", "install"],
    [
      {
        name: "kinds-commands",
        minutes: 10,
        files: ["tests/kinds/**/*.slow.ts", ...without([...kinds, ...embeddedAcceptance])],
        ...built,
      },
      { name: "tutorial-dev", minutes: 8, files: ["tests/tutorial/without-cluster.slow.ts"], ...built },
      {
        name: "tutorial",
        minutes: 14,
        files: cluster("tutorial", "starved-controller"),
        ...onCluster,
        needs: [...onCluster.needs, "tarball"],
      },
      ...(["kustomize-controller", "argo-cd"] as const).map(
        (name): Row => ({
          name,
          minutes: 15,
          files: [`tests/gitops/${name}.cluster.ts`],
          ...onCluster,
          needs: ["only-loopback", ...onCluster.needs, name],
        }),
      ),
      {
        name: "kro",
        minutes: 8,
        files: ["tests/take-over/*.cluster.ts"],
        ...onCluster,
        needs: ["only-loopback", ...onCluster.needs, "kro", "go-operator"],
      },
      { name: "interrupted-take-overs", minutes: 8, files: ["tests/take-over/interrupted.slow.ts"] },
      { name: "node", minutes: 10, files: pods("node", "readme", "rollout"), ...onPods },
      {
        name: "starter",
        minutes: 12,
        files: pods("platform-guide", "starter"),
        ...onPods,
        needs: [...onPods.needs, "chromium", "kube-router"],
      },
      { name: "examples", minutes: 2, files: ["tests/examples/pages.slow.ts"], ...built },
      {
        name: "examples-pods",
        minutes: 6,
        files: pods("examples"),
        ...onPods,
        needs: [...onPods.needs, "external-secrets", "ack-definition"],
      },
      { name: "first-hour", minutes: 5, files: pods("first-hour"), ...onPods },
      { name: "tutorial-pods", minutes: 14, files: pods("tutorial"), ...onPods },
      { name: "tenants", minutes: 10, files: pods("tenants"), ...onPods },
      { name: "year-releases", minutes: 15, files: pods("year-releases"), ...onPods },
      { name: "drains", minutes: 12, files: pods("drains"), ...onPods },
      ...Object.entries({
        "bad-releases-1": "bad-[1-7] ",
        "bad-releases-2": "bad-([89]|1\\d) ",
        "blind-releases-1": "blind-[1-7] ",
        "blind-releases-2": "blind-([89]|10) ",
        "harmless-releases": "harmless releases",
        "timed-releases-1": "harmful-[347] ",
        "timed-releases-2": "harmful-[1259] ",
        "timed-releases-3": "harmful-([68]|1\\d) ",
        "timed-releases-4": "good-[1-3] ",
        "timed-releases-5": "good-[4-6] ",
        "timed-releases-6": "lossy-[1-3] ",
        "timed-releases-7": "lossy-[4-6] ",
      }).map(
        ([name, titles]): Row => ({ name, minutes: 15, files: pods("releases"), args: ["-t", titles], ...onPods }),
      ),
      { name: "lost-nodes", minutes: 10, files: pods("nodes", "lost-nodes"), ...onPods },
      {
        name: "lost-cluster",
        minutes: 15,
        files: pods("lost-cluster"),
        ...onPods,
        needs: [...onPods.needs, "cloudnative-pg", "velero"],
      },
      ...["lost-primary", "year-move", "year-servers", "year-backups", "year-losses"].map(
        (name): Row => ({
          name,
          minutes: 15,
          files: pods(name),
          ...onPods,
          needs: [...onPods.needs, "cloudnative-pg"],
        }),
      ),
    ],
  ),
];

/** These of the slow suites are in the release tier, and the others are the long tier. */
const ofRelease = [
  "install-routes-1",
  "drop-in-2",
  "first-hour",
  "broken-revisions-1",
  "tenants",
  "lost-nodes",
  "year-releases",
  "year-losses",
];

const inTier = (tier: Suite["tier"], rows: readonly Row[]): Suite[] => rows.map((row) => ({ ...row, tier }));

export const table: readonly Suite[] = [
  ...inTier("quick", quick),
  ...inTier("ci", ci),
  ...inTier("release", [...release, ...slow.filter(({ name }) => ofRelease.includes(name))]),
  ...inTier(
    "long",
    slow.filter(({ name }) => !ofRelease.includes(name)),
  ),
];
