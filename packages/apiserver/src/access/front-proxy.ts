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

/** In which headers front proxies name the user for whom they ask. Names of headers count in any case. */
export interface FrontProxySettings {
  /** Common names that the certificate of a proxy may have. Empty: any. */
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
 * Believes what a front proxy says in its headers. Only a connection whose certificate the authority of front proxies has
 * signed is one; from everybody else these headers mean nothing.
 *
 * @param settings asked for each request, so that they can change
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

/** What headers say whose names begin with a prefix; the rest of the name is the key, percent-encoded. */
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
 * What a cluster tells the servers behind it in its ConfigMap `extension-apiserver-authentication`.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` when a value is no list of texts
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

/** Whom a server behind a cluster believes who its clients are. */
export interface ClientTrust {
  /** PEM: who signs certificates of users. */
  readonly clientCa: string;
  /** PEM: who signs certificates of front proxies. */
  readonly frontProxyCa: string;
  readonly frontProxy: FrontProxySettings;
}

/** Where a cluster tells the servers behind it whom they can believe. */
const trustNamespace = "kube-system";
const trustName = "extension-apiserver-authentication";

/**
 * Tells `changed` whom the cluster behind `client` lets its servers believe, now and after each rotation. What cannot be read
 * goes to `onError`, and the last settings hold on. Resolves when the signal aborts.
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
