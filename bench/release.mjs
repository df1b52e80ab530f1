// @ts-check
/** The `kinds` benchmark with an earlier release as the peer. `RELEASE` names its built checkout. */
import { importSource } from "./kinds.mjs";

export const sizes = [1000];
export const skipped = process.env.RELEASE ? undefined : "set RELEASE to the built checkout of a release";

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run(options) {
  return (await importSource("kinds/release.ts")).compareWithRelease(process.env.RELEASE, options);
}
