import { shorten } from "../util/shorten.ts";
import { ApiStatusError } from "./errors.ts";
import type { FieldError } from "./field-error.ts";
import { formatFieldErrorBody } from "./field-error.ts";
import { formatGroupKind, formatGroupResource, type GroupResource } from "./gvk.ts";
import type { Status, StatusCause, StatusDetails } from "./status-object.ts";

/** Every reason that this server family answers with, and its HTTP status. */
export const statusCodes = {
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  AlreadyExists: 409,
  Conflict: 409,
  Gone: 410,
  Invalid: 422,
  ServerTimeout: 500,
  Timeout: 504,
  TooManyRequests: 429,
  BadRequest: 400,
  MethodNotAllowed: 405,
  NotAcceptable: 406,
  RequestEntityTooLarge: 413,
  UnsupportedMediaType: 415,
  InternalError: 500,
  StorageReadError: 500,
  Expired: 410,
  ServiceUnavailable: 503,
} as const;
export type StatusReason = keyof typeof statusCodes;

/** Maximum message length in characters. Messages quote client input, which can be any size. */
const maxMessageLength = 65_536;
/** Maximum length of a quoted name. Valid names have at most 253 characters. */
const maxNameLength = 1_000;
/** Maximum length of a single error. */
const maxErrorLength = 16_384;
/** Errors beyond this number are counted but not listed. */
const maxErrors = 100;

/** A failure Status. `details` and an empty `reason` are left out, as Kubernetes does; a very long message is cut. */
export function failure(reason: StatusReason, message: string, details?: StatusDetails): Status {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: shorten(message, maxMessageLength),
    reason,
    ...(details === undefined ? {} : { details }),
    code: statusCodes[reason],
  };
}

function named(resource: GroupResource, name: string): StatusDetails {
  return {
    ...(name === "" ? {} : { name: shorten(name, maxNameLength) }),
    ...(resource.group === "" ? {} : { group: resource.group }),
    kind: resource.resource,
  };
}

export function badRequest(message: string): ApiStatusError {
  return new ApiStatusError(failure("BadRequest", message));
}

export function notFound(resource: GroupResource, name: string): ApiStatusError {
  return new ApiStatusError(
    failure("NotFound", `${formatGroupResource(resource)} "${name}" not found`, named(resource, name)),
  );
}

/** The answer for a path below a served group version that names no resource. */
export function unknownResource(): ApiStatusError {
  return new ApiStatusError(failure("NotFound", "the server could not find the requested resource", {}));
}

export function alreadyExists(resource: GroupResource, name: string): ApiStatusError {
  return new ApiStatusError(
    failure("AlreadyExists", `${formatGroupResource(resource)} "${name}" already exists`, named(resource, name)),
  );
}

export function conflict(resource: GroupResource, name: string, why: string): ApiStatusError {
  return new ApiStatusError(
    failure(
      "Conflict",
      `Operation cannot be fulfilled on ${formatGroupResource(resource)} "${name}": ${why}`,
      named(resource, name),
    ),
  );
}

/** What Kubernetes says when a resourceVersion is stale. */
export const MODIFIED_SINCE_READ: string =
  "the object has been modified; please apply your changes to the latest version and try again";

export function forbidden(
  resource: GroupResource,
  name: string,
  why: string,
  causes?: readonly StatusCause[],
): ApiStatusError {
  const subject = name === "" ? formatGroupResource(resource) : `${formatGroupResource(resource)} "${name}"`;
  const details = { ...named(resource, name), ...(causes === undefined ? {} : { causes }) };
  return new ApiStatusError(failure("Forbidden", `${subject} is forbidden: ${why}`, details));
}

export function methodNotAllowed(resource: GroupResource, verb: string): ApiStatusError {
  return new ApiStatusError(
    failure(
      "MethodNotAllowed",
      `${verb} is not supported on resources of kind "${formatGroupResource(resource)}"`,
      named(resource, ""),
    ),
  );
}

/** 410: the version asked for is no longer kept. Clients list again. */
export function expired(message: string): ApiStatusError {
  return new ApiStatusError(failure("Expired", message));
}

/** 413: the request is too large or needs too much work. */
export function requestTooLarge(why: string): ApiStatusError {
  return new ApiStatusError(failure("RequestEntityTooLarge", `Request entity too large: ${why}`));
}

/**
 * 422 with `errors`, which must not be empty, as causes. Exact duplicates appear once in the message. Lists up to 100
 * errors (fewer if they are long) and counts the rest.
 */
export function invalid(
  kind: { readonly group: string; readonly kind: string },
  name: string,
  errors: readonly FieldError[],
): ApiStatusError {
  const causes = tellErrors(errors);
  const more = errors.length - causes.length;
  const shownName = shorten(name, maxNameLength);
  const lines = [
    ...new Set(causes.map(({ field, message }) => `${field}: ${message}`)),
    ...(more === 0 ? [] : [countMore(more)]),
  ];
  const text = lines.length === 1 ? lines[0] : `[${lines.join(", ")}]`;
  return new ApiStatusError(
    failure("Invalid", `${formatGroupKind(kind)} "${shownName}" is invalid: ${text}`, {
      ...(name === "" ? {} : { name: shownName }),
      ...(kind.group === "" ? {} : { group: kind.group }),
      ...(kind.kind === "" ? {} : { kind: kind.kind }),
      causes: more === 0 ? causes : [...causes, { message: countMore(more), field: "<nil>" }],
    }),
  );
}

/** 500 for a backend failure whose reason is shown to the client. */
export function internalError(why: string, options?: { readonly cause?: unknown }): ApiStatusError {
  const status = failure("InternalError", `Internal error occurred: ${why}`, { causes: [{ message: why }] });
  return new ApiStatusError(status, options);
}

/** 500 with a message but no reason, as Kubernetes returns for an unclassified error. */
export function unclassified(message: string): ApiStatusError {
  const { reason: _, ...status } = failure("InternalError", message);
  return new ApiStatusError(status);
}

function countMore(more: number): string {
  return more === 1 ? "1 more error" : `${more} more errors`;
}

/** Formats only the errors that will be reported, because each may quote a very large value. */
function tellErrors(errors: readonly FieldError[]): StatusCause[] {
  const causes: StatusCause[] = [];
  let length = 0;
  for (const error of errors) {
    if (causes.length === maxErrors || length > maxMessageLength / 2) break;
    const message = shorten(formatFieldErrorBody(error), maxErrorLength);
    causes.push({ reason: error.type, message, field: shorten(error.field, maxNameLength) });
    length += message.length;
  }
  return causes;
}
