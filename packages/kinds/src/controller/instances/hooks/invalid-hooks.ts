import { hasStatusCode } from "@slipway/deploy/engine";
import type { KubeClient } from "@slipway/objects";
import type { ReconcileOptions } from "../apply/options.ts";
import type { PassPlan } from "../apply/plan-pass.ts";
import { problemOf, type Refusal, refusalOf } from "../apply/refusal.ts";

/** Dry-runs hooks, so that an invalid backup is found before the day of a deletion. */
export async function findInvalidHooks(
  { hooks = [] }: Pick<PassPlan, "hooks">,
  client: KubeClient,
  { parent, signal }: ReconcileOptions,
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
