import { ProxyRefusal } from "./tunnels.ts";

const lostCodes: readonly string[] = [
  "ECONNRESET",
  "ECONNABORTED",
  "EPIPE",
  "HPE_INVALID_EOF_STATE",
  "UND_ERR_SOCKET",
  "UND_ERR_RES_CONTENT_LENGTH_MISMATCH",
];

export function isConnectionLost(cause: unknown): boolean {
  return lostCodes.includes(codeOf(cause) ?? "");
}

const remedies: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused. Check that the server is running and that the address is correct.",
  ENOTFOUND: "host not found. Check the server's address.",
  EAI_AGAIN: "the DNS lookup failed. Check the network.",
  ...Object.fromEntries(lostCodes.map((code) => [code, "the connection was lost. Try again."])),
  Z_BUF_ERROR: "the response is incomplete. Try again.",
  Z_DATA_ERROR: "the response is not valid gzip. Check the proxy, or set disable-compression in the kubeconfig.",
  UND_ERR_CONNECT_TIMEOUT: "the connection timed out. Check the address and the network.",
  UND_ERR_HEADERS_TIMEOUT: "the server did not respond in time. Check its load and try again.",
  UND_ERR_BODY_TIMEOUT: "timed out while reading the response. Try again.",
  UND_ERR_DESTROYED: "the client was closed during the request.",
  UND_ERR_CLOSED: "the client was closed before the request was sent.",
  ERR_TLS_CERT_ALTNAME_INVALID:
    "the server's certificate does not match its host name. Check the address, or set tls-server-name.",
  CERT_HAS_EXPIRED: "the server's certificate has expired. Ask the cluster administrator to renew it.",
};

/** OpenSSL's error codes for an untrusted certificate. */
const untrusted: ReadonlySet<string> = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
  "CERT_SIGNATURE_FAILURE",
]);

/** Where the user sets the proxy, and the authorities to trust. */
type Settings = Readonly<Record<"proxy" | "authority", string>>;

const ofCluster: Settings = {
  proxy: "HTTPS_PROXY, or proxy-url in the kubeconfig",
  authority: "certificate-authority in the kubeconfig",
};

/** Says why a request got no answer, and what to do about it. */
export function describeFailure(cause: unknown, { proxy, authority }: Settings = ofCluster): string {
  if (cause instanceof ProxyRefusal) {
    return `the proxy refused the connection. Check ${proxy}. (${cause.message})`;
  }
  const code = codeOf(cause);
  const remedy =
    code !== undefined && untrusted.has(code)
      ? `the server's certificate is signed by an unknown authority. Check ${authority}.`
      : remedies[code ?? ""];
  const reason = code ?? (cause instanceof Error ? cause.message : String(cause));
  return remedy === undefined ? `the request failed (${reason}).` : `${remedy} (${reason})`;
}

/** Returns the error's code, or the first attempt's if several addresses were tried. */
function codeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  if ("code" in error && typeof error.code === "string") return error.code;
  // undici leaves this error of its parser without a code.
  if (error.message.endsWith("(Invalid EOF state)")) return "HPE_INVALID_EOF_STATE";
  return error instanceof AggregateError ? codeOf(error.errors[0]) : undefined;
}

export function codeIn(error: unknown): string {
  const code = codeOf(error);
  return code === undefined ? "" : ` (${code})`;
}
