import type { JsonObject } from "@slipway/objects";
import { textAt, textsAt } from "@slipway/objects";

/** The simulated run time and exit code of a container. */
export interface CommandLife {
  /** `Infinity` if the container never exits. */
  readonly runsMs: number;
  readonly exitCode: number;
  /** The lines that it echoes. @default none */
  readonly log?: readonly string[];
  /** What it echoes into its termination log. @default nothing */
  readonly message?: string;
  /** Whether it starts a program in the background, which may answer probes. @default false */
  readonly mayListen?: boolean;
}

const maxLogLines = 80;
const seconds = { s: 1, m: 60, h: 3600, d: 86_400 } as const;
const quiet = /^(?::|(?:\/bin\/)?true)?$/;
const echo = /^echo\b([^&|<>`$]*)(?:>&2|> ?(\/dev\/termination-log))?$/;
const inBackground = /^[\w./ :=-]+&(?!>)/;

/**
 * Predicts the outcome of a command that only echoes, sleeps and exits, such as `sleep 30; exit 1`. Returns `undefined` for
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
  let life: CommandLife = { runsMs: 0, exitCode: 0 };
  for (const text of statements) {
    if (inBackground.test(text)) life = { ...life, mayListen: true };
    const statement = text.replace(inBackground, "").trim();
    const [, amount, unit = "s"] = /^(?:\/bin\/)?sleep (\d+|infinity)([smhd])?$/.exec(statement) ?? [];
    const [, code] = /^exit (\d{1,3})$/.exec(statement) ?? [];
    if (code !== undefined) return { ...life, exitCode: Number(code) & 255 };
    if (/^(?:\/bin\/)?false$/.test(statement)) return { ...life, exitCode: 1 };
    if (amount === "infinity") return { ...life, runsMs: Number.POSITIVE_INFINITY };
    if (amount !== undefined)
      life = { ...life, runsMs: life.runsMs + Number(amount) * seconds[unit as keyof typeof seconds] * 1000 };
    else if (echo.test(statement)) life = withEcho(life, statement);
    else if (!quiet.test(statement)) return undefined;
  }
  return life;
}

function withEcho(life: CommandLife, statement: string): CommandLife {
  const [, words = "", file] = echo.exec(statement) ?? [];
  const line = words.trim().replace(/^(["'])(.*)\1$/, "$2");
  return file === undefined
    ? { ...life, log: [...(life.log ?? []).slice(1 - maxLogLines), line] }
    : { ...life, message: line };
}
