import { type ClientHttp2Stream, connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { HttpsClient } from "../support/control-plane-process.ts";
import { linesOf } from "./http2-connections.ts";
import type { Target } from "./target.ts";

/** What ordinary clients have seen. */
export interface Experience {
  readonly requests: number;
  /** Answers 429: clients come back after them. */
  readonly tooMany: number;
  readonly slowestMs: number;
  /** Everything that must not happen: other answers than expected, none at all, events that are missing. */
  readonly failures: readonly string[];
}

const configMaps = "/api/v1/namespaces/default/configmaps";
/** How long the server may work, on whatever it likes, until a request is answered. */
const patienceMs = 60_000;
const lookMs = 1_000;
const pauseMs = 250;

/**
 * Clients that do what they should: one writes over HTTP/1.1, one lists over HTTP/2, one asks for the health without a
 * certificate, one watches what the first writes.
 */
export class OrdinaryClients {
  readonly #target: Target;
  readonly #workedMs: () => Promise<number>;
  readonly #failures: string[] = [];
  readonly #running: Promise<void>[];
  readonly #seen = new Set<string>();
  readonly #created: string[] = [];
  #requests = 0;
  #tooMany = 0;
  #slowestMs = 0;
  #isOver = false;

  /** @param workedMs how long the server has worked: on a busy machine, time says nothing about it */
  constructor(target: Target, workedMs: () => Promise<number>) {
    this.#target = target;
    this.#workedMs = workedMs;
    this.#running = [this.#write(), this.#list(), this.#probe()];
    void this.#watch();
  }

  /** Lets them finish what they do. */
  async stop(): Promise<Experience> {
    this.#isOver = true;
    await Promise.all(this.#running);
    const missing = (): string[] => this.#created.filter((name) => !this.#seen.has(name));
    await this.#whilePatient(() => missing().length > 0);
    if (missing().length > 0) this.#failures.push(`the watch has missed ${missing().length} objects`);
    return {
      requests: this.#requests,
      tooMany: this.#tooMany,
      slowestMs: Math.round(this.#slowestMs),
      failures: this.#failures,
    };
  }

  async #write(): Promise<void> {
    const { url, ca, cert, key } = this.#target;
    const client = new HttpsClient(url, ca, cert, key);
    for (let index = 0; !this.#isOver; index++) {
      const name = `ordinary-${index}`;
      const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { text: "x".repeat(40_000) } };
      const status = async (method: string, path: string, body?: object): Promise<number> =>
        (await client.send(method, path, body)).status;
      if (await this.#expect(201, `create ${name}`, () => status("POST", configMaps, object))) this.#created.push(name);
      await this.#expect(200, `get ${name}`, () => status("GET", `${configMaps}/${name}`));
      await this.#expect(200, `delete ${name}`, () => status("DELETE", `${configMaps}/${name}`));
    }
    client.close();
  }

  async #list(): Promise<void> {
    const session = this.#session(this.#target);
    while (!this.#isOver) {
      await this.#expect(200, "list", async () => {
        const { status, body } = await answerTo(session.request({ ":path": "/api/v1/namespaces" }));
        for await (const _ of linesOf(body));
        return status;
      });
    }
    session.close();
  }

  async #probe(): Promise<void> {
    const { url, ca } = this.#target;
    while (!this.#isOver) {
      await this.#expect(200, "readyz", async () => {
        const session = this.#session({ url, ca });
        try {
          return (await answerTo(session.request({ ":path": "/readyz" }))).status;
        } finally {
          session.destroy();
        }
      });
    }
  }

  async #watch(): Promise<void> {
    const session = this.#session(this.#target);
    const path = `${configMaps}?watch=1&timeoutSeconds=1000000`;
    const { body } = await answerTo(session.request({ ":path": path }));
    for await (const line of linesOf(body)) this.#seen.add(JSON.parse(line).object.metadata.name);
    if (!this.#isOver) this.#failures.push("the watch has ended");
  }

  /** Resolves when `isWaiting` says no, or the server has worked for so long that it should. */
  async #whilePatient(isWaiting: () => boolean): Promise<void> {
    let worked: number | undefined;
    while (isWaiting()) {
      await sleep(lookMs);
      if (!isWaiting()) return;
      const now = await this.#workedMs();
      worked ??= now;
      if (now - worked > patienceMs) return;
    }
  }

  #session({ url, ...identity }: Pick<Target, "url" | "ca"> & Partial<Target>): ReturnType<typeof connect> {
    return connect(url, identity).on("error", () => {}); // its streams tell
  }

  /** Whether the answer is the expected one. Too many requests are asked again, as every client of Kubernetes does. */
  async #expect(status: number, what: string, ask: () => Promise<number>): Promise<boolean> {
    for (;;) {
      const started = performance.now();
      let isWaiting = true;
      const impatient = this.#whilePatient(() => isWaiting).then(() => `no answer in ${patienceMs} ms of work`);
      const answer = await Promise.race([ask().catch(String), impatient]);
      isWaiting = false;
      this.#requests++;
      this.#slowestMs = Math.max(this.#slowestMs, performance.now() - started);
      await sleep(pauseMs);
      if (answer === status) return true;
      if (answer !== 429) {
        this.#failures.push(`${what}: ${answer}`);
        return false;
      }
      this.#tooMany++;
    }
  }
}

function answerTo(stream: ClientHttp2Stream): Promise<{ readonly status: number; readonly body: ClientHttp2Stream }> {
  return new Promise((resolve, reject) => {
    stream.on("error", reject);
    stream.once("close", () => reject(new Error("the connection was closed")));
    stream.once("response", ({ ":status": status }) => resolve({ status: Number(status), body: stream }));
  });
}
