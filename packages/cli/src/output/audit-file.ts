import { resolve } from "node:path";
import { auditLog, type RequestLog } from "@slipway/apiserver/generic";
import { SlipwayError } from "@slipway/objects";
import { readTextFile } from "@slipway/objects/node";
import { readYaml } from "@slipway/objects/yaml";
import type { CliHost } from "../host.ts";
import { openRotatedFile, type Rotation } from "./rotated-file.ts";

export interface AuditFlags {
  readonly auditPolicyFile?: string;
  readonly auditLogPath?: string;
}

export interface AuditFile extends AsyncDisposable {
  readonly log: RequestLog;
}

/** Receives audit events, each as one line of JSON. */
export interface AuditSink extends AsyncDisposable {
  write(line: string): void;
}

export interface AuditOptions {
  /** The user as whom the server writes backing objects. */
  readonly serverUser?: (() => string) | undefined;
  readonly rotation?: Rotation | undefined;
  /** Also receives the events. The caller disposes it. */
  readonly webhook?: AuditSink | undefined;
}

/**
 * Writes the events that `--audit-policy-file` selects to `--audit-log-path` and to the webhook.
 *
 * @returns `undefined` if auditing is off
 * @throws {SlipwayError} `USAGE` for invalid flags or policies; `READ_FAILED`
 */
export async function openAuditFile(
  { auditPolicyFile = "", auditLogPath = "" }: AuditFlags,
  host: CliHost,
  { serverUser, rotation, webhook }: AuditOptions = {},
): Promise<AuditFile | undefined> {
  const hasBackend = auditLogPath !== "" || webhook !== undefined;
  if (auditPolicyFile === "" && !hasBackend) return undefined;
  if (auditPolicyFile === "" || !hasBackend) {
    throw new SlipwayError("--audit-policy-file and --audit-log-path must be used together.", { code: "USAGE" });
  }
  const source = resolve(host.cwd, auditPolicyFile);
  const policy = readYaml(await readTextFile(source).catch(cannotOpen(source)), { source });
  const write = (line: string): void => {
    file?.write(line);
    webhook?.write(line);
  };
  const log = auditLog({ policy, serverUser, now: host.server.now, write });
  const file = auditLogPath === "" ? undefined : await openLog(auditLogPath, host, rotation);
  return { log, [Symbol.asyncDispose]: async () => file?.[Symbol.asyncDispose]() };
}

async function openLog(name: string, { cwd, server, stdout }: CliHost, rotation?: Rotation): Promise<AuditSink> {
  if (name === "-") return { write: stdout.write, [Symbol.asyncDispose]: async () => {} };
  const path = resolve(cwd, name);
  const onError = (error: unknown): void => server.logError("audit log", error);
  const file = await openRotatedFile(path, { rotation, now: server.now, onError }).catch(cannotOpen(path));
  file.on("error", onError);
  return {
    write: (line) => void file.write(line),
    [Symbol.asyncDispose]: () => new Promise<void>((done) => file.end(() => done())),
  };
}

function cannotOpen(path: string): (cause: unknown) => never {
  return (cause) => {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new SlipwayError(`${path} cannot be opened: ${why}`, { code: "READ_FAILED", cause });
  };
}
