/** Groups the instances to which a revision or an edit does the same. */
import type { ChildChange, InstancePreview } from "@slipway/kinds/controller";
import { type Difference, formatJson, type JsonValue, parseJson } from "@slipway/objects";
import { foldTexts, splitOrigin, splitRemedies, withOrigin } from "@slipway/objects/facts";

interface Effect extends Pick<InstancePreview, "waits" | "warnings" | "changes" | "hooks"> {
  /** Its message is in pieces, each of which leads up to a remedy. */
  readonly failure?:
    | { readonly reason: string; readonly isNew: boolean; readonly texts: readonly string[] }
    | undefined;
}

export interface Group<Preview> {
  readonly previews: readonly Preview[];
  readonly effect: Effect;
  /** For each place in the failure's message, the exact remedies of the instances. Often all have the same. */
  readonly remedies: readonly (readonly string[])[];
}

/** Effects count as the same if they differ only in the instance's own name and namespace. */
export function groupAlike<Preview extends InstancePreview & { readonly of?: string }>(
  previews: readonly Preview[],
): readonly Group<Preview>[] {
  const items = previews.map((preview) => {
    const { instance, failure, waits, warnings, changes, hooks } = preview;
    const [, namespace] = instance.split("/").reverse();
    const localize = <Part extends Pick<ChildChange, "ref">>(part: Part): Part =>
      part.ref.namespace === namespace ? { ...part, ref: { ...part.ref, namespace: "" } } : part;
    const { texts, remedies } = splitRemedies(withOrigin(splitOrigin(failure?.message ?? "")));
    const effect: Effect = {
      failure: failure && { reason: failure.reason, isNew: failure.isNew, texts },
      ...{ waits, warnings, changes: changes.map(localize), hooks: hooks?.map(localize) },
    };
    const general = effect.changes.map((change) => ({
      ...change,
      differences: change.differences.map(withoutDigests),
    }));
    // A command is for one cluster, so instances of several are not listed together above it.
    const place = remedies.some(({ text }) => text.startsWith("kubectl ")) ? preview.of : undefined;
    return { preview, instance, remedies, effect, text: textOf({ ...effect, changes: general, ...{ place } }) };
  });
  return foldTexts(items).map(({ text, items: some }) => {
    const [first] = some;
    const isExact = first !== undefined && some.every(({ effect }) => textOf(effect) === textOf(first.effect));
    return {
      previews: some.map(({ preview }) => preview),
      effect: isExact ? first.effect : (parseJson(text) as unknown as Effect), // as written above
      remedies: (first?.remedies ?? []).map((_, index) => [
        ...new Set(some.flatMap(({ remedies }) => remedies[index]?.text ?? [])),
      ]),
    };
  });
}

function textOf(effect: Effect): string {
  return formatJson(effect as unknown as JsonValue); // previews are plain data
}

/** A checksum of settings differs for each instance whose name is in them. */
function withoutDigests(difference: Difference): Difference {
  if (!difference.path.includes("metadata.")) return difference;
  return parseJson(formatJson({ ...difference }).replace(/"[\da-f]{16,}"/g, '"<digest>"')) as unknown as Difference; // the same members
}
