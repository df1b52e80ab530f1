/** The last step of every plan. What it adds and hides is for people, and no decision may depend on it. */
import { shortName } from "@slipway/deploy/engine";
import { formatObjectKey, type JsonValue } from "@slipway/objects";
import { groupBy, isWorkload } from "@slipway/objects/facts";
import { mapTexts } from "../instances/render/mask-object.ts";
import { withCommonRemedies } from "./common-remedies.ts";
import type { PlannedConsequence } from "./instances/describe-plan.ts";
import type { InstancePreview } from "./instances/preview.ts";
import { findConfigFollowers } from "./preview-followers.ts";
import type { PlanAccess } from "./preview-lookups.ts";

/** Adds the new workloads and the restarts in other instances, makes remedies suit all, and masks the secrets in the names of objects. */
export async function previewsForReader<Preview extends InstancePreview>(
  previews: readonly Preview[],
  access: PlanAccess,
): Promise<readonly Preview[]> {
  const followers = await findConfigFollowers(
    previews.flatMap(({ changes }) => changes),
    access,
  );
  return withCommonRemedies(previews).map((preview) => {
    const { changes, consequences = [] } = preview;
    const said = new Set(
      changes.flatMap(({ ref, restarts, action }) => (restarts || action === "delete" ? formatObjectKey(ref) : [])),
    );
    const following = changes
      .flatMap(({ ref }) => (followers.get(formatObjectKey(ref)) ?? []).map((each) => ({ ...each, ref })))
      .filter(({ workload, instance }) => !said.has(formatObjectKey(workload)) && !said.has(formatObjectKey(instance)));
    const restarts = [...groupBy(following, ({ workload }) => formatObjectKey(workload)).values()].map(
      ([{ instance, workload, ref }]): PlannedConsequence => ({
        topic: "Restarts",
        reason: "Restarted",
        text: `${shortName(instance)}: ${shortName(workload)}, which follows ${shortName(ref)}`,
      }),
    );
    const newWorkloads = changes
      .filter(({ action, ref }) => action === "create" && isWorkload(ref))
      .map(({ parent, ref }) => (parent === undefined ? "" : `${parent}: `) + shortName(ref));
    return withMaskedNames({
      ...preview,
      maskedNames: [preview, ...following].flatMap(({ maskedNames = [] }) => maskedNames),
      ...(restarts.length > 0 && { consequences: [...consequences, ...restarts] }),
      ...(newWorkloads.length > 0 && { newWorkloads }),
    });
  });
}

function withMaskedNames<Preview extends InstancePreview>(preview: Preview): Preview {
  const { maskedNames = [], ...rest } = preview;
  if (maskedNames.length === 0) return rest as Preview; // the field is optional
  // One name may be a part of another, which has a second secret.
  const names = maskedNames.toSorted(([a], [b]) => b.length - a.length);
  const mask = (text: string): string => names.reduce((all, [name, shown]) => all.replaceAll(name, shown), text);
  return mapTexts(rest as unknown as JsonValue, mask) as unknown as Preview; // previews are plain data
}
