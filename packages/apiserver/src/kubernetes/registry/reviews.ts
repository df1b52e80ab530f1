import {
  badRequest,
  type FieldError,
  formatTime,
  invalid,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  type UserInfo,
  valueAt,
} from "@slipway/objects";
import { kubernetesKinds, openApiName } from "@slipway/objects/kubernetes";
import { type Access, type Authorizer, decide } from "../../generic/auth/authorization.ts";
import type { PolicyRule } from "../../generic/auth/policy-rule.ts";
import { joinProblems, type RoleIndex } from "../../generic/auth/rbac.ts";
import { type ServiceAccountTokens, TokenError } from "../../generic/auth/service-account-tokens.ts";
import type { ServerHost } from "../../generic/host.ts";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import type { Caller, Lifecycle } from "../../generic/kinds/objects.ts";
import { FieldSetPool } from "../../generic/managed-fields/field-set-pool.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import { invalidValue, missing } from "../validation/checks.ts";
import { withFieldManagers } from "./field-managers.ts";

export interface ReviewOptions {
  readonly host: Pick<ServerHost, "now">;
  readonly authorize: Authorizer;
  /** The RBAC roles used to list a user's rules. If omitted, rules cannot be listed. */
  readonly roles?: (() => Promise<RoleIndex>) | undefined;
  /** If omitted, no token authenticates. */
  readonly tokens?: Pick<ServiceAccountTokens, "review"> | undefined;
}

/** A review kind. The client creates an object and receives the answer in its status; nothing is stored. */
interface Question {
  /** @default no validation */
  readonly check?: ((review: KubernetesObject) => readonly FieldError[]) | undefined;
  answer(caller: Caller, review: KubernetesObject): Promise<JsonObject>;
}

/** The authentication and authorization review kinds, used by `kubectl auth can-i` and `kubectl auth whoami`. */
export function reviewKinds(options: ReviewOptions): ServedKind[] {
  const questions = questionsOf(options);
  const managers = { host: options.host, fieldSets: new FieldSetPool() };
  return kubernetesKinds().flatMap((kind) => {
    const question = questions[kind.type];
    return question === undefined ? [] : [withFieldManagers(reviewKind(kind, question), kind, managers)];
  });
}

function reviewKind(kind: ReturnType<typeof kubernetesKinds>[number], { check, answer }: Question): ServedKind {
  const { group, version, plural, singular, namespaced, type } = kind;
  const lifecycle: Lifecycle = {
    begin(_caller, review) {
      const errors = check?.(review) ?? [];
      if (errors.length > 0) throw invalid({ group, kind: "" }, "", errors);
      return review;
    },
    change: (_caller, next) => next,
    end: () => undefined,
    isOver: () => false,
    unconditionalUpdate: true,
  };
  const dialect = builtInDialect(type);
  return {
    group,
    version,
    names: { kind: kind.kind, plural, singular },
    namespaced,
    dialect,
    hasTables: false,
    verbs: ["create"],
    lifecycle,
    store: {
      read: async () => undefined,
      create: async (caller, review) => dialect.arrange({ ...review, ...(await answer(caller, review)) }),
    },
    openApi: { schemaName: openApiName(type), type },
  };
}

function questionsOf({ host, authorize, roles, tokens }: ReviewOptions): Readonly<Record<string, Question>> {
  const mayUser = async (user: UserInfo, { spec }: KubernetesObject): Promise<JsonObject> => {
    const { allowed, reason = "" } = await decide(authorize, user, readAccess(spec));
    return { status: { allowed, ...(reason === "" ? {} : { reason }) } };
  };
  return {
    "authentication.v1.SelfSubjectReview": {
      answer: async ({ user }) => ({
        metadata: { creationTimestamp: formatTime(host.now()) },
        status: { userInfo: printUser(user) },
      }),
    },
    "authentication.v1.TokenReview": {
      async answer(_caller, review) {
        const token = textAt(review, "spec", "token");
        if (token === "") throw badRequest("token is required for TokenReview in authentication");
        return { status: await reviewToken(token, textsAt(review, "spec", "audiences"), tokens) };
      },
    },
    "authorization.v1.SelfSubjectAccessReview": {
      check: (review) => [...accessErrors(review, false), ...metadataErrors(review)],
      answer: ({ user }, review) => mayUser(user, review),
    },
    "authorization.v1.SubjectAccessReview": {
      check: (review) => [...accessErrors(review, true), ...metadataErrors(review)],
      answer: (_caller, review) => mayUser(readUser(review), review),
    },
    "authorization.v1.LocalSubjectAccessReview": {
      check: (review) => [...accessErrors(review, true), ...metadataErrors(review), ...placeErrors(review)],
      answer: (_caller, review) => mayUser(readUser(review), review),
    },
    "authorization.v1.SelfSubjectRulesReview": {
      async answer({ user }, review) {
        const namespace = textAt(review, "spec", "namespace");
        if (namespace === "") throw badRequest("no namespace on request");
        return { metadata: {}, spec: {}, status: await listRules(user, namespace, roles) };
      },
    },
  };
}

function printUser({ name, uid = "", groups, extra = {} }: UserInfo): JsonObject {
  return {
    username: name,
    ...(uid === "" ? {} : { uid }),
    groups,
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
}

async function reviewToken(
  token: string,
  audiences: readonly string[],
  tokens: ReviewOptions["tokens"],
): Promise<JsonObject> {
  try {
    const reviewed = await tokens?.review(token, audiences.length === 0 ? undefined : audiences);
    if (reviewed === undefined) return { user: {}, error: "invalid bearer token" };
    return { authenticated: true, user: printUser(reviewed.user), audiences: reviewed.audiences };
  } catch (error) {
    if (error instanceof TokenError) return { user: {}, error: `[invalid bearer token, ${error.message}]` };
    throw error;
  }
}

/** Reads the request attributes from an access review's spec. */
function readAccess(spec: KubernetesObject[string]): Access {
  const path = valueAt(spec, "nonResourceAttributes");
  if (path !== undefined) return { isResource: false, verb: textAt(path, "verb"), path: textAt(path, "path") };
  const about = objectAt(spec, "resourceAttributes");
  return {
    isResource: true,
    verb: textAt(about, "verb"),
    apiGroup: textAt(about, "group"),
    apiVersion: textAt(about, "version") || "*",
    resource: textAt(about, "resource"),
    subresource: textAt(about, "subresource"),
    namespace: textAt(about, "namespace"),
    name: textAt(about, "name"),
  };
}

function readUser({ spec }: KubernetesObject): UserInfo {
  const extra = Object.keys(objectAt(spec, "extra")).map((key) => [key, textsAt(spec, "extra", key)] as const);
  return {
    name: textAt(spec, "user"),
    uid: textAt(spec, "uid"),
    groups: textsAt(spec, "groups"),
    extra: Object.fromEntries(extra),
  };
}

/** @see Kubernetes, pkg/apis/authorization/validation */
function accessErrors({ spec }: KubernetesObject, isAboutOthers: boolean): FieldError[] {
  const [resource, path] = [valueAt(spec, "resourceAttributes"), valueAt(spec, "nonResourceAttributes")];
  const errors: FieldError[] = [];
  if (resource !== undefined && path !== undefined) {
    const shown = { Path: textAt(path, "path"), Verb: textAt(path, "verb") }; // the names of Go fields
    const detail = "cannot be specified in combination with resourceAttributes";
    errors.push(invalidValue("spec.nonResourceAttributes", shown, detail));
  }
  if (resource === undefined && path === undefined) {
    const detail = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
    errors.push(invalidValue("spec.resourceAttributes", null, detail));
  }
  if (isAboutOthers && textAt(spec, "user") === "" && textsAt(spec, "groups").length === 0) {
    errors.push(invalidValue("spec.user", "", "at least one of user or group must be specified"));
  }
  return [...errors, ...["fieldSelector", "labelSelector"].flatMap((name) => selectorErrors(resource, name))];
}

function selectorErrors(attributes: KubernetesObject[string], name: string): FieldError[] {
  const selector = valueAt(attributes, name);
  if (selector === undefined) return [];
  const at = `spec.resourceAttributes.${name}`;
  const raw = textAt(selector, "rawSelector");
  const hasRequirements = valueAt(selector, "requirements") !== undefined;
  if (raw !== "" && hasRequirements) {
    return [invalidValue(`${at}.rawSelector`, raw, "may not specified at the same time as requirements")];
  }
  if (raw !== "" || hasRequirements) return [];
  return [missing(`${at}.requirements`, `when ${at} is specified, requirements or rawSelector is required`)];
}

function metadataErrors({ kind, metadata }: KubernetesObject): FieldError[] {
  const { managedFields: _, namespace, ...rest } = metadata;
  const isLocal = kind.startsWith("Local");
  if (jsonEquals(rest, {}) && (isLocal || namespace === undefined)) return [];
  return [invalidValue("metadata", metadata, isLocal ? "must be empty except for namespace" : "must be empty")];
}

function placeErrors({ metadata, spec }: KubernetesObject): FieldError[] {
  const [resource, path] = [valueAt(spec, "resourceAttributes"), valueAt(spec, "nonResourceAttributes")];
  const namespace = textAt(resource, "namespace");
  const isElsewhere = resource !== undefined && namespace !== (metadata.namespace ?? "");
  return [
    ...(isElsewhere
      ? [invalidValue("spec.resourceAttributes.namespace", namespace, "must match metadata.namespace")]
      : []),
    ...(path === undefined
      ? []
      : [invalidValue("spec.nonResourceAttributes", path, "disallowed on this kind of request")]),
  ];
}

async function listRules(user: UserInfo, namespace: string, roles: ReviewOptions["roles"]): Promise<JsonObject> {
  if (roles === undefined) {
    const evaluationError = "the authorizer of this server does not tell the rules of a user";
    return { resourceRules: [], nonResourceRules: [], incomplete: true, evaluationError };
  }
  const { rules, problems } = (await roles()).rulesFor(user, namespace);
  return {
    resourceRules: rules.filter(({ resources }) => resources.length > 0).map(printResourceRule),
    nonResourceRules: rules
      .filter(({ nonResourceURLs }) => nonResourceURLs.length > 0)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    incomplete: false,
    ...(problems.length === 0 ? {} : { evaluationError: joinProblems(problems) }),
  };
}

function printResourceRule({ verbs, apiGroups, resources, resourceNames }: PolicyRule): JsonObject {
  return { verbs, apiGroups, resources, ...(resourceNames.length === 0 ? {} : { resourceNames }) };
}
