import { expect, test } from "vitest";
import { startCluster } from "../../cluster.ts";
import { tokenAuthenticator } from "../../generic/auth/authentication.ts";
import { systemHost } from "../../generic/host.ts";
import { createMemoryStorage } from "../../generic/storage/memory-storage.ts";
import { readHeaders } from "./http-headers.ts";

/** What a client sends before it has authenticated, `length` characters long. */
type Hostile = (length: number) => { readonly url?: string; readonly headers?: readonly string[] };

const url = (start: string, part: string, end = ""): Hostile => {
  return (length) => ({ url: start + part.repeat(length / part.length) + end });
};
const header = (name: string, part: string, start = ""): Hostile => {
  return (length) => ({ headers: [name, start + part.repeat(length / part.length)] });
};

const families: Readonly<Record<string, Hostile>> = {
  "slashes in a path": url("/a", "/", "b"),
  "slashes around a path": url("/", "/"),
  "segments of a path": url("/api/v1/", "a/"),
  "escapes in a path": url("/", "%2f", "a"),
  "escapes that are none": url("/", "%2f", "%zz"),
  "segments of a health check": url("/healthz/", "a/"),
  "parameters of a URL": url("/version?", "a&"),
  "parameters of one name": url("/api/v1/pods?", "dryRun=All&"),
  "excluded health checks": (length) => ({
    url: `/readyz?verbose&${Array.from({ length: length / 16 }, (_, index) => `exclude=${index}`).join("&")}`,
  }),
  "digits of a timeout": url("/api/v1/pods?timeout=", "0", "x"),
  "units of a timeout": url("/api/v1/pods?timeout=", "0s"),
  "points of a timeout": url("/api/v1/pods?timeout=", "."),
  "commas in Accept": header("accept", ","),
  "types in Accept": header("accept", "a/b,"),
  "parameters in Accept": header("accept", ";a=b", "application/json"),
  "blanks in Accept": header("accept", " ", "a"),
  "codings in Accept-Encoding": header("accept-encoding", "gzip;,"),
  "blanks in Authorization": header("authorization", " ", "Bearer"),
  "parameters in Content-Type": header("content-type", ";a=b", "application/json"),
  "characters of an Audit-Id": header("audit-id", "x"),
  "characters that are no UTF-8": header("user-agent", "\u00ff"),
  "headers of one name": (length) => ({ headers: Array.from({ length: length / 4 }, () => ["a", "b"]).flat() }),
  "headers of many names": (length) => ({
    headers: Array.from({ length: length / 8 }, (_, index) => [`a${index}`, ""]).flat(),
  }),
};

const cluster = startCluster({
  storage: createMemoryStorage(),
  host: systemHost(() => {}),
  definitions: [],
  authenticate: tokenAuthenticator(new Map()),
  authorize: async () => false,
  version: {},
});

/** The least of five runs, or the first that takes a second. Answers are refusals, and never failures of the server. */
async function cpuMsOf(hostile: Hostile, length: number): Promise<number> {
  const { url = "/api", headers = [] } = hostile(length);
  let least = Number.POSITIVE_INFINITY;
  for (let run = 0; run < 5 && (run === 0 || least < 1_000); run++) {
    const before = process.cpuUsage();
    const { status } = await cluster.server.handle({
      method: "GET",
      url,
      headers: readHeaders(headers),
      body: (async function* () {})(),
      signal: new AbortController().signal,
    });
    const { user, system } = process.cpuUsage(before);
    expect(status).toBeLessThan(500);
    least = Math.min(least, (user + system) / 1_000);
  }
  return least;
}

/** Below this, in milliseconds, the garbage collector decides how long a request takes. */
const noiseMs = 5;

// Nothing counts the steps of regular expressions and of Node's own readers: hence the CPU time. A square would be 64 times
// as long.
test.for(Object.keys(families))("eight times as many %s cost at most 20 times the time", async (name) => {
  const hostile = families[name] as Hostile;
  const once = await cpuMsOf(hostile, 16_000);
  expect(await cpuMsOf(hostile, 128_000)).toBeLessThan(20 * Math.max(once, noiseMs));
});
