import type { Termination } from "@slipway/deploy";

/** A bar precedes a container's own lines, so that none passes for ours, or for a command to a CI system. */
export function formatTerminations(terminations: readonly Termination[] = [], indent = "  "): string[] {
  const quote = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `| ${line}`)];
  return terminations.flatMap(({ namespace, pod, container, exit, probe, message, log, note }) => [
    `${indent}Container ${container} of Pod/${namespace}/${pod} ended: ${exit}`,
    ...[probe, ...quote("Termination message:", message), ...quote("Last lines of its log:", log), note]
      .filter(Boolean)
      .map((line) => `${indent}  ${line}`),
  ]);
}

/** Returns a filter that passes each cause once. Runs that differ only in numbers, such as times, have the same cause. */
export function oncePerCause(): (termination: Termination) => boolean {
  const seen = new Set<string>();
  return ({ container, exit, probe, message, log }) => {
    const cause = [container, exit, [probe, ...message, ...log].join().replace(/\d+/g, "")].join();
    const isNew = !seen.has(cause);
    seen.add(cause);
    return isNew;
  };
}
