import type { JsonObject } from "@slipway/objects";
import { textAt, textsAt } from "@slipway/objects";

/** The simulated run time and exit code of a container. */
export interface CommandLife {
  /** `Infinity` if the container never exits. */
  readonly runsMs: number;
  readonly exitCode: number;
}

const seconds = { s: 1, m: 60, h: 3600, d: 86_400 } as const;
const quiet = /^(?::|(?:\/bin\/)?true|echo\b[^&|<>`$]*)$/;

/**
 * Predicts the outcome of a command that only sleeps and exits, such as `sleep 30; exit 1`. Returns `undefined` for
 * other commands.
 */
export function commandLife(container: JsonObject): CommandLife | undefined {
  if (/(?:^|\/)pause(?:[-:@]|$)/.test(textAt(container, "image"))) {
    return { runsMs: Number.POSITIVE_INFINITY, exitCode: 0 };
  }
  const words = [...textsAt(container, "command"), ...textsAt(container, "args")];
  const isScript = /^(?:\/bin\/)?(?:ba)?sh$/.test(words[0] ?? "") && /^-e?c$/.test(words[1] ?? "");
  if (words.length === 0 || (isScript && words.length !== 3)) return undefined;
  const statements = isScript ? (words[2] ?? "").split(/;|&&|\n/) : [words.join(" ")];
  let runsMs = 0;
  for (const statement of statements.map((text) => text.trim()).filter((text) => text !== "")) {
    const [, amount, unit = "s"] = /^(?:\/bin\/)?sleep (\d+|infinity)([smhd])?$/.exec(statement) ?? [];
    const [, code] = /^exit (\d{1,3})$/.exec(statement) ?? [];
    if (code !== undefined) return { runsMs, exitCode: Number(code) & 255 };
    if (/^(?:\/bin\/)?false$/.test(statement)) return { runsMs, exitCode: 1 };
    if (amount === "infinity") return { runsMs: Number.POSITIVE_INFINITY, exitCode: 0 };
    if (amount !== undefined) runsMs += Number(amount) * seconds[unit as keyof typeof seconds] * 1000;
    else if (!quiet.test(statement)) return undefined;
  }
  return { runsMs, exitCode: 0 };
}
