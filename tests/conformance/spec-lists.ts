import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The names of the specs in a list. Lines that begin with `#` are comments. */
export function readSpecList(file: "specs.txt" | "quick.txt" | "not-counted.txt"): string[] {
  const lines = readFileSync(join(import.meta.dirname, file), "utf8").split("\n");
  return lines.filter((line) => line !== "" && !line.startsWith("#"));
}
