import type { CliHost } from "../host.ts";
import type { Line } from "../plan/lines.ts";

const maxNamed = 3;

/** @param all the environments of the run, in their order */
export function labelOf(names: readonly string[], all: readonly string[]): string {
  const ordered = all.filter((name) => names.includes(name));
  const isRange = ordered.every((name, index) => name === all[all.indexOf(ordered[0] ?? "") + index]);
  return `[${isRange && ordered.length > maxNamed ? `${ordered[0]} to ${ordered.at(-1)}` : ordered.join(",")}]`;
}

/** Labels are padded, so that the lines below a name stay in their column. */
export function labelLines(lines: readonly Line[], all: readonly string[]): readonly string[] {
  const labels = lines.map(({ of }) => labelOf(of, all));
  const width = Math.min(
    labels.reduce((widest, { length }) => Math.max(widest, length), 0),
    40,
  );
  return lines.map(({ text }, index) => (text === "" ? "" : `${labels[index]?.padEnd(width)} ${text}`));
}

/** The environments that a line's label names, or all if it has none. */
export function environmentsOfLine<Each extends { readonly env: string }>(
  line: string,
  all: readonly Each[],
): readonly Each[] {
  const label = /^\[(.*?)\] /.exec(line)?.[1] ?? "";
  const [first = -1, last = -1] = label.split(" to ").map((name) => all.findIndex(({ env }) => env === name));
  const named = last >= 0 ? all.slice(first, last + 1) : all.filter(({ env }) => label.split(",").includes(env));
  return named.length > 0 ? named : all;
}

/** A host whose output, and that of the programs which it runs, is about these environments. */
export function labelled(host: CliHost, names: readonly string[], all: readonly string[]): CliHost {
  const [stdout, stderr] = [withLabel(host.stdout, names, all), withLabel(host.stderr, names, all)];
  const runSelf = host.runSelf?.bind(host);
  return {
    ...host,
    stdout,
    stderr,
    isInteractive: false, // a counter would overwrite the label
    canAsk: false,
    ...(runSelf && {
      async runSelf(args, env, errors = "inherit") {
        const result = await runSelf(args, env, errors === "inherit" ? "pipe" : errors);
        if (result.stderr) stderr.write(result.stderr.replace(/\n?$/, "\n"));
        return result;
      },
    }),
  };
}

function withLabel(output: CliHost["stdout"], names: readonly string[], all: readonly string[]): CliHost["stdout"] {
  const label = labelOf(names, all);
  let isAtStart = true;
  return {
    write(text) {
      const lines = text
        .split("\n")

        .map((line, index) => (line !== "" && (index > 0 || isAtStart) ? `${label} ${line}` : line));
      if (text !== "") isAtStart = text.endsWith("\n");
      output.write(lines.join("\n"));
    },
  };
}
