import { SlipwayError } from "@slipway/objects";

/** The error for a response that is missing, incomplete or not from a Kubernetes API server. */
export function noUsableAnswer(message: string, options?: ErrorOptions): SlipwayError {
  return new SlipwayError(message, { ...options, code: "READ_FAILED" });
}
