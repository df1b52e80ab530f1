/** What the Sites that differ run. It has the pages of the testbed's ledger, but starts no process for a request. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";

/** How an application differs from the others. The traits are part of its image, so no release can change them. */
export interface Traits {
  readonly poolSize?: number;
  readonly startSeconds?: number;
  readonly writeSeconds?: number;
  readonly needsKey?: boolean;
  readonly spools?: boolean;
  /** Whether its pool hands out a connection without testing it. */
  readonly trustsPool?: boolean;
  /** How much memory a pod takes on, in steps of 4 MB for each write. */
  readonly growsMegabytes?: number;
  /** How many writes a pod can take in the long run. It refuses the rest. */
  readonly writesPerSecond?: number;
}

const { TRAITS = "{}", DATABASE_URL = "", CACHE_ADDRESS, API_KEY, LOST_SHARE = "0" } = process.env;
const traits: Traits = JSON.parse(TRAITS);
const { poolSize = 1, startSeconds = 0, writeSeconds = 0, needsKey, spools } = traits;
const { trustsPool, growsMegabytes = 0, writesPerSecond } = traits;

/** A session of psql, which ends at an error, and is opened again for the next statement. */
class Connection {
  #send: ((statement: string) => Promise<boolean>) | undefined;

  /** As in most pools, a connection that has gone stale is replaced before a request fails. */
  async run(statement: string): Promise<void> {
    if (this.#send !== undefined && !trustsPool) await this.#send("");
    this.#send ??= this.#open();
    if (!(await this.#send(statement))) throw new Error("the statement has failed");
  }

  #open(): (statement: string) => Promise<boolean> {
    const psql = spawn("psql", ["-XAtqw", "--set=ON_ERROR_STOP=1", DATABASE_URL], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const waiting: ((isDone: boolean) => void)[] = [];
    psql.stdin.on("error", () => {}); // the end of psql fails the statement
    createInterface(psql.stdout).on("line", (line) => line === "done" && waiting.shift()?.(true));
    psql.on("close", () => {
      this.#send = undefined;
      for (const resolve of waiting) resolve(false);
    });
    return (statement) => {
      psql.stdin.write(`${statement}; select 'done';\n`);
      return new Promise((resolve) => waiting.push(resolve));
    };
  }
}

const pool = Array.from({ length: poolSize }, () => new Connection());
let turn = 0;
const query = (statement: string) => pool[turn++ % poolSize]?.run(statement);

const ballast: Buffer[] = [];
/** A pod can be this many writes behind, so that a proxy which spreads them unevenly does not overload it. */
const longestBacklog = 8;
let busyUntilMs = 0;

function takeLoad(): void {
  if (ballast.length * 4 < growsMegabytes) ballast.push(Buffer.alloc(4 * 2 ** 20, 1));
  if (writesPerSecond === undefined) return;
  const [nowMs, costMs] = [Date.now(), 1000 / writesPerSecond];
  if (busyUntilMs - nowMs > longestBacklog * costMs) throw new Error("the pod is overloaded");
  busyUntilMs = Math.max(busyUntilMs, nowMs) + costMs;
}

async function write(row: string): Promise<void> {
  takeLoad();
  if (needsKey && API_KEY === undefined) throw new Error("API_KEY is not set");
  if (spools) await writeFile("/tmp/spool", row);
  if (CACHE_ADDRESS !== undefined) {
    const [host, port] = CACHE_ADDRESS.split(":");
    const cache = connect(Number(port), host).setTimeout(3_000, () => cache.destroy(new Error("the cache is silent")));
    await once(cache.end("delete count\r\n").resume(), "close");
  }
  await query(`insert into rows select '${row.replaceAll("'", "''")}' from pg_sleep(${writeSeconds})`);
}

async function answer(url: string): Promise<readonly [status: number, body: string]> {
  if (Math.random() < Number(LOST_SHARE)) return [500, "lost as usual"];
  const [path, row = ""] = url.split("?");
  await (path === "/cgi-bin/write" ? write(row) : query("select count(*) from rows"));
  return [200, "v1"];
}

process.on("SIGTERM", () => process.exit());
await setTimeout(startSeconds * 1000);
createServer(async ({ url = "" }, response) => {
  const [status, body] = await answer(url).catch((error) => [503, String(error)] as const);
  response.writeHead(status).end(body);
}).listen(8080);
