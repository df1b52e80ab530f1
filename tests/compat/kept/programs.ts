/** Compiles what a release has given its users to copy: the starter platform, and the snippets of its manual. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { parseSync } from "vite";
import { compile } from "../project.ts";

type Files = Record<string, string>;

export function starterOf(release: string): Files {
  const cwd = join(release, "examples/platform/kinds");
  const paths = globSync("**/*.ts", { cwd });
  return Object.fromEntries(paths.map((path) => [`starter/${path}`, readFileSync(join(cwd, path), "utf8")]));
}

/** A fragment that is no module, such as a single member of an object, is left out. */
export function snippetsOf(release: string): Files {
  const pages = globSync(["README.md", "docs/**/*.md", "packages/*/README.md"], { cwd: release });
  const snippets = pages.flatMap((page) => {
    const blocks = [...readFileSync(join(release, page), "utf8").matchAll(/^```ts\b.*?\n(.*?)^```$/gms)];
    return blocks.map(([, text = ""], index) => [`${page}-${index + 1}.ts`, text] as const);
  });
  return Object.fromEntries(snippets.filter(([name, text]) => parseSync(name, text).errors.length === 0));
}

/** A snippet may use names from elsewhere on its page, so only an error that the release does not give is a break. */
export function compareCompiling(files: Files, release: string, checkout: string) {
  const before = compile(files, release);
  const known = new Set(before.map(({ file, place }) => file + place));
  return { before, breaks: compile(files, checkout).filter(({ file, place }) => !known.has(file + place)) };
}
