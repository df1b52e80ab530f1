import {
  formatJson,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  parseJson,
  SlipwayError,
  type UserInfo,
} from "@slipway/objects";
import type { ServerHost } from "../host.ts";
import { quotedList } from "./policy-rule.ts";
import { formatServiceAccountUser, serviceAccountGroups } from "./service-account.ts";
import { fromBase64Url, type SigningKey, signatureAlgorithm, toBase64Url } from "./signing-key.ts";

/** The kinds that a token can be bound to. */
export type BoundKind = "Pod" | "Secret" | "Node";

/** Returns the current object, or `undefined` if it does not exist. Nodes have no namespace. */
export type FindBound = (
  kind: BoundKind | "ServiceAccount",
  namespace: string,
  name: string,
) => Promise<KubernetesObject | undefined>;

export interface ServiceAccountTokensOptions {
  /** Called on first use, and again after a failure. */
  readonly key: () => Promise<SigningKey>;
  /** The token issuer, which is also the default audience. */
  readonly issuer: string;
  readonly host: Pick<ServerHost, "now" | "uuid">;
  readonly find: FindBound;
}

export interface TokenRequest {
  readonly account: KubernetesObject;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  /** The token is valid only while this object exists. */
  readonly bound?: KubernetesObject | undefined;
  /** The node of the pod that the token is bound to. */
  readonly node?: JsonObject | undefined;
}

/** A verified token's user and audiences. */
export interface ReviewedToken {
  readonly user: UserInfo;
  readonly audiences: readonly string[];
}

/** An invalid token. The message gives the reason and is safe to return in a TokenReview. */
export class TokenError extends Error {
  override readonly name: string = "TokenError";
}

/** The issuer, and the prefix of the claims, of tokens that are kept in Secrets. */
const secretIssuer = "kubernetes/serviceaccount";
const secretClaim = "kubernetes.io/serviceaccount/";

/** The allowed clock skew. */
const leewaySeconds = 60;

/**
 * Issues and verifies ServiceAccount tokens as kube-apiserver does (RFC 7519). A token becomes invalid as soon as its
 * account or bound object is gone.
 */
export class ServiceAccountTokens {
  readonly #options: ServiceAccountTokensOptions;
  #key: Promise<SigningKey> | undefined;

  constructor(options: ServiceAccountTokensOptions) {
    this.#options = options;
  }

  /** The default audience: the API server itself. */
  get audiences(): readonly string[] {
    return [this.#options.issuer];
  }

  #openKey(): Promise<SigningKey> {
    this.#key ??= this.#options.key().catch((error: unknown) => {
      this.#key = undefined;
      throw error;
    });
    return this.#key;
  }

  async issue({ account, audiences, expirationSeconds, bound, node }: TokenRequest): Promise<string> {
    const { host, issuer } = this.#options;
    const { name = "", namespace = "" } = account.metadata;
    const now = Math.floor(host.now().getTime() / 1_000);
    const claims = {
      aud: audiences,
      exp: now + expirationSeconds,
      iat: now,
      iss: issuer,
      jti: host.uuid(),
      "kubernetes.io": {
        namespace,
        ...(node === undefined ? {} : { node }),
        ...(bound === undefined ? {} : { [bound.kind.toLowerCase()]: referenceTo(bound) }),
        serviceaccount: referenceTo(account),
      },
      nbf: now,
      sub: formatServiceAccountUser({ namespace, name }),
    };
    return this.#sign(claims);
  }

  /** Issues a token without expiry or audience, which is valid as long as the named Secret holds it. */
  issueForSecret({ metadata: { name = "", namespace = "", uid } }: KubernetesObject, secret: string): Promise<string> {
    return this.#sign({
      iss: secretIssuer,
      [`${secretClaim}namespace`]: namespace,
      [`${secretClaim}secret.name`]: secret,
      [`${secretClaim}service-account.name`]: name,
      [`${secretClaim}service-account.uid`]: uid,
      sub: formatServiceAccountUser({ namespace, name }),
    });
  }

  async #sign(claims: JsonObject): Promise<string> {
    const key = await this.#openKey();
    const text = [{ alg: signatureAlgorithm, kid: key.id }, claims].map(encodePart).join(".");
    return `${text}.${toBase64Url(await key.sign(text))}`;
  }

  /**
   * Verifies a token and returns its user, or `undefined` if this server did not issue it.
   *
   * @throws {TokenError} if the token is ours but invalid
   */
  async review(token: string, audiences: readonly string[] = this.audiences): Promise<ReviewedToken | undefined> {
    const parts = token.split(".");
    const [header, claims] = [decodePart(parts[0]), decodePart(parts[1])];
    if (parts.length !== 3 || header === undefined || claims === undefined) return undefined;
    const isOfSecret = claims.iss === secretIssuer;
    if (!isOfSecret && claims.iss !== this.#options.issuer) return undefined;
    await this.#checkSignature(parts, header);
    const own = isOfSecret ? this.audiences : textsOf(claims.aud);
    const shared = own.filter((audience) => audiences.includes(audience));
    if (shared.length === 0) {
      throw new TokenError(
        `token audiences ${quotedList(own)} is invalid for the target audiences ${quotedList(audiences)}`,
      );
    }
    this.#checkTimes(claims);
    return { user: await (isOfSecret ? this.#userOfSecret(token, claims) : this.#userOf(claims)), audiences: shared };
  }

  async #userOfSecret(token: string, claims: JsonObject): Promise<UserInfo> {
    const claim = (name: string): string => textOf(claims, `${secretClaim}${name}`);
    const namespace = claim("namespace");
    const secret = await this.#options.find("Secret", namespace, claim("secret.name"));
    if (secret === undefined || secret.metadata.deletionTimestamp !== undefined)
      throw new TokenError("Token has been invalidated");
    if (objectOf(secret, "data").token !== btoa(token)) throw new TokenError("Token does not match server's copy");
    const serviceaccount = { name: claim("service-account.name"), uid: claim("service-account.uid") };
    const { extra: _, ...user } = await this.#userOf({ "kubernetes.io": { namespace, serviceaccount } });
    return user;
  }

  async #checkSignature(
    [header = "", claims = "", signature = ""]: readonly string[],
    { alg, kid }: JsonObject,
  ): Promise<void> {
    const key = await this.#openKey();
    if (kid !== undefined && kid !== key.id) throw new TokenError("invalid signature, no keys found");
    const bytes = fromBase64Url(signature);
    const isTrue =
      alg === signatureAlgorithm && bytes !== undefined && (await key.verify(`${header}.${claims}`, bytes));
    if (!isTrue) throw new TokenError("go-jose/go-jose: error in cryptographic primitive");
  }

  #checkTimes({ exp, nbf, iat }: JsonObject): void {
    const now = this.#options.host.now().getTime() / 1_000;
    if (now - leewaySeconds > Number(exp)) throw new TokenError("service account token has expired");
    if (now + leewaySeconds < Number(nbf)) throw new TokenError("service account token is not valid yet");
    if (now + leewaySeconds < Number(iat)) throw new TokenError("service account token is issued in the future");
  }

  /** The claims are authentic at this point, but may be out of date. */
  async #userOf(claims: JsonObject): Promise<UserInfo> {
    const about = objectOf(claims, "kubernetes.io");
    const namespace = textOf(about, "namespace");
    const account = objectOf(about, "serviceaccount");
    const [name, uid] = [textOf(account, "name"), textOf(account, "uid")];
    const found = await this.#options.find("ServiceAccount", namespace, name);
    if (found === undefined) throw new TokenError(`serviceaccounts "${name}" not found`);
    const present = found.metadata.uid ?? "";
    if (present !== uid) throw new TokenError(`service account UID (${present}) does not match claim (${uid})`);
    if (this.#isDeleted(found)) throw new TokenError(`service account ${namespace}/${name} has been deleted`);
    const [pod, secret, node] = [objectOf(about, "pod"), objectOf(about, "secret"), objectOf(about, "node")];
    await this.#requireBound("Secret", namespace, secret);
    await this.#requireBound("Pod", namespace, pod);
    // In a pod-bound token, the node claim is informational only.
    if (textOf(pod, "name") === "") await this.#requireBound("Node", "", node);
    const extra = {
      "credential-id": `JTI=${textOf(claims, "jti")}`,
      "node-name": textOf(node, "name"),
      "node-uid": textOf(node, "uid"),
      "pod-name": textOf(pod, "name"),
      "pod-uid": textOf(pod, "uid"),
    };
    const known = Object.entries(extra).filter(([, value]) => value !== "");
    return {
      name: formatServiceAccountUser({ namespace, name }),
      uid,
      groups: [...serviceAccountGroups(namespace), "system:authenticated"],
      extra: Object.fromEntries(known.map(([key, value]) => [`authentication.kubernetes.io/${key}`, [value]])),
    };
  }

  /** A finalizer can keep a deleted object for ever, but not its tokens. */
  #isDeleted({ metadata: { deletionTimestamp } }: KubernetesObject): boolean {
    const now = this.#options.host.now().getTime();
    return deletionTimestamp !== undefined && Date.parse(deletionTimestamp) < now - leewaySeconds * 1_000;
  }

  async #requireBound(kind: BoundKind, namespace: string, reference: JsonObject): Promise<void> {
    const [name, uid] = [textOf(reference, "name"), textOf(reference, "uid")];
    if (name === "") return;
    const found = await this.#options.find(kind, namespace, name);
    if (found === undefined || this.#isDeleted(found))
      throw new TokenError("service account token has been invalidated");
    const present = found.metadata.uid ?? "";
    if (present === uid) return;
    const what = kind.toLowerCase();
    throw new TokenError(`${what} UID (${present}) does not match service account ${what} ref claim (${uid})`);
  }

  /** The document at `/openid/v1/jwks`, which others use to verify tokens. */
  async keySet(): Promise<JsonObject> {
    return { keys: [(await this.#openKey()).publicKey] };
  }

  /** The document at `/.well-known/openid-configuration`. */
  configuration(): JsonObject {
    const { issuer } = this.#options;
    return {
      issuer,
      jwks_uri: `${issuer}/openid/v1/jwks`,
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: [signatureAlgorithm],
    };
  }
}

function referenceTo({ metadata: { name = "", uid = "" } }: KubernetesObject): JsonObject {
  return { name, uid };
}

function encodePart(part: JsonObject): string {
  return toBase64Url(new TextEncoder().encode(formatJson(part)));
}

function decodePart(text = ""): JsonObject | undefined {
  const bytes = fromBase64Url(text);
  if (bytes === undefined) return undefined;
  try {
    const value = parseJson(new TextDecoder().decode(bytes));
    return isJsonObject(value) ? value : undefined;
  } catch (error) {
    if (SlipwayError.isSlipwayError(error)) return undefined;
    throw error;
  }
}

function objectOf(object: JsonObject, name: string): JsonObject {
  const value = getMember(object, name);
  return isJsonObject(value) ? value : {};
}

function textOf(object: JsonObject, name: string): string {
  const value = getMember(object, name);
  return typeof value === "string" ? value : "";
}

/** `aud` may be a single string. */
function textsOf(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  return isJsonArray(value) ? value.filter((item) => typeof item === "string") : [];
}
