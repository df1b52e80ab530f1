import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { cp, mkdir, mkdtemp, realpath, rm } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { copyWorkingTree, ensureTarball } from "../../testbed/src/index.ts";

export const repository = resolve(import.meta.dirname, "../..");
/** Less than a test's own limit, which names neither the command nor what it has printed. */
const COMMAND_LIMIT_MS = 900_000;

/** Somebody with an empty home folder and a clone of the working tree. Their global packages go below that folder. */
export class User {
  readonly home: string;
  readonly clone: string;
  readonly #stops: (() => Promise<void>)[] = [];

  private constructor(home: string) {
    this.home = home;
    this.clone = join(home, "clone");
  }

  static async create(): Promise<User> {
    const user = new User(await realpath(await mkdtemp(join(tmpdir(), "slipway-install-"))));
    await copyWorkingTree(user.clone);
    const commit = "git -c user.name=test -c user.email=test@example.com commit -qm test";
    await user.run(`git init -q && git add -A && ${commit}`, user.clone);
    return user;
  }

  /** Puts the tarball where the guides' `npm pack` leaves it, and resolves to that path. */
  async receiveTarball(): Promise<string> {
    const { version } = JSON.parse(readFileSync(join(repository, "package.json"), "utf8"));
    const tarball = join(this.home, `slipway-${version}.tgz`);
    await cp(await ensureTarball(), tarball);
    return tarball;
  }

  /** Creates a folder in the home folder. */
  async folder(name: string): Promise<string> {
    await mkdir(join(this.home, name), { recursive: true });
    return join(this.home, name);
  }

  /** Runs shell commands until one fails, and returns what they printed. */
  async attempt(
    script: string,
    cwd: string,
    limitMs: number = COMMAND_LIMIT_MS,
  ): Promise<{ readonly code: number | null; readonly output: string }> {
    const child = this.#spawn(script, cwd);
    let output = "";
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      output += chunk;
    });
    const signal = AbortSignal.timeout(limitMs);
    try {
      const [code] = await once(child, "close", { signal });
      return { code, output };
    } catch (error) {
      if (!signal.aborted || child.pid === undefined) throw error;
      process.kill(-child.pid, "SIGKILL");
      throw new Error(`${script} has not ended after ${limitMs / 1000} s:\n${output}`, { cause: error });
    }
  }

  /** As {@link attempt}, for commands that must succeed. */
  async run(script: string, cwd: string, limitMs?: number): Promise<string> {
    const { code, output } = await this.attempt(script, cwd, limitMs);
    expect(code, `${script}\n${output}`).toBe(0);
    return output;
  }

  /** Starts a server, which runs until the test ends. Resolves to the match once its output matches `ready`. */
  start(script: string, cwd: string, ready: RegExp): Promise<RegExpExecArray> {
    const child = this.#spawn(script, cwd);
    // When no process holds its output any more. The group itself stays where nothing reaps orphans, as in some containers.
    const closed = new Promise((done) => child.once("close", done));
    const stop = async (): Promise<void> => {
      if (child.pid === undefined || child.stdout.closed) return;
      process.kill(-child.pid, "SIGTERM");
      await closed;
    };
    onTestFinished(stop);
    this.#stops.push(stop);
    let output = "";
    return new Promise((done, reject) => {
      child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
        output += chunk;
        const match = ready.exec(output);
        if (match !== null) done(match);
      });
      child.once("close", () => reject(new Error(`${script} has ended:\n${output}`)));
    });
  }

  /** Stops the servers before the test ends. */
  async stopServers(): Promise<void> {
    for (const stop of this.#stops.splice(0)) await stop();
  }

  remove(): Promise<void> {
    return rm(this.home, { recursive: true, force: true, maxRetries: 5 });
  }

  #spawn(script: string, cwd: string) {
    // Of what npm and the test runner set, only the way to the registry and its cache are kept.
    const inherited = Object.entries(process.env).filter(
      ([name]) =>
        /^npm_config_(?:registry|globalconfig|cafile|(?:https_|no)?proxy)$/.test(name) ||
        !/^(?:npm_|VITEST|NODE_OPTIONS|NODE_ENV|INIT_CWD|KUBECONFIG|XDG_|SLIPWAY_CACHE_HOME|GIT_(?:DIR|WORK_TREE|INDEX_FILE))/.test(
          name,
        ),
    );
    const paths = (process.env.PATH ?? "").split(delimiter).filter((path) => !path.includes("node_modules"));
    const env = {
      ...Object.fromEntries(inherited),
      HOME: this.home,
      PATH: [join(this.home, "bin"), ...paths].join(delimiter),
      NO_COLOR: "1",
      npm_config_userconfig: process.env.npm_config_userconfig ?? join(homedir(), ".npmrc"),
      npm_config_cache: process.env.npm_config_cache ?? join(homedir(), ".npm"),
      npm_config_prefer_offline: "true",
      npm_config_prefix: join(this.home, "global"),
      npm_config_yes: "false", // npx must not fetch a command that is missing
    };
    const command = ["-ec", `exec 2>&1\n${script}`];
    return spawn("sh", command, { cwd, env, detached: true, stdio: ["ignore", "pipe", "inherit"] });
  }
}
