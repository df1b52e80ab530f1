import {
  isJsonArray,
  type KubeClient,
  type KubernetesObject,
  parseJson,
  SlipwayError,
  type UserInfo,
} from "@slipway/objects";
import { type FollowOptions, followObjects } from "@slipway/objects/cluster";
import { type ApiRequest, headerValues } from "../request/request.ts";
import { type Authenticator, unauthorized, withAuthenticated } from "./authentication.ts";

/** The headers in which front proxies pass the user's identity. Header names are case-insensitive. */
export interface FrontProxySettings {
  /** The allowed common names for a proxy's certificate. If empty, any name is allowed. */
  readonly allowedNames: readonly string[];
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraHeaderPrefixes: readonly string[];
}

/** The headers that kube-apiserver sends to the servers behind it. */
export const usualFrontProxyHeaders: Omit<FrontProxySettings, "allowedNames"> = {
  usernameHeaders: ["X-Remote-User"],
  uidHeaders: ["X-Remote-Uid"],
  groupHeaders: ["X-Remote-Group"],
  extraHeaderPrefixes: ["X-Remote-Extra-"],
};

/**
 * Authenticates users from front proxy headers. The headers are ignored unless the connection's certificate is signed
 * by the front proxy CA.
 *
 * @param settings called for each request, so that the settings can change
 * @see Kubernetes, "Configure the Aggregation Layer"
 */
export function frontProxyAuthenticator(settings: () => FrontProxySettings): Authenticator {
  return async (request) => {
    const { authority = "client", commonName = "" } = request.certificate ?? {};
    if (authority === "client") return undefined;
    const { allowedNames, usernameHeaders, uidHeaders, groupHeaders, extraHeaderPrefixes } = settings();
    // With a shared CA, only the name tells the proxy from a user.
    if (authority === "both" && !allowedNames.includes(commonName)) return undefined;
    if (allowedNames.length > 0 && !allowedNames.includes(commonName)) throw unauthorized();
    const name = firstValue(request, usernameHeaders);
    if (name === "") return undefined;
    const uid = firstValue(request, uidHeaders);
    const groups = groupHeaders.flatMap((header) => headerValues(request, header.toLowerCase()));
    return {
      name,
      ...(uid === "" ? {} : { uid }),
      groups: name === "system:anonymous" ? groups : withAuthenticated(groups.filter((group) => group !== "")),
      extra: extraValues(request, extraHeaderPrefixes),
    };
  };
}

function firstValue(request: ApiRequest, names: readonly string[]): string {
  return names.flatMap((name) => headerValues(request, name.toLowerCase())).find((value) => value !== "") ?? "";
}

/** Collects the values of headers that start with a prefix. The rest of the name is the percent-encoded key. */
export function extraValues(request: ApiRequest, prefixes: readonly string[]): UserInfo["extra"] {
  const extra = new Map<string, readonly string[]>();
  for (const prefix of prefixes.map((name) => name.toLowerCase())) {
    for (const header of Object.keys(request.headers)) {
      if (!header.startsWith(prefix)) continue;
      const key = decodeKey(header.slice(prefix.length));
      extra.set(key, [...(extra.get(key) ?? []), ...headerValues(request, header)]);
    }
  }
  return extra.size === 0 ? undefined : Object.fromEntries(extra);
}

function decodeKey(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (error instanceof URIError) return text;
    throw error;
  }
}

/**
 * Reads the front proxy settings from the ConfigMap `extension-apiserver-authentication`.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` if a value is not a list of strings
 */
function readFrontProxySettings(configMap: KubernetesObject): FrontProxySettings {
  const { data } = configMap as { readonly data?: Readonly<Record<string, string>> };
  const list = (key: string): readonly string[] => {
    const value = parseJson(data?.[`requestheader-${key}`] ?? "[]");
    if (isJsonArray(value) && value.every((item) => typeof item === "string")) return value as readonly string[];
    throw new SlipwayError(
      `ConfigMap/kube-system/${configMap.metadata.name}: data.requestheader-${key} is no list of texts. Write it as JSON.`,
      { code: "INVALID_OBJECT" },
    );
  };
  return {
    allowedNames: list("allowed-names"),
    usernameHeaders: list("username-headers"),
    uidHeaders: list("uid-headers"),
    groupHeaders: list("group-headers"),
    extraHeaderPrefixes: list("extra-headers-prefix"),
  };
}

/** The trust settings that an aggregated API server uses to authenticate clients. */
export interface ClientTrust {
  /** The CA for user certificates, in PEM format. */
  readonly clientCa: string;
  /** The CA for front proxy certificates, in PEM format. */
  readonly frontProxyCa: string;
  readonly frontProxy: FrontProxySettings;
}

/** Where a cluster publishes the trust settings for aggregated API servers. */
const trustNamespace = "kube-system";
const trustName = "extension-apiserver-authentication";

/**
 * Calls `changed` with the cluster's trust settings, initially and after each rotation. If they cannot be read, the
 * error goes to `onError` and the previous settings stay in effect. Resolves when the signal aborts.
 *
 * @param client needs the Role `extension-apiserver-authentication-reader` in kube-system
 */
export function followClientTrust(
  client: Pick<KubeClient, "watch">,
  changed: (trust: ClientTrust) => void,
  options: Pick<FollowOptions, "signal" | "onError">,
): Promise<void> {
  let isFound = false;
  const follower = {
    changed(configMap: KubernetesObject): void {
      isFound = true;
      try {
        changed(readClientTrust(configMap));
      } catch (error) {
        options.onError(error);
      }
    },
    deleted: (): void => {},
    complete(): void {
      const message = "not found. Enable the aggregation layer of the cluster's API server.";
      if (!isFound) options.onError(new SlipwayError(message, { code: "READ_FAILED" }));
    },
  };
  const selection = { namespace: trustNamespace, fieldSelector: `metadata.name=${trustName}` };
  return followObjects(client, { group: "", version: "v1", kind: "ConfigMap" }, follower, { ...options, selection });
}

function readClientTrust(configMap: KubernetesObject): ClientTrust {
  const { data } = configMap as { readonly data?: Readonly<Record<string, string>> };
  return {
    clientCa: data?.["client-ca-file"] ?? "",
    frontProxyCa: data?.["requestheader-client-ca-file"] ?? "",
    frontProxy: readFrontProxySettings(configMap),
  };
}
