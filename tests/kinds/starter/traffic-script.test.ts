/** How the starter judges the answers of Prometheus. traffic-queries.cluster.ts tries its queries on the real one. */
import { test } from "vitest";
import { isOnPath } from "../../../testbed/src/index.ts";
import { type Answer, serve, useScripts } from "./scripts.ts";

const runScript = useScripts();

/** Numbers of requests, by `METHOD STATUS`. */
type Counts = Record<string, number>;

/** A Prometheus that has counted requests since the Job began, and `past` ones in the day before. */
function counting(counts: Counts, { past = {} as Counts, label = "code", scrapesRarely = false } = {}): Answer {
  const seriesOf = (some: Counts) =>
    Object.entries(some).map(([key, count]) => {
      const [method, status] = key.split(" ");
      return { metric: { method, [label]: status }, value: [1.5, `${count}`] };
    });
  return ({ url = "" }) => {
    const lacksSamples = scrapesRarely ? [{ metric: {}, value: [1.5, "1"] }] : [];
    const result = url.includes("count_over_time") ? lacksSamples : seriesOf(url.includes("24h") ? past : counts);
    return [200, JSON.stringify({ status: "success", data: { resultType: "vector", result } })];
  };
}

/** Drops the connection from its second query on. */
function goingDown(): Answer {
  const answers = [counting({})];
  return (request) => answers.pop()?.(request);
}

const tenOf22 = { "POST 200": 12, "POST 503": 10 };
const oneInFive = { "POST 200": 800, "POST 500": 200 };

test.skipIf(!isOnPath("curl")).concurrent.for<[string, Answer, RegExp, label?: string]>([
  ["visitors' own errors", counting({ "GET 200": 10, "GET 404": 90 }), /^passed: 0 of 100 GET .* 60 seconds/],
  ["one failure in five", counting({ "GET 200": 8000, "GET 500": 2000 }), /^passed: 2000 of 10000/],
  ["bad luck among few requests", counting({ "GET 200": 6, "GET 500": 4 }), /^passed: 4 of 10/],
  ["one failure in two", counting({ "GET 200": 30, "GET 502": 15, "GET 499": 15 }), /^1: 30 of 60.*25% that prom/s],
  ["failed writes among many reads", counting({ "GET 200": 900, "POST 503": 6 }), /^1: .*6 of 6 POST .* 30 seconds/s],
  ["failures after a day without any", counting(tenOf22, { past: { "POST 200": 100 } }), /^1: 10 of 22.* 10% /s],
  ["the same after too few requests", counting(tenOf22, { past: { "POST 200": 99 } }), /^passed: 10 of 22/],
  ["the same after a day of reads", counting(tenOf22, { past: { "GET 200": 100 } }), /^1: 10 of 22/],
  [
    "bad luck after a day without any",
    counting({ "GET 200": 14, "GET 500": 6 }, { past: { "GET 200": 500 } }),
    /^passed/,
  ],
  ["a little more than usual", counting(oneInFive, { past: { "POST 200": 88, "POST 500": 12 } }), /^passed: 200 of/],
  ["much more than usual", counting(oneInFive, { past: { "POST 200": 95.2, "POST 499": 5.01 } }), /^1: .* 15% /s],
  [
    "writes that always fail more than reads",
    counting(oneInFive, { past: { ...oneInFive, "GET 200": 1e6 } }),
    /^passed/,
  ],
  ["a bad past", counting({ "GET 200": 60, "GET 500": 40 }, { past: { "GET 500": 900 } }), /^1: .* 25% /s],
  [
    "a label named like a member of the answer",
    counting({ "GET 500": 300 }, { label: "status" }),
    /^1: 300 of 300/,
    "status",
  ],
  [
    "a label named like a member of a series",
    counting({ "GET 500": 300 }, { label: "value" }),
    /^1: 300 of 300/,
    "value",
  ],
  ["a method named like the label", counting({ "code 500": 300 }), /^1: 300 of 300/],
  ["counters without the label", counting({ "GET 500": 300 }, { label: "status" }), /^2: .*prometheus\.statusLabel/],
  ["too little traffic", counting({ "POST 503": 4 }), /^passed: There was too little traffic/],
  ["no counters", counting({}), /^passed: .*check prometheus\.requests.*too little traffic/s],
  ["rare scrapes", counting({ "GET 200": 0 }, { scrapesRarely: true }), /^passed: .* 120 seconds/],
  ["a refused query", () => [400, '{"status":"error","error":"parse error"}'], /^2: .*parse error/],
  ["a login in front of Prometheus", () => [200, "Sign in"], /^2: .*is no Prometheus/],
  ["a Prometheus out of reach", () => undefined, /^75: .*says nothing about the application/s],
  ["a proxy without a Prometheus", () => [404, "404 page not found"], /^75: .*gives no answer/s],
  ["a Prometheus that is starting", () => [503, "Service Unavailable"], /^75: .*gives no answer/s],
  ["a Prometheus that goes down meanwhile", goingDown(), /^75: .*gives no answer/s],
])("%s (needs curl)", async ([, prometheus, expected, STATUS_LABEL = "code"], context) => {
  const PROMETHEUS_URL = `http://${await serve(prometheus, context)}`;
  const variables = { PROMETHEUS_URL, REQUESTS: "requests", STATUS_LABEL, TOLERATED_SHARE: "0.25" };
  context.expect(await runScript("traffic", variables)).toMatch(expected);
});
