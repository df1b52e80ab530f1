/**
 * Checks an upgrade before its hooks run. A migration cannot be taken back, so none runs for children that the server
 * is sure to refuse.
 */

import type { Change, Target } from "@slipway/deploy";
import { explain, mapBounded } from "@slipway/deploy/engine";
import { ApiStatusError, type KubernetesObject, textAt } from "@slipway/objects";
import { hasStatusCode, isDefinition, isDenial } from "@slipway/objects/facts";
import { isRetriedSilently } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { changesPodTemplate, preparePodDryRun } from "../plan/dry-run-pod.ts";
import { blockedChild } from "../plan/examine-child.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import type { ChildProblem } from "../status/refusals.ts";

/** Dry-runs the changed children and their pods. Returns the plan with the problems for which the `pre-upgrade` hooks wait. */
export async function dryRunUpgrade(plan: PassPlan, context: PassContext): Promise<PassPlan> {
  const check = async (change: Change): Promise<ChildProblem[]> => {
    const problem = (await checkChild(change, plan, context)) ?? (await checkPod(change, plan, context));
    return problem === undefined ? [] : [{ ...problem, holdsHooks: true }];
  };
  const changed = plan.changes.filter(({ action, target }) => action !== "unchanged" && !awaitsSchema(target, plan));
  const found = (await mapBounded(changed, context.concurrency, check)).flat();
  const blocked = new Map(found.map((problem) => [problem.target.key, blockedChild(problem).change]));
  return {
    ...plan,
    changes: plan.changes.map((change) => blocked.get(change.target.key) ?? change),
    problems: [...plan.problems.filter(({ target }) => !blocked.has(target.key)), ...found],
  };
}

/** Whether the upgrade also writes the child's CRD, so that a dry run would judge it by the old schema. */
function awaitsSchema({ ref: { group, kind } }: Target, { changes, hooks }: PassPlan): boolean {
  return [...hooks, ...changes.flatMap(({ action, target }) => (action === "unchanged" ? [] : target))].some(
    ({ ref, body }) =>
      isDefinition(ref) && textAt(body, "spec", "group") === group && textAt(body, "spec", "names", "kind") === kind,
  );
}

async function checkChild(change: Change, plan: PassPlan, context: PassContext): Promise<ChildProblem | undefined> {
  const { target } = change;
  if (change.action === "create") {
    const applied = await findLastingRefusal("apply", target.body, context);
    // Only an apply refuses undeclared fields, but it is validated against a predecessor that is still there.
    const asksAnew = change.after !== undefined && !hasStatusCode(applied, 500);
    const error = asksAnew ? await findLastingRefusal("create", target.body, context) : applied;
    return error && { is: "refused", target, error };
  }
  // The plan has made the dry run of an existing child.
  const problem = plan.problems.find((each) => each.target.key === target.key);
  if (problem === undefined || !isLasting(problem.error)) return undefined;
  // What is valid as a new object was refused for an immutable field.
  const isImmutable = hasStatusCode(problem.error, 422) && !(await findLastingRefusal("create", target.body, context));
  return isImmutable ? undefined : problem;
}

async function checkPod(change: Change, plan: PassPlan, context: PassContext): Promise<ChildProblem | undefined> {
  if (!changesPodTemplate(change)) return undefined;
  const { pod, mayLift } = preparePodDryRun(change.target, plan);
  const error = await findLastingRefusal("create", pod, context);
  if (error === undefined || mayLift(error.message)) return undefined;
  const reason = `its pods would be refused: ${explain(error).replace(/^pods "[^"]*" is forbidden: /, "")}`;
  return { is: "refused", target: change.target, reason, error };
}

async function findLastingRefusal(
  verb: "apply" | "create",
  body: KubernetesObject,
  { client, parent, signal }: PassContext,
): Promise<ApiStatusError | undefined> {
  try {
    await client[verb](body, { dryRun: true, fieldManager: parent.fieldManager, signal });
    return undefined;
  } catch (error) {
    // A taken name is the last thing that the server checks.
    if (signal.aborted || (isRetriedSilently(error) && !hasStatusCode(error, 409))) throw error;
    return isLasting(error) ? error : undefined;
  }
}

/** Whether validation or Pod Security has refused an object. A hook may be what removes any other obstacle. */
function isLasting(error: unknown): error is ApiStatusError {
  if (!ApiStatusError.isApiStatusError(error) || isDenial(error)) return false;
  if (/does not support dry run|already allocated|conversion webhook for|failed calling webhook/.test(error.message))
    return false;
  if (hasStatusCode(error, 500)) return malformed.test(error.message);
  return error.message.includes("violates PodSecurity") || hasStatusCode(error, 400, 413, 422);
}

/** The messages of the 500 with which a server answers an apply whose body does not fit the schema, or cannot be decoded. */
const malformed =
  /^failed to (?:create typed patch|convert new) object|unable to convert unstructured object|request is too large/;
