import { InvalidArgumentError } from "commander";

/** `90`, `90s` or `5m`, in seconds. */
export function parseSeconds(text: string): number {
  const [, number = "", unit = "s"] = /^(\d+)(s|m|h)?$/.exec(text) ?? [];
  if (number === "") throw new InvalidArgumentError("Expected a duration such as 90s, 5m or 1h.");
  return Number(number) * (unit === "h" ? 3600 : unit === "m" ? 60 : 1);
}
