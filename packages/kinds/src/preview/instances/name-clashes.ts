/** Finds the names that several instances will want, which the dry run of one cannot see. */

import { formatObjectKey, formatReference } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { InstancePreview, PreviewAttempt } from "./preview.ts";

/** Fails each instance that would create an object which another would create too. */
export function withNameClashes(previews: readonly PreviewAttempt[]): readonly InstancePreview[] {
  const wanted = previews.flatMap(({ instance, changes, newHooks = [] }) =>
    [...changes.flatMap(({ action, ref, parent }) => (action === "create" && !parent ? ref : [])), ...newHooks].map(
      (ref) => ({
        instance,
        ref,
      }),
    ),
  );
  const facts = [...groupBy(wanted, ({ ref }) => formatObjectKey(ref)).values()].flatMap((rivals) => {
    if (rivals.every(({ instance }) => instance === rivals[0].instance)) return [];
    const names = listSome(rivals.map(({ instance }) => instance));
    return rivals.map(({ instance, ref }) => ({ instance, fact: `${formatReference(ref)} is wanted by ${names}` }));
  });
  const byInstance = groupBy(facts, ({ instance }) => instance);
  return previews.map(({ newHooks: _, ...preview }) => {
    const { instance, maskedNames } = preview;
    const clashes = byInstance.get(instance)?.map(({ fact }) => fact);
    if (clashes === undefined) return preview;
    const message =
      `${listSome(clashes, "; ", 3)}, and only one can own it. ` +
      "Put the instance's name into the object's name, and for a cluster-scoped object also the namespace. Most charts take fullnameOverride for that.";
    return {
      instance,
      failure: { reason: "NotOwned", message, isNew: true },
      changes: [],
      ...(maskedNames && { maskedNames }),
    };
  });
}
