import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { auditLog, type RequestLog } from "@slipway/apiserver";
import { SlipwayError } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";
import type { CliHost } from "../host.ts";

export interface AuditFlags {
  readonly auditPolicyFile?: string;
  readonly auditLogPath?: string;
}

export interface AuditFile extends AsyncDisposable {
  readonly log: RequestLog;
}

/**
 * Appends audit events to the `--audit-log-path` file, which only its owner can read.
 *
 * @returns `undefined` if auditing is off
 * @throws {SlipwayError} `USAGE` for invalid flags or policies; `READ_FAILED`
 */
export async function openAuditFile(
  flags: AuditFlags,
  { cwd, server, stdout }: CliHost,
  serverUser?: () => string,
): Promise<AuditFile | undefined> {
  const { auditPolicyFile, auditLogPath } = flags;
  if (auditPolicyFile === undefined && auditLogPath === undefined) return undefined;
  if (auditPolicyFile === undefined || auditLogPath === undefined) {
    throw new SlipwayError("--audit-policy-file and --audit-log-path must be used together.", {
      code: "USAGE",
    });
  }
  const source = resolve(cwd, auditPolicyFile);
  const policy = readYaml(await readFile(source, "utf8").catch(cannotOpen(source)), { source });
  if (auditLogPath === "-") {
    return {
      log: auditLog({ policy, serverUser, now: server.now, write: stdout.write }),
      [Symbol.asyncDispose]: async () => {},
    };
  }
  const path = resolve(cwd, auditLogPath);
  const file = createWriteStream(path, { flags: "a", mode: 0o600 });
  const log = auditLog({ policy, serverUser, now: server.now, write: (line) => void file.write(line) });
  await once(file, "open").catch(cannotOpen(path));
  file.on("error", (error) => server.logError("audit log", error));
  return {
    log,
    async [Symbol.asyncDispose]() {
      if (file.errored === null) await new Promise<void>((done) => file.end(() => done()));
    },
  };
}

function cannotOpen(path: string): (cause: unknown) => never {
  return (cause) => {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new SlipwayError(`${path} cannot be opened: ${why}`, { code: "READ_FAILED", cause });
  };
}
