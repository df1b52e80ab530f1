import { ApiStatusError } from "../meta/errors.ts";

export function hasStatusCode(error: unknown, ...codes: readonly number[]): boolean {
  return ApiStatusError.isApiStatusError(error) && codes.includes(error.status.code ?? 0);
}

/** Whether a webhook or an admission policy has refused the request. They choose the status code themselves. */
export function isDenial({ status: { message = "" } }: ApiStatusError): boolean {
  return /admission webhook ".*" denied the request|AdmissionPolicy '.*' .*denied request/.test(message);
}

/** Whether a ResourceQuota has refused the write. The server says so only in its message. */
export function exceedsQuota(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && error.message.includes("exceeded quota");
}
