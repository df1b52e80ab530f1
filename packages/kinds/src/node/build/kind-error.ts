import { SlipwayError } from "@slipway/objects";

/** A module that cannot be built. */
export class KindError extends SlipwayError {
  /** The author's files that were read, so that a watcher knows which change may repair it. */
  readonly files: readonly string[];

  constructor(message: string, files: readonly string[]) {
    super(message, { code: "INVALID_KIND" });
    this.files = files;
  }
}
