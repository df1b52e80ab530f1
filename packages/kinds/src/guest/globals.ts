/** Runs first in every bundle: adds what libraries expect of Node, and takes away the clock and randomness. */
import { byteGlobals } from "./bytes.ts";
import crypto from "./crypto.ts";
import { callHost, NO_RANDOM, unavailable } from "./host.ts";
import { GUEST_FUNCTION } from "./protocol.ts";
import { urlGlobals } from "./url.ts";

const NO_OUTSIDE = "a render has no files, network or processes. Import the data, or pass it in config or the spec.";
const NO_WAITING = "render is synchronous. It runs again when what it observes or looks up changes.";
const readClock = unavailable(
  "The clock",
  "every render of an instance must give the same children. Put the time in the spec.",
);

/** Stands in for a module of Node. Anything can be imported from it, as libraries do in passing, and explains itself when it is called. */
function getBuiltinModule(specifier: string): object {
  const name = specifier.replace(/^node:/, "");
  if (name === "crypto") return crypto;
  const supplied = { ...byteGlobals, ...urlGlobals, env: {}, __esModule: true };
  const get = (_: object, member: string | symbol): unknown => {
    if (member === "default") return module;
    if (member === "createRequire") return () => unavailable("require", NO_OUTSIDE);
    return Reflect.get(supplied, member) ?? unavailable(`${name}.${String(member)}`, NO_OUTSIDE);
  };
  // Bundlers copy a module's own fields and keep its prototype.
  const module: object = Object.create(new Proxy({}, { get }));
  return module;
}

function clone(value: unknown, seen: Map<unknown, unknown>): unknown {
  if (typeof value === "function" || typeof value === "symbol") throw new Error(`A ${typeof value} cannot be cloned.`);
  if (typeof value !== "object" || value === null) return value;
  if (seen.has(value)) return seen.get(value);
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value);
  if (value instanceof Uint8Array) return new Uint8Array(value);
  const copy = value instanceof Map ? new Map() : value instanceof Set ? new Set() : Array.isArray(value) ? [] : {};
  seen.set(value, copy);
  if (value instanceof Map) for (const [k, v] of value) (copy as typeof value).set(clone(k, seen), clone(v, seen));
  if (value instanceof Set) for (const item of value) (copy as typeof value).add(clone(item, seen));
  for (const [key, member] of Object.entries(value)) {
    const descriptor = { value: clone(member, seen), writable: true, enumerable: true, configurable: true };
    Object.defineProperty(copy, key, descriptor);
  }
  return copy;
}

function log(...values: unknown[]): void {
  const show = (value: unknown): string => {
    try {
      return typeof value !== "object" || value instanceof Error ? String(value) : JSON.stringify(value);
    } catch {
      return String(value);
    }
  };
  callHost("log", values.map(show).join(" "));
}

Object.assign(globalThis, byteGlobals, urlGlobals, {
  global: globalThis,
  process: { env: {}, platform: "linux", versions: {}, getBuiltinModule, stderr: { write: log } },
  console: { log, debug: log, info: log, warn: log, error: log },
  crypto,
  performance: { now: readClock },
  structuredClone: (value: unknown) => clone(value, new Map()),
  fetch: unavailable("fetch", NO_OUTSIDE),
  setTimeout: unavailable("setTimeout", NO_WAITING),
  setInterval: unavailable("setInterval", NO_WAITING),
  Date: new Proxy(Date, {
    apply: readClock,
    construct: (target, args, newTarget) =>
      args.length === 0 ? readClock() : Reflect.construct(target, args, newTarget),
  }),
});
Date.now = readClock;
Date.prototype.constructor = Date;

// While they load, libraries make unique strings from random numbers. They get a fixed sequence; `serve` ends that.
let seed = 1;
Math.random = (): number => {
  const caller = new Error().stack?.split("\n")[1] ?? "";
  if (GUEST_FUNCTION in globalThis || callHost("stack", caller).includes("\n")) unavailable("Math.random", NO_RANDOM)();
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
};

// Core records with this where an object was created.
Error.captureStackTrace = (target: object): void => {
  const { stack = "" } = new Error();
  if (target instanceof Error) return;
  Object.defineProperty(target, "stack", { get: () => callHost("stack", stack), configurable: true });
};
