/**
 * A program of the tests in a process of its own: `node scripts/test-process.mjs clients/server …` runs
 * tests/clients/server-command.ts with the arguments that follow.
 */
import { existsSync } from "node:fs";
import { ensureInstalled } from "./setup.mjs";

if (!existsSync(new URL("../node_modules", import.meta.url))) await ensureInstalled();
const { runTypeScript } = await import("./run-typescript.mjs");

const [name, ...args] = process.argv.slice(2);
await runTypeScript(`/tests/${name}-command.ts`, args);
