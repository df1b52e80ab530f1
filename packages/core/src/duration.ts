export interface TimeConversionOptions {
  /** Throw if the result is not an integer. @default true */
  readonly integral?: boolean | undefined;
}

interface TimeUnit {
  readonly label: string;
  readonly inMillis: number;
}

const MILLIS: TimeUnit = { label: "millis", inMillis: 1 };
const SECONDS: TimeUnit = { label: "seconds", inMillis: 1_000 };
const MINUTES: TimeUnit = { label: "minutes", inMillis: 60_000 };
const HOURS: TimeUnit = { label: "hours", inMillis: 3_600_000 };
const DAYS: TimeUnit = { label: "days", inMillis: 86_400_000 };

/** The fields of an ISO duration below the day, smallest first, and how many of each make one of the next. */
const isoFields = [
  { unit: SECONDS, symbol: "S", modulus: 60 },
  { unit: MINUTES, symbol: "M", modulus: 60 },
  { unit: HOURS, symbol: "H", modulus: 24 },
];

const isoPattern = /^PT(?:(?<days>\d+)D)?(?:(?<hours>\d+)H)?(?:(?<minutes>\d+)M)?(?:(?<seconds>\d+)S)?$/;

/**
 * A length of time.
 *
 * The amount keeps the unit it was given in. The factories throw on a negative amount; conversions throw when `integral`
 * is true and the result is not whole. Results are exact, or the double nearest to the exact one.
 */
export class Duration {
  static millis(amount: number): Duration {
    return new Duration(amount, MILLIS);
  }

  static seconds(amount: number): Duration {
    return new Duration(amount, SECONDS);
  }

  static minutes(amount: number): Duration {
    return new Duration(amount, MINUTES);
  }

  static hours(amount: number): Duration {
    return new Duration(amount, HOURS);
  }

  static days(amount: number): Duration {
    return new Duration(amount, DAYS);
  }

  /**
   * Parses `PT[nD][nH][nM][nS]` to a duration in milliseconds. Fields are integers, and at least one is required.
   *
   * Days follow the T, matching `toIsoString`, whereas ISO 8601 puts them before it.
   *
   * @throws {Error} for any other format.
   */
  static parse(duration: string): Duration {
    const fields = isoPattern.exec(duration)?.groups;
    const { days, hours, minutes, seconds } = fields ?? {};
    if ((days ?? hours ?? minutes ?? seconds) === undefined) throw new Error(`Not a valid ISO duration: ${duration}`);
    return Duration.millis(
      Number(seconds ?? 0) * SECONDS.inMillis +
        Number(minutes ?? 0) * MINUTES.inMillis +
        Number(hours ?? 0) * HOURS.inMillis +
        Number(days ?? 0) * DAYS.inMillis,
    );
  }

  private readonly amount: number;
  private readonly unit: TimeUnit;

  private constructor(amount: number, unit: TimeUnit) {
    if (amount < 0) throw new Error(`Duration amounts cannot be negative. Received: ${amount}`);
    this.amount = amount;
    this.unit = unit;
  }

  toMilliseconds(opts: TimeConversionOptions = {}): number {
    return convert(this.amount, this.unit, MILLIS, opts);
  }

  toSeconds(opts: TimeConversionOptions = {}): number {
    return convert(this.amount, this.unit, SECONDS, opts);
  }

  toMinutes(opts: TimeConversionOptions = {}): number {
    return convert(this.amount, this.unit, MINUTES, opts);
  }

  toHours(opts: TimeConversionOptions = {}): number {
    return convert(this.amount, this.unit, HOURS, opts);
  }

  toDays(opts: TimeConversionOptions = {}): number {
    return convert(this.amount, this.unit, DAYS, opts);
  }

  /**
   * `PT[nD][nH][nM][nS]`, which `parse` reads when the seconds are whole.
   *
   * What fills a larger unit is carried over, up to days: 90 seconds are `PT1M30S`. Fractions stay with their unit:
   * `PT1.5H`; milliseconds are written as seconds.
   */
  toIsoString(): string {
    if (this.amount === 0) return "PT0S";
    if (this.unit === MILLIS) return formatIsoMillis(this.amount);
    return `PT${formatIsoFields(this.amount, this.unit)}`;
  }

  /**
   * Formats the two largest units: `1 day`, `1 minute 30 seconds`, `250 millis`. Matches cdk8s exactly because tests
   * compare this text, so one hour is `60 minutes`.
   */
  toHumanString(): string {
    if (this.amount === 0) return formatCount(0, this.unit);
    const parts: string[] = [];
    let rest = this.amount * this.unit.inMillis;
    // One hour times the rounded factor is a little less than 1. cdk8s looks at hours twice.
    for (const unit of [DAYS, HOURS, HOURS, MINUTES, SECONDS]) {
      const count = Math.floor(rest * (MILLIS.inMillis / unit.inMillis));
      if (count > 0) {
        parts.push(formatCount(count, unit));
        rest -= count * unit.inMillis;
      }
    }
    if (rest > 0) parts.push(formatCount(rest, MILLIS));
    return parts.slice(0, 2).join(" ");
  }

  /** `millis`, `seconds`, `minutes`, `hours` or `days`. */
  unitLabel(): string {
    return this.unit.label;
  }
}

function convert(amount: number, from: TimeUnit, to: TimeUnit, { integral = true }: TimeConversionOptions): number {
  if (from === to) {
    if (integral && !Number.isInteger(amount)) throw new Error(`${amount} must be a whole number of ${to.label}.`);
    return amount;
  }
  // Use whichever ratio is an integer, so that the result is rounded once. Multiplying by 1/60 would round twice.
  const value =
    from.inMillis > to.inMillis ? amount * (from.inMillis / to.inMillis) : amount / (to.inMillis / from.inMillis);
  if (integral && !Number.isInteger(value)) {
    throw new Error(`'${amount} ${from.label}' cannot be converted into a whole number of ${to.label}.`);
  }
  return value;
}

function formatCount(count: number, { label }: TimeUnit): string {
  return `${count} ${count === 1 ? label.slice(0, -1) : label}`;
}

/** Splits off the minutes while still in milliseconds, because 61.001 seconds has no exact remainder. */
function formatIsoMillis(millis: number): string {
  const rest = millis % MINUTES.inMillis;
  const minutes = (millis - rest) / MINUTES.inMillis;
  const seconds = rest > 0 ? `${rest / SECONDS.inMillis}S` : "";
  return `PT${minutes === 0 ? "" : formatIsoFields(minutes, MINUTES)}${seconds}`;
}

function formatIsoFields(amount: number, from: TimeUnit): string {
  let count = amount;
  let smaller = "";
  for (const { unit, symbol, modulus } of isoFields) {
    if (unit.inMillis < from.inMillis) continue;
    if (count < modulus) return `${count}${symbol}${smaller}`;
    const rest = count % modulus;
    if (rest > 0) smaller = `${rest}${symbol}${smaller}`;
    count = (count - rest) / modulus;
  }
  return `${count}D${smaller}`;
}
