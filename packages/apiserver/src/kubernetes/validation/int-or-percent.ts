import { type JsonValue, textAt, valueAt } from "@slipway/objects";
import { below, type Check, invalidValue, notNegative } from "./checks.ts";
import { percentage } from "./names.ts";

export function intOrPercent(name: string): Check {
  return (value, at) => {
    const amount = valueAt(value, name);
    const field = below(at, name);
    if (typeof amount === "string") return percentage(amount).map((detail) => invalidValue(field, amount, detail));
    return notNegative(name)(value, at);
  };
}

export function notAboveAll(name: string): Check {
  return (value, at) => {
    const amount = textAt(value, name);
    const isMore = /^\d+%$/.test(amount) && Number.parseInt(amount, 10) > 100;
    return isMore ? [invalidValue(below(at, name), amount, "must not be greater than 100%")] : [];
  };
}

export function amountOf(value: JsonValue | undefined): number {
  return typeof value === "string" ? Number.parseInt(value, 10) || 0 : Number(value ?? 0);
}
