import type { LogFormat } from "@slipway/apiserver";
import { type Command, InvalidArgumentError, Option } from "commander";
import { parseLogFormat, parsePort, parseVerbosity } from "../commands/server-flags.ts";
import type { AuditFlags } from "../output/audit-file.ts";
import { type ReleaseFlagTexts, usage } from "./release-flags.ts";

/** The flags of cozystack-api and of the Kubernetes library that it is built on, and a few of our own. */
export interface ServeFlags extends ReleaseFlagTexts, AuditFlags {
  readonly bindAddress: string;
  readonly securePort: number;
  readonly shutdownDelayDuration: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly certificateSecret?: string;
  readonly certDir?: string;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
  readonly tlsSniCertKey?: readonly string[];
  readonly tlsCipherSuites?: readonly string[];
  readonly tlsMinVersion?: string;
  readonly http2MaxStreamsPerConnection: number;
  readonly disableHttp2Serving?: boolean;
  readonly authenticationKubeconfig?: string;
  readonly authenticationTokenWebhookCacheTtl: string;
  readonly authenticationSkipLookup?: boolean;
  readonly authenticationTolerateLookupFailure?: boolean;
  readonly clientCaFile?: string;
  readonly requestheaderClientCaFile?: string;
  readonly requestheaderAllowedNames?: readonly string[];
  readonly requestheaderUsernameHeaders?: readonly string[];
  readonly requestheaderUidHeaders?: readonly string[];
  readonly requestheaderGroupHeaders?: readonly string[];
  readonly requestheaderExtraHeadersPrefix?: readonly string[];
  readonly authorizationKubeconfig?: string;
  readonly authorizationWebhookCacheAuthorizedTtl: string;
  readonly authorizationWebhookCacheUnauthorizedTtl: string;
  readonly authorizationAlwaysAllowPaths?: readonly string[];
  readonly enableAdmissionPlugins?: readonly string[];
  readonly disableAdmissionPlugins?: readonly string[];
  readonly verbosity: number;
  /** klog's spelling of `--verbosity`. */
  readonly v?: number;
  readonly logFormat: LogFormat;
}

export function addServeFlags(command: Command): Command {
  for (const { flags } of unsupported) {
    for (const name of flags) command.addOption(new Option(`--${name} [value]`).hideHelp());
  }
  return command
    .optionsGroup("Serving:")
    .option("--bind-address <address>", "address to listen on", "0.0.0.0")
    .option("--secure-port <number>", "port to listen on; 0 picks a free one", parsePort, 443)
    .option("--kubeconfig <file>", "the cluster (default: $KUBECONFIG, the pod's service account, ~/.kube/config)")
    .option("--context <name>", "context of the kubeconfig")
    .option("--shutdown-delay-duration <duration>", "how long to keep serving after SIGTERM, while /readyz fails", "0s")
    .option("--http2-max-streams-per-connection <n>", "concurrent requests per connection", parseCount, 1000)
    .option("--disable-http2-serving [bool]", "serve HTTP/1.1 only", parseBoolean)
    .optionsGroup("TLS:")
    .option("--certificate-secret <namespace/name>", "issue and renew the certificate, and keep it in this Secret")
    .option("--tls-cert-file <file>", "PEM certificate; reloaded when it changes")
    .option("--tls-private-key-file <file>", "its private key")
    .option("--cert-dir <directory>", "holds apiserver.crt and apiserver.key; self-signed if missing")
    .option("--tls-sni-cert-key <crt,key[:names]>", "a certificate for certain server names; repeatable", collect)
    .option("--tls-cipher-suites <list>", "TLS 1.2 cipher suites, by their IANA names", parseList)
    .option("--tls-min-version <version>", "VersionTLS12 (default) or VersionTLS13")
    .optionsGroup("Releases:")
    .option("--helmrelease-interval <duration>", "how often Flux reconciles a release", "5m")
    .option("--helmrelease-retry-interval <duration>", "how long Flux waits before a retry", "30s")
    .option("--helmrelease-install-timeout <duration>", "unless the definition overrides it", "10m")
    .option("--helmrelease-upgrade-timeout <duration>", "unless the definition overrides it", "10m")
    .option("--helmrelease-max-history <number>", "revisions that Helm keeps; 0 keeps all", "5")
    .optionsGroup("Authentication:")
    .option("--authentication-kubeconfig <file>", "the cluster that reviews tokens and publishes the client CAs")
    .option("--authentication-token-webhook-cache-ttl <duration>", "how long a TokenReview is cached", "10s")
    .option("--authentication-skip-lookup [bool]", "do not read the client CAs from the cluster", parseBoolean)
    .option("--authentication-tolerate-lookup-failure [bool]", "start even if they cannot be read", parseBoolean)
    .option("--client-ca-file <file>", "CA of user certificates, instead of the cluster's")
    .option("--requestheader-client-ca-file <file>", "CA of the front proxy; enables the flags below")
    .option("--requestheader-allowed-names <list>", "common names of the front proxy (default: any)", parseList)
    .option("--requestheader-username-headers <list>", "(default: x-remote-user)", parseList)
    .option("--requestheader-uid-headers <list>", "(default: none)", parseList)
    .option("--requestheader-group-headers <list>", "(default: x-remote-group)", parseList)
    .option("--requestheader-extra-headers-prefix <list>", "(default: x-remote-extra-)", parseList)
    .optionsGroup("Authorization and admission:")
    .option("--authorization-kubeconfig <file>", "the cluster that reviews access")
    .option("--authorization-webhook-cache-authorized-ttl <duration>", "how long an approval is cached", "10s")
    .option("--authorization-webhook-cache-unauthorized-ttl <duration>", "how long a denial is cached", "10s")
    .option("--authorization-always-allow-paths <list>", "paths open to everyone, besides health checks", parseList)
    .option("--enable-admission-plugins <list>", "all plugins are on by default", parseList)
    .option("--disable-admission-plugins <list>", "such as MutatingAdmissionWebhook", parseList)
    .optionsGroup("Logging:")
    .option("-v, --verbosity <level>", "0 logs failures, 3 also logs requests", parseVerbosity, 0)
    .addOption(new Option("--v <level>").argParser(parseVerbosity).hideHelp())
    .option("--log-format <format>", "text or json", parseLogFormat, "text")
    .option("--audit-policy-file <file>", "a Policy of audit.k8s.io/v1")
    .option("--audit-log-path <file>", "where audit events are written; - is stdout");
}

interface UnsupportedFlags {
  readonly flags: readonly string[];
  readonly why: string;
  /** Whether ignoring them would weaken security, so that the server does not start. */
  readonly isRefused?: true;
}

const auditTuning = [
  "mode",
  "version",
  ...["buffer-size", "max-size", "max-wait", "throttle-burst", "throttle-enable", "throttle-qps"].map(
    (name) => `batch-${name}`,
  ),
  ...["enabled", "max-batch-size", "max-event-size"].map((name) => `truncate-${name}`),
];

const unsupported: readonly UnsupportedFlags[] = [
  { flags: ["profiling", "contention-profiling", "debug-socket-path"], why: "use NODE_OPTIONS=--inspect to profile" },
  { flags: ["enable-priority-and-fairness"], why: "each user always gets a fair share" },
  { flags: ["permit-address-sharing", "permit-port-sharing"], why: "SO_REUSEADDR is always on, SO_REUSEPORT off" },
  { flags: ["tracing-config-file"], why: "no traces are exported" },
  {
    flags: ["vmodule", "log-flush-frequency", "logtostderr", "alsologtostderr", "stderrthreshold"],
    why: "the log goes to stderr, unbuffered",
  },
  {
    flags: ["maxage", "maxbackup", "maxsize", "compress"].map((name) => `audit-log-${name}`),
    why: "the audit log is not rotated; use --audit-log-path=- or logrotate with copytruncate",
  },
  {
    flags: ["format", ...auditTuning].map((name) => `audit-log-${name}`),
    why: "each event is written at once, as JSON",
  },
  {
    flags: ["initial-backoff", ...auditTuning].map((name) => `audit-webhook-${name}`),
    why: "there is no audit webhook",
  },
  {
    flags: ["audit-webhook-config-file"],
    why: "Use --audit-log-path, or the audit webhook of kube-apiserver.",
    isRefused: true,
  },
  {
    flags: ["admission-control-config-file"],
    why: "Remove it if your webhooks accept callers without credentials.",
    isRefused: true,
  },
  { flags: ["egress-selector-config-file"], why: "Remove it if the pod may reach webhooks directly.", isRefused: true },
];

/**
 * Returns a log line for each given flag that has no effect.
 *
 * @throws {SlipwayError} `USAGE` for a flag that cannot be ignored safely
 */
export function describeIgnoredFlags(given: ServeFlags): string[] {
  const isGiven = (name: string): boolean => (Reflect.get(given, new Option(`--${name}`).attributeName()) ?? "") !== "";
  return unsupported.flatMap(({ flags, why, isRefused }) =>
    flags.filter(isGiven).map((name) => {
      if (isRefused) throw usage(`--${name} is not supported. ${why}`);
      return `--${name} has no effect: ${why}`;
    }),
  );
}

function collect(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, text];
}

/** Comma-separated and repeatable, as in Go's pflag. */
function parseList(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, ...text.split(",").filter((item) => item !== "")];
}

function parseBoolean(text: string): boolean {
  if (!/^(?:1|t|true|0|f|false)$/i.test(text)) throw new InvalidArgumentError("Expected true or false.");
  return /^[1t]/i.test(text);
}

function parseCount(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("Expected a number.");
  return Number(text);
}
