// @ts-check
/** A kind with a Helm chart beside `helm install --wait`, on a real cluster. */
import { importSource } from "./kinds.mjs";

export const sizes = [200, 1000];

/** @type {typeof import("./kinds/charts.ts").compareCharts} */
export const run = async (options) => (await importSource("kinds/charts.ts")).compareCharts(options);
