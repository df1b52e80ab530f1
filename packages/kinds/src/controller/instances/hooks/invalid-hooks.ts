import { hasStatusCode } from "@slipway/deploy/engine";
import type { PassPlan } from "../apply/plan-pass.ts";
import { problemOf, type Refusal, refusalOf } from "../apply/refusal.ts";
import type { PassContext } from "../context.ts";

/** Dry-runs hooks, so that an invalid backup is found before the day of a deletion. */
export async function findInvalidHooks(
  { hooks }: Pick<PassPlan, "hooks">,
  { client, parent, signal }: PassContext,
): Promise<Refusal | undefined> {
  const how = { dryRun: true, fieldManager: parent.fieldManager, signal };
  const problems = hooks.map((target) =>
    client.create(target.body, how).then(
      () => [],
      (error: unknown) => (hasStatusCode(error, 400, 422) ? [problemOf(target, error)] : []),
    ),
  );
  return refusalOf((await Promise.all(problems)).flat(), parent);
}
