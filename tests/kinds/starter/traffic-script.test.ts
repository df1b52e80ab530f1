/** How the starter judges the answers of Prometheus. tests/pods/releases.pods.ts tries its queries on the real one. */
import { test } from "vitest";
import { isOnPath } from "../../../testbed/src/index.ts";
import { type Answer, serve, useScripts } from "./scripts.ts";

const runScript = useScripts();

/** A Prometheus that has counted requests, by `METHOD STATUS`. */
function counting(counts: Record<string, number>, { scrapesRarely = false } = {}): Answer {
  const series = Object.entries(counts).map(([key, count]) => {
    const [method, code] = key.split(" ");
    return { metric: { code, method }, value: [1.5, `${count}`] };
  });
  return ({ url = "" }) => {
    const lacksSamples = scrapesRarely ? [{ metric: {}, value: [1.5, "1"] }] : [];
    const result = url.includes("count_over_time") ? lacksSamples : series;
    return [200, JSON.stringify({ status: "success", data: { resultType: "vector", result } })];
  };
}

test.skipIf(!isOnPath("curl")).concurrent.for<[string, Answer, RegExp]>([
  ["visitors' own errors", counting({ "GET 200": 10, "GET 404": 90 }), /^passed: 0 of 100 GET .* 60 seconds/],
  ["one failure in five", counting({ "GET 200": 8000, "GET 500": 2000 }), /^passed: 2000 of 10000/],
  ["bad luck among few requests", counting({ "GET 200": 6, "GET 500": 4 }), /^passed: 4 of 10/],
  ["one failure in two", counting({ "GET 200": 30, "GET 502": 15, "GET 499": 15 }), /^1: 30 of 60/],
  ["failed writes among many reads", counting({ "GET 200": 900, "POST 503": 6 }), /^1: .*6 of 6 POST .* 30 seconds/s],
  ["too little traffic", counting({ "POST 503": 4 }), /^passed: There was too little traffic/],
  ["no counters", counting({}), /^passed: .*check prometheus\.requests.*too little traffic/s],
  ["rare scrapes", counting({ "GET 200": 0 }, { scrapesRarely: true }), /^passed: .* 120 seconds/],
  ["a refused query", () => [400, '{"status":"error","error":"parse error"}'], /^2: .*parse error/],
  ["a login in front of Prometheus", () => [200, "Sign in"], /^2: .*gives no result/],
  ["a Prometheus out of reach", () => undefined, /^2: .*says nothing about the application/s],
])("%s (needs curl)", async ([, prometheus, expected], context) => {
  const PROMETHEUS_URL = `http://${await serve(prometheus, context)}`;
  const variables = { PROMETHEUS_URL, REQUESTS: "requests", STATUS_LABEL: "code", TOLERATED_SHARE: "0.25" };
  context.expect(await runScript("traffic", variables)).toMatch(expected);
});
