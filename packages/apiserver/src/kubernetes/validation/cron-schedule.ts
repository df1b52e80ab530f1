interface Bounds {
  readonly least: number;
  readonly most: number;
  readonly names?: readonly string[];
}

const fields: readonly Bounds[] = [
  { least: 0, most: 59 },
  { least: 0, most: 23 },
  { least: 1, most: 31 },
  { least: 1, most: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { least: 0, most: 6, names: "sun mon tue wed thu fri sat".split(" ") },
];
const descriptors: readonly string[] = [
  "@yearly",
  "@annually",
  "@monthly",
  "@weekly",
  "@daily",
  "@midnight",
  "@hourly",
];

/** Returns the error message of Kubernetes' parser (robfig/cron) if the schedule is invalid. */
export function scheduleProblem(schedule: string): string | undefined {
  if (schedule === "") return "empty spec string";
  const text = schedule.replace(/^(?:CRON_)?TZ=\S*\s*/, "");
  if (text.startsWith("@")) {
    const isKnown = descriptors.includes(text) || /^@every \d+(?:\.\d+)?(?:ns|us|ms|[smh])/.test(text);
    return isKnown ? undefined : `unrecognized descriptor: ${text}`;
  }
  const parts = text.trim().split(/\s+/);
  if (parts.length !== 5) return `expected exactly 5 fields, found ${parts.length}: [${parts.join(" ")}]`;
  for (const [index, part] of parts.entries()) {
    const bounds = fields[index];
    if (bounds === undefined) continue;
    for (const range of part.split(",")) {
      const problem = range === "" ? undefined : rangeProblem(range, bounds);
      if (problem !== undefined) return problem;
    }
  }
  return undefined;
}

function rangeProblem(range: string, { least, most, names = [] }: Bounds): string | undefined {
  const [span = "", step, ...more] = range.split("/");
  const [low = "", high, ...others] = span.split("-");
  const isAll = low === "*" || low === "?";
  const numberOf = (text: string): number =>
    names.includes(text.toLowerCase()) ? names.indexOf(text.toLowerCase()) + least : Number(text);
  for (const text of [
    ...(isAll ? [] : [low]),
    ...(high === undefined ? [] : [high]),
    ...(step === undefined ? [] : [step]),
  ]) {
    if (names.includes(text.toLowerCase()) || /^\d+$/.test(text)) continue;
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
  }
  if (others.length > 0) return `too many hyphens: ${range}`;
  if (more.length > 0) return `too many slashes: ${range}`;
  const start = isAll ? least : numberOf(low);
  const end = isAll || (high === undefined && step !== undefined) ? most : numberOf(high ?? low);
  if (start < least) return `beginning of range (${start}) below minimum (${least}): ${range}`;
  if (end > most) return `end of range (${end}) above maximum (${most}): ${range}`;
  if (start > end) return `beginning of range (${start}) beyond end of range (${end}): ${range}`;
  return step === "0" ? `step of range should be a positive number: ${range}` : undefined;
}
