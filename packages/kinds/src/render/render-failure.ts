import { SlipwayError } from "@slipway/objects";

/** Says why a render has no result. The reason is that of the instance's conditions. */
export class RenderFailure extends SlipwayError {
  readonly reason: "NotAllowed" | "RenderFailed" | "Waiting";

  constructor(reason: RenderFailure["reason"], message: string) {
    super(message, { code: "RENDER_FAILED" });
    this.reason = reason;
  }
}

/** The render has asked for more bytes than its resolver allows. */
export class ReadsTooLarge extends RenderFailure {}
