import {
  badRequest,
  conflict,
  type FieldError,
  formatApiVersion,
  formatTime,
  invalid,
  type JsonObject,
  type KubernetesObject,
  notFound,
  objectAt,
  parseApiVersion,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import type { FindBound, ServiceAccountTokens } from "../../generic/auth/service-account-tokens.ts";
import type { ServerHost } from "../../generic/host.ts";
import type { Form, Subresource } from "../../generic/kinds/kind.ts";
import type { Lifecycle } from "../../generic/kinds/objects.ts";
import { FieldSetPool } from "../../generic/managed-fields/field-set-pool.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import { invalidValue } from "../validation/checks.ts";
import { fieldManager } from "./field-managers.ts";

export interface TokenRequestOptions {
  readonly tokens: Pick<ServiceAccountTokens, "audiences" | "issue">;
  readonly find: FindBound;
  readonly host: Pick<ServerHost, "now">;
}

const form: Form = {
  group: "authentication.k8s.io",
  version: "v1",
  names: { kind: "TokenRequest", plural: "tokenrequests", singular: "tokenrequest" },
  namespaced: true,
  dialect: builtInDialect("authentication.v1.TokenRequest"),
};

const defaultSeconds = 3_600;
const leastSeconds = 600;

/** The `token` subresource of ServiceAccounts, used by `kubectl create token`. */
export function tokenSubresource(options: TokenRequestOptions): Subresource {
  return {
    name: "token",
    verbs: ["create"],
    form,
    lifecycle,
    fieldManager: fieldManager(
      { form, type: "authentication.v1.TokenRequest", subresource: "token", resetFields: [] },
      { host: options.host, fieldSets: new FieldSetPool() },
    ),
    store: { read: async () => undefined, create: (_caller, request) => answer(request, options) },
  };
}

const lifecycle: Lifecycle = {
  fill: (request) => ({
    ...request,
    spec: { ...objectAt(request, "spec"), expirationSeconds: secondsOf(request) },
  }),
  begin(_caller, request) {
    const errors = expirationErrors(secondsOf(request));
    if (errors.length > 0) throw invalid({ group: form.group, kind: form.names.kind }, "", errors);
    return request;
  },
  change: (_caller, next) => next,
  end: () => undefined,
  isOver: () => false,
  unconditionalUpdate: true,
};

/** Precision loss above 2^53 is harmless, because such values exceed the maximum anyway. */
function secondsOf(request: KubernetesObject): number {
  return Number(valueAt(request, "spec", "expirationSeconds") ?? defaultSeconds);
}

function expirationErrors(seconds: number): FieldError[] {
  const refuse = (detail: string): FieldError[] => [invalidValue("spec.expirationSeconds", seconds, detail)];
  if (seconds < leastSeconds) return refuse("may not specify a duration less than 10 minutes");
  return seconds > 2 ** 32 ? refuse("may not specify a duration larger than 2^32 seconds") : [];
}

async function answer(
  request: KubernetesObject,
  { tokens, find, host }: TokenRequestOptions,
): Promise<KubernetesObject> {
  const { name = "", namespace = "" } = request.metadata;
  const account = await find("ServiceAccount", namespace, name);
  if (account === undefined) throw notFound({ group: "", resource: "serviceaccounts" }, name);
  const asked = textsAt(request, "spec", "audiences");
  const audiences = asked.length === 0 ? tokens.audiences : asked;
  const expirationSeconds = secondsOf(request);
  const reference = objectAt(request, "spec", "boundObjectRef");
  const bound = Object.keys(reference).length === 0 ? undefined : await findReferred(reference, account, find);
  const nodeName = textAt(bound, "spec", "nodeName");
  const node = nodeName === "" ? undefined : { name: nodeName, uid: (await find("Node", "", nodeName))?.metadata.uid };
  const now = host.now();
  const token = await tokens.issue({ account, audiences, expirationSeconds, bound, node });
  return form.dialect.arrange({
    ...request,
    metadata: { ...request.metadata, uid: account.metadata.uid, creationTimestamp: formatTime(now) },
    spec: { ...objectAt(request, "spec"), audiences },
    status: { token, expirationTimestamp: formatTime(new Date(now.getTime() + expirationSeconds * 1_000)) },
  });
}

/** Looks up the object that the token is bound to. */
async function findReferred(
  reference: JsonObject,
  account: KubernetesObject,
  find: FindBound,
): Promise<KubernetesObject> {
  const { group, version } = parseApiVersion(textAt(reference, "apiVersion"));
  const [kind, name, uid] = [textAt(reference, "kind"), textAt(reference, "name"), textAt(reference, "uid")];
  if (group !== "" || (kind !== "Pod" && kind !== "Secret" && kind !== "Node")) {
    const type = group === "" ? `/${version}` : formatApiVersion(group, version);
    throw badRequest(`cannot bind token to object of type ${type}, Kind=${kind}`);
  }
  const { namespace = "", name: accountName = "" } = account.metadata;
  const found = await find(kind, kind === "Node" ? "" : namespace, name);
  if (found === undefined) throw notFound({ group: "", resource: `${kind.toLowerCase()}s` }, name);
  if (kind === "Pod" && textAt(found, "spec", "serviceAccountName") !== accountName) {
    throw badRequest(
      `cannot bind token for serviceaccount "${accountName}" to pod running with different serviceaccount name.`,
    );
  }
  const present = found.metadata.uid ?? "";
  if (uid === "" || uid === present) return found;
  throw conflict(
    { group: "", resource: kind },
    name,
    `the UID in the bound object reference (${uid}) does not match the UID in record. ` +
      "The object might have been deleted and then recreated",
  );
}
