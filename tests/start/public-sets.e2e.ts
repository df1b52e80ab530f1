import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { byCodeUnit, type JsonObject, mergePatch, openList } from "@slipway/objects";
import { readManifests } from "@slipway/objects/yaml";
import { expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";
import { startDevServer } from "../support/dev-server.ts";
import { findTestData } from "../support/test-data.ts";

async function readObjects(folder: string): Promise<JsonObject[]> {
  const names = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith(".yaml")).sort(byCodeUnit);
  const texts = await Promise.all(names.map((name) => readFile(join(folder, name), "utf8")));
  return texts.flatMap((text) =>
    readManifests(text, { source: folder, skipEmpty: true }).flatMap(({ object }) => openList(object) as JsonObject[]),
  );
}

/** Labels everything, rolls every workload with another strategy, adds an object and drops the network policies. */
function nextRelease(objects: readonly JsonObject[]): JsonObject[] {
  const template = { metadata: { annotations: { release: "2" } } };
  const specs: JsonObject = {
    Deployment: { template, strategy: { type: "Recreate", rollingUpdate: null } },
    DaemonSet: { template },
    StatefulSet: { template },
  };
  const changed = objects
    .filter(({ kind }) => kind !== "NetworkPolicy")
    .map(
      (object) =>
        mergePatch(object, {
          metadata: { labels: { release: "2" } },
          ...(String(object.kind) in specs && { spec: specs[String(object.kind)] }),
        }) as JsonObject,
    );
  return [...changed, { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "added" } }];
}

test.for(["ingress-nginx", "argo-cd", "kube-prometheus"])(
  "%s is applied, changed, applied and deleted",
  async (name, context) => {
    const folder = findTestData(join("manifests", name), context);
    const first = await readObjects(folder);
    const second = nextRelease(first);
    await using server = await startDevServer("--no-definitions");
    await using client = await connect({ kubeconfig: server.kubeconfig, env: {} });
    const slipway = async (line: string, objects: readonly JsonObject[] = []): Promise<string> => {
      const { host, stdout, stderr } = streams(folder);
      const readInput = async (): Promise<string> => JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
      const code = await main([...line.split(" "), "--set", name, "--kubeconfig", server.kubeconfig], {
        ...host,
        readInput,
      });
      expect(code, stdout() + stderr()).toBe(0);
      return stdout() + stderr();
    };
    const findPresent = async (): Promise<string[]> => {
      const kinds = await client.kinds({ refresh: true });
      const wanted = kinds.filter(({ kind }) => second.some((object) => object.kind === kind));
      const lists = await Promise.all(wanted.map((kind) => client.listMetadata(kind)));
      return lists
        .flatMap(({ items }) => items)
        .filter(({ metadata }) => JSON.stringify(metadata.managedFields ?? []).includes(`slipway/default/${name}`))
        .map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    };

    expect(await slipway("apply - --timeout 2m", first)).toContain(`${first.length} created, 0 changed`);
    await slipway("diff -", first);
    const dropped = first.length + 1 - second.length;
    expect(await slipway("apply - --timeout 2m", second)).toMatch(
      new RegExp(`\\b1 created, \\d+ changed, ${dropped} deleted`),
    );
    await slipway("diff -", second);
    await slipway("status");
    expect(await findPresent()).toContain("ConfigMap/added");
    await slipway("delete --timeout 2m");
    expect(await findPresent()).toEqual([]);
  },
);
