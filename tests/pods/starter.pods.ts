import { chmodSync, readFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { images, type RealCluster, type RealNode, runProgram } from "../../testbed/src/index.ts";
import { blocksOf, runBlock } from "../support/guide-blocks.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext, openNode } from "./cluster.ts";

const folder = kindFolder();
const bin = resolve(import.meta.dirname, "../../packages/cli/dist/bin.js");
const companyRules = join(import.meta.dirname, "company-rules.yaml");
const slowly = { interval: 2_000, timeout: 300_000 };
let cluster: RealCluster & { node: RealNode };

const kubectl = (...args: string[]) => cluster.run(["--namespace=shop", ...args]);
const wait = (condition: string, object: string) =>
  kubectl("wait", `--for=condition=${condition}`, "--timeout=300s", object);
const sql = async (name: string, text: string) =>
  (await kubectl("exec", `${name}-0`, "--", "psql", "-U", "app", "-Atc", text)).trim();
const patch = (object: string, change: object) =>
  kubectl("patch", object, "--type=merge", "-p", JSON.stringify(change));

function apply(apiVersion: string, kind: string, name: string, spec: object) {
  const input = JSON.stringify({ apiVersion, kind, metadata: { name, namespace: "shop" }, spec });
  return cluster.run(["apply", "-f", "-"], { input });
}

async function order(name: string, spec: object = {}, condition = "Ready") {
  await apply("platform.example/v1", "Database", name, spec);
  await wait(condition, `database/${name}`);
}

async function remove(name: string) {
  await kubectl("delete", "--timeout=300s", `database/${name}`);
  await kubectl("wait", "--for=delete", "--timeout=300s", `pod/${name}-0`);
}

/** Starts a web server in a new namespace, and returns its address. */
async function startOutsider(namespace: string) {
  const there = (...args: string[]) => cluster.run([`--namespace=${namespace}`, ...args]);
  await there("create", "namespace", namespace);
  await there("wait", "--for=create", "serviceaccount/default");
  await there("run", "outsider", `--image=${images.web}`);
  await there("wait", "--for=condition=Ready", "--timeout=300s", "pod/outsider");
  return there("get", "pod/outsider", "-ojsonpath={.status.podIP}");
}

/** Makes a dump, and returns the names of all. */
async function dump(name: string) {
  await kubectl("create", "job", `--from=cronjob/${name}`, `${name}-now`);
  await wait("Complete", `job/${name}-now`);
  const log = await kubectl("logs", `job/${name}-now`);
  await kubectl("delete", `job/${name}-now`);
  return log.match(/\S+\.dump$/gm) ?? [];
}

// The README uses fixed names, which it could not leave clean in somebody's own cluster.
describe.skipIf(namedContext)("the project of init --platform", () => {
  afterAll(() => cluster?.[Symbol.asyncDispose]());
  /** Follows the README from the cluster on, under a company's rules. The testbed's images stand in for those that it builds and pulls. */
  beforeAll(async () => {
    cluster = await openNode({ ingress: true, networkPolicies: true });
    const slipway = folder.write("bin/slipway", `#!/bin/sh\nexec '${process.execPath}' '${bin}' "$@"\n`);
    chmodSync(slipway, 0o755);
    const path = [...[slipway, cluster.kubectl].map(dirname), process.env.PATH].join(delimiter);
    const run = async (text: string) => {
      const { isRefused, output } = await runBlock(text, folder.path, path);
      expect(isRefused, text + output).toBe(false);
    };
    await run(
      `export KUBECONFIG='${cluster.kubeconfig}'; slipway init --platform; sed -i 's|image: .*|image: ${images.web}|' shop.yaml`,
    );
    await run("sed -i 's/^# networkPolicies:/networkPolicies:/' environments/staging.yaml");
    for (const { text } of blocksOf(readFileSync(join(folder.path, "README.md"), "utf8")).slice(1)) {
      const withRules = text.replace(/^kubectl create namespace shop$/m, `$& && kubectl apply -f '${companyRules}'`);
      await run(withRules.replace(/^docker .*/m, `IMAGE=${images.slipway}`));
    }
  });

  test.concurrent("the README's Site answers, and follows a changed setting and an emptied password", async ({
    expect,
  }) => {
    const inPod = (script: string) => kubectl("exec", "deployment/shop", "--", "sh", "-c", script);
    expect(await inPod("wget -qO- http://shop")).toBe("v1\n");
    await kubectl("create", "configmap", "settings", "--from-literal=color=red");
    const env = [{ name: "COLOR", valueFrom: { configMapKeyRef: { name: "settings", key: "color" } } }];
    await patch("site/shop", { spec: { env, host: "shop.example.com", maxReplicas: 3 } });
    await wait("Ready", "site/shop");
    await patch("configmap/settings", { data: { color: "blue" } });
    await expect.poll(() => inPod("echo $COLOR"), slowly).toBe("blue\n");

    const former = await inPod("echo $PGPASSWORD");
    const generated = (await kubectl("get", "secrets", "-l", "slipway/secrets-of", "-oname")).match(/.*shop-db.*/)?.[0];
    await patch(generated ?? "", { data: { password: "" } });
    const logIn = `[ "$PGPASSWORD" != ${former.trim()} ] && psql "$DATABASE_URL" -Atc 'select 1'`;
    await expect.poll(() => inPod(logIn), slowly).toBe("1\n");
  });

  test.concurrent("a last dump has every row of a client that never stops, and no later dump removes it", async ({
    expect,
  }) => {
    await order("busy");
    await sql("busy", "create table rows (n serial)");
    const url = atob(await kubectl("get", "secret/busy", "-ojsonpath={.data.DATABASE_URL}")).replace(
      "@busy",
      "@busy.shop",
    );
    const write = `while :; do printf '%s\\n' 'insert into rows default values returning n \\watch 0.05' | psql -Atq ${url}; sleep 1; done`;
    await apply("networking.k8s.io/v1", "NetworkPolicy", "writer", {
      podSelector: { matchLabels: { "app.kubernetes.io/instance": "busy" } },
      ingress: [{ from: [{ namespaceSelector: {}, podSelector: { matchLabels: { run: "writer" } } }] }],
    });
    await cluster.run(["run", "writer", `--image=${images.web}`, "--", "sh", "-c", write]);
    await expect.poll(() => sql("busy", "select count(*) > 0 from rows"), slowly).toBe("t");
    await dump("busy");
    await remove("busy");
    const last = Number((await cluster.run(["logs", "writer"])).match(/^\d+$/gm)?.at(-1));
    await cluster.run(["delete", "pod/writer", "--grace-period=1"]);
    await kubectl("delete", "pvc/data-busy-0");

    await order("busy", { restore: { claim: "busy-dumps" }, dumps: { keep: 1 } });
    expect(Number(await sql("busy", "select max(n) from rows"))).toBeGreaterThanOrEqual(last);
    const [first, second] = [await dump("busy"), await dump("busy")];
    expect(first.map((file) => file.replace(/.*-/, ""))).toEqual(["scheduled.dump", "last.dump", "scheduled.dump"]);
    expect(second.map((file) => first.some((each) => each === file))).toEqual([true, true, false]);
    await order("busy-copy", { restore: { claim: "busy-dumps" } });
  });

  test.concurrent("a restore overwrites no disk that has outlived its instance", async ({ expect }) => {
    await order("kept");
    expect(await dump("kept")).toEqual([]);
    await sql("kept", "create table rows as select 1 as n");
    await sql("kept", "create role web; grant select on rows to web; create policy own on rows to web using (true)");
    await sql("kept", "alter database app set timezone = 'Asia/Tokyo'");
    const [file] = await dump("kept");
    await sql("kept", "insert into rows values (2)");
    await remove("kept");
    await order("kept", { restore: { claim: "kept-dumps" } });
    await remove("kept");
    await order("kept", { restore: { claim: "kept-dumps", file } }, "Stalled");
    expect(await kubectl("logs", "job/kept-restore")).toContain("already has tables");
    await order("kept");
    expect(await sql("kept", "select count(*) from rows")).toBe("2");
    await order("earlier", { restore: { claim: "kept-dumps", file } });
    expect(await sql("earlier", "select count(*) from rows")).toBe("1");
    const settings = "select current_setting('timezone'), has_table_privilege('web', 'rows', 'select')";
    expect(await sql("earlier", settings)).toBe("Asia/Tokyo|t");
  });

  test.concurrent("a restore does not guess between a lost disk's dump and that of its empty successor", async ({
    expect,
  }) => {
    for (const rows of [5, 0]) {
      await order("lost");
      await sql("lost", `create table rows as select generate_series(1, ${rows})`);
      await remove("lost");
      await kubectl("delete", "pvc/data-lost-0");
    }
    await order("found", { restore: { claim: "lost-dumps" } }, "Stalled");
    expect(await kubectl("logs", "job/found-restore")).toContain("with restore.file");
  });

  test.concurrent("a server drops the settings that an earlier starter has stored, and keeps a tenant's", async ({
    expect,
  }) => {
    await order("tuned");
    await sql("tuned", "alter role all set tcp_keepalives_idle = 60; alter role all set work_mem = '8MB'");
    await sql("tuned", "alter role all set client_connection_check_interval = 2000");
    await kubectl("delete", "pod/tuned-0");
    await expect.poll(() => sql("tuned", "select setconfig from pg_db_role_setting"), slowly).toBe("{work_mem=8MB}");
    const check = "select setting, source from pg_settings where name = 'client_connection_check_interval'";
    expect(await sql("tuned", check)).toBe("2000|command line");
  });

  test.concurrent("on a full claim, older dumps make room, and the newest stays", async ({ expect }) => {
    await order("full");
    const volume = await kubectl("get", "pvc/full-dumps", "-ojsonpath={.spec.volumeName}");
    const path = await kubectl("get", `pv/${volume}`, "-ojsonpath={.spec.local.path}");
    await cluster.node.run(["mount", "-t", "tmpfs", "-o", "size=5m", "tmpfs", path]);
    const twoMegabytes = "select md5(random()::text) from generate_series(1, 100000)";
    await sql("full", `create table rows as ${twoMegabytes}`);
    await dump("full");
    const [[, second], third] = [await dump("full"), await dump("full")];
    expect(third).toEqual([second, expect.any(String)]);
    await sql("full", `insert into rows ${twoMegabytes}`);
    await kubectl("create", "job", "--from=cronjob/full", "too-large");
    await expect.poll(() => kubectl("logs", "job/too-large"), slowly).toContain("Raise dumps.gigabytes");
    expect((await cluster.node.run(["ls", path])).match(/\S+\.dump$/gm)).toEqual([third[1]]);
  });

  test("under a company's rules, a Site passes its verifications, and only the proxies reach it", async () => {
    const securityContext = JSON.parse(
      await kubectl("get", "deployment/shop", "-ojsonpath={.spec.template.spec.containers[0].securityContext}"),
    );
    const unlabelled = { containers: [{ name: "web", image: images.web, securityContext }] };
    await expect(apply("v1", "Pod", "unlabelled", unlabelled)).rejects.toThrow("labels");
    // kube-router confines a new pod only after a moment, so each Job first waits until a stranger is out of its reach.
    const stranger = await startOutsider("strangers");
    const confined = `while timeout 5 wget -qO- http://${stranger}:8080; do sleep 1; done`;
    await apply("platform.example/v1", "Site", "whole", {
      image: images.ledger,
      restricted: true,
      replicas: 1,
      host: "whole.example.com",
      verifyPath: "/cgi-bin/count",
      cache: {},
      migrate: ["sh", "-c", `${confined}; psql "$DATABASE_URL" -c "create table if not exists rows (id text)"`],
      smokeTest: ["sh", "-c", `${confined}; wget -qO- "$URL/cgi-bin/write?smoke"`],
    });
    await startOutsider("traefik");
    await wait("Ready", "site/whole");
    const verify = [bin, "kinds", "run", "site/whole", "verify", "--namespace=shop"];
    await runProgram(process.execPath, verify, { env: { KUBECONFIG: cluster.kubeconfig } });

    const servers = ["whole.shop 80", "whole-db.shop 5432", "whole-cache.shop 11211"];
    const script = 'for server; do if timeout 5 nc $server -e true; then echo "$server"; fi; done';
    const reachedBy = async (namespace: string, pod: string) =>
      (
        await cluster.run([
          "exec",
          "-n",
          namespace,
          pod,
          "--",
          "sh",
          "-c",
          script,
          "sh",
          ...servers,
          `${stranger} 8080`,
        ])
      )
        .trim()
        .split("\n");
    expect(await reachedBy("shop", "deployment/whole")).toEqual(servers);
    expect(await reachedBy("traefik", "outsider")).toEqual(["whole.shop 80", `${stranger} 8080`]);
    expect(await reachedBy("strangers", "outsider")).toEqual([`${stranger} 8080`]);
  });

  test("a Site that is restored into another namespace, children first, writes to its own database", async () => {
    const inDrill = (...args: string[]) => cluster.run(["--namespace=drill", ...args]);
    const restore = async (...objects: string[]) => {
      for (const { metadata, status, ...rest } of JSON.parse(await kubectl("get", ...objects, "-ojson")).items) {
        const { name, labels, annotations } = metadata;
        const input = JSON.stringify({ ...rest, metadata: { name, labels, annotations, namespace: "drill" } });
        await cluster.run(["create", "-f", "-"], { input });
      }
    };
    await cluster.run(["create", "namespace", "drill"]);
    await restore("secrets");
    await restore("configmap/settings", "statefulset/shop-db", "deployment/shop");
    await inDrill("rollout", "status", "deployment/shop");
    const write = () =>
      inDrill("exec", "deployment/shop", "--", "sh", "-c", 'psql "$DATABASE_URL" -c "create table drill ()"');
    await expect(write()).rejects.toThrow("could not translate host name");
    await restore("database/shop-db", "webapp/shop", "site/shop");
    await inDrill("patch", "site/shop", "--type=merge", "-p", '{"spec":{"host":"drill.example.com"}}');
    await inDrill("wait", "--for=condition=Ready", "--timeout=300s", "site/shop");
    await expect.poll(write, slowly).toContain("CREATE TABLE");
    expect(await sql("shop-db", "select to_regclass('drill')")).toBe("");
  });
});
