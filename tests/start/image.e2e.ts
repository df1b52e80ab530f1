import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { cp, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { busyboxLayer, copyLibraries } from "../../testbed/src/images/layers.ts";
import { ensureDebianTools } from "../../testbed/src/node/tools.ts";
import { findProgram } from "../support/find-program.ts";
import { User } from "./user.ts";

const ask = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8", cwd: "/" }).trim();

/** buildah has no network. The base images are made of this machine's Node and Go, whose caches are filled first and mounted. */
test("buildah builds the Dockerfile from a clone and from the package, and the image runs under any user id", {
  timeout: 3_600_000,
}, async ({ skip }) => {
  skip(
    process.getuid?.() !== 0 || !["buildah", "go"].every((name) => findProgram(name)),
    "it needs root, Go and buildah",
  );
  const user = await User.create();
  onTestFinished(() => user.remove(), 300_000);
  const run = (script: string) => user.run(script, user.home);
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
  await standIn(
    "golang:1.26",
    base,
    `PATH=${root}/bin:/bin GOMODCACHE=${modules} GOCACHE=${compiled} GOPROXY=off GOSUMDB=off GOENV=/go.env GOGC=400`,
  );
  await cp(process.execPath, join(base, "usr/local/bin/node"));
  await cp(join(realpathSync(ask("sh", "-c", "command -v npm")), "../.."), join(base, "usr/local/npm"), {
    recursive: true,
  });
  await symlink("../npm/bin/npm-cli.js", join(base, "usr/local/bin/npm"));
  const addons = ask("find", join(import.meta.dirname, "../../node_modules"), "-path", "*-gnu*.node").split("\n");
  await copyLibraries(base, [process.execPath, ...addons], debian);
  await standIn(
    "node:24-slim",
    base,
    `PATH=/usr/local/bin:/usr/bin:/bin npm_config_offline=true npm_config_cache=${cache} npm_config_registry=${registry}`,
  );

  const mounts = [root, modules, compiled, cache].map((folder) => `--volume ${folder}:${folder}`).join(" ");
  const build = (name: string, context: string) =>
    run(
      `${buildah} build --isolation chroot --pull-never ${mounts} -t ${name} ${context}; ${buildah} from --pull-never --name ${name} ${name}`,
    );
  await build("first", user.clone);
  await build("second", `$(${buildah} mount first)/slipway/node_modules/slipway`);

  const { config } = JSON.parse(await run(`${buildah} inspect --type image second`)).OCIv1;
  expect(config.User).toBe("1000:1000");
  const inImage = `${buildah} run --isolation chroot --user 1000680000:0 --workingdir /tmp second --`;
  const slipway = config.Entrypoint.slice(0, -1).join(" ");
  expect(await run(`${inImage} helm version --short`)).toContain(version);
  const chart = `${slipway} install --kinds --image a --chart c && helm template c -n slipway-kinds --set prometheusRule.enabled=true`;
  expect(await run(`${inImage} sh -c '${chart}'`)).toContain("SlipwayNoLeader");
  const servers = `${slipway} dev --port 0 >log & until grep -q "kubectl get" log; do kill -0 $!; sleep 1; done
    trap "kill $!; wait" EXIT; ${slipway} plan c -n slipway-kinds --set slipway-controller --adopt --kubeconfig .slipway/kubeconfig`;
  expect(await run(`${inImage} sh -ec '${servers}'`)).toContain("+ Deployment/slipway-kinds/slipway-controller");
});
