/** Runs `npm test` as a newcomer might: with another version of Node, without root, and in a fresh clone whose path has spaces. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { copyWorkingTree, ensureNodeJs, nodeVersions, runProgram } from "../../testbed/src/index.ts";

const nobody = { uid: 65534, gid: 65534 };

export async function main([version = nodeVersions.newest]: readonly string[]): Promise<number> {
  const home = await mkdtemp(join(tmpdir(), "slipway-newcomer-"));
  try {
    const cwd = join(home, "my work", "slip way");
    await copyWorkingTree(cwd);
    await runProgram("git", ["init"], { cwd });
    await runProgram("git", ["add", "--all"], { cwd });
    // Another user may have no access to the cache.
    await cp(dirname(await ensureNodeJs(version)), join(home, "node"), { recursive: true, verbatimSymlinks: true });
    const isRoot = process.getuid?.() === 0;
    if (isRoot) await runProgram("chown", ["-R", `${nobody.uid}:${nobody.gid}`, home]);
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm|XDG|SLIPWAY)_/.test(name))),
      HOME: home,
      // This Node's OpenSSL would look for its files where it was unpacked.
      OPENSSL_CONF: join(home, "node/ssl/openssl.cnf"),
      SSL_CERT_FILE: process.env.SSL_CERT_FILE ?? join(home, "node/ssl/cacert.pem"),
      PATH: [join(home, "node/bin"), "/usr/bin", "/bin"].join(delimiter),
      npm_config_registry: (await runProgram("npm", ["config", "get", "registry"])).trim(),
      npm_config_update_notifier: "false",
    };
    const [code] = await once(spawn("npm", ["test"], { cwd, env, stdio: "inherit", ...(isRoot && nobody) }), "close");
    return code ?? 1;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}
