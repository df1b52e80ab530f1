import { cp, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { artifacts, repository } from "../artifacts.ts";
import { nodeVersions } from "../downloads.ts";
import { ensureDebianTools, ensureKubernetes } from "../node/tools.ts";
import { runProgram } from "../run-program.ts";
import { ensureTarball, pack } from "../tarball.ts";
import { ensureArchive } from "./archive.ts";
import {
  busyboxLayer,
  helmLayer,
  ledgerLayer,
  postgresLayer,
  programLayer,
  scriptLayer,
  slipwayLayer,
} from "./layers.ts";

/** The images that the testbed makes from local files. */
export const images = {
  pause: "images.test/pause:1",
  /** Answers "v1" on port 8080 with busybox's httpd, and has a shell and psql. */
  web: "images.test/shop:1",
  /** The same, answering "v2". */
  nextWeb: "images.test/shop:2",
  /** On port 8080, `/cgi-bin/write?TEXT` adds a row to the table `rows` at DATABASE_URL, and answers "v1". `/cgi-bin/count` counts them. It ends at once on SIGTERM. */
  ledger: "images.test/ledger:1",
  /** The same, answering "v2". */
  nextLedger: "images.test/ledger:2",
  /** Stands in for the public image that the example chart names. */
  memcached: "docker.io/library/memcached:1.6",
  /** Stands in for the public image that the example kinds name, with whichever version Debian has. */
  postgres: "docker.io/library/postgres:17",
  /** The same server. Each of the two images refuses the data of the other. */
  formerPostgres: "docker.io/library/postgres:16",
  /** Stands in for the public image with which the example kinds verify a release. */
  curl: "docker.io/curlimages/curl:8.14.1",
  slipway: "images.test/slipway:1",
} as const;

const PATH = "PATH=/usr/local/bin:/usr/bin:/bin";
const slipwayConfig = {
  User: "1000:1000",
  Env: [PATH, "NODE_ENV=production", "MALLOC_MMAP_THRESHOLD_=32768"],
  Entrypoint: ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js", "serve"],
};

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
    const ledger = [...layers, await ledgerLayer(join(folder, "ledger"))];
    const writing = (version: string) => {
      const serve = "trap exit TERM; httpd -f -p 8080 -h /www & wait";
      return { User: "1000", Env: [PATH, `VERSION=${version}`], Cmd: ["sh", "-c", serve] };
    };
    const memcached = [busybox, await programLayer(join(folder, "memcached"), "memcached", debian)];
    const curl = [busybox, await programLayer(join(folder, "curl"), "curl", debian)];
    const postgres = (major: number) => ({
      Env: [PATH, `PG_MAJOR=${major}`, "PGDATA=/var/lib/postgresql/data"],
      Entrypoint: ["start-postgres"],
      StopSignal: "SIGINT",
    });
    return [
      { name: images.pause, layers: [busybox], config: { Entrypoint: ["/bin/sleep", "1000d"] } },
      { name: images.web, layers, config: answering("v1") },
      { name: images.nextWeb, layers, config: answering("v2") },
      { name: images.ledger, layers: ledger, config: writing("v1") },
      { name: images.nextLedger, layers: ledger, config: writing("v2") },
      { name: images.memcached, layers: memcached, config: { User: "11211", Env: [PATH], Entrypoint: ["memcached"] } },
      { name: images.curl, layers: curl, config: { User: "100", Env: [PATH], Entrypoint: ["curl"] } },
      { name: images.postgres, layers, config: postgres(17) },
      { name: images.formerPostgres, layers, config: postgres(16) },
    ];
  });
}

/** Resolves to an archive of images that run one JavaScript module, and also have a shell and psql. */
export async function ensureScriptImages(
  script: string,
  variants: readonly { readonly name: string; readonly user: string; readonly env: readonly string[] }[],
): Promise<string> {
  const debian = await ensureDebianTools();
  return ensureArchive("scripts", [debian.root, process.version, script, JSON.stringify(variants)], async (folder) => {
    const layers = [
      await busyboxLayer(join(folder, "busybox"), debian),
      await postgresLayer(join(folder, "postgres"), debian),
      await scriptLayer(join(folder, "script"), script, debian),
    ];
    const Cmd = ["node", "/main.mjs"];
    return variants.map(({ name, user, env }) => ({ name, layers, config: { User: user, Env: [PATH, ...env], Cmd } }));
  });
}

/** Resolves to an archive of Slipway's image. */
export async function ensureSlipwayImage(signal?: AbortSignal): Promise<string> {
  const debian = await ensureDebianTools(signal);
  const helm = join(await ensureKubernetes(signal), "helm");
  const tarball = await ensureTarball(signal);
  return ensureArchive("slipway", [debian.root, helm, nodeVersions.image, tarball], async (folder) => {
    const layers = [
      await busyboxLayer(join(folder, "busybox"), debian),
      await helmLayer(join(folder, "helm"), helm),
      await slipwayLayer(join(folder, "slipway"), tarball, debian, signal),
    ];
    return [{ name: images.slipway, layers, config: slipwayConfig }];
  });
}

/** Builds an earlier commit. Resolves to its image, an archive of that image, and the folder of its installed package. */
export async function ensureRelease(
  commit: string,
): Promise<Readonly<Record<"image" | "archive" | "installed", string>>> {
  const debian = await ensureDebianTools();
  const [image, project] = [`images.test/slipway:${commit}`, join(artifacts, commit)];
  const archive = await ensureArchive(commit, [debian.root, nodeVersions.image], async (folder) => {
    const sources = join(folder, "sources");
    await mkdir(sources);
    await runProgram("git", ["archive", `--output=${sources}.tar`, commit], { cwd: repository });
    await runProgram("tar", ["-xf", `${sources}.tar`], { cwd: sources });
    const slipway = await slipwayLayer(join(folder, "slipway"), await pack(sources), debian, undefined);
    await rm(project, { recursive: true, force: true });
    await cp(join(slipway, "slipway"), project, { recursive: true, verbatimSymlinks: true });
    return [
      { name: image, layers: [await busyboxLayer(join(folder, "busybox"), debian), slipway], config: slipwayConfig },
    ];
  });
  return { image, archive, installed: join(project, "node_modules/slipway") };
}
