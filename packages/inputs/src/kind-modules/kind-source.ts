/** Follows a module's default export to a call of `defineKind`. It goes by the text, because a kind must not run outside the sandbox. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isJsonObject, type JsonValue } from "@slipway/objects";
import { findFile } from "../program/find-file.ts";

interface KindSource {
  /** The file that calls `defineKind`. */
  readonly file: string;
  /** The file whose export the module passes on: that one, or one that calls its factory. It may be the module itself. */
  readonly maker: string;
}

/** Where the kind comes from that `file` exports by default. */
export function findKindSource(file: string): KindSource | undefined {
  return /\bdefault\b/.test(readSource(file)) ? follow(file, "default", new Set()) : undefined;
}

export function hasDefaultExport(file: string): boolean {
  return /\bexport\s+default\b|\bexport\s*\{[^}]*\bdefault\s*[,}]|\bmodule\.exports\b|\bexports\.default\b/.test(
    readSource(file),
  );
}

function follow(file: string | undefined, exported: string, seen: Set<string>): KindSource | undefined {
  if (file === undefined || seen.has(`${file} ${exported}`)) return undefined;
  seen.add(`${file} ${exported}`);
  const text = readSource(file);
  if (/["']@?slipway\/kinds["']/.test(text) && /\bdefineKind\b/.test(text)) return { file, maker: file };
  for (const { specifier, name, isCalled } of originsOf(exported, text)) {
    const source = follow(findModule(specifier, dirname(file)), name, seen);
    if (source !== undefined) return isCalled ? { ...source, maker: file } : source;
  }
  return undefined;
}

interface Origin {
  readonly specifier: string;
  readonly name: string;
  readonly isCalled?: boolean;
}

/** The imports from which an export may come: as it is, under another name, or as the result of a call. */
function* originsOf(exported: string, text: string): Generator<Origin> {
  let expression =
    exported === "default" ? /\bexport\s+default\s+(?:await\s+|\(\s*)*([\w.]+\s*[(<]?)/.exec(text)?.[1] : exported;
  for (const [, list = "", specifier] of text.matchAll(/\bexport\s*\{([^}]*)\}(?:\s*from\s*["']([^"']+))?/g)) {
    const name = nameIn(list, exported);
    if (name !== undefined && specifier !== undefined) yield { specifier, name };
    else expression = name ?? expression;
  }
  const stars =
    /\bexport\s*\*\s*from\s*["']([^"']+)|(?:__exportStar\(|^(?:var|const) \w+_\d+ = )require\(["'](\.[^"']+)/gm;
  for (const [, esm, commonJs = ""] of exported === "default" ? [] : text.matchAll(stars)) {
    yield { specifier: esm ?? commonJs, name: exported };
  }
  const variable = /^\w+/.exec(expression ?? "")?.[0];
  if (variable === undefined) return;
  const assigned = new RegExp(
    `\\b(?:const|let|var)\\s+${variable}\\b[^=;]*=\\s*(?:\\([^)]*\\)[^=;]*=>\\s*)?([\\w.]+\\s*[(<]?)`,
  ).exec(text)?.[1];
  const [, local = "", member, call] = /^(\w+)(?:\.(\w+))?[\w.]*\s*([(<])?/.exec(assigned ?? expression ?? "") ?? [];
  for (const [, clause = "", specifier = ""] of text.matchAll(/\bimport\b([^;"']*)\bfrom\s*["']([^"']+)/g)) {
    const whole = /^\s*(\w+)/.exec(clause)?.[1] === local ? "default" : undefined;
    const name =
      /\*\s*as\s+(\w+)/.exec(clause)?.[1] === local
        ? member
        : (nameIn(/\{([^}]*)/.exec(clause)?.[1] ?? "", local) ?? whole);
    if (name !== undefined) yield { specifier, name, isCalled: call !== undefined };
  }
}

/** In a list such as `a, b as c`, the original name of `c`. */
function nameIn(list: string, name: string): string | undefined {
  return list
    .split(",")
    .map((item) => item.trim().split(/\s+as\s+/))
    .find((pair) => pair.at(-1) === name)?.[0];
}

/** Node can resolve a package synchronously only for `require`, which misses those that export only for `import`. */
function findModule(specifier: string, folder: string): string | undefined {
  if (specifier.startsWith(".")) return findFile(specifier, folder);
  const [, name = "", rest = ""] = /^((?:@[^/]+\/)?[^/]+)(.*)/.exec(specifier) ?? [];
  const root = join(folder, "node_modules", name);
  if (!existsSync(root)) return dirname(folder) === folder ? undefined : findModule(specifier, dirname(folder));
  try {
    const { exports, module, main = "index" } = JSON.parse(readSource(join(root, "package.json")));
    return findFile(
      exports === undefined ? (rest ? `.${rest}` : (module ?? main)) : (targetOf(exports, `.${rest}`) ?? ""),
      root,
    );
  } catch {
    return undefined; // whoever loads the package reports that
  }
}

function targetOf(exports: JsonValue | undefined, subpath: string): string | undefined {
  if (!isJsonObject(exports)) return typeof exports === "string" ? exports : undefined;
  for (const [pattern, target] of Object.entries(exports)) {
    if (pattern === subpath || /^(?:import|require|node|default)$/.test(pattern)) return targetOf(target, subpath);
    const [before = "", after] = pattern.split("*");
    if (after === undefined || !subpath.startsWith(before) || !subpath.endsWith(after)) continue;
    return targetOf(target, subpath)?.replaceAll("*", subpath.slice(before.length, subpath.length - after.length));
  }
  return undefined;
}

export function readSource(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return ""; // whoever reads it as a program reports that
  }
}
