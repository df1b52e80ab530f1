import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit } from "@slipway/objects";
import { example } from "../example.ts";

/** The example platform's kinds with their chart, tests and environments, by file name. */
export function platformFiles(core: string, command: string): [string, string][] {
  const libraries: Readonly<Record<string, string>> = {
    core,
    kinds: core.replace(/core$/, "kinds"),
    testing: `${command}/testing`,
  };
  return [
    ...[
      "README.md",
      "database-cluster.md",
      "shop.yaml",
      "orders.yaml",
      "canary.yaml",
      "kinds",
      "operators",
      "tests",
      "environments",
    ].flatMap((path) => readFiles(example, path)),
    ...readFiles(join(example, ".."), "charts/memcached"),
  ].map(([path, text]) => [path, text.replace(/(?<= from ")slipway\/(\w+)/g, (same, name) => libraries[name] ?? same)]);
}

function readFiles(root: string, path: string): [string, string][] {
  const source = join(root, path);
  if (!statSync(source).isDirectory()) return [[path, readFileSync(source, "utf8")]];
  return readdirSync(source)
    .sort(byCodeUnit)
    .flatMap((name) => readFiles(root, `${path}/${name}`));
}
