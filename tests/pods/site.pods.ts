import { resolve } from "node:path";
import { expect, test } from "vitest";
import { images, runProgram } from "../../testbed/src/index.ts";
import { namedContext, openNode } from "./cluster.ts";
import { LedgerSite } from "./ledger-site.ts";

const cli = resolve(import.meta.dirname, "../../packages/cli");
const WAIT = "--timeout=300s";

// The test uses fixed names, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)(
  "a Site keeps its rows, and a foreground deletion leaves them in a dump (needs the testbed's node)",
  async () => {
    await using cluster = await openNode();
    const slipway = (...args: string[]) =>
      runProgram(process.execPath, [resolve(cli, "dist/bin.js"), ...args], { env: { KUBECONFIG: cluster.kubeconfig } });
    await slipway("install", "--kinds", "--image", images.slipway, "--yes");
    await slipway("apply", resolve(cli, "examples/platform/kinds"), "--set=platform", "--yes");
    await cluster.run(["create", "namespace", "shop"]);
    const site = new LedgerSite(cluster, "shop");
    /** Resolves to the release that has stored the row. */
    const write = async (row: string) =>
      (
        await site.kubectl(
          "exec",
          "deployment/shop",
          "--",
          "wget",
          "-qO-",
          `http://127.0.0.1:8080/cgi-bin/write?${row}`,
        )
      ).trim();

    await site.order({ replicas: 1 });
    await expect.poll(() => write("first")).toBe("v1");
    await site.kubectl("delete", "pod/shop-db-0", WAIT);
    await expect.poll(() => write("restarted")).toBe("v1");
    await site.edit({ image: images.nextLedger });
    expect(await write("last")).toBe("v2");
    expect(await site.rows()).toEqual(["first", "restarted", "last"]);

    await site.kubectl("delete", "site/shop", "--cascade=foreground", WAIT);
    await expect.poll(() => site.kubectl("get", "all,databases,webapps,controllerrevisions", "-oname")).toBe("");
    const events = await site.field("events", ".items[*].reason");
    expect(events).not.toMatch(/HookSkipped|DataDeleted|LeftBehind/);

    const reader = {
      name: "reader",
      image: images.ledger,
      command: ["sh", "-c", "pg_restore --data-only --file=- /dumps/*-last.dump"],
      volumeMounts: [{ name: "dumps", mountPath: "/dumps" }],
      securityContext: { runAsUser: 0 },
    };
    const volumes = [{ name: "dumps", persistentVolumeClaim: { claimName: "shop-db-dumps" } }];
    const overrides = JSON.stringify({ spec: { containers: [reader], volumes } });
    await site.kubectl("run", "reader", `--image=${reader.image}`, "--restart=Never", `--overrides=${overrides}`);
    await expect.poll(() => site.field("pod/reader", ".status.phase")).toMatch(/Succeeded|Failed/);
    expect(await site.kubectl("logs", "reader")).toContain("\nfirst\nrestarted\nlast\n");
  },
);
