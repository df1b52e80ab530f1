/** Every check of the repository. A row is a subject, and the runner splits it by its measured times. */
import { nodeVersions } from "../../testbed/src/index.ts";
import { releases } from "../../tests/compat/releases.ts";
import { rowIds } from "../../tests/pods/releases/rows.ts";
import { freshSeed, seedsFrom } from "./seeds.ts";
import type { Suite } from "./suite.ts";

type Row = Omit<Suite, "tier">;

const tsc = (project: string): string[] => ["node_modules/typescript/bin/tsc", "-p", project];
const without = (patterns: readonly string[]): string[] => patterns.map((pattern) => `!${pattern}`);
const cluster = (...names: string[]): string[] => names.map((name) => `tests/cluster/${name}.cluster.ts`);
const pods = (...names: string[]): string[] => names.map((name) => `tests/pods/${name}.pods.ts`);
const start = (...names: string[]): string[] => names.map((name) => `tests/start/${name}.e2e.ts`);

/** Makes a test do all of its work, and not a sample. */
const inFull = { SLIPWAY_LONG: "1" };
const built = { needs: ["build", "clients"] } as const;
const packed = { needs: ["build", "clients", "tarball"] } as const;
const onCluster = { needs: ["build", "kubernetes-1.34"], waits: true } as const;
const onNewest = { needs: ["build", "kubernetes-1.36"], waits: true } as const;
const onPods = { needs: [...onCluster.needs, "tarball", "pods"], waits: true } as const;
const onNode = { needs: ["own-node", ...onPods.needs], waits: true } as const;

/** The `*.test.ts` files that are too slow for `npm test`, or need more than Node. */
const server = [
  "packages/apiserver/src/hostile-{costs,requests}.test.ts",
  "packages/apiserver/src/node/http/{hostile-clients,listener,many-watchers,operation}.test.ts",
  "packages/apiserver/src/node/storage/{data-folder,sqlite-storage,storage-failures}.test.ts",
  "packages/objects/src/schema/laws.test.ts",
  "tests/cluster/applies.test.ts",
  "tests/{public-data,simulator}/*.test.ts",
];
const compose = ["packages/core/src/{order,node/load}.test.ts", "tests/cdk8s/{include,large}.test.ts"];
const replay = ["tests/replay/recordings.test.ts"];
const commands = ["tests/cli/*.test.ts", "tests/deploy/rules.test.ts"];
const kinds = ["tests/kinds/**/*.test.ts", "tests/kinds/instances/restores.slow.ts"];
const charts = ["tests/charts/*.test.ts"];
const storedData = ["tests/compat/data*.test.ts"];
const linters = ["tests/house/{lint,published,unused}.test.ts"];
const unit = [
  "{packages/*/src,scripts,testbed/src,tests}/**/*.test.ts",
  ...[server, compose, replay, commands, kinds, charts, storedData, linters].flatMap(without),
];
const schedulerModel = ["tests/kinds/scheduler/*.test.ts"];

/** A real server needs five times the CPU for these cases of kinds, so CI runs them on the embedded one. */
const acceptance = cluster("kinds", "kind-hooks", "kind-rollouts");
const embeddedAcceptance = ["tests/kinds/controller/acceptance.slow.ts"];
/** These depend most on admission and the garbage collector, so CI runs them on a real server too. */
const deletions = cluster("protection", "unseen-deletion");
const launch = [...cluster("hooks", "sets"), "tests/compat/data-etcd.cluster.ts"];
const clusters = ["tests/cli/clusters.slow.ts"];
const remedies = { files: ["tests/cli/remedies.slow.ts"], needs: ["clients"], waits: true } as const;
const histories = { files: ["tests/kinds/simulation/histories.test.ts"], tag: "drawn" } as const;
const linkedHistories = ["tests/kinds/release/linked/histories.test.ts"];
const dropIn = { env: inFull, needs: ["build", "cdk8s-peers"] } as const;

const quick: readonly Row[] = [
  { name: "types", commands: ["tsconfig.test.json", "packages/dashboard/src", "tsconfig.examples.json"].map(tsc) },
  { name: "unit", files: unit },
  { name: "scheduler-model", files: schedulerModel },
];

const ci: readonly Row[] = [
  { name: "lint", commands: [["node_modules/@biomejs/biome/bin/biome", "check", "."]] },
  { name: "unused", commands: [["node_modules/knip/bin/knip.js"]], needs: ["build"] },
  { name: "linters", files: linters },
  { name: "promises", files: ["tests/house/promises.slow.ts"], needs: ["tools"] },
  { name: "api", commands: [["scripts/api-report.mjs"]], reads: ["tests/compat/api/*"], needs: ["build", "tools"] },
  { name: "workflows", files: ["tests/house/workflows.slow.ts"], needs: ["actionlint"] },
  { name: "compose", files: compose },
  { name: "server", files: server, needs: ["build"] },
  { name: "replay", files: replay, waits: true },
  { name: "commands", files: commands, ...built },
  { name: "kinds", files: [...kinds, ...without(schedulerModel)], needs: ["clients"] },
  { name: "acceptance", files: embeddedAcceptance, waits: true },
  { name: "charts", files: charts, ...built },
  { name: "gallery", files: ["tests/gallery/*.slow.ts"], needs: ["clients"] },
  { name: "remedies-sample", ...remedies, tag: "ci" },
  { name: "clusters-sample", files: clusters, tag: "ci", ...built, waits: true },
  { name: "stored-data", files: storedData },
  { name: "first-minutes", files: start("first-minutes"), needs: ["build"] },
  { name: "drop-in-sample", files: ["tests/drop-in/mixed.e2e.ts"], needs: ["build"] },
  {
    name: "dashboard-sample",
    files: ["tests/dashboard/dashboard.e2e.ts"],
    tag: "ci",
    needs: ["build", "chromium"],
    waits: true,
  },
  { name: "deletions", files: deletions, ...onCluster },
  { name: "hooks-pods", files: pods("hooks"), ...onPods },
  { name: "site-pods", files: pods("site"), ...onNode },
];

const release: readonly Row[] = [
  {
    name: "kept",
    files: ["tests/compat/kept/{api,data,kinds}.e2e.ts"],
    cases: () => releases,
    needs: [...built.needs, "releases"],
  },
  { name: "planted-breaks", files: ["tests/compat/kept/planted.e2e.ts"], needs: ["build", "releases"] },
  { name: "upgrades", files: ["tests/compat/upgrade-*.e2e.ts"], needs: [...built.needs, "releases"] },
  ...Object.entries(nodeVersions).map(
    ([name, version]): Row => ({
      name: `${name}-node`,
      commands: [["scripts/test-process.mjs", "start/fresh-clone", version]],
      reads: [...unit, "tests/start/fresh-clone-command.ts"],
      needs: ["other-nodes"],
    }),
  ),
  { name: "histories", ...histories, cases: () => seedsFrom(1, 300) },
  { name: "linked-histories", files: linkedHistories, cases: () => seedsFrom(1, 100) },
  { name: "scheduler", files: ["tests/kinds/scheduler/histories.test.ts"], env: inFull },
  { name: "remedies", ...remedies },
  { name: "cluster-releases", files: clusters, tag: "release", ...built },
  { name: "install", files: start("install"), tag: "release", env: inFull, ...packed },
  { name: "drop-in", files: ["tests/drop-in/*.e2e.ts", "!tests/drop-in/{project,managers}.e2e.ts"], ...dropIn },
  { name: "site", files: ["tests/house/site.slow.ts"], reads: ["**/*.md", "docs/**"], needs: ["site"] },
  { name: "launch", files: launch, ...onCluster },
  { name: "real-acceptance", files: acceptance, ...onCluster },
  { name: "change-order", files: cluster("change-order", "owner-rights"), ...onCluster },
  { name: "broken-revisions", files: pods("broken-revisions"), cases: () => ["pods"], ...onPods },
  ...["chart-guide", "first-hour", "tenants", "year-releases"].map(
    (name): Row => ({ name, files: pods(name), ...onNode }),
  ),
  { name: "lost-nodes", files: pods("nodes", "lost-nodes"), ...onNode },
  { name: "year-losses", files: pods("year-losses"), ...onNode, needs: [...onNode.needs, "cloudnative-pg"] },
];

const long: readonly Row[] = [
  { name: "packages", commands: [["scripts/check-packages.mjs"]], reads: ["packages/*/README.md"], needs: ["build"] },
  { name: "image", files: start("image"), needs: ["buildah"] },
  { name: "guides", files: start("guide", "kind-operations"), ...built },
  { name: "kill", files: start("dev-process", "kill", "killed-runs"), env: inFull, ...built },
  { name: "start", files: start("start", "loaded-modules", "runners"), env: inFull, ...built },
  { name: "egress", files: cluster("egress"), ...onCluster, needs: [...onCluster.needs, "only-loopback"] },
  { name: "install-routes", files: start("install"), env: inFull, ...packed },
  {
    name: "tenant-tools",
    files: ["tests/tenants/tools.slow.ts"],
    needs: ["yaml-language-server", "kubeconform", "only-loopback"],
  },
  { name: "tenant-schemas", files: ["tests/tenants/published.cluster.ts"], ...onCluster },

  { name: "synth", files: ["tests/cdk8s/*.slow.ts", "tests/cli/synth-*.slow.ts"], ...built },
  { name: "drop-in-project", files: ["tests/drop-in/project.e2e.ts"], ...dropIn },
  { name: "package-managers", files: ["tests/drop-in/managers.e2e.ts"], needs: ["build"] },

  { name: "inputs", files: start("inputs", "public-sets"), env: inFull, needs: [...built.needs, "promtool"] },
  {
    name: "launch-guide",
    files: cluster("chart-inputs", "killed-runs", "kube-client", "launch-guide", "node"),
    ...onCluster,
  },
  { name: "clusters", files: clusters, ...built },
  { name: "launch-rules", files: cluster("deploy", "history"), ...onCluster },
  {
    name: "newest-launch",
    files: [...launch, ...charts, ...cluster("chart-inputs", "kubeconfigs", "manifests")],
    ...onNewest,
  },

  { name: "fuzz", files: ["tests/{fuzz,simulator,soak}/*.slow.ts"] },
  { name: "etcd", files: cluster("etcd-storage", "two-servers"), ...onCluster },
  // The recordings of kubectl were made with version 1.36, so CI skips those.
  { name: "recordings", files: [...replay, ...start("kubectl")], needs: onNewest.needs },
  {
    name: "differential",
    files: cluster("access", "applies", "built-in-kinds", "conversion", "definitions", "differential", "strings"),
    ...onNewest,
  },
  {
    name: "real-clients",
    files: cluster("controller-manager", "helm", "kubectl", "kubectl-commands", "simulator"),
    ...onNewest,
  },
  { name: "aggregation", files: cluster("aggregation", "serve/faults", "serve/guides"), ...onNewest },
  {
    name: "go-clients",
    files: cluster("cel", "client-go", "go-clients", "order"),
    needs: [...onNewest.needs, "go-clients"],
  },
  {
    name: "flux",
    files: cluster("flux", "lifecycle", "serve/clients"),
    ...onNewest,
    needs: [...onNewest.needs, "go-clients", "flux"],
  },
  {
    name: "conformance",
    commands: [["scripts/test-process.mjs", "conformance/conformance", "--quick", "--jobs=4"]],
    reads: ["tests/conformance/*", "!**/*.test.ts"],
    needs: ["build", "conformance"],
    waits: true,
  },

  { name: "dashboard", files: ["tests/dashboard/{dashboard,forms,rollout}.e2e.ts"], needs: ["build", "chromium"] },
  { name: "second-day", files: ["tests/dashboard/second-day.e2e.ts"], needs: ["build", "chromium"] },
  {
    name: "second-day-pods",
    files: ["tests/dashboard/second-day.pods.ts"],
    ...onNode,
    needs: [...onNode.needs, "chromium"],
  },
  {
    name: "installation",
    files: cluster("dashboard", "impersonation", "install-charts", "login"),
    ...onCluster,
    needs: [...onCluster.needs, "chromium"],
  },

  { name: "kinds-killed", files: embeddedAcceptance, env: inFull, waits: true },
  { name: "sandbox", files: ["tests/kinds/node/sandbox-soak.test.ts"], env: inFull },
  { name: "simulation", ...histories, cases: () => seedsFrom(freshSeed(), 2_000) },
  { name: "linked-simulation", files: linkedHistories, cases: () => seedsFrom(freshSeed(), 300) },
  // A real garbage collector takes up to 30 seconds to notice each test's CRD, so CI deletes and restores on the embedded server.
  { name: "mishaps", files: cluster("kind-{actions,deletion,evidence,holds,mishaps,restores}"), ...onCluster },
  { name: "broken-revisions-dev", files: pods("broken-revisions"), cases: () => ["dev"], ...onPods },
  // Among the mishaps is a test that needs Kubernetes 1.36.
  { name: "newest-kinds", files: [...acceptance, ...deletions, ...cluster("kind-mishaps")], ...onNewest },
  { name: "real-clusters", files: cluster("clusters"), ...onCluster },
  { name: "chart-upgrades", files: cluster("chart-upgrades"), ...onNewest },
  {
    name: "cert-manager",
    files: ["tests/kinds/instances/status/cert-manager.cluster.ts"],
    ...onCluster,
    needs: ["only-loopback", ...onCluster.needs, "cert-manager"],
  },

  {
    name: "kinds-commands",
    files: ["tests/kinds/**/*.slow.ts", ...without([...kinds, ...embeddedAcceptance])],
    ...built,
  },
  { name: "traffic-queries", files: ["tests/kinds/starter/traffic-queries.cluster.ts"] },
  { name: "tutorial-dev", files: ["tests/tutorial/without-cluster.slow.ts"], ...built },
  {
    name: "tutorial",
    files: cluster("tutorial", "starved-controller"),
    ...onCluster,
    needs: [...onCluster.needs, "tarball"],
  },
  ...(["kustomize-controller", "argo-cd"] as const).map(
    (name): Row => ({
      name,
      files: [`tests/gitops/${name}.cluster.ts`],
      ...onCluster,
      needs: ["only-loopback", ...onCluster.needs, name],
    }),
  ),
  {
    name: "kro",
    files: ["tests/take-over/*.cluster.ts"],
    ...onCluster,
    needs: ["only-loopback", ...onCluster.needs, "kro", "go-operator"],
  },
  { name: "interrupted-take-overs", files: ["tests/take-over/interrupted.slow.ts"] },
  { name: "examples", files: ["tests/examples/pages.slow.ts"], ...built },

  { name: "rollout-pods", files: pods("rollout"), ...onPods },
  { name: "node", files: pods("node", "readme"), ...onNode },
  {
    name: "starter",
    files: pods("platform-guide", "starter"),
    ...onNode,
    needs: [...onNode.needs, "chromium", "kube-router"],
  },
  {
    name: "examples-pods",
    files: pods("examples"),
    ...onNode,
    needs: [...onNode.needs, "external-secrets", "ack-definition"],
  },
  { name: "tutorial-pods", files: pods("tutorial"), ...onNode },
  { name: "drains", files: pods("drains"), ...onNode },
  { name: "bad-releases", files: pods("releases"), cases: () => rowIds, ...onNode },
  {
    name: "lost-cluster",
    files: pods("lost-cluster"),
    ...onNode,
    needs: [...onNode.needs, "cloudnative-pg", "velero"],
  },
  ...["lost-primary", "year-move", "year-servers", "year-backups"].map(
    (name): Row => ({ name, files: pods(name), ...onNode, needs: [...onNode.needs, "cloudnative-pg"] }),
  ),
];

export const table: readonly Suite[] = Object.entries({ quick, ci, release, long }).flatMap(([tier, rows]) =>
  rows.map((row) => ({ ...row, tier: tier as Suite["tier"] })),
);
