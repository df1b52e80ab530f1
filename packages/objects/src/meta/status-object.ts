import type { JsonObject } from "../json/json.ts";

export interface StatusCause extends JsonObject {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly field?: string | undefined;
}

export interface StatusDetails extends JsonObject {
  readonly name?: string | undefined;
  readonly group?: string | undefined;
  /** The resource, except in Invalid and delete preconditions, where it is the kind. */
  readonly kind?: string | undefined;
  readonly uid?: string | undefined;
  readonly causes?: readonly StatusCause[] | undefined;
  readonly retryAfterSeconds?: number | undefined;
}

/** The response body for errors and completed deletions (meta/v1 Status). */
export interface Status extends JsonObject {
  readonly kind: "Status";
  readonly apiVersion: "v1";
  readonly metadata: JsonObject;
  readonly status: "Success" | "Failure";
  readonly message?: string | undefined;
  readonly reason?: string | undefined;
  readonly details?: StatusDetails | undefined;
  readonly code: number;
}
