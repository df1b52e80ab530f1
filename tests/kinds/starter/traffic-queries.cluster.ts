/** The starter's verification `traffic` against the testbed's Prometheus, which is given a made-up day. The script's waits take no time. */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { runProgram } from "../../../testbed/src/index.ts";
import { ensurePrometheus } from "../../../testbed/src/node/prometheus.ts";
import { findFreePorts } from "../../../testbed/src/ports.ts";
import { kindFolder } from "../../support/kind-folder.ts";
import { useScripts } from "./scripts.ts";

const [folder, runScript, stop] = [kindFolder(), useScripts(), new AbortController()];
const hour = 3600;
let PROMETHEUS_URL: string;

/** The share of requests that fail, by the seconds from the start of the test. Without one, no request is sent. */
type Shares = (second: number) => number | undefined;

const breaks =
  (usual: number, share: number): Shares =>
  (second) =>
    second < -300 ? usual : share;
const tenants: readonly (readonly [name: string, shares: Shares, expected: RegExp])[] = [
  ["unwatched", breaks(0, 0.2), /^1: .*ten points/s],
  ["sudden", (second) => (second === -10 ? 1 : undefined), /^1: 100 of 100 POST/],
  ["healthy", () => 0, /^passed: 0 of \d+ POST/],
  ["lossy", () => 0.2, /^passed: [1-9]\d* of/],
  ["broken", breaks(0, 0.2), /^1: .*the 10\.\d+% that are ten points/s],
  ["worse", breaks(0.2, 0.4), /^1: .*the 25% that prometheus/s],
  ["new", (second) => (second < -300 ? undefined : 1), /^1: .*the 25% that prometheus/s],
  ["mended", (second) => (second < -24.5 * hour ? 1 : breaks(0, 0.2)(second)), /^1: .*the 10\.\d+% /s],
];

function varint(value: number): number[] {
  return value < 128 ? [value] : [128 + (value % 128), ...varint(Math.floor(value / 128))];
}

/** A field of a protocol buffer that has a length. */
const field = (number: number, bytes: Iterable<number>): number[] => [
  number * 8 + 2,
  ...varint([...bytes].length),
  ...bytes,
];

/** Prometheus has lost sight of one tenant's proxy for the last quarter of an hour, and has only just found it again. */
const isScraped = (tenant: string, second: number): boolean => tenant !== "unwatched" || second < -900 || second >= -10;

/**
 * A counter as a series of the protocol for remote writes. It appears with its first request, and the proxy has restarted five hours ago.
 * The label for the status is that of ingress-nginx. The status `up` stands for the series of that name, which each scrape adds.
 */
function seriesOf(tenant: string, shares: Shares, status: string, nowMs: number): number[] {
  const labels = Object.entries({
    __name__: status === "up" ? "up" : "requests",
    instance: tenant,
    method: "POST",
    status,
    tenant,
  });
  const bytes = labels.flatMap(([name, value]) =>
    field(1, [...field(1, Buffer.from(name)), ...field(2, Buffer.from(value))]),
  );
  let count = 0;
  for (let second = -26 * hour; second <= 600; second += second < -300 ? 60 : 5) {
    const share = shares(second);
    if (second === -5 * hour) count = 0;
    if (share !== undefined)
      count += Math.round((second <= -300 ? 60 : 5) * 20 * (status === "500" ? share : 1 - share));
    if (status === "up") count = 1;
    const value = new Uint8Array(Float64Array.of(count).buffer);
    if (count > 0 && isScraped(tenant, second))
      bytes.push(...field(2, [9, ...value, 16, ...varint(nowMs + second * 1000)]));
  }
  return count > 0 ? field(1, bytes) : [];
}

/** Snappy's format allows a single literal, so nothing has to be compressed. */
function inSnappy(bytes: readonly number[]): Uint8Array<ArrayBuffer> {
  return Uint8Array.from([
    ...varint(bytes.length),
    0xfc,
    ...new Uint8Array(Uint32Array.of(bytes.length - 1).buffer),
    ...bytes,
  ]);
}

beforeAll(async () => {
  const [prometheus, [port]] = [await ensurePrometheus(), await findFreePorts(1)];
  const args = [
    `--config.file=${folder.write("config.yaml", "{}")}`,
    `--storage.tsdb.path=${join(folder.path, "data")}`,
    `--web.listen-address=127.0.0.1:${port}`,
    "--web.enable-remote-write-receiver",
  ];
  const ended = runProgram(prometheus, args, { signal: stop.signal });
  PROMETHEUS_URL = `http://127.0.0.1:${port}`;
  const isReady = async () => (await fetch(`${PROMETHEUS_URL}/-/ready`).catch(() => undefined))?.ok;
  await Promise.race([ended, vi.waitUntil(isReady, { interval: 200, timeout: 120_000 })]);
  const series = tenants.flatMap(([name, shares]) =>
    ["200", "500", "up"].flatMap((status) => seriesOf(name, shares, status, Date.now())),
  );
  const response = await fetch(`${PROMETHEUS_URL}/api/v1/write`, { method: "POST", body: inSnappy(series) });
  expect(response.status, await response.text()).toBe(204);
});

afterAll(() => stop.abort());

const judge = (REQUESTS: string) =>
  runScript("traffic", { PROMETHEUS_URL, REQUESTS, STATUS_LABEL: "status", TOLERATED_SHARE: "0.25" });

test.for(tenants)("the tenant %s", async ([name, , expected]) => {
  expect(await judge(`requests{tenant="${name}"}`)).toMatch(expected);
});

test("a selector that matches nothing passes, a refused one fails, and an outage is no result", async () => {
  expect(await judge('requests{tenant="nobody"}')).toMatch(/^passed: .*no recent samples/);
  expect(await judge("requests{")).toMatch(/^2: .*parse error/);
  stop.abort();
  await expect.poll(() => judge('requests{tenant="broken"}')).toMatch(/^75: /);
});
