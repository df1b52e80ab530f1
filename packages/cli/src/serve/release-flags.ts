import type { ReleaseFlags } from "@slipway/applications";
import { type Nanoseconds, parseGoDuration } from "@slipway/objects/go";
import { usage } from "../usage.ts";

/** The flags as unparsed strings. */
export interface ReleaseFlagTexts {
  readonly helmreleaseInterval: string;
  readonly helmreleaseRetryInterval: string;
  readonly helmreleaseInstallTimeout: string;
  readonly helmreleaseUpgradeTimeout: string;
  readonly helmreleaseMaxHistory: string;
}

/** @throws {SlipwayError} `USAGE` in the words of cozystack-api */
export function readReleaseFlags(texts: ReleaseFlagTexts): ReleaseFlags {
  const maxHistory = Number(texts.helmreleaseMaxHistory);
  if (!Number.isSafeInteger(maxHistory) || maxHistory < 0) {
    throw usage(`--helmrelease-max-history must be >= 0 (got ${texts.helmreleaseMaxHistory})`);
  }
  return {
    interval: positive("--helmrelease-interval", texts.helmreleaseInterval),
    retryInterval: positive("--helmrelease-retry-interval", texts.helmreleaseRetryInterval),
    installTimeout: positive("--helmrelease-install-timeout", texts.helmreleaseInstallTimeout),
    upgradeTimeout: positive("--helmrelease-upgrade-timeout", texts.helmreleaseUpgradeTimeout),
    maxHistory,
  };
}

function positive(flag: string, text: string): Nanoseconds {
  const duration = readDuration(flag, text);
  if (duration <= 0n) throw usage(`${flag} must be > 0 (got ${JSON.stringify(text)})`);
  if (duration < 1_000_000n) throw usage(`${flag} must be at least 1ms, the smallest unit that Flux accepts`);
  return duration;
}

/** @throws {SlipwayError} `USAGE` */
export function readDuration(flag: string, text: string): Nanoseconds {
  try {
    return parseGoDuration(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw usage(`invalid duration for ${flag}=${JSON.stringify(text)}: ${error.message}`);
  }
}
