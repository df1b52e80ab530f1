import { isError } from "@slipway/cel";
import { List } from "@slipway/cel/internal";
import {
  ApiStatusError,
  applyJsonPatch,
  type Budget,
  internalError,
  isJsonObject,
  type JsonObject,
  JsonPatchError,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  readJsonPatch,
} from "@slipway/objects";
import type { Authorizer } from "../../auth/authorization.ts";
import { MergeError } from "../../managed-fields/merge-unowned.ts";
import { type AdmissionStep, type MutationRounds, type Review, refusal } from "../chain.ts";
import { describePatchFailure, readChanged } from "../changed-object.ts";
import { ConditionError, conditionsHold } from "../expressions.ts";
import { inVersion } from "../matching.ts";
import { BudgetError, type EvaluationOptions, PolicyEvaluation } from "./evaluation.ts";
import { type Invocation, invocationsFor, type Misfit, type PolicySurroundings } from "./invocations.ts";
import type { MutatingPolicy, Mutation } from "./mutating-policy.ts";
import { plainJson, UnfitValue } from "./plain-json.ts";
import type { BoundPolicy } from "./stored-policies.ts";

export interface MutatingPoliciesOptions {
  readonly policies: () => Promise<readonly BoundPolicy<MutatingPolicy>[]>;
  readonly surroundings: PolicySurroundings;
  readonly authorize: Authorizer;
}

/** @see Kubernetes, the MutatingAdmissionPolicy admission plugin */
export function mutatingPolicies({ policies, surroundings, authorize }: MutatingPoliciesOptions): AdmissionStep {
  const memories = new WeakMap<MutationRounds, Memory>();
  return {
    async mutate(caller, review, rounds) {
      const { object } = review;
      if (object === undefined) return undefined;
      const invocations = await invocationsFor(await policies(), review, surroundings);
      if (invocations.length === 0) return undefined;
      const memory = memories.get(rounds) ?? new Memory();
      memories.set(rounds, memory);
      const round = new Round({ caller, authorize }, rounds, memory, { ...review, object });
      for (const invocation of invocations) {
        if ("problem" in invocation) round.failed(invocation);
        else await round.ask(invocation);
      }
      return round.end();
    },
  };
}

/** Tracks which policies ran in the first pass and which need reinvocation. */
class Memory {
  readonly again = new Set<string>();
  last: KubernetesObject | undefined;
  #asked = new Set<string>();

  asked(id: string): void {
    this.#asked.add(id);
  }

  changed(): void {
    for (const id of this.#asked) this.again.add(id);
    this.#asked = new Set();
  }
}

type Asking = Pick<EvaluationOptions, "authorize" | "caller">;
type Changeable = Review & { readonly object: KubernetesObject };

/** A mutation could not be applied. Messages match Kubernetes. */
class MutationError extends Error {}

class Round {
  readonly #asking: Asking;
  readonly #rounds: MutationRounds;
  readonly #memory: Memory;
  readonly #problems: string[] = [];
  /** Whether the first problem came from an expression or its result, rather than from the policy's configuration. */
  #isInvalid = false;
  #hasMutated = false;
  #review: Changeable;

  constructor(asking: Asking, rounds: MutationRounds, memory: Memory, review: Changeable) {
    this.#asking = asking;
    this.#rounds = rounds;
    this.#memory = memory;
    this.#review = review;
    if (rounds.isSecond && !jsonEquals(memory.last ?? null, review.object)) memory.changed();
  }

  failed({ policy, binding, problem }: Misfit<MutatingPolicy>, isInvalid = false): void {
    if (policy.failurePolicy === "Ignore") return;
    if (this.#problems.length === 0) this.#isInvalid = isInvalid;
    const by =
      binding === undefined ? `policy "${policy.name}"` : `policy '${policy.name}' with binding '${binding.name}'`;
    this.#problems.push(`${by} denied request: ${problem}`);
  }

  async ask(invocation: Invocation<MutatingPolicy>): Promise<void> {
    const { policy, binding, params } = invocation;
    const id = [policy.name, binding.name, params?.metadata.namespace, params?.metadata.name].join("/");
    const before = this.#review.object;
    const shown = { ...invocation, review: await inVersion(this.#review, invocation.review.kind) };
    try {
      const { scope } = new PolicyEvaluation(shown, this.#asking);
      if (!(await conditionsHold(policy.conditions, scope, policy.failurePolicy))) return;
    } catch (error) {
      if (!(error instanceof ConditionError)) throw error;
      this.failed({ ...invocation, problem: error.message }, true);
      return;
    }
    if (this.#rounds.isSecond && !this.#memory.again.has(id)) return;
    for (const mutation of policy.mutations) await this.#apply(mutation, invocation);
    if (!jsonEquals(before, this.#review.object)) this.#memory.changed();
    if (policy.isReinvoked) this.#memory.asked(id);
  }

  async #apply(mutation: Mutation, invocation: Invocation<MutatingPolicy>): Promise<void> {
    try {
      const review = (await inVersion(this.#review, invocation.review.kind)) as Changeable;
      const object = await mutated(mutation, { ...invocation, review }, this.#asking);
      const back = await inVersion({ ...review, object, oldObject: undefined }, this.#review.kind);
      this.#review = { ...this.#review, object: back.object ?? object };
      this.#hasMutated = true;
    } catch (error) {
      if (!isProblem(error)) throw error;
      this.failed({ ...invocation, problem: error.message }, true);
    }
  }

  /** @throws {ApiStatusError} if a policy with `failurePolicy: Fail` failed */
  end(): KubernetesObject {
    if (this.#hasMutated) {
      this.#memory.changed();
      this.#rounds.askAgain();
    }
    this.#memory.last = this.#review.object;
    const [message] = this.#problems;
    if (message === undefined) return this.#review.object;
    const causes = this.#problems.map((problem) => ({ message: problem }));
    const { status } = refusal(this.#review, message, causes);
    throw new ApiStatusError({ ...status, message, ...(this.#isInvalid ? { reason: "Invalid" } : {}) });
  }
}

function isProblem(error: unknown): error is Error {
  return [BudgetError, MutationError, UnfitValue].some((type) => error instanceof type);
}

/** Applies one mutation and defaults the result. */
async function mutated(
  { patchType, expression }: Mutation,
  invocation: Invocation<MutatingPolicy> & { readonly review: Changeable },
  asking: Asking,
): Promise<KubernetesObject> {
  const { review } = invocation;
  const { budget } = asking.caller;
  const value = await new PolicyEvaluation(invocation, asking).evaluate(expression);
  if (isError(value)) throw new MutationError(value.message);
  if (patchType === "ApplyConfiguration") {
    const changes = plainJson(value, budget, "Object");
    return readChanged(review, merged(review, isJsonObject(changes) ? changes : {}), budget).object;
  }
  const operations = value instanceof List ? [...value].map((item) => plainJson(item, budget)) : [];
  const { object, problems } = readChanged(review, patched(review, operations, budget), budget);
  if (problems.length > 0) throw internalError(`strict decoding error: ${problems.join(", ")}`);
  return object;
}

/** Merges an apply configuration into the object. Fails if the kind has no field manager. */
function merged(review: Changeable, changes: JsonObject): KubernetesObject {
  const { kind, subresource, object } = review;
  const below = kind.subresources?.find(({ name }) => name === subresource);
  const fields = below?.fieldManager ?? kind.fieldManager;
  if (fields === undefined)
    throw new MutationError(`Resource kind ${object.apiVersion}, Kind=${object.kind} not found`);
  try {
    return fields.merge(object, { ...changes, apiVersion: object.apiVersion, kind: object.kind });
  } catch (error) {
    if (!(error instanceof MergeError)) throw error;
    throw new MutationError(`error applying patch: ${error.message}`, { cause: error });
  }
}

function patched({ object }: Changeable, operations: readonly JsonValue[], budget: Budget): JsonValue {
  const unknown = operations.map((each) => (isJsonObject(each) ? each.op : null)).find((op) => !known.has(String(op)));
  if (unknown !== undefined) throw new MutationError(`JSON Patch: Unexpected kind: ${unknown}`);
  try {
    return applyJsonPatch(object, readJsonPatch(operations, { lenient: true }), { lenient: true, budget });
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    if (error.op === "test") return object;
    throw new MutationError(`JSON Patch: ${describePatchFailure(error, object)}`, { cause: error });
  }
}

const known: ReadonlySet<string> = new Set(["add", "copy", "move", "remove", "replace", "test"]);
