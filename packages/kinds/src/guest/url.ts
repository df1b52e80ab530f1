import { callHost } from "./host.ts";

type Pair = [string, string];

const onChange = new WeakMap<object, (query: string) => void>();

class URLSearchParams {
  #pairs: Pair[];

  constructor(init: string | Iterable<Pair> | Record<string, string> = "") {
    const pairs =
      typeof init === "string" ? callHost("parseQuery", init) : Symbol.iterator in init ? init : Object.entries(init);
    this.#pairs = Array.from(pairs as Iterable<Pair>, ([name, value]) => [String(name), String(value)]);
  }

  get size(): number {
    return this.#pairs.length;
  }
  getAll(name: string): string[] {
    return this.#pairs.filter(([key]) => key === name).map(([, value]) => value);
  }
  get(name: string): string | null {
    return this.getAll(name)[0] ?? null;
  }
  has(name: string): boolean {
    return this.get(name) !== null;
  }
  append(name: string, value: string): void {
    this.#change([...this.#pairs, [name, String(value)]]);
  }
  set(name: string, value: string): void {
    const first = this.#pairs.findIndex(([key]) => key === name);
    const others = this.#pairs.filter(([key]) => key !== name);
    this.#change(others.toSpliced(first === -1 ? others.length : first, 0, [name, String(value)]));
  }
  delete(name: string): void {
    this.#change(this.#pairs.filter(([key]) => key !== name));
  }
  sort(): void {
    this.#change(this.#pairs.toSorted(([a], [b]) => (a < b ? -1 : Number(a > b))));
  }
  forEach(visit: (value: string, name: string) => void): void {
    for (const [name, value] of this.#pairs) visit(value, name);
  }
  keys(): Iterator<string> {
    return this.#pairs.map(([name]) => name).values();
  }
  values(): Iterator<string> {
    return this.#pairs.map(([, value]) => value).values();
  }
  entries(): Iterator<Pair> {
    return this.#pairs.values();
  }
  [Symbol.iterator](): Iterator<Pair> {
    return this.entries();
  }
  toString(): string {
    return callHost("formatQuery", this.#pairs);
  }

  #change(pairs: Pair[]): void {
    this.#pairs = pairs;
    onChange.get(this)?.(this.toString());
  }
}

/** Stands in for the global `URL`. The host parses, so the results are Node's. */
class URL {
  #parts: Record<string, string>;

  constructor(href: string | URL, base?: string | URL) {
    this.#parts = callHost("url", String(href), base === undefined ? null : String(base), null);
  }

  static {
    for (const part of "href origin protocol username password host hostname port pathname search hash".split(" ")) {
      Object.defineProperty(URL.prototype, part, {
        get(this: URL) {
          return this.#parts[part];
        },
        set(this: URL, value: unknown) {
          this.#parts = callHost("url", this.toString(), null, [part, String(value)]);
        },
      });
    }
  }

  static canParse(href: string, base?: string): boolean {
    try {
      return new URL(href, base) instanceof URL;
    } catch {
      return false;
    }
  }

  get searchParams(): URLSearchParams {
    const params = new URLSearchParams(this.#parts.search);
    onChange.set(params, (query) => Reflect.set(this, "search", query));
    return params;
  }
  toString(): string {
    return this.#parts.href as string;
  }
  toJSON(): string {
    return this.toString();
  }
}

export const urlGlobals: object = { URL, URLSearchParams };
