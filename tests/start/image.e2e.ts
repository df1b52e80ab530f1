import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { cp, mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { busyboxLayer, copyLibraries } from "../../testbed/src/images/layers.ts";
import { ensureDebianTools } from "../../testbed/src/node/tools.ts";
import { findProgram } from "../support/find-program.ts";
import { User } from "./user.ts";

const ask = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8", cwd: "/" }).trim();

const npmToken = "token-of-the-company";
const cacheInstance = { apiVersion: "platform.example/v1", kind: "Cache", metadata: { name: "pages" }, spec: {} };

/**
 * buildah has no network, and the base images are made of this machine's Node and Go. This machine's caches stand in for a
 * company's mirrors. The base images know nothing of those, so the build fails unless its arguments and its .npmrc arrive.
 */
test("buildah builds the Dockerfile from a clone and from the package, and the image runs under any user id", {
  timeout: 3_600_000,
}, async ({ skip }) => {
  skip(
    process.getuid?.() !== 0 || !["buildah", "go"].every((name) => findProgram(name)),
    "it needs root, Go and buildah",
  );
  const user = await User.create();
  onTestFinished(() => user.remove(), 300_000);
  const run = (script: string) => user.run(script, user.home, 2_400_000); // one command compiles Slipway and Helm
  const buildah = `unshare --net sh -c 'ip link set lo up && exec "$@"' sh buildah --root ~/storage --runroot ~/run --storage-driver vfs`;
  const debian = await ensureDebianTools();

  const version = /VERSION=(\S+)/.exec(readFileSync(join(user.clone, "Dockerfile"), "utf8"))?.[1];
  const { Dir: source } = JSON.parse(ask("go", "mod", "download", "-json", `helm.sh/helm/v4@${version}`));
  ask("go", "-C", source, "list", "-deps", "./cmd/helm");
  await user.run("npm ci --ignore-scripts --no-audit && rm -r node_modules", user.clone);
  const [root, modules, compiled] = ask("go", "env", "GOROOT", "GOMODCACHE", "GOCACHE").split("\n");
  const [cache, registry] = ["cache", "registry"].map((name) => ask("npm", "config", "get", name));

  const standIn = (name: string, folder: string, env: string) =>
    run(`c=$(${buildah} from scratch); ${buildah} add -q $c ${folder} /
      ${buildah} config ${env.replace(/\S+/g, "--env $&")} $c; ${buildah} commit -q --rm $c docker.io/library/${name}`);
  const base = await busyboxLayer(await user.folder("base"), debian);
  // Go builds helm faster if it does not optimise it.
  await writeFile(join(base, "go.env"), "GOFLAGS='-gcflags=all=-N -l -dwarf=false'\n");
  await writeFile(join(base, "etc/passwd"), "root:x:0:0::/root:/bin/sh\n");
  await standIn("golang:1.26", base, `PATH=${root}/bin:/bin GOPATH=/gopath GOCACHE=${compiled} GOENV=/go.env GOGC=400`);
  await cp(process.execPath, join(base, "usr/local/bin/node"));
  await cp(join(realpathSync(ask("sh", "-c", "command -v npm")), "../.."), join(base, "usr/local/npm"), {
    recursive: true,
  });
  await symlink("../npm/bin/npm-cli.js", join(base, "usr/local/bin/npm"));
  const addons = ask("find", join(import.meta.dirname, "../../node_modules"), "-path", "*-gnu*.node").split("\n");
  await copyLibraries(base, [process.execPath, ...addons], debian);
  // The cache may have been filled from npm's default registry, so the base image gets a default that has nothing.
  await mkdir(join(base, "usr/local/etc"));
  await writeFile(join(base, "usr/local/etc/npmrc"), "registry=http://127.0.0.1:1/\n");
  await standIn("node:24-slim", base, "PATH=/usr/local/bin:/usr/bin:/bin");

  const mounts = [root, modules, compiled, cache].map((folder) => `--volume ${folder}:${folder}`).join(" ");
  const npmrc = join(user.home, "company.npmrc");
  await writeFile(npmrc, `offline=true\ncache=${cache}\n//mirror.example.com/:_authToken=${npmToken}\n`);
  const goProxy = `file://${modules}/cache/download`;
  const mirrors = `--build-arg NPM_CONFIG_REGISTRY=${registry} --secret id=npmrc,src=${npmrc} --build-arg GOPROXY=${goProxy}`;
  const build = (name: string, context: string, checksums: string) =>
    run(
      `${buildah} build --isolation chroot --pull-never ${mounts} ${mirrors} --build-arg ${checksums} -t ${name} ${context}
      ${buildah} from --pull-never --name ${name} ${name}`,
    );
  await build("first", user.clone, "GOSUMDB=off");
  await build("second", `$(${buildah} mount first)/slipway/node_modules/slipway`, "GONOSUMDB=helm.sh");

  const description = await run(`${buildah} inspect --type image second`);
  for (const setting of [registry, goProxy, npmToken]) expect(description).not.toContain(setting);
  const files = (await run(`${buildah} mount second`)).trim();
  expect(await user.attempt(`grep -rlF ${npmToken} .`, files)).toEqual({ code: 1, output: "" });
  expect(readFileSync(join(files, "slipway/node_modules/.package-lock.json"), "utf8")).not.toContain('"resolved"');

  const { config } = JSON.parse(description).OCIv1;
  expect(config.User).toBe("1000:1000");
  const inImage = `${buildah} run --isolation chroot --user 1000680000:0 --workingdir /tmp second --`;
  const slipway = config.Entrypoint.slice(0, -1).join(" ");
  expect(await run(`${inImage} helm version --short`)).toContain(version);
  const chart = `${slipway} install --kinds --image a --chart c && helm template c -n slipway-kinds --set prometheusRule.enabled=true`;
  expect(await run(`${inImage} sh -c '${chart}'`)).toContain("SlipwayNoLeader");

  // `dev` runs the starter, whose Cache takes its StatefulSet and its Service from a chart.
  await writeFile(join(files, "tmp/cache.json"), JSON.stringify(cacheInstance));
  const servers = `${slipway} dev --port 0 >log & until grep -q "kubectl get" log; do kill -0 $!; sleep 1; done
    trap "kill $!; wait; cat log" EXIT; export KUBECONFIG=.slipway/kubeconfig
    ${slipway} plan c -n slipway-kinds --set slipway-controller --adopt
    ${slipway} apply cache.json -n default --set pages; ${slipway} explain cache/pages -n default`;
  const output = await run(`${inImage} sh -ec '${servers}'`);
  expect(output).toContain("+ Deployment/slipway-kinds/slipway-controller");
  expect(output).toMatch(/StatefulSet\/pages +ready/);
  expect(output).toMatch(/Service\/pages +ready/);
});
