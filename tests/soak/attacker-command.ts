import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { attacks } from "./attacks.ts";
import { OrderClient } from "./order-client.ts";
import { orders } from "./orders.ts";
import { readTarget } from "./target.ts";

/**
 * Attacks a server: `--kubeconfig FILE [--only TEXT] [--pause SECONDS]`. All attacks whose names contain the text run
 * concurrently and repeat until the standard input ends. Then it prints how the orders were answered.
 */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      kubeconfig: { type: "string" },
      only: { type: "string", default: "" },
      pause: { type: "string", default: "0" },
    },
  });
  const target = await readTarget(values.kubeconfig ?? "");
  const client = new OrderClient(target);
  const over = new AbortController();
  setMaxListeners(0, over.signal);
  process.stdin.resume().once("end", () => over.abort());
  const untilOver = async (attack: () => Promise<void>): Promise<void> => {
    while (!over.signal.aborted) {
      await attack();
      await sleep(Number(values.pause) * 1_000, undefined, { signal: over.signal }).catch(() => {}); // rejects when it is over
    }
  };
  const isMeant = ({ name }: { readonly name: string }): boolean => name.includes(values.only);
  await Promise.all([
    ...attacks
      .filter(isMeant)
      .flatMap(({ connections, once }) =>
        Array.from({ length: connections }, () => untilOver(() => once(target, over.signal))),
      ),
    ...orders.filter(isMeant).map(({ name }) => untilOver(() => client.sendAll(name, over.signal))),
  ]);
  client.close();
  process.stdout.write(client.report());
  return 0;
}
