import { expect, test } from "vitest";
import { ClientMemory, requestBytes } from "./client-memory.ts";

const kilobyte = 1024;
/** What an open connection costs. */
const open = 64 * kilobyte;

function setUp({ anonymous = 1_000, authenticated = 1_000 } = {}) {
  const closed: string[] = [];
  const errors: string[] = [];
  const memory = new ClientMemory({
    anonymousBytes: anonymous * kilobyte,
    authenticatedBytes: authenticated * kilobyte,
    onError: ({ message }) => errors.push(message),
  });
  const connect = (name: string) => memory.connect(() => closed.push(name));
  return { closed, errors, connect };
}

test("the connection that holds most is closed, whoever asked last", () => {
  const { closed, errors, connect } = setUp();
  const [small, large, last] = [connect("small"), connect("large"), connect("last")];
  small.hold(100 * kilobyte);
  large.hold(600 * kilobyte);
  expect(closed).toEqual([]);
  last.hold(200 * kilobyte);
  expect(closed).toEqual(["large"]);
  expect(errors).toEqual([
    "anonymous clients held more than 1024000 bytes of memory; closed connections: 1, those that held most",
  ]);
  small.hold(400 * kilobyte);
  expect(closed).toEqual(["large"]);
});

test("connections count when they hold nothing else, and the silent ones of about one size go first", () => {
  const { closed, connect } = setUp({ anonymous: (10 * open) / kilobyte });
  const first = connect("first");
  for (let number = 2; number <= 9; number++) connect(String(number));
  first.hold(8 * kilobyte);
  connect("last");
  expect(closed).toEqual(["2", "3"]);
});

test("anonymous and authenticated clients do not take memory from each other", () => {
  const { closed, connect } = setUp();
  const [user, other, stranger] = [connect("user"), connect("other"), connect("stranger")];
  user.hold(800 * kilobyte);
  user.authenticate();
  other.authenticate();
  stranger.hold(800 * kilobyte);
  expect(closed).toEqual([]);
  stranger.hold(200 * kilobyte);
  expect(closed).toEqual(["stranger"]);
  other.hold(100 * kilobyte);
  expect(closed).toEqual(["stranger", "user"]);
});

test("what is released, and what a closed connection held, is free again", () => {
  const { closed, connect } = setUp();
  const [one, two] = [connect("one"), connect("two")];
  for (let round = 0; round < 100; round++) {
    one.hold(500 * kilobyte);
    one.release(500 * kilobyte);
  }
  one.hold(800 * kilobyte);
  one.end();
  one.hold(800 * kilobyte);
  two.hold(800 * kilobyte);
  expect(closed).toEqual([]);
});

test.for([["text", "x".repeat(700 * kilobyte)] as const, ["bytes", new Uint8Array(700 * kilobyte)] as const])(
  "a body that several answers send is held once: %s",
  ([, body]) => {
    const { closed, connect } = setUp();
    const releases = ["one", "two", "three"].map((name) => connect(name).holdBody(body));
    expect(closed).toEqual([]);
    for (const release of releases) release();
    connect("four").holdBody(body);
    expect(closed).toEqual([]);
    connect("five").hold(200 * kilobyte);
    expect(closed).toEqual(["four"]);
  },
);

test("a request counts its characters, its headers, and the parameters that are made of its URL", () => {
  const least = requestBytes([]);
  expect(requestBytes(["x", "y".repeat(1_000)])).toBeGreaterThan(least + 1_000);
  expect(requestBytes(Array.from({ length: 2_000 }, () => "x"))).toBeGreaterThan(least + 100_000);
  expect(requestBytes([], "/".repeat(1_000))).toBeGreaterThan(least + 5_000);
});
