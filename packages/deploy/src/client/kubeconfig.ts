import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  SlipwayError,
  setMember,
  textAt,
  type UserInfo,
} from "@slipway/objects";
import { readYamlDocuments, type YamlDocument } from "@slipway/objects/yaml";

/** The entries of one or several kubeconfig files, before one context of them is chosen. */
export interface Kubeconfig {
  /** The files, in their order, for messages. */
  readonly sources: readonly string[];
  readonly currentContext: string | undefined;
  readonly clusters: ReadonlyMap<string, KubeconfigEntry>;
  readonly contexts: ReadonlyMap<string, KubeconfigEntry>;
  readonly users: ReadonlyMap<string, KubeconfigEntry>;
  /** In a pod, its namespace, which is the default for a context that names none. */
  readonly podNamespace?: string | undefined;
}

export interface KubeconfigEntry {
  /** The file it is in; its paths are relative to the folder of that file. */
  readonly source: string;
  /** Where in the file: `users[0].user`. */
  readonly field: string;
  readonly value: JsonObject;
}

/** All that is needed to speak to one server as one user. */
export interface ConnectionSettings {
  /** `https://host:port`, with a path when the API is below one, without a slash at its end. */
  readonly server: string;
  /** The context's namespace, or else the pod's, or else `default`. */
  readonly namespace: string;
  /** Whether `namespace` is the pod's, because the context names none. @default false */
  readonly isPodNamespace?: boolean | undefined;
  readonly tls: TlsSettings;
  /** `username:password`; see {@link KubeconfigSelection.allowsBasicAuth}. */
  readonly basicAuth?: string | undefined;
  readonly token?: string | undefined;
  /** Takes precedence over `token`. These files are rotated while clients run, so reread it periodically. */
  readonly tokenFile?: string | undefined;
  /** Hands out the credentials, when the kubeconfig has none itself. */
  readonly exec?: ExecPlugin | undefined;
  /** Provides the token, when the kubeconfig has none itself. */
  readonly oidc?: OidcProvider | undefined;
  /** The user to impersonate. */
  readonly actAs?: UserInfo | undefined;
  /** The URL of the proxy in front of the server. Absent: that of the environment, if any. */
  readonly proxy?: string | undefined;
  /** Whether to ask for uncompressed responses. @default false */
  readonly disableCompression?: boolean | undefined;
}

/** A user's `auth-provider: oidc`. */
export interface OidcProvider {
  /** The kubeconfig file that has the refresh token, and in which renewed tokens are saved. */
  readonly source: string;
  /** The user's name in that file. */
  readonly user: string;
  readonly issuerUrl: string;
  readonly clientId: string;
  readonly clientSecret?: string | undefined;
  /** PEM, for the issuer. Absent: the authorities that the system trusts. */
  readonly ca?: string | undefined;
  readonly idToken?: string | undefined;
}

/** A program that hands out credentials. */
export interface ExecPlugin {
  /** Of the ExecCredential that it reads and prints. */
  readonly apiVersion: string;
  /** A name to be found in PATH, or an absolute path. */
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly interactiveMode: "Never" | "IfAvailable" | "Always";
  /** Shown if the program is not installed. */
  readonly installHint?: string | undefined;
  /** Cluster information for the plugin, if it asks for it. */
  readonly cluster?: JsonObject | undefined;
}

export interface TlsSettings {
  /** PEM. Absent: the authorities that the system trusts. */
  readonly ca?: string | undefined;
  /** PEM. */
  readonly clientCertificate?: string | undefined;
  /** PEM. */
  readonly clientKey?: string | undefined;
  /** The name to verify the server's certificate against, if it differs from the URL's host. */
  readonly serverName?: string | undefined;
  readonly insecureSkipVerify: boolean;
}

export interface KubeconfigSelection {
  /** @default the file's current-context */
  readonly context?: string | undefined;
  /** Reads a file referenced by the kubeconfig. */
  readonly readFile: (path: string) => Promise<string>;
  /** Whether the user may have a password. Webhooks accept passwords; API servers do not. @default false */
  readonly allowsBasicAuth?: boolean | undefined;
}

/**
 * Parses a kubeconfig. `source` is its path, used in messages and to resolve relative paths. An empty file has no
 * entries.
 *
 * @throws {SlipwayError} `INVALID_YAML`, or `INVALID_OBJECT` listing all structural problems.
 */
export function parseKubeconfig(text: string, source: string): Kubeconfig {
  const problems = new Problems();
  const [document, second] = readDocuments(text, source);
  const config = document?.value ?? {};
  if (second !== undefined) problems.add(source, "", "has several documents. Keep one of them.");
  if (!isJsonObject(config)) {
    problems.add(source, "", "is no mapping. Check that the file is a kubeconfig.");
    throw problems.error();
  }
  const { apiVersion = "v1", kind = "Config" } = config;
  if (apiVersion !== "v1" || kind !== "Config") {
    problems.add(source, "", `is ${show(kind)} in ${show(apiVersion)}. A kubeconfig is Config in v1.`);
  }
  const current = config["current-context"];
  if (!isAbsent(current) && typeof current !== "string") problems.add(source, "current-context", "is no string.");
  const kubeconfig: Kubeconfig = {
    sources: [source],
    currentContext: typeof current === "string" && current !== "" ? current : undefined,
    clusters: readEntries(config, source, "clusters", "cluster", problems),
    contexts: readEntries(config, source, "contexts", "context", problems),
    users: readEntries(config, source, "users", "user", problems),
  };
  problems.throwAny();
  return kubeconfig;
}

function readDocuments(text: string, source: string): YamlDocument[] {
  try {
    return readYamlDocuments(text, { source });
  } catch (error) {
    throw SlipwayError.isSlipwayError(error) ? withoutExcerpts(error) : error;
  }
}

/** Removes source excerpts from parse errors, because a kubeconfig may contain tokens or keys. */
function withoutExcerpts({ message, code }: SlipwayError): SlipwayError {
  const lines = message.split("\n").filter((line) => !/^\s*\d*\s*\|/.test(line));
  return new SlipwayError(lines.join("\n"), { code });
}

/** Merges files as kubectl does for KUBECONFIG: the first to define an entry or current-context wins entirely. */
export function mergeKubeconfigs(files: readonly Kubeconfig[]): Kubeconfig {
  const merged = (pick: (file: Kubeconfig) => ReadonlyMap<string, KubeconfigEntry>): Map<string, KubeconfigEntry> =>
    new Map(files.toReversed().flatMap((file) => [...pick(file)]));
  return {
    sources: files.flatMap(({ sources }) => sources),
    currentContext: files.find(({ currentContext }) => currentContext !== undefined)?.currentContext,
    clusters: merged(({ clusters }) => clusters),
    contexts: merged(({ contexts }) => contexts),
    users: merged(({ users }) => users),
  };
}

/**
 * Resolves the server and user of one context.
 *
 * @throws {SlipwayError} `USAGE` if the context is missing or needs an unsupported feature; `INVALID_OBJECT` listing
 * all problems with its cluster and user. Errors from `readFile` propagate.
 */
export async function selectConnection(
  config: Kubeconfig,
  { context: name = config.currentContext, readFile, allowsBasicAuth = false }: KubeconfigSelection,
): Promise<ConnectionSettings> {
  const context = findContext(config, name);
  const problems = new Problems();
  const {
    cluster: clusterName,
    user: userName,
    namespace,
  } = new Stanza(context, problems).texts("cluster", "user", "namespace");
  const clusterEntry = config.clusters.get(clusterName ?? "");
  if (clusterEntry === undefined) {
    problems.add(context.source, context.field, `names the cluster "${clusterName ?? ""}", which is nowhere defined.`);
  }
  const userEntry = userName === undefined ? nobody : config.users.get(userName);
  if (userEntry === undefined) {
    problems.add(context.source, context.field, `names the user "${userName}", which is nowhere defined.`);
  }
  problems.throwAny();
  const cluster = new Stanza(clusterEntry ?? nobody, problems);
  const user = new Stanza(userEntry ?? nobody, problems);
  refuseUnsupported(user, [
    ...(allowsBasicAuth ? ["username", "password"] : []),
    ...(textAt(user.value, "auth-provider", "name") === "oidc" ? ["auth-provider"] : []),
  ]);
  const server = readServer(cluster);
  const ca = await cluster.content("certificate-authority", readFile);
  const insecureSkipVerify = cluster.flag("insecure-skip-tls-verify");
  if (insecureSkipVerify && ca !== undefined) {
    cluster.problem("insecure-skip-tls-verify", "makes no sense beside a certificate-authority. Remove one of them.");
  }
  const clientCertificate = await user.content("client-certificate", readFile);
  const clientKey = await user.content("client-key", readFile);
  if ((clientCertificate === undefined) !== (clientKey === undefined)) {
    const [has, lacks] = clientKey === undefined ? ["certificate", "key"] : ["key", "certificate"];
    user.problem(`client-${has}`, `needs its client-${lacks} or client-${lacks}-data.`);
  }
  const { "tls-server-name": serverName } = cluster.texts("tls-server-name");
  const { token, username, password = "" } = user.texts("token", "username", "password");
  const tokenFile = user.path("tokenFile");
  const { "proxy-url": proxy } = cluster.texts("proxy-url");
  const exec = readExecPlugin(user, cluster, { server, ca, serverName, insecureSkipVerify, proxy });
  const actAs = readActAs(user);
  const oidc = await readOidcProvider(user, { source: userEntry?.source ?? "", user: userName ?? "" }, readFile);
  const disableCompression = cluster.flag("disable-compression");
  problems.throwAny();
  const anonymous = {
    server,
    namespace: namespace ?? config.podNamespace ?? "default",
    ...(namespace === undefined && config.podNamespace !== undefined ? { isPodNamespace: true } : {}),
    tls: { ca, serverName, insecureSkipVerify },
    actAs,
    proxy,
    ...(disableCompression ? { disableCompression } : {}),
  };
  // As in kubectl, credentials are never sent in the clear.
  if (server.startsWith("http:")) return anonymous;
  const tls = { ...anonymous.tls, clientCertificate, clientKey };
  return { ...anonymous, tls, basicAuth: username && `${username}:${password}`, token, tokenFile, exec, oidc };
}

async function readOidcProvider(
  user: Stanza,
  origin: Pick<OidcProvider, "source" | "user">,
  readFile: KubeconfigSelection["readFile"],
): Promise<OidcProvider | undefined> {
  const provider = user.below("auth-provider");
  if (provider === undefined) return undefined;
  const config = provider.below("config");
  const fields = config?.texts("idp-issuer-url", "client-id", "client-secret", "id-token");
  const [issuerUrl, clientId] = [fields?.["idp-issuer-url"], fields?.["client-id"]];
  if (issuerUrl === undefined || clientId === undefined) {
    provider.problem("config", "needs idp-issuer-url and client-id.");
    return undefined;
  }
  const ca = await config?.content("idp-certificate-authority", readFile);
  return { ...origin, issuerUrl, clientId, clientSecret: fields?.["client-secret"], ca, idToken: fields?.["id-token"] };
}

const EXEC_GROUP = "client.authentication.k8s.io";
const execModes = ["Never", "IfAvailable", "Always"] as const;

function readExecPlugin(
  user: Stanza,
  cluster: Stanza,
  known: Pick<ConnectionSettings, "server" | "proxy"> & Pick<TlsSettings, "ca" | "serverName" | "insecureSkipVerify">,
): ExecPlugin | undefined {
  const exec = user.below("exec");
  if (exec === undefined) return undefined;
  const {
    apiVersion = "",
    command = "",
    interactiveMode: mode,
    installHint,
  } = exec.texts("apiVersion", "command", "interactiveMode", "installHint");
  if (command === "") exec.problem("command", "is missing. Name the program that hands out credentials.");
  if (apiVersion !== `${EXEC_GROUP}/v1` && apiVersion !== `${EXEC_GROUP}/v1beta1`) {
    exec.problem("apiVersion", `${show(apiVersion)} is not known. Use ${EXEC_GROUP}/v1.`);
  }
  const interactiveMode = execModes.find((each) => each === (mode ?? "IfAvailable"));
  if (interactiveMode === undefined)
    exec.problem("interactiveMode", `${show(mode ?? "")} is none of ${execModes.join(", ")}.`);
  const env = exec.list("env").map((entry) => (isJsonObject(entry) ? [entry.name, entry.value] : []));
  const config = cluster.list("extensions").find((each) => isJsonObject(each) && each.name === `${EXEC_GROUP}/exec`);
  const { server, ca, serverName, insecureSkipVerify, proxy } = known;
  const info: JsonObject = {
    server,
    ...(serverName === undefined ? {} : { "tls-server-name": serverName }),
    ...(insecureSkipVerify ? { "insecure-skip-tls-verify": true } : {}),
    ...(ca === undefined ? {} : { "certificate-authority-data": toBase64(ca) }),
    ...(proxy === undefined ? {} : { "proxy-url": proxy }),
    ...(isJsonObject(config) ? { config: config.extension ?? null } : {}),
  };
  return {
    apiVersion,
    // A bare name is looked up in PATH; a path is relative to the folder of the kubeconfig.
    command: command.includes("/") ? (exec.path("command") ?? command) : command,
    args: exec.list("args").map(String),
    env: Object.fromEntries(
      env.filter(([name]) => typeof name === "string").map(([name, value]) => [name, String(value ?? "")]),
    ),
    interactiveMode: interactiveMode ?? "Never",
    installHint,
    ...(exec.flag("provideClusterInfo") ? { cluster: info } : {}),
  };
}

function readActAs(user: Stanza): UserInfo | undefined {
  const { as: name, "as-uid": uid } = user.texts("as", "as-uid");
  const groups = user.list("as-groups").map(String);
  const extras = Object.entries(user.below("as-user-extra")?.value ?? {});
  if (name !== undefined) {
    const extra = Object.fromEntries(
      extras.map(([key, values]) => [key, isJsonArray(values) ? values.map(String) : []]),
    );
    return { name, uid, groups, ...(extras.length === 0 ? {} : { extra }) };
  }
  if (uid !== undefined || groups.length > 0 || extras.length > 0) {
    user.problem("as", "is missing, and there are other fields about whom to act as. Name the user.");
  }
  return undefined;
}

/** A context without a user is one for anonymous requests. */
const nobody: KubeconfigEntry = { source: "", field: "", value: {} };

function findContext({ sources, contexts, currentContext }: Kubeconfig, name: string | undefined): KubeconfigEntry {
  const found = name === undefined ? undefined : contexts.get(name);
  if (found !== undefined) return found;
  const files = sources.length === 0 ? "kubeconfig" : sources.join(", ");
  const known = contexts.size === 0 ? "There is none" : `There are ${[...contexts.keys()].map(show).join(", ")}`;
  const problem =
    name === undefined
      ? "no current-context is set, and no context was asked for"
      : `no context is named ${show(name)}${name === currentContext ? ", which current-context says" : ""}`;
  throw new SlipwayError(`${files}: ${problem}. ${known}.`, { code: "USAGE" });
}

type Entries = ReadonlyMap<string, KubeconfigEntry>;

/** Reads a named list, such as `clusters: [{name, cluster}]`. */
function readEntries(config: JsonObject, source: string, list: string, member: string, problems: Problems): Entries {
  const entries = new Map<string, KubeconfigEntry>();
  const items = getMember(config, list);
  if (isAbsent(items)) return entries;
  if (!isJsonArray(items)) {
    problems.add(source, list, "is no list.");
    return entries;
  }
  for (const [index, item] of items.entries()) {
    const where = `${list}[${index}]`;
    const name = isJsonObject(item) ? getMember(item, "name") : undefined;
    const value = isJsonObject(item) ? (getMember(item, member) ?? {}) : undefined;
    if (typeof name !== "string") problems.add(source, `${where}.name`, "is missing or no string.");
    else if (!isJsonObject(value)) problems.add(source, `${where}.${member}`, "is no mapping.");
    else if (entries.has(name)) problems.add(source, `${where}.name`, `${show(name)} is there twice. Rename one.`);
    else entries.set(name, { source, field: `${where}.${member}`, value });
  }
  return entries;
}

function readServer(cluster: Stanza): string {
  const { server } = cluster.texts("server");
  if (server === undefined) {
    cluster.problem("server", "is missing. Give the URL of the API server.");
    return "";
  }
  // To kubectl, a bare `host:port` means plain HTTP, even beside a certificate authority.
  const address = /^[^/]+\/?$/.test(server) ? `http://${server}` : server;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url === undefined || (url.protocol !== "https:" && url.protocol !== "http:")) {
    cluster.problem("server", `${show(server)} is no URL that begins with https:// or http://.`);
    return "";
  }
  if (url.username !== "" || url.password !== "" || url.search !== "" || url.hash !== "") {
    cluster.problem("server", `${show(url.origin + url.pathname)} has more than host, port and path. Remove the rest.`);
  }
  return `${url.origin}${url.pathname.replace(/\/+$/, "")}`;
}

const useOthers = "Use a user with a token or a client certificate";
/** Unsupported fields that affect the user's identity. Ignoring them would be worse than failing to connect. */
const unsupportedUserFields: Readonly<Record<string, string>> = {
  "auth-provider": "the only auth provider is oidc. Use your provider's credential plugin, under exec.",
  username: `API servers no longer take passwords. ${useOthers}.`,
  password: `API servers no longer take passwords. ${useOthers}.`,
};

function refuseUnsupported(user: Stanza, allowed: readonly string[]): void {
  const lines = Object.entries(unsupportedUserFields)
    .filter(([name]) => !allowed.includes(name))
    .map(([name, why]) => user.refusal(name, why))
    .filter((line) => line !== undefined);
  if (lines.length > 0) throw new SlipwayError(lines.join("\n"), { code: "USAGE" });
}

/** The fields of one entry. Null and the empty text are absent, as for kubectl. */
class Stanza {
  readonly #entry: KubeconfigEntry;
  readonly #problems: Problems;

  constructor(entry: KubeconfigEntry, problems: Problems) {
    this.#entry = entry;
    this.#problems = problems;
  }

  problem(name: string, text: string): void {
    this.#problems.add(this.#entry.source, `${this.#entry.field}.${name}`, text);
  }

  refusal(name: string, why: string): string | undefined {
    const value = getMember(this.#entry.value, name);
    if (isAbsent(value) || value === "") return undefined;
    const program = isJsonObject(value) ? (value.command ?? value.name) : undefined;
    const shown = typeof program === "string" ? ` (${program})` : "";
    return `${this.#entry.source}: ${this.#entry.field}.${name}${shown}: ${why}`;
  }

  get value(): JsonObject {
    return this.#entry.value;
  }

  /** The mapping in field `name`. */
  below(name: string): Stanza | undefined {
    const value = getMember(this.#entry.value, name);
    if (isAbsent(value)) return undefined;
    if (!isJsonObject(value)) this.problem(name, "is no mapping.");
    const { source, field } = this.#entry;
    return new Stanza({ source, field: `${field}.${name}`, value: isJsonObject(value) ? value : {} }, this.#problems);
  }

  list(name: string): readonly JsonValue[] {
    const value = getMember(this.#entry.value, name);
    if (isJsonArray(value)) return value;
    if (!isAbsent(value)) this.problem(name, "is no list.");
    return [];
  }

  texts<Name extends string>(...names: Name[]): { readonly [Each in Name]: string | undefined } {
    const texts: MutableJsonObject = {};
    for (const name of names) {
      const value = getMember(this.#entry.value, name);
      if (typeof value === "string" && value !== "") setMember(texts, name, value);
      else if (!isAbsent(value) && value !== "") this.problem(name, "is no string.");
    }
    return texts as { readonly [Each in Name]: string | undefined };
  }

  flag(name: string): boolean {
    const value = getMember(this.#entry.value, name);
    if (!isAbsent(value) && typeof value !== "boolean") this.problem(name, "is neither true nor false.");
    return value === true;
  }

  /** The path in field `name`, made absolute. */
  path(name: string): string | undefined {
    const path = getText(this.texts(name), name);
    if (path === undefined || path.startsWith("/")) return path;
    const slash = this.#entry.source.lastIndexOf("/");
    return slash === -1 ? path : `${this.#entry.source.slice(0, slash)}/${path}`;
  }

  /** Reads base64 content from `NAME-data`, or from the file referenced by `NAME`. */
  async content(name: string, readFile: KubeconfigSelection["readFile"]): Promise<string | undefined> {
    const data = getText(this.texts(`${name}-data`), `${name}-data`);
    const path = this.path(name);
    if (data !== undefined && path !== undefined) {
      this.problem(name, `is there beside ${name}-data. Remove one of them.`);
      return undefined;
    }
    if (path !== undefined) return readFile(path);
    return data === undefined ? undefined : this.#decode(`${name}-data`, data);
  }

  #decode(name: string, data: string): string | undefined {
    try {
      return new TextDecoder().decode(Uint8Array.from(atob(data), (character) => character.charCodeAt(0)));
    } catch {
      this.problem(name, `is no base64. Give the text of a PEM file in base64, or its path as ${name.slice(0, -5)}.`);
      return undefined;
    }
  }
}

function toBase64(text: string): string {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

function getText(texts: Readonly<Record<string, string | undefined>>, name: string): string | undefined {
  return texts[name];
}

/** Collects problems to report together, one per line. */
class Problems {
  readonly #lines: string[] = [];

  /** `field` is `""` for the file as a whole. */
  add(source: string, field: string, text: string): void {
    this.#lines.push(field === "" ? `${source}: ${text}` : `${source}: ${field}: ${text}`);
  }

  error(): SlipwayError {
    return new SlipwayError(this.#lines.join("\n"), { code: "INVALID_OBJECT" });
  }

  throwAny(): void {
    if (this.#lines.length > 0) throw this.error();
  }
}

function isAbsent(value: JsonValue | undefined): value is null | undefined {
  return value === undefined || value === null;
}

function show(value: JsonValue): string {
  return typeof value === "string" ? `"${value}"` : String(value);
}
