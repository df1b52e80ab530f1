import { lstatSync, readFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { ensureDebianTools, ensureKubernetes } from "../node/tools.ts";
import { runProgram } from "../run-program.ts";
import { ensureArchive, repository } from "./archive.ts";
import { busyboxLayer, helmLayer, postgresLayer, slipwayLayer } from "./layers.ts";

/** The images that the testbed makes from local files. */
export const images = {
  pause: "images.test/pause:1",
  /** Answers "v1" on port 8080 with busybox's httpd, and has a shell and psql. */
  web: "images.test/shop:1",
  /** The same, answering "v2". */
  nextWeb: "images.test/shop:2",
  /** Stands in for the public image that the example kinds name, with whichever version Debian has. */
  postgres: "docker.io/library/postgres:17",
  slipway: "images.test/slipway:1",
} as const;

const PATH = "PATH=/usr/local/bin:/usr/bin:/bin";

/** Resolves to an archive of all images but Slipway's. Every node starts with them. */
export async function ensureWorkloadImages(signal?: AbortSignal): Promise<string> {
  const debian = await ensureDebianTools(signal);
  return ensureArchive("workloads", [debian.root], async (folder) => {
    const busybox = await busyboxLayer(join(folder, "busybox"), debian);
    const layers = [busybox, await postgresLayer(join(folder, "postgres"), debian)];
    const answering = (text: string) => {
      const serve = `echo ${text} >/tmp/index.html; trap exit TERM; httpd -f -vv -p 8080 -h /tmp & wait`;
      return { User: "1000", Env: [PATH], Cmd: ["sh", "-c", serve] };
    };
    const postgres = { Env: [PATH, "PGDATA=/var/lib/postgresql/data"], Cmd: ["start-postgres"], StopSignal: "SIGINT" };
    return [
      { name: images.pause, layers: [busybox], config: { Entrypoint: ["/bin/sleep", "1000d"] } },
      { name: images.web, layers, config: answering("v1") },
      { name: images.nextWeb, layers, config: answering("v2") },
      { name: images.postgres, layers, config: postgres },
    ];
  });
}

/** Resolves to an archive of Slipway's image. It packs a copy of the working tree, because packing rewrites the build. */
export async function ensureSlipwayImage(signal?: AbortSignal): Promise<string> {
  const debian = await ensureDebianTools(signal);
  const helm = join(await ensureKubernetes(signal), "helm");
  const files = await listWorkingTree();
  const packed = files.filter((file) => /^(?:package|scripts\/|tsconfig)/.test(file) && !file.endsWith(".test.ts"));
  const contents = packed.flatMap((file) => [file, readFileSync(join(repository, file))]);
  return ensureArchive("slipway", [debian.root, helm, process.version, ...contents], async (folder) => {
    const sources = join(folder, "sources");
    for (const file of files) await cp(join(repository, file), join(sources, file), { verbatimSymlinks: true });
    const layers = [
      await busyboxLayer(join(folder, "busybox"), debian),
      await helmLayer(join(folder, "helm"), helm),
      await slipwayLayer(join(folder, "slipway"), sources, debian, signal),
    ];
    const config = {
      User: "1000:1000",
      Env: [PATH, "NODE_ENV=production", "MALLOC_MMAP_THRESHOLD_=32768"],
      Entrypoint: ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js", "serve"],
    };
    return [{ name: images.slipway, layers, config }];
  });
}

async function listWorkingTree(): Promise<string[]> {
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const listed = (await runProgram("git", args, { cwd: repository })).split("\0").sort();
  return listed.filter((file) => lstatSync(join(repository, file), { throwIfNoEntry: false })?.isDirectory() === false);
}
