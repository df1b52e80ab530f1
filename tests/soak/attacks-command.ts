import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { startServerProcess } from "../clients/server-process.ts";
import { attacks } from "./attacks.ts";
import { OrderClient } from "./order-client.ts";
import { type Order, orders, preparations, repairs } from "./orders.ts";
import { type Experience, OrdinaryClients } from "./ordinary-clients.ts";
import { readTarget, type Target } from "./target.ts";

const usage = `Usage: npm run tool -- soak/attacks [OPTIONS]

A server, ordinary clients, and beside them all of these attacks at the same time. In the end the ordinary clients must
have seen no failure but 429, and the server must need no more memory than before.

Without credentials:
${attacks.map(({ name }) => `  ${name}`).join("\n")}

With credentials:
${orders.map(({ name }) => `  ${name}`).join("\n")}

  --minutes N    how long (default 1)
  --pause N      seconds before each attack is repeated, for a machine that has other work (default 0)
  --only TEXT    only the attacks with this text in their names
`;

/** A shorter round comes first, so that code and data that load on first use are part of the baseline. */
const warmUpShare = 0.05;
/** Memory is measured this long after an attack, when the watch history that it caused has expired. */
const restMs = 160_000;
/** How much more memory the server may use in the end, in bytes. */
const allowedGrowth = { used: 20_000_000, resident: 100_000_000 };
const script = resolve(import.meta.dirname, "../../scripts/test-process.mjs");

interface Round extends Experience {
  readonly memory: NodeJS.MemoryUsage;
}

export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      help: { type: "boolean", default: false },
      minutes: { type: "string", default: "1" },
      pause: { type: "string", default: "0" },
      only: { type: "string", default: "" },
    },
  });
  if (values.help) {
    process.stdout.write(usage);
    return 0;
  }
  const data = await mkdtemp(join(tmpdir(), "slipway-attacks-"));
  process.env.MALLOC_MMAP_THRESHOLD_ ??= "32768"; // for the server's process, as in the image
  const server = await startServerProcess({ data, history: 100, users: ["ordinary", "attacker"], workloads: true });
  try {
    const ordinary = await readTarget(join(data, "ordinary.kubeconfig"));
    const administrator = await readTarget(server.kubeconfig);
    const round = async (minutes: number): Promise<Round> => {
      await send(administrator, preparations);
      const clients = new OrdinaryClients(ordinary, () => server.workedMs());
      const kubeconfig = join(data, "attacker.kubeconfig");
      await attack(["--kubeconfig", kubeconfig, "--only", values.only, "--pause", values.pause], minutes * 60_000);
      const experience = await clients.stop();
      await send(administrator, repairs);
      server.compact();
      await sleep(restMs);
      return { ...experience, memory: await server.memory() };
    };
    const minutes = Number(values.minutes);
    const before = report("warm-up", await round(minutes * warmUpShare));
    const after = report("attack", await round(minutes));
    const hasGrown = (figure: "used" | "resident"): boolean => after[figure] - before[figure] >= allowedGrowth[figure];
    return before.failures + after.failures > 0 || hasGrown("used") || hasGrown("resident") ? 1 : 0;
  } finally {
    await server.stop("at once");
    await rm(data, { recursive: true, force: true });
  }
}

/** In a process of its own, so that the ordinary clients do not wait for the attackers. */
async function attack(args: readonly string[], durationMs: number): Promise<void> {
  const attacker = spawn(process.execPath, [script, "soak/attacker", ...args], {
    stdio: ["pipe", "inherit", "inherit"],
  });
  const ended = once(attacker, "close");
  await Promise.race([
    sleep(durationMs),
    ended.then(([code]) => Promise.reject(new Error(`the attacker ended: ${code}`))),
  ]);
  attacker.stdin.end();
  await ended;
}

async function send(target: Target, requests: readonly Order[]): Promise<void> {
  const client = new OrderClient(target);
  for (const request of requests) await client.send(request);
  client.close();
}

/** Prints the figures of a round and returns those that decide. */
function report(
  title: string,
  { failures, memory, ...counts }: Round,
): Record<"failures" | "used" | "resident", number> {
  const figures = {
    ...counts,
    failures: failures.length,
    used: memory.heapUsed + memory.external,
    resident: memory.rss,
  };
  process.stdout.write(`${[`${title}: ${JSON.stringify(figures)}`, ...failures.slice(0, 20)].join("\n")}\n`);
  return figures;
}
