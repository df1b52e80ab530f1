/** The real kro, and an operator on controller-runtime, hand their kinds over on a real server. Pods are simulated. */
import { chmod } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { attachKro, ensurePrograms, hasOnlyLoopback, runProgram, startRealCluster } from "../../testbed/src/index.ts";
import type { Live } from "../kinds/support/live.ts";
import { attachSlipway, bin } from "../support/attach-slipway.ts";
import { createWorkplace } from "../support/chart-parity.ts";
import { blocksOf, isPrinted, runBlock } from "../support/guide-blocks.ts";
import { graphs, guide, kindModule, modules } from "./definitions.ts";
import { crdOf } from "./old-objects.ts";

const patience = { timeout: 300_000, interval: 2_000 };

async function start() {
  const toClose: AsyncDisposable[] = [];
  onTestFinished(async () => {
    for (const each of toClose.toReversed()) await each[Symbol.asyncDispose]();
  }, 120_000);
  const cluster = await startRealCluster();
  const place = await createWorkplace(await ensurePrograms(["kubectl"]));
  toClose.push(cluster, place);
  await attachSlipway(cluster, toClose);
  await place.write({
    "bin/slipway": `#!/bin/sh\nexec node '${bin}' "$@"\n`,
    ".state": `export KUBECONFIG=${cluster.kubeconfig}\n`,
  });
  await chmod(join(place.folder, "bin/slipway"), 0o755);
  const path = [join(place.folder, "bin"), dirname(process.execPath), "/usr/bin", "/bin"].join(delimiter);
  const sh = async (text: string, isRefused = false) => {
    const result = await runBlock(text, place.folder, path);
    expect(result.isRefused, `${text}\n${result.output}`).toBe(isRefused);
    return result.output;
  };
  /** Leaves out the records of the sets that publish the kinds. */
  const list = async (resources: string): Promise<Live[]> =>
    JSON.parse(await cluster.run(["get", resources, "-o=json", "--show-managed-fields"])).items.filter(
      ({ metadata }: Live) => !metadata.name?.startsWith("slipway-"),
    );
  const apply = (input: string) => cluster.run(["apply", "-f", "-"], { input });
  const order = (kind: string, specs: object[], first = 1) => {
    const items = specs.map((spec, index) => ({
      apiVersion: "acme.example/v1",
      kind,
      metadata: { name: `${kind.toLowerCase()}-${first + index}` },
      spec,
    }));
    return apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  };
  const titleOf = ({ kind, metadata }: Live) => `${kind}/${metadata.name}`;
  /** All that a take-over must leave as it is. */
  const contents = async (resources: string, except = /^$/) =>
    Object.fromEntries(
      (await list(resources))
        .filter((each) => !except.test(titleOf(each)))
        .map((each) => [titleOf(each), [each.metadata.uid, each.spec ?? each.data]]),
    );
  const named = async (resources: string, pattern: RegExp) =>
    (await list(resources)).map(titleOf).filter((title) => pattern.test(title));
  await sh("slipway import");
  return { cluster, place, toClose, sh, list, apply, order, contents, named };
}

const times = (length: number, spec: (index: number) => object) => Array.from({ length }, (_, index) => spec(index));

describe.runIf(hasOnlyLoopback())("take-overs (need `npm run test:long -- kro`)", { timeout: 1_200_000 }, () => {
  test.for([false, true])("fifty instances leave kro, with allow-crd-deletion=%s", async (mayDelete) => {
    const { cluster, place, toClose, sh, list, apply, order, contents, named } = await start();
    toClose.push(await attachKro(cluster.kubeconfig, { "allow-crd-deletion": String(mayDelete) }));
    for (const [name, text] of Object.entries(graphs)) {
      await apply(text);
      await sh(`kubectl wait --for=condition=Ready rgd/${name} --timeout=2m || ! kubectl get rgd/${name} -o yaml`);
    }
    await order(
      "Notebook",
      times(20, () => ({ image: "notebook:1" })),
    );
    await order(
      "Board",
      times(10, (index) => ({ topics: ["news", "help"].slice(index % 2), exposed: index < 5 })),
    );
    await order(
      "Course",
      times(10, () => ({})),
    );
    const allReady = () => sh("kubectl wait --for=condition=Ready courses,boards,notebooks --all --timeout=3m");
    await allReady();
    await expect
      .poll(async () => (await list("notebooks")).filter(({ status }) => status.available === 1).length, patience)
      .toBe(30);
    const everything = "courses,boards,notebooks,deployments,pods,pvc,configmaps,services,serviceaccounts";
    const ofTenants = /\/notebook-(?:2|3|21)\b/;
    const before = await contents(everything, ofTenants);

    const [importing, planning, stopping, adopting, leaving] = blocksOf(guide, "bash").map(
      ({ text, printed }) =>
        async () => {
          const output = await sh(text);
          if (printed !== undefined) expect(isPrinted(printed, output), output).toBe(true);
          return output;
        },
    );
    await place.write(modules);
    await importing?.();
    await sh("slipway import --cluster; for kind in Board Course; do slipway import --cluster --spec $kind; done");
    expect(await planning?.()).toContain("1. Take over courses.acme.example first");
    expect(await sh("slipway adopt notebook.ts --yes", true)).toContain("nothing was changed");

    const plan = await sh("slipway plan course.ts board.ts --set others --adopt");
    expect(plan).toMatch(/Left alone: +ServiceAccount\/<name> is not rendered \(10 instances\)\n +Finalizers/);
    expect(plan).toContain("short names: brd");
    await sh((plan.match(/^ +kubectl .*$/gm) ?? []).join("\n"));
    await sh("slipway adopt course.ts board.ts --set others --yes");
    await allReady();

    await stopping?.();
    await order("Notebook", [{ image: "notebook:2" }], 2);
    await order("Notebook", [{ image: "notebook:1" }], 21);
    await sh("kubectl delete notebook notebook-3 --wait=false");
    expect(await adopting?.()).toMatch(
      /Edited: +default\/notebook-2:.*\n +New: +default\/notebook-21:.*\n +Deleted: +default\/notebook-3:/,
    );
    await allReady();

    expect(await contents(everything, ofTenants)).toEqual(before);
    expect(JSON.stringify(await list("courses,boards,notebooks,deployments,pvc,configmaps,services"))).not.toMatch(
      /kro\.run|applyset/,
    );
    expect(await sh("kubectl get crd boards.acme.example -o yaml")).not.toMatch(/kro\.run|brd/);
    expect(await sh("kubectl get deployment notebook-2 notebook-21 -o jsonpath={..image}")).toBe(
      "notebook:2 notebook:1",
    );
    await expect
      .poll(() => named(everything, /\/notebook-3\b/), patience)
      .toEqual(["PersistentVolumeClaim/notebook-3"]);

    await place.write({ "notebook.ts": modules["notebook.ts"].replace("image: spec.image,", '$& args: ["--new"],') });
    expect(await sh("slipway apply notebook.ts --yes")).toMatch(/wave 1\b.*wave 3\b/is);
    expect((await list("deployments")).map(({ spec }) => spec.template.spec.containers[0].args)).toEqual(
      times(30, () => ["--new"]),
    );

    await leaving?.();
    await sh("kubectl delete notebook/notebook-4 course/course-1 board/board-1");
    await expect
      .poll(() => named(everything, /\/(?:notebook-4|course-1|board-1)\b/), patience)
      .toEqual(["PersistentVolumeClaim/course-1", "PersistentVolumeClaim/notebook-4", "ServiceAccount/board-1"]);
    expect((await contents("deployments"))["Deployment/notebook-1"]?.[0]).toBe(before["Deployment/notebook-1"]?.[0]);
  });

  test("fifty instances leave an operator that sets owner references and writes no status", async () => {
    const { cluster, place, sh, list, apply, order, contents, named } = await start();
    await apply(JSON.stringify(crdOf("Ledger")));
    await sh("kubectl wait --for=condition=Established crd/ledgers.acme.example");
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const programs = await ensurePrograms(["go-operator"]);
    const options = { env: { KUBECONFIG: cluster.kubeconfig }, signal: stop.signal };
    const ended = runProgram(programs["go-operator"], ["-api-version=acme.example/v1", "-kind=Ledger"], options).catch(
      () => {},
    );
    await order(
      "Ledger",
      times(50, () => ({ image: "ledger:1" })),
    );
    await expect.poll(() => named("configmaps", /-backup/), patience).toHaveLength(50);
    const ofTenants = /\/ledger-(?:2|3|51)\b/;
    const before = await contents("ledgers,configmaps", ofTenants);

    const render =
      'new ConfigMap(chart, "backup", { metadata: { name: name + "-backup" }, data: { spec: JSON.stringify(spec) } })';
    const module = kindModule("Ledger", `creates: [ConfigMap], render(chart, { name, spec }) { ${render}; }`);
    await place.write({ "ledger.ts": module });
    const plan = await sh("slipway import --cluster --spec Ledger; slipway plan ledger.ts --adopt");
    expect(plan).toContain("50 instances: 50 unchanged");
    expect(plan).toContain("--remove-finalizer example.dev/backup");
    stop.abort();
    await ended;
    await order("Ledger", [{ image: "ledger:2" }], 2);
    await order("Ledger", [{ image: "ledger:1" }], 51);
    await sh("kubectl delete ledger ledger-3 --wait=false");
    expect(await sh("slipway adopt ledger.ts --remove-finalizer example.dev/backup --yes")).toMatch(
      /Edited: +default\/ledger-2:/,
    );
    await sh("kubectl wait --for=condition=Ready ledgers --all --timeout=3m");

    expect(await contents("ledgers,configmaps", ofTenants)).toEqual(before);
    expect(JSON.stringify(await list("configmaps"))).not.toContain("go-operator");
    expect(await sh("kubectl get configmap ledger-2-backup ledger-51-backup -o jsonpath={..data.spec}")).toBe(
      '{"image":"ledger:2"} {"image":"ledger:1"}',
    );
    await place.write({ "ledger.ts": module.replace(" data: {", '$& format: "2",') });
    expect(await sh("slipway apply ledger.ts --yes")).toMatch(/wave 1\b.*wave 3\b/is);
    await sh("kubectl delete ledger ledger-4");
    await expect.poll(() => named("ledgers,configmaps", /\/ledger-[34]\b/), patience).toEqual([]);
  });
});
