import { ApiStatusError, failure } from "@slipway/objects";

/** The 406 error for requesting a list representation of a single object, or vice versa. */
export function refuseShape(asked: string, found: string): ApiStatusError {
  return new ApiStatusError(failure("NotAcceptable", `you requested ${asked}, but the requested object is ${found}`));
}
