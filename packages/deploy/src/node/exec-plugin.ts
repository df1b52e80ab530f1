import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { byCodeUnit, formatJson, isJsonObject, type JsonObject, SlipwayError } from "@slipway/objects";
import { untilAborted } from "@slipway/objects/cluster";
import { readYamlDocuments } from "@slipway/objects/yaml";
import type { ExecPlugin } from "../client/kubeconfig.ts";
import { invocationOf } from "./invocation.ts";
import { inTurn } from "./login-turns.ts";
import type { Environment } from "./proxy.ts";

/** The credentials that a user presents to the server. */
export interface Credentials {
  readonly token?: string | undefined;
  /** PEM. */
  readonly clientCertificate?: string | undefined;
  /** PEM. */
  readonly clientKey?: string | undefined;
}

interface Granted extends Credentials {
  readonly expiresMs: number;
}

const logins = new Map<string, ExecCredentials>();

/** All connections of a process share a login if the plugin cannot tell them apart, as in client-go. */
export function loginWith(plugin: ExecPlugin, surroundings: Environment): ExecCredentials {
  const { apiVersion, command, args, interactiveMode, cluster = null } = plugin;
  const env = { ...surroundings, ...plugin.env };
  const variables = Object.keys(env)
    .sort(byCodeUnit)
    .flatMap((name) => (env[name] === undefined ? [] : `${name}=${env[name]}`));
  const key = formatJson([apiVersion, command, args, variables, interactiveMode, cluster]);
  const login = logins.get(key) ?? new ExecCredentials(plugin, env);
  logins.set(key, login);
  return login;
}

/** Credentials from an exec plugin such as `aws eks get-token`, cached until they expire or are rejected. */
class ExecCredentials {
  readonly #plugin: ExecPlugin;
  readonly #env: Environment;
  #granted: Granted | undefined;
  #asking: Promise<Granted> | undefined;
  /** Of the requests that wait for the plugin. */
  #signals: (AbortSignal | undefined)[] = [];

  constructor(plugin: ExecPlugin, env: Environment) {
    this.#plugin = plugin;
    this.#env = env;
  }

  /** @throws {SlipwayError} `READ_FAILED` if the plugin returns no credentials. */
  async get(signal?: AbortSignal): Promise<Credentials> {
    if (this.#granted !== undefined && this.#granted.expiresMs > Date.now()) return this.#granted;
    this.#signals.push(signal);
    this.#asking ??= inTurn(async () => {
      // After Ctrl-C at one prompt, the next must not appear.
      if (this.#signals.every((each) => each?.aborted)) signal?.throwIfAborted();
      this.#granted = await ask(this.#plugin, this.#env);
      return this.#granted;
    }).finally(() => {
      this.#asking = undefined;
      this.#signals = [];
    });
    return untilAborted(this.#asking, signal);
  }

  /** Discards credentials that the server rejected, so that the next request runs the plugin again. */
  refuse(credentials: Credentials): void {
    if (this.#granted === credentials) this.#granted = undefined;
  }
}

/** @see Kubernetes documentation, "client-go credential plugins" */
async function ask(
  { apiVersion, command, args, interactiveMode, cluster, installHint }: ExecPlugin,
  env: Environment,
): Promise<Granted> {
  const fail = (fact: string, cause?: unknown): SlipwayError => {
    const hint = installHint === undefined ? "" : `\n${installHint.trim()}`;
    return new SlipwayError(`credential plugin ${command}: ${fact}${hint}`, { code: "READ_FAILED", cause });
  };
  const interactive = interactiveMode !== "Never" && process.stdin.isTTY === true;
  if (interactiveMode === "Always" && !interactive) throw fail("it wants to ask something, and there is no terminal.");
  const spec: JsonObject = { interactive, ...(cluster === undefined ? {} : { cluster }) };
  const info = formatJson({ kind: "ExecCredential", apiVersion, spec });
  try {
    const invocation = invocationOf(command, args, { env });
    const child = spawn(invocation.file, invocation.args, {
      stdio: [interactive ? "inherit" : "ignore", "pipe", "inherit"],
      env: { ...env, KUBERNETES_EXEC_INFO: info },
      windowsVerbatimArguments: invocation.windowsVerbatimArguments,
    });
    const [output, [exitCode]] = await Promise.all([text(child.stdout), once(child, "close")]);
    if (exitCode !== 0) throw fail(`it ended with exit code ${exitCode}.`);
    const credentials = readCredentials(output, apiVersion);
    if (credentials !== undefined) return credentials;
    throw fail(`it printed no ExecCredential of ${apiVersion} with a token or a certificate.`);
  } catch (cause) {
    if (SlipwayError.isSlipwayError(cause)) throw cause;
    const isMissing = cause instanceof Error && "code" in cause && cause.code === "ENOENT";
    throw fail(
      isMissing ? "there is no such program. Install it, or correct users[].user.exec.command." : "it cannot be run.",
      cause,
    );
  }
}

/** The plugin's output is secret and must never appear in an error. */
function readCredentials(output: string, wanted: string): Granted | undefined {
  let value: unknown;
  try {
    value = output.trimStart().startsWith("{")
      ? JSON.parse(output)
      : readYamlDocuments(output, { source: "" })[0]?.value;
  } catch {
    return undefined;
  }
  if (!isJsonObject(value) || value.kind !== "ExecCredential" || value.apiVersion !== wanted) return undefined;
  const status = isJsonObject(value.status) ? value.status : {};
  const read = (name: string): string | undefined => {
    const member = status[name];
    return typeof member === "string" && member !== "" ? member : undefined;
  };
  const [token, clientCertificate, clientKey] = [read("token"), read("clientCertificateData"), read("clientKeyData")];
  if ((clientCertificate === undefined) !== (clientKey === undefined)) return undefined;
  if (token === undefined && clientCertificate === undefined) return undefined;
  const expiresMs = Date.parse(read("expirationTimestamp") ?? "");
  return {
    token,
    clientCertificate,
    clientKey,
    expiresMs: Number.isNaN(expiresMs) ? Number.POSITIVE_INFINITY : expiresMs,
  };
}
