/**
 * Load on a Kubernetes API from a process of its own, so that the server's figures are the server's alone.
 * Reads one task as JSON on standard input, prints the figures as JSON.
 */
import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { median } from "./statistics.mjs";

/** @type {{ url: string, ca: string, cert: string, key: string, collection: string, object: object, task: string, [option: string]: unknown }} */
const task = JSON.parse(await text(process.stdin));
const identity = task.token === undefined ? {} : { authorization: `Bearer ${task.token}` };
const agent = new Agent({
  keepAlive: true,
  ca: task.ca,
  cert: task.cert,
  key: task.key,
  servername: task.servername,
  maxSockets: Number.POSITIVE_INFINITY,
});

/** @returns {Promise<{ status: number, bytes: number }>} */
function send(method, path, body, headers = {}) {
  return new Promise((resolve, reject) => {
    const sent = request(
      new URL(path, task.url),
      { method, agent, headers: { "user-agent": "bench", ...identity, ...headers } },
      (response) => {
        let bytes = 0;
        response.on("data", (chunk) => {
          bytes += chunk.length;
        });
        response.on("end", () => resolve({ status: response.statusCode ?? 0, bytes }));
        response.on("error", reject);
      },
    );
    sent.on("error", reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

function named(name) {
  return { ...task.object, metadata: { ...task.object.metadata, name } };
}

async function timed(work) {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

async function expectStatus(promise, status) {
  const answer = await promise;
  if (answer.status !== status) throw new Error(`expected ${status}, got ${answer.status}`);
  return answer;
}

const json = { "content-type": "application/json" };
const asTable = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io,application/json" };

const tasks = {
  /** Creates `count` objects with `clients` at once. */
  async create({ count, clients, prefix }) {
    const latencies = [];
    let next = 0;
    const totalMs = await timed(() =>
      Promise.all(
        Array.from({ length: clients }, async () => {
          while (next < count) {
            const name = `${prefix}${next++}`;
            latencies.push(await timed(() => expectStatus(send("POST", task.collection, named(name), json), 201)));
          }
        }),
      ),
    );
    return { p50: median(latencies), perSecond: (count / totalMs) * 1000 };
  },
  /** Posts the object as it is, `count` times: one that the server answers and does not keep. */
  async ask({ count, status = 201 }) {
    for (let i = 0; i < count; i++) await expectStatus(send("POST", task.collection, task.object, json), status);
    return {};
  },
  async get({ count, clients, name }) {
    const latencies = [];
    let next = 0;
    const totalMs = await timed(() =>
      Promise.all(
        Array.from({ length: clients }, async () => {
          while (next++ < count) {
            latencies.push(await timed(() => expectStatus(send("GET", `${task.collection}/${name}`), 200)));
          }
        }),
      ),
    );
    return { p50: median(latencies), perSecond: (count / totalMs) * 1000 };
  },
  /** Posts definitions, then polls until the address `served` answers. */
  async define({ requests, served }) {
    await send("GET", "/version"); // the TLS handshake does not count
    const deadline = AbortSignal.timeout(300_000);
    const ms = await timed(async () => {
      for (const { collection, object } of requests) await expectStatus(send("POST", collection, object, json), 201);
      while ((await send("GET", served)).status !== 200) await sleep(2, undefined, { signal: deadline });
    });
    return { ms };
  },
  async list({ count, table, accept = "application/json" }) {
    const latencies = [];
    let bytes = 0;
    for (let i = 0; i < count; i++) {
      latencies.push(
        await timed(async () => {
          ({ bytes } = await expectStatus(send("GET", task.collection, undefined, table ? asTable : { accept }), 200));
        }),
      );
    }
    return { p50: median(latencies), bytes };
  },
  /** Opens watches from the list's version, then makes changes one by one; each counts until the last watcher has it. */
  async watch({ watchers, changes, name, isBusy = false }) {
    const annotate = (change) => {
      const patch = { metadata: { annotations: { change: String(change) } } };
      const type = { "content-type": "application/merge-patch+json" };
      return expectStatus(send("PATCH", `${task.collection}/${name}`, patch, type), 200);
    };
    // The list waits for this write. From a lagging cache, the watches would replay earlier changes, which would count as ours.
    await annotate(0);
    const { metadata } = await read(`${task.collection}?limit=1`);
    let received = 0;
    let arrived = () => {};
    const onLine = () => {
      received++;
      arrived();
    };
    // One at a time: a thousand simultaneous TLS handshakes can exceed a server's handshake timeout.
    const streams = [];
    while (streams.length < watchers) {
      streams.push(await open(`${task.collection}?watch=1&resourceVersion=${metadata.resourceVersion}`, onLine));
    }
    const started = new Promise((resolve) => process.once("SIGUSR2", resolve));
    process.stdout.write("ready\n");
    await started;
    const latencies = [];
    for (let change = 1; change <= changes; change++) {
      if (isBusy) {
        const other = { apiVersion: "v1", kind: "ConfigMap", metadata: { generateName: "other-" } };
        await expectStatus(send("POST", "/api/v1/namespaces/default/configmaps", other, json), 201);
      }
      latencies.push(
        await timed(async () => {
          await annotate(change);
          while (received < change * watchers) {
            await new Promise((resolve) => {
              arrived = resolve;
            });
          }
        }),
      );
    }
    if (received !== changes * watchers) throw new Error(`expected ${changes * watchers} events, got ${received}`);
    for (const stream of streams) stream.destroy();
    return { p50: median(latencies), received };
  },
};

function read(path) {
  return new Promise((resolve, reject) => {
    request(new URL(path, task.url), { agent, headers: identity }, (response) =>
      text(response).then((body) => resolve(JSON.parse(body)), reject),
    )
      .on("error", reject)
      .end();
  });
}

/** A stream of lines; resolves when the answer has begun. */
function open(path, onLine) {
  return new Promise((resolve, reject) => {
    request(new URL(path, task.url), { agent, headers: identity }, (response) => {
      response.on("data", (chunk) => {
        for (const byte of chunk) if (byte === 10) onLine();
      });
      response.on("error", () => {});
      resolve(response);
    })
      .on("error", reject)
      .end();
  });
}

const result = await tasks[task.task](task);
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
