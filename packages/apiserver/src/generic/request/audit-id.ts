/** Client-supplied audit IDs can be any length, so logs truncate them to this. */
const loggedLength = 64;

/** Returns the request's own audit ID, so that it matches a proxy's logs, or generates a new one. */
export function auditIdOf(header: string | undefined, fresh: () => string): string {
  return header === undefined || header === "" ? fresh() : header;
}

/** Truncates the ID for logs and error messages. */
export function shortAuditId(auditId: string): string {
  return auditId.slice(0, loggedLength);
}
