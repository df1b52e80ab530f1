import * as go from "@slipway/objects/go";
import * as definition from "../definition.ts";

/** @deprecated Import it from `apiserver`. */
export type Nanoseconds = go.Nanoseconds;

/** @deprecated `readDefinition` checks the durations of a definition. */
export const fluxDuration: RegExp = definition.fluxDuration;

/** @deprecated Use `parseGoDuration` from `apiserver`. */
export function parseDuration(text: string): Nanoseconds | undefined {
  try {
    return go.parseGoDuration(text);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** @deprecated Use `formatGoDuration` from `apiserver`. */
export const formatDuration: (duration: Nanoseconds) => string = go.formatGoDuration;
