import { dns1123Label, dns1123Subdomain } from "@slipway/objects";
import {
  add,
  type Cost,
  constantCost,
  type Estimate,
  exactly,
  LIST_COST,
  noOperand,
  PER_CHARACTER,
  STRUCT_COST,
  scale,
} from "../cost.ts";
import { defineFunction, type FunctionDefinition, type Implementation } from "../function.ts";
import { structType, type Type } from "../type.ts";
import { EvaluationError, Opaque, sizeOf } from "../value.ts";

/** The attributes of an authorization check on a resource or a non-resource path. */
export interface AccessQuestion {
  /** Checks this ServiceAccount instead of the requesting user. */
  readonly serviceAccount?: { readonly namespace: string; readonly name: string } | undefined;
  readonly verb: string;
  readonly path?: string | undefined;
  readonly group?: string | undefined;
  readonly resource?: string | undefined;
  readonly subresource?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly labelSelector?: string | undefined;
}

interface AccessAnswer {
  readonly allowed: boolean;
  readonly reason: string;
  /** The error, if the authorizer failed. */
  readonly error?: string | undefined;
}

/** Answers `authorizer` checks synchronously, on behalf of the requesting user. */
export type AccessCheck = (question: AccessQuestion) => AccessAnswer;

const PREFIX = "kubernetes.authorization.";

/** One step of `authorizer.group("").resource("pods").check("get")`. */
class AccessStep extends Opaque {
  readonly type: Type;
  readonly check: AccessCheck;
  readonly question: Omit<AccessQuestion, "verb">;

  constructor(kind: string, check: AccessCheck, question: Omit<AccessQuestion, "verb"> = {}) {
    super();
    this.type = structType(PREFIX + kind);
    this.check = check;
    this.question = question;
  }

  with(question: Partial<AccessQuestion>, kind = this.type.name.slice(PREFIX.length)): AccessStep {
    return new AccessStep(kind, this.check, { ...this.question, ...question });
  }

  equals(other: AccessStep): boolean {
    return this === other;
  }
}

class Decision extends Opaque {
  readonly type: Type = structType(`${PREFIX}Decision`);
  readonly answer: AccessAnswer;

  constructor(answer: AccessAnswer) {
    super();
    this.answer = answer;
  }

  equals(other: Decision): boolean {
    return this === other;
  }
}

/** The value of the variable `authorizer`. */
export function authorizerValue(check: AccessCheck): Opaque {
  return new AccessStep("Authorizer", check);
}

export const authorizerType: Type = structType(`${PREFIX}Authorizer`);

/** The value of `authorizer.requestResource`: a check preset to the request's resource. */
export function resourceCheckValue(check: AccessCheck, request: Omit<AccessQuestion, "verb">): Opaque {
  return new AccessStep("ResourceCheck", check, request);
}

export const resourceCheckType: Type = structType(`${PREFIX}ResourceCheck`);

const checkCost = constantCost(350_000);

/** The cost of parsing a selector, assuming one requirement for every two characters. */
const selectorCost: Cost = {
  actual: ([, text = null]) => ofSelector(exactly(sizeOf(text))).max,
  estimate: ([, { size } = noOperand]) => ({ cost: ofSelector(size) }),
};

function ofSelector(size: Estimate): Estimate {
  const requirements = scale(scale(size, 0.5), LIST_COST + STRUCT_COST);
  return add(exactly(LIST_COST), scale(size, PER_CHARACTER), requirements);
}

function step(name: string, signature: string, call: Implementation, cost?: Cost): FunctionDefinition {
  const full = signature.replace(/\b[A-Z]\w+/g, (type) => PREFIX + type);
  return defineFunction(name, { [full]: call }, cost);
}

function notEmpty(what: string, text: string, next: () => AccessStep): AccessStep | EvaluationError {
  return text.trim() === "" ? new EvaluationError(`${what} must not be empty`) : next();
}

function serviceAccount(start: AccessStep, namespace: string, name: string): AccessStep | EvaluationError {
  if (dns1123Subdomain(name).length > 0) return new EvaluationError("Invalid service account name");
  if (dns1123Label(namespace).length > 0) return new EvaluationError("Invalid service account namespace");
  return start.with({ serviceAccount: { namespace, name } });
}

const resourceParts = ["subresource", "namespace", "name", "fieldSelector", "labelSelector"] as const;

const decide = ({ check, question }: AccessStep, verb: string): Decision => new Decision(check({ ...question, verb }));

export const authorization: readonly FunctionDefinition[] = [
  step("path", "Authorizer.(string) PathCheck", (start: AccessStep, path: string) =>
    notEmpty("path", path, () => start.with({ path }, "PathCheck")),
  ),
  step("group", "Authorizer.(string) GroupCheck", (start: AccessStep, group: string) =>
    start.with({ group }, "GroupCheck"),
  ),
  step("serviceAccount", "Authorizer.(string, string) Authorizer", serviceAccount),
  step("resource", "GroupCheck.(string) ResourceCheck", (group: AccessStep, resource: string) =>
    notEmpty("resource", resource, () => group.with({ resource }, "ResourceCheck")),
  ),
  ...resourceParts.map((name) =>
    step(
      name,
      "ResourceCheck.(string) ResourceCheck",
      (resource: AccessStep, value: string) => resource.with({ [name]: value }),
      name.endsWith("Selector") ? selectorCost : undefined,
    ),
  ),
  step("check", "PathCheck.(string) Decision", decide, checkCost),
  step("check", "ResourceCheck.(string) Decision", decide, checkCost),
  step("allowed", "Decision.() bool", ({ answer }: Decision) => answer.allowed),
  step("reason", "Decision.() string", ({ answer }: Decision) => answer.reason),
  step("errored", "Decision.() bool", ({ answer }: Decision) => answer.error !== undefined),
  step("error", "Decision.() string", ({ answer }: Decision) => answer.error ?? ""),
];
