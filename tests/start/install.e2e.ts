import { readFileSync } from "node:fs";
import { cp, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { HttpsClient } from "../support/control-plane-process.ts";
import { findProgram } from "../support/find-program.ts";
import { blocksOf, pathExportOf } from "../support/guide-blocks.ts";
import { Reader } from "../tutorial/reader.ts";
import { repository, User } from "./user.ts";

vi.setConfig({ testTimeout: 1_200_000 });

const read = (...path: string[]): string => readFileSync(join(...path), "utf8");
const root = JSON.parse(read(repository, "package.json"));
const isLong = process.env.SLIPWAY_LONG !== undefined;
const devIsReady = /kubectl get/;

let user: User;
let gitUrl: string;
let tarball: string;
beforeAll(async () => {
  user = await User.create();
  gitUrl = `git+file://${user.clone}`;
  tarball = await user.receiveTarball();
});
afterAll(() => user.remove());

const sourceIn = (project: string): string => JSON.parse(read(project, "package.json")).dependencies.slipway;

/** Takes a project from `init` through its installation, type check and test, and then `dev`, `apply` and `delete`. */
async function useProject(project: string, manager: string, slipway: string): Promise<void> {
  await user.run(`${manager} install && ${manager} run check && ${manager} test`, project);
  await user.start(`${slipway} dev --port 0`, project, devIsReady);
  const run = (args: string) => user.run(`KUBECONFIG=.slipway/kubeconfig ${slipway} ${args}`, project);
  const client = await HttpsClient.fromKubeconfig(join(project, ".slipway/kubeconfig"));
  const getDeployment = () => client.send("GET", "/apis/apps/v1/namespaces/shop/deployments/web");
  await run("apply main.ts --yes");
  expect((await getDeployment()).body.status.readyReplicas).toBe(2);
  await run("delete main.ts --yes");
  expect((await getDeployment()).status).toBe(404);
  client.close();
}

test("the commands of Start a project lead from an empty folder to a program that runs", {
  tags: "release",
}, async () => {
  const guide = read(repository, "docs/guide/set-up.md") + read(repository, "docs/guide/start-a-project.md");
  const blocks = blocksOf(guide, "bash");
  const stays = "slipway dev\n";
  expect(blocks.length).toBe(6);
  let cwd = user.clone;
  let exported = "";
  for (const { text, printed = "" } of blocks) {
    const commands = isLong ? text : text.replace("npm pack --pack-destination ~\n", ""); // the tarball is there
    const { code, output } = await user.attempt(`${exported}\n${commands.replace(stays, "")}\npwd > ~/cwd`, cwd);
    expect(code !== 0, output).toBe(printed.startsWith("error:"));
    expect(output).toContain(printed);
    cwd = read(user.home, "cwd").trim();
    exported = pathExportOf(text) ?? exported;
    if (text.endsWith(stays)) {
      await user.start(`${exported}\n${stays.trim()} --port 0`, cwd, devIsReady);
      exported = ""; // the reader opens a second terminal
    }
  }
  await user.run("npm run check && npm test", cwd);
  expect(await user.run("KUBECONFIG=.slipway/kubeconfig npx slipway delete main.ts --yes", cwd)).toContain("3 deleted");
});

test.runIf(findProgram("kubectl"))(
  "the tutorial leads from the tarball to a tested kind",
  { tags: "release" },
  async () => {
    const reader = await Reader.create(user);
    await reader.follow(0, "npm install");
    for (const chapter of [1, 2]) await reader.follow(chapter);
  },
);

test("the project of init --platform passes its checks, has current imports, and serves its own kinds", async () => {
  const project = await user.folder("platform");
  await user.run(`npm init -y && npm install ${tarball} && npx slipway init --platform && npm install`, project);
  const report = await user.run("npm run check && npm test", project);
  const shipped = await user.run("cat node_modules/slipway/packages/cli/examples/platform/tests/*.test.mjs", project);
  const countOf = (pattern: RegExp): number => shipped.match(pattern)?.length ?? Number.NaN;
  // pods.test.mjs repeats one test and its subtests for each kind. Without helm, it skips them for the Cache.
  const perKind = 1 + countOf(/^ +await kind\.test\(/gm);
  const kinds = (await user.run("grep -l defineKind kinds/*.ts", project)).trim().split("\n");
  const declared = countOf(/^test\(/gm) + kinds.length * perKind;
  expect(report).toContain(`pass ${findProgram("helm") ? declared : declared - 1 - perKind}\n`);
  const importAgain = `${findProgram("helm") ? "npm run import:chart && " : ""}npm run import:operator && npm run import`;
  await user.run(`cp -R kinds/imports ~/shipped && ${importAgain} && diff -r kinds/imports ~/shipped`, project);
  await user.run("npx slipway check kinds --env production", project);
  await user.start("npm start -- --port 0", project, /kubectl apply -f shop\.yaml/);
  await user.run(
    "KUBECONFIG=.slipway/kubeconfig npx slipway apply shop.yaml --context slipway --set shop --yes",
    project,
  );
});

describe("the tarball", () => {
  let project: string;
  beforeAll(async () => {
    // Packing rewrites the build, which other suites are using in the repository.
    await user.run("npm run --silent pack -- ~/separate", user.clone);
    project = await user.folder("mixed");
    await writeFile(join(project, "package.json"), '{ "type": "module" }');
    const separate = "~/separate/slipway-core-* ~/separate/slipway-objects-* ~/separate/slipway-deploy-*";
    const plus = JSON.parse(read(repository, "tests/package.json")).devDependencies["cdk8s-plus-33"];
    const others = `cdk8s-plus-33@${plus} @types/node@${root.devDependencies["@types/node"]}`;
    await user.run(`npm install ${tarball} ${separate} cdk8s@file:$(ls ~/separate/slipway-cdk8s-*) ${others}`, project);
  }, 900_000);

  test("holds no binaries, sources or tests, and every tarball has its papers", async () => {
    const list = async (file: string) => (await user.run(`tar -tzf ${file}`, user.home)).trim().split("\n");
    // The starter's tests are part of the project that init writes.
    const own = (await list(tarball)).filter((file) => !/\/examples\/platform\/tests\/[\w-]+\.test\.mjs$/.test(file));
    expect(own.filter((file) => /\.node$|node_modules|\/src\/|\.test\.|\.map$/.test(file))).toEqual([]);
    expect(await list(tarball)).toContain("package/docs/reference/installation.md");
    const separate = (await readdir(join(user.home, "separate"))).filter((name) => name.startsWith("slipway-"));
    for (const file of [tarball, ...separate.map((name) => join("separate", name))])
      expect(await list(file), file).toEqual(expect.arrayContaining(["package/LICENSE", "package/NOTICE"]));
  });

  test("runs the command from its bundle, which credits the packages inside it", async () => {
    await user.run("npx slipway version", project);
    const bundle = join(project, "node_modules/slipway/packages/cli/dist/bundle");
    expect((await readdir(bundle)).filter((name) => /\.version\..*\.cache$/.test(name))).toHaveLength(1);
    expect(read(bundle, "LICENSES.txt")).toContain(`undici ${root.dependencies.undici}`);
  });

  test("needs no --image once a release has named its image", async () => {
    const install = "npx slipway install --kinds --export";
    expect((await user.attempt(install, project)).output).toContain("no image is named");
    await user.run("npm pkg set config.image=images.test/released:1", join(project, "node_modules/slipway"));
    expect(await user.run(install, project)).toContain("image: images.test/released:1");
    await writeFile(join(project, "values.yaml"), "image: images.test/own:1");
    for (const flag of ["--image images.test/own:1", "--values values.yaml"])
      expect(await user.run(`${install} ${flag}`, project)).toContain("image: images.test/own:1");
  });

  test("serves the dashboard and its script", async () => {
    const [origin] = await user.start("npx slipway dev --port 0", project, /http:\/\/127\.0\.0\.1:\d+\/(?=#token=)/);
    const [script = ""] = /assets\/[\w.-]+\.js/.exec(await (await fetch(origin)).text()) ?? [];
    expect((await fetch(origin + script)).headers.get("content-type")).toContain("javascript");
  });

  test("has entries that load and have types, with no other package of ours installed", async () => {
    const alone = await user.folder("alone");
    await user.run(`npm init -y && npm install ${tarball} @types/node@${root.devDependencies["@types/node"]}`, alone);
    const entries = Object.keys(root.exports).filter((subpath) => subpath !== "./package.json");
    const imports = entries.map((subpath, index) => `export * as entry${index} from "slipway${subpath.slice(1)}";\n`);
    for (const file of ["all.mts", "load.mjs"]) await writeFile(join(alone, file), imports.join(""));
    await user.run("node load.mjs", alone);
    for (const module of ["node16", "nodenext", "preserve"]) await typeCheck(`--module ${module} all.mts`, alone);
  });

  test("mixes with the separate packages, the drop-in and cdk8s-plus, on one constructs", async () => {
    await cp(join(import.meta.dirname, "mixed-program.ts"), join(project, "main.ts"));
    await typeCheck("--module nodenext --skipLibCheck main.ts", project);
    expect(await user.run("npx slipway synth main.ts --stdout", project)).toContain("mixed: 6 applied, 6 found");
    expect((await user.run("find node_modules -type d -name constructs", project)).trim()).toBe(
      "node_modules/constructs",
    );
  });
});

function typeCheck(args: string, cwd: string): Promise<string> {
  const tsc = join(repository, "node_modules/typescript/bin/tsc");
  return user.run(
    `node ${tsc} --noEmit --strict --target es2023 --lib es2023,esnext.disposable --types node ${args}`,
    cwd,
  );
}

/** Runs the Dockerfile's stages of Node in `name`, after `copy` has put the context into the working folder. */
async function buildImage(name: string, copy: string, dockerfile: string) {
  const image = await user.folder(name);
  const inImage = (text: string): string => text.replace(/(?<=^|[\s"])\/(?=src|packages|slipway)/g, `${image}/`);
  let cwd = image;
  const nodeStages = dockerfile.split(/^(?=FROM )/m).filter((stage) => stage.startsWith("FROM node:"));
  // The stages share one folder here, so nothing has to be copied between them.
  for (const [, instruction, text = ""] of nodeStages
    .join("")
    .replace(/--mount=\S+ \\\n +/g, "")
    .matchAll(/^(WORKDIR|COPY|RUN) (?!--from|\["helm")(.*)$/gm)) {
    if (instruction === "WORKDIR") cwd = await user.folder(join(name, text));
    else await user.run(instruction === "RUN" ? inImage(text) : copy, cwd);
  }
  await user.run("rm -r src packages", image);
  return { image, inImage };
}

test.runIf(isLong)(
  "the Dockerfile builds an image whose server and controller start, from a clone and from the package",
  { tags: "release" },
  async () => {
    const fromClone = await buildImage(
      "first",
      `git -C ${user.clone} archive HEAD | tar -x`,
      read(repository, "Dockerfile"),
    );
    const installedPackage = join(fromClone.image, "slipway/node_modules/slipway");
    const dockerfile = read(installedPackage, "Dockerfile");
    const { image, inImage } = await buildImage("image", `cp -R ${installedPackage}/. .`, dockerfile);
    await user.run(`diff -r ${fromClone.image} ${image}`, image);
    const locked = JSON.parse(read(repository, "package-lock.json")).packages;
    const { packages } = JSON.parse(read(image, "slipway/node_modules/.package-lock.json"));
    expect(packages).toHaveProperty(["node_modules/constructs"]);
    expect(packages).not.toHaveProperty(["node_modules/vitest"]);
    for (const path of Object.keys(packages)) expect(packages[path].version, path).toBe(locked[path].version);

    const [node, bin, ...args] = JSON.parse(inImage(/^ENTRYPOINT (.*)$/m.exec(dockerfile)?.[1] ?? ""));
    await user.start(`${node} ${bin} dev --port 0`, image, devIsReady);
    const flags = "--kubeconfig .slipway/kubeconfig --bind-address 127.0.0.1 --secure-port 0 --cert-dir certificates";
    const command = `${node} ${bin} ${args.join(" ")} ${flags} --authentication-skip-lookup`;
    const [url] = await user.start(command, image, /https:\/\/127\.0\.0\.1:\d+(?=\D)/);
    const client = await HttpsClient.fromKubeconfig(join(image, ".slipway/kubeconfig"), url);
    await expect.poll(async () => (await client.send("GET", "/readyz")).status, { timeout: 60_000 }).toBe(200);
    client.close();

    const manifests = await user.run(`${node} ${bin} install --kinds --image slipway --export`, image);
    const installed = [...(/command:\n((?: +- .*\n)+)/.exec(manifests)?.[1] ?? "").matchAll(/- (.*)/g)].map(
      ([, word]) => word,
    );
    const controller = `${inImage(installed.join(" "))} --kubeconfig .slipway/kubeconfig --port 0`;
    const [probes] = await user.start(controller, image, /http:\/\/127\.0\.0\.1:\d+(?=\D)/);
    await expect.poll(async () => (await fetch(`${probes}/readyz`)).status).toBe(200);
  },
);

describe.runIf(isLong)("the other routes", () => {
  test("npm installs it from git", async () => {
    const project = await user.folder("npm-git");
    await user.run(`npm init -y && npm install ${gitUrl} && npx slipway init && npx slipway init other`, project);
    expect(sourceIn(join(project, "other"))).toBe(sourceIn(project));
    await useProject(project, "npm", "npx slipway");
  });

  beforeAll(async () => {
    await user.run("npm install --prefix ~/tools --ignore-scripts pnpm@12.30.1", user.home);
    const pnpm = join(await user.folder("bin"), "pnpm");
    const script = '#!/bin/sh\nexec node ~/tools/node_modules/pnpm/bin/pnpm.mjs "$@"\n';
    await writeFile(pnpm, script, { mode: 0o755 });
  }, 900_000);

  async function argumentsFor(manager: string, source: string): Promise<string> {
    if (source === "git") return manager === "pnpm" ? `--allow-build=slipway@${gitUrl} ${gitUrl}` : gitUrl;
    return tarball;
  }

  test.for(["tarball", "git"])("pnpm installs it from %s", async (source) => {
    const project = await user.folder(`pnpm-${source}`);
    await writeFile(join(project, "package.json"), "{}");
    await user.run(`pnpm add ${await argumentsFor("pnpm", source)} && pnpm exec slipway init`, project);
    await user.run("pnpm install --no-frozen-lockfile", project); // where CI is set, pnpm would refuse what init added
    await useProject(project, "pnpm", "pnpm exec slipway");
  });

  test.for([
    { manager: "npm", source: "tarball", written: /^file:slipway-[\d.]+tgz$/ },
    { manager: "npm", source: "git", written: /^git\+file:.*\/clone#[0-9a-f]{40}$/ },
    { manager: "pnpm", source: "tarball", written: /^file:\/.*\/slipway-[\d.]+tgz$/ },
    { manager: "pnpm", source: "git", written: /^git\+file:.*\/clone/ },
  ])("$manager installs it globally from $source", async ({ manager, source, written }) => {
    const prefix = await user.folder(`global-${manager}-${source}`);
    const install =
      manager === "npm"
        ? `npm install --global --prefix ${prefix}`
        : `PNPM_HOME=${prefix} PATH=${prefix}/bin:$PATH pnpm add --global`;
    await user.run(`${install} ${await argumentsFor(manager, source)}`, user.home);
    const slipway = join(prefix, "bin/slipway");
    const project = await user.folder(`shop-${manager}-${source}`);
    expect(await user.run(`${slipway} init && ${slipway} synth main.ts --stdout`, project)).toContain(
      "kind: Deployment",
    );
    expect(sourceIn(project)).toMatch(written);
    await useProject(project, "npm", slipway);
  });
});
