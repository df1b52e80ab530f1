/** What `run.ts` runs, and the entry of the bundle. */
export { processHost } from "../host.ts";
export { loadCommands, main } from "../main.ts";
