import type { DeployEvent, Summary } from "@slipway/deploy";
import { formatReference } from "@slipway/objects";
import { formatFailure, splitRemedies } from "@slipway/objects/facts";
import type { CliHost } from "../host.ts";
import { clearLine } from "../output/inert.ts";
import { failureOfInstance, instanceArguments } from "../output/instance-failure.ts";
import { formatTerminations, oncePerCause } from "../output/terminations.ts";

/** Shows a run's progress: a live counter in a terminal, or one line per significant event elsewhere. */
export class Progress {
  readonly #host: CliHost;
  readonly #waiting = new Set<string>();
  readonly #isNewCause = oncePerCause();
  /** For each cause, the first instance that has failed with it. */
  readonly #firstFailed = new Map<string, string>();
  #applied = 0;
  #total = 0;
  #hasStatus = false;

  constructor(host: CliHost, total: number) {
    this.#host = host;
    this.#total = total;
  }

  show(event: DeployEvent): void {
    switch (event.type) {
      case "applied":
        this.#applied += 1;
        if (this.#host.isInteractive === true) this.#status(`${this.#applied} of ${this.#total} applied`);
        else this.#line(`${formatReference(event.ref)}: ${event.action}`);
        break;
      case "removed":
        if (event.action === "deleted") this.#line(`${formatReference(event.ref)}: deleted`);
        break;
      case "waiting":
        this.#waiting.add(formatReference(event.ref));
        this.#line(`${formatReference(event.ref)}: ${event.message}`);
        for (const line of formatTerminations(event.terminations?.filter(this.#isNewCause))) this.#line(line);
        break;
      case "failed":
        this.#line(`error: ${this.#describeFailure(event)}`);
        for (const line of formatTerminations(event.terminations)) this.#line(line);
        break;
      case "warning":
        this.#line(`warning: ${event.message}`);
        break;
      case "ready":
        if (this.#waiting.delete(formatReference(event.ref))) {
          this.#line(`${formatReference(event.ref)}: ready${event.isUnconfirmed ? `, but ${event.message}` : ""}`);
        }
        break;
      case "planned":
        break;
      case "finished":
        this.#clear();
        break;
    }
  }

  #describeFailure({ ref, reason, message, origin }: Extract<DeployEvent, { type: "failed" }>): string {
    const title = formatReference(ref);
    if (reason === undefined) return `${title}: ${message}${origin === undefined ? "" : `\n  at ${origin}`}`;
    // A command is for one instance, so a message that offers one is never the same as another's.
    const isGeneral = splitRemedies(message).remedies.length === 0;
    const cause = reason + (isGeneral ? message.replaceAll(`/${ref.namespace}/${ref.name}`, "/") : message);
    const first = this.#firstFailed.get(cause);
    if (first !== undefined) return `${title} has the same fault as ${first} (${reason})`;
    this.#firstFailed.set(cause, title);
    const steps = [
      { label: "To see more", text: `slipway explain ${instanceArguments(ref)}` },
      ...(origin === undefined ? [] : [{ label: "The instance", text: origin }]),
    ];
    return `${formatFailure(failureOfInstance(ref, reason, [message], steps))}\n`;
  }

  #line(text: string): void {
    this.#clear();
    this.#host.stderr.write(`${text}\n`);
  }

  #status(text: string): void {
    this.#clear();
    this.#host.stderr.write(text);
    this.#hasStatus = true;
  }

  #clear(): void {
    if (this.#hasStatus) this.#host.stderr.write(clearLine);
    this.#hasStatus = false;
  }
}

/** `3 created, 1 changed, 1 deleted, 96 unchanged in 4.2 s` */
export function formatSummary({ created, changed, deleted, unchanged, failed, durationMs }: Summary): string {
  const parts = [`${created} created`, `${changed} changed`, `${deleted} deleted`, `${unchanged} unchanged`];
  if (failed > 0) parts.push(`${failed} failed`);
  return `${parts.join(", ")} in ${(durationMs / 1000).toFixed(1)} s\n`;
}
