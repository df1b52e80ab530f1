import { SlipwayError } from "@slipway/objects";
import { formatRight, type KindRight } from "../definition/rights.ts";

/** Says why a render has no result. The reason is that of the instance's conditions. */
export class RenderFailure extends SlipwayError {
  readonly reason: "NotAllowed" | "RenderFailed" | "Waiting";

  constructor(reason: RenderFailure["reason"], message: string) {
    super(message, { code: "RENDER_FAILED" });
    this.reason = reason;
  }
}

/** The code needs entries that its own definition had, and the present one lacks. */
export class RightsDropped extends RenderFailure {
  readonly rights: readonly KindRight[];

  constructor(rights: readonly KindRight[]) {
    const entries = rights.map((each) => `${formatRight(each)} in \`${each.setting}\``).join(" and ");
    super(
      "NotAllowed",
      `its code needs ${entries}, which the kind's definition has dropped. The kind's author has to put that back.`,
    );
    this.rights = rights;
  }
}

/** The render has asked for more bytes than its resolver allows. */
export class ReadsTooLarge extends RenderFailure {}
