/** The rows of releases.pods.ts, each with the id by which `SLIPWAY_CASES` chooses it. */
import { canaryChanges, goodCanaryChanges } from "./canary-changes.ts";
import { badChanges, blindChanges, harmlessChanges } from "./changes.ts";
import { goodChanges, harmfulChanges } from "./timed-changes.ts";

const numbered = <Row>(sort: string, changes: readonly Row[]) =>
  changes.map((change, index) => [`${sort}-${index + 1}`, change] as const);

export const badRows = numbered("bad", badChanges);
export const blindRows = numbered("blind", blindChanges);

const harmless = numbered("harmless", harmlessChanges);
/** Setting up the tenants costs more than a release, so several releases follow each other. Only the first may have a `spec`. */
export const harmlessSeries = numbered("series", [harmless.slice(0, 3), harmless.slice(3, 6), harmless.slice(6)]);

export const timedRows = [
  ...numbered("lossy", goodChanges),
  ...numbered("good", goodChanges),
  ...numbered("harmful", harmfulChanges),
];

export const canaryRows = [
  ...numbered("canary", canaryChanges),
  ...numbered("canary-good", goodCanaryChanges),
  ...numbered("canary-lossy", goodCanaryChanges),
];

export const rowIds: readonly string[] = [...badRows, ...blindRows, ...harmlessSeries, ...timedRows, ...canaryRows].map(
  ([id]) => id,
);
