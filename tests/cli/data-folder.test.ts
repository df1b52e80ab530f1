import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { platform } from "node:process";
import { main } from "@slipway/cli";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type DevRun, startDev, streams } from "../support/dev-run.ts";

let folder: string;
let data: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-data-"));
  data = join(folder, ".slipway");
  await mkdir(join(folder, "definitions"));
  await writeFile(join(folder, "definitions/gadget.yaml"), gadget);
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const gadget = JSON.stringify({
  apiVersion: "cozystack.io/v1alpha1",
  kind: "ApplicationDefinition",
  metadata: { name: "gadget", annotations: { note: "definition-mark" } },
  spec: {
    application: { kind: "Gadget", plural: "gadgets", singular: "gadget", openAPISchema: '{"type":"object"}' },
    release: { prefix: "gadget-", chartRef: { kind: "ExternalArtifact", name: "chart", namespace: "cozy-system" } },
  },
});

const configMaps = "/api/v1/namespaces/default/configmaps";
const gadgets = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/gadgets";

const dev = (...args: readonly string[]): Promise<DevRun> => startDev(folder, args);
const withDefinitions = ["--definitions", "definitions"] as const;

/** What `slipway dev` says when it does not start. */
async function refusal(...args: readonly string[]): Promise<string> {
  const { host, stderr, stdout } = streams(folder);
  expect(await main(["dev", "--port", "0", ...args], host)).toBe(1);
  expect(stdout()).toBe("");
  return stderr();
}

/** Starts once, so that the data folder has been used, and makes some ConfigMaps. */
async function use(...names: readonly string[]): Promise<void> {
  await using run = await dev(...withDefinitions);
  for (const name of names) {
    const { status } = await run.client.send("POST", configMaps, {
      metadata: { name },
      data: { mark: `mark-of-${name}` },
    });
    expect(status).toBe(201);
  }
}

/** Changes the byte before `mark` in the database, also in earlier versions of the object. */
async function damage(mark: string): Promise<void> {
  const path = join(data, "objects.db");
  const content = await readFile(path);
  let at = content.indexOf(mark);
  expect(at).toBeGreaterThan(0);
  for (; at > 0; at = content.indexOf(mark, at + 1)) content[at - 1] = 0;
  await writeFile(path, content);
}

describe("one damaged byte", () => {
  test("in a ConfigMap: the others are listed, it is named, and it can be deleted", async () => {
    await use("a", "b", "c");
    await damage("mark-of-b");
    await using run = await dev();
    const names = async (): Promise<string[]> =>
      (await run.client.send("GET", configMaps)).body.items.map(
        (item: { metadata: { name: string } }) => item.metadata.name,
      );
    expect(await names()).toEqual(["a", "c"]);
    expect(run.stderr()).toContain('configmaps "b" in namespace "default" cannot be read: its stored data is damaged');
    expect((await run.client.send("DELETE", `${configMaps}/b`)).status).toBe(200);
    expect((await run.client.send("POST", configMaps, { metadata: { name: "b" } })).status).toBe(201);
    expect(await names()).toEqual(["a", "b", "c"]);
  });

  test("in a ConfigMap does not keep its namespace from being deleted", async () => {
    const own = "/api/v1/namespaces/own/configmaps";
    const create = async ({ client }: DevRun): Promise<void> => {
      const namespace = await client.send("POST", "/api/v1/namespaces", { metadata: { name: "own" } });
      const object = await client.send("POST", own, { metadata: { name: "b" }, data: { mark: "mark-of-b" } });
      expect([namespace.status, object.status]).toEqual([201, 201]);
    };
    {
      await using run = await dev();
      await create(run);
    }
    await damage("mark-of-b");
    await using run = await dev();
    const { body } = await run.client.send("DELETE", "/api/v1/namespaces/own");
    for await (const event of run.client.lines(
      `/api/v1/namespaces?watch=1&resourceVersion=${body.metadata.resourceVersion}`,
    )) {
      if ((event as { type: string }).type === "DELETED") break;
    }
    await create(run);
  });

  test("in a namespace that cannot be deleted: it is made anew, with all that is in it", async () => {
    await use("a");
    await damage('kubernetes.io/metadata.name":"default"');
    await using run = await dev();
    expect(run.stderr()).toContain("recreated: Namespace/default: its stored data was damaged\n");
    expect((await run.client.send("GET", `${configMaps}/a`)).status).toBe(200);
    expect((await run.client.send("POST", configMaps, { metadata: { name: "b" } })).status).toBe(201);
  });

  test("in a definition: it is made anew from its file, and named", async () => {
    await use();
    await damage("definition-mark");
    await using run = await dev(...withDefinitions);
    expect(run.stdout()).toContain("1 kinds");
    expect(run.stderr()).toContain(
      "recreated: definitions/gadget.yaml: ApplicationDefinition/gadget: its stored data was damaged\n",
    );
    expect((await run.client.send("GET", gadgets)).status).toBe(200);
  });

  test("in a definition without a file: everything else is served, and it is named", async () => {
    await use("a");
    await damage("definition-mark");
    await using run = await dev();
    expect(run.stdout()).toMatch(/\d\d built-in kinds, \d+ custom kinds\n/);
    expect(run.stderr()).toContain('applicationdefinitions.cozystack.io "gadget" cannot be read');
    expect((await run.client.send("GET", `${configMaps}/a`)).status).toBe(200);
  });
});

describe("a lost database", () => {
  test("is noticed; when its record is deleted, everything begins anew", async () => {
    await use("a");
    await rm(join(data, "objects.db"));
    const record = join(data, "last-revision");
    expect(await refusal(...withDefinitions)).toMatch(
      new RegExp(`^error: ${join(data, "objects.db")}: is missing\\. .* delete ${record} to go on without them\\.\n$`),
    );
    await rm(record);
    await using run = await dev(...withDefinitions);
    expect((await run.client.send("GET", gadgets)).status).toBe(200);
    expect((await run.client.send("GET", "/api/v1/namespaces/tenant-root")).status).toBe(200);
  });
});

test("an authority that is missing is made anew, and named", async () => {
  await use();
  await rm(join(data, "certificates/ca.key"));
  await using run = await dev();
  expect(run.stderr()).toContain("recreated: .slipway/certificates/ca.crt: missing, damaged or about to expire");
});

test.for(["", "{", "[]", '{"gadget":'])(
  "loaded-definitions.json with the text '%s' is named and made anew",
  async (text) => {
    await use();
    const path = join(data, "loaded-definitions.json");
    const before = await readFile(path, "utf8");
    await writeFile(path, text);
    await using run = await dev(...withDefinitions);
    expect(run.stderr()).toContain("recreated: .slipway/loaded-definitions.json: damaged");
    expect((await run.client.send("GET", gadgets)).status).toBe(200);
    expect(await readFile(path, "utf8")).toBe(before);
  },
);

// Windows has neither pipes nor sockets in a folder.
describe.skipIf(platform === "win32")("what is no regular file among the definitions", () => {
  test.for<[what: string, make: (path: string) => unknown]>([
    ["a pipe", (path) => execFileSync("mkfifo", [path])],
    ["a socket", (path) => new Promise<void>((done) => createServer().listen(path, done).unref())],
    ["a device", (path) => symlink("/dev/zero", path)],
    ["a folder", (path) => mkdir(path)],
    ["a link to nothing", (path) => symlink("nowhere", path)],
  ])("%s is named, and the others are served", async ([, make]) => {
    await make(join(folder, "definitions/a.yaml"));
    await using run = await dev(...withDefinitions);
    expect(run.stdout()).toContain("1 kinds");
    expect(run.stderr()).toContain("not served: definitions/a.yaml: ");
  });
});

// On Windows only an administrator can make a symbolic link.
test.skipIf(platform === "win32")("a prepared folder is refused before anything in it is used", async () => {
  await mkdir(data, { mode: 0o700 });
  await writeFile(join(folder, "precious"), "precious");
  await symlink(join(folder, "precious"), join(data, "pid"));
  expect(await refusal()).toContain(`${join(data, "pid")}: is a link, and what it leads to would be overwritten`);
  expect(await readFile(join(folder, "precious"), "utf8")).toBe("precious");
});

test.runIf(platform === "linux")("an impossible folder is refused at once", async () => {
  expect(await refusal("--data", "/proc/x")).toContain("/proc/x: cannot be a data folder: ENOENT");
});

test("who is asked to end while it starts ends, and leaves the folder free", async () => {
  const { host, interrupt, stdout } = streams(folder);
  const running = main(["dev", "--port", "0"], host);
  interrupt.abort();
  expect(await running).toBe(0);
  expect(stdout()).toBe("");
  await using _again = await dev();
});
