import type { Environment } from "@slipway/cel";
import {
  CompileError,
  compile,
  isError,
  jsonValue,
  kubernetesEnvironment,
  type Outcome,
  type Program,
  type Result,
} from "@slipway/cel";
import type { StructTypes } from "@slipway/cel/internal";
import {
  type AccessCheck,
  type AccessQuestion,
  authorizerType,
  authorizerValue,
  listOf,
  MAX_MILLISECONDS,
  mapOf,
  resourceCheckType,
  resourceCheckValue,
  structType,
  type Type,
  types,
} from "@slipway/cel/internal";
import type { JsonObject, UserInfo } from "@slipway/objects";
import { type Access, type Authorizer, decide } from "../auth/authorization.ts";
import { formatServiceAccountUser, serviceAccountGroups } from "../auth/service-account.ts";
import type { Review } from "./chain.ts";
import { nameOf, namespaceOf } from "./matching.ts";
import { describeRequest } from "./request.ts";

const { bool, dyn, int, string, timestamp } = types;
const strings = listOf(string);
const texts = mapOf(string, string);
const own = (name: string): Type => structType(`kubernetes.${name}`);

/** The CEL types of `request` and `namespaceObject`. */
const structs: Readonly<Record<string, Readonly<Record<string, Type>>>> = {
  AdmissionRequest: {
    kind: own("GroupVersionKind"),
    resource: own("GroupVersionResource"),
    subResource: string,
    requestKind: own("GroupVersionKind"),
    requestResource: own("GroupVersionResource"),
    requestSubResource: string,
    name: string,
    namespace: string,
    operation: string,
    userInfo: own("UserInfo"),
    dryRun: bool,
    options: dyn,
  },
  GroupVersionKind: { group: string, version: string, kind: string },
  GroupVersionResource: { group: string, version: string, resource: string },
  UserInfo: { username: string, uid: string, groups: strings, extra: mapOf(string, strings) },
  Namespace: { metadata: own("NamespaceMetadata"), spec: own("NamespaceSpec"), status: own("NamespaceStatus") },
  NamespaceMetadata: {
    name: string,
    generateName: string,
    namespace: string,
    labels: texts,
    annotations: texts,
    UID: string,
    creationTimestamp: timestamp,
    deletionGracePeriodSeconds: int,
    deletionTimestamp: timestamp,
    generation: int,
    resourceVersion: string,
    finalizers: strings,
  },
  NamespaceSpec: { finalizers: strings },
  NamespaceStatus: { conditions: listOf(own("NamespaceCondition")), phase: string },
  NamespaceCondition: { status: string, type: string, lastTransitionTime: timestamp, message: string, reason: string },
};

const structTypes: StructTypes = {
  fieldsOf(typeName) {
    const [prefix, name = ""] = typeName.split(".");
    const fields = prefix === "kubernetes" && Object.hasOwn(structs, name) ? structs[name] : undefined;
    return fields && { typeOf: (field) => (Object.hasOwn(fields, field) ? fields[field] : undefined) };
  },
};

/** The CEL environment for webhooks and policies. Policies with parameters also get a `params` variable. */
export const admissionEnvironment: Environment = {
  ...kubernetesEnvironment,
  structs: structTypes,
  variables: new Map([
    ["object", dyn],
    ["oldObject", dyn],
    ["request", own("AdmissionRequest")],
    ["namespaceObject", own("Namespace")],
    ["authorizer", authorizerType],
    ["authorizer.requestResource", resourceCheckType],
  ]),
};

/** A user's expression. Exactly one of `program` and `problem` is set. */
export interface Expression {
  readonly source: string;
  readonly program?: Program | undefined;
  /** The compilation error, worded as in Kubernetes. */
  readonly problem?: string | undefined;
}

/** @param results the allowed result types @default any */
export function readExpression(source: string, environment: Environment, results?: readonly Type[]): Expression {
  try {
    const program = compile(source, environment);
    if (results === undefined || results.some(({ text }) => text === program.type.text)) return { source, program };
    const wanted = results.map(({ text }) => text).join(" ");
    const choice = results.length === 1 ? wanted : `one of [${wanted}]`;
    return { source, problem: `must evaluate to ${choice} but got ${program.type.text}` };
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    return { source, problem: error.message };
  }
}

export interface ExpressionScopeOptions {
  readonly user: UserInfo;
  /** The review, converted to the version that the rule matched. */
  readonly review: Review;
  readonly authorize: Authorizer;
  /** Additional variables: `params`, `namespaceObject`, `variables`. @default none */
  readonly variables?: ReadonlyMap<string, Result> | undefined;
}

/** Evaluates expressions about one request. */
export class ExpressionScope {
  readonly variables: ReadonlyMap<string, Result>;
  readonly #access: AccessAnswers;
  /** Shared by all expressions of the scope. Waiting for the authorizer does not count. */
  #millisecondsLeft: number = MAX_MILLISECONDS;

  constructor({ user, review, authorize, variables = new Map() }: ExpressionScopeOptions) {
    const { kind, subresource, object = null, oldObject = null } = review;
    this.#access = new AccessAnswers(user, authorize);
    const { check } = this.#access;
    this.variables = new Map<string, Result>([
      ["object", jsonValue(object)],
      ["oldObject", jsonValue(oldObject)],
      ["request", jsonValue(describeRequest(user, review))],
      ["namespaceObject", null],
      ["authorizer", authorizerValue(check)],
      [
        "authorizer.requestResource",
        resourceCheckValue(check, {
          group: kind.group,
          resource: kind.names.plural,
          subresource,
          namespace: namespaceOf(review),
          name: nameOf(review),
        }),
      ],
      ...variables,
    ]);
  }

  /**
   * @param begin returns variables to use instead of the scope's. It is called once per attempt; an asynchronous
   * authorizer causes several attempts.
   */
  async evaluate(program: Program, begin = (): ReadonlyMap<string, Result> => this.variables): Promise<Outcome> {
    for (;;) {
      const start = performance.now();
      const outcome = program.evaluate(begin(), start + this.#millisecondsLeft);
      this.#millisecondsLeft -= performance.now() - start;
      if (!(await this.#access.answerOpen())) return outcome;
    }
  }
}

/**
 * Lets synchronous expressions call an asynchronous authorizer. Unresolved checks are recorded, and the expression is
 * evaluated again once their results arrive. The cost limit allows two checks per expression.
 */
class AccessAnswers {
  readonly #user: UserInfo;
  readonly #authorize: Authorizer;
  readonly #answers = new Map<string, ReturnType<AccessCheck>>();
  readonly #open = new Map<string, AccessQuestion>();

  constructor(user: UserInfo, authorize: Authorizer) {
    this.#user = user;
    this.#authorize = authorize;
  }

  readonly check: AccessCheck = (question) => {
    const key = JSON.stringify(question);
    const answer = this.#answers.get(key);
    if (answer === undefined) this.#open.set(key, question);
    return answer ?? { allowed: false, reason: "" };
  };

  /** @returns whether any checks were pending */
  async answerOpen(): Promise<boolean> {
    const open = [...this.#open];
    this.#open.clear();
    for (const [key, question] of open) this.#answers.set(key, await this.#ask(question));
    return open.length > 0;
  }

  async #ask(question: AccessQuestion): Promise<ReturnType<AccessCheck>> {
    try {
      const { allowed, reason = "" } = await decide(this.#authorize, userOf(question, this.#user), accessOf(question));
      return { allowed, reason };
    } catch (error) {
      return { allowed: false, reason: "", error: error instanceof Error ? error.message : String(error) };
    }
  }
}

function userOf({ serviceAccount }: AccessQuestion, user: UserInfo): UserInfo {
  if (serviceAccount === undefined) return user;
  return { name: formatServiceAccountUser(serviceAccount), groups: serviceAccountGroups(serviceAccount.namespace) };
}

function accessOf({ verb, path, group = "", ...asked }: AccessQuestion): Access {
  if (path !== undefined) return { isResource: false, verb, path };
  const { resource = "", subresource = "", namespace = "", name = "" } = asked;
  return { isResource: true, verb, apiGroup: group, apiVersion: "*", resource, subresource, namespace, name };
}

export interface MatchCondition {
  readonly name: string;
  readonly expression: Expression;
}

/** @param environment includes `params` for a policy with parameters */
export function readConditions(
  conditions: readonly JsonObject[] = [],
  environment: Environment = admissionEnvironment,
): readonly MatchCondition[] {
  return conditions.map(({ name, expression }) => ({
    name: String(name),
    expression: readExpression(String(expression), environment, [bool]),
  }));
}

/** The total cost limit for the match conditions of one webhook or policy. */
const maxConditionsCost = 2_500_000;

/** Match conditions could not be evaluated. The message matches Kubernetes. */
export class ConditionError extends Error {}

/**
 * Whether all conditions hold. One that is false wins over one that fails.
 *
 * @throws {ConditionError} when one fails and the failure policy is not `Ignore`
 */
export async function conditionsHold(
  conditions: readonly MatchCondition[],
  scope: ExpressionScope,
  failurePolicy: string | undefined,
): Promise<boolean> {
  const problems = new Set<string>();
  let budget = maxConditionsCost;
  for (const { expression } of conditions) {
    const { source, program, problem } = expression;
    if (program === undefined) {
      problems.add(`compilation error: ${problem}`);
      continue;
    }
    const { result, cost } = await scope.evaluate(program);
    budget -= cost;
    if (budget < 0) {
      if (failurePolicy === "Ignore") return false;
      throw new ConditionError(outOfBudget);
    }
    if (result === false) return false;
    if (isError(result)) problems.add(describeFailure(source, result.message));
  }
  if (problems.size === 0) return true;
  if (failurePolicy === "Ignore") return false;
  const [first = "", ...more] = problems;
  throw new ConditionError(more.length === 0 ? first : `[${[first, ...more].join(", ")}]`);
}

export const outOfBudget =
  "validation failed due to running out of cost budget, no further validation rules will be run";

export function describeFailure(source: string, message: string): string {
  return `expression '${source}' resulted in error: ${message}`;
}
