// @ts-check
/** A release of three nested kinds, with an earlier release of Slipway as the peer. `RELEASE` names its built checkout. */
import { importSource } from "./kinds.mjs";

export const sizes = [300];
export const skipped = process.env.RELEASE ? undefined : "set RELEASE to the built checkout of a release";

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run(options) {
  return (await importSource("kinds/trees.ts")).compareTrees(process.env.RELEASE, options);
}
