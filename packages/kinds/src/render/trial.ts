/** Renders a kind with made-up specs before it is published, so that its author learns what a tenant would run into. */
import { SecretValues } from "@slipway/objects/secrets";
import type { KindSpec } from "../definition/kind-definition.ts";
import { listSome } from "../definition/names.ts";
import { sampleSpec } from "../schema/sample-spec.ts";
import { offlineObjectSource } from "./offline-source.ts";
import { RenderFailure } from "./render-failure.ts";
import type { Renderer } from "./renderer.ts";
import { resolveRender } from "./resolver.ts";

/**
 * Returns a warning for each chart that gets an unrestricted string. A render that fails says nothing, because its spec is
 * made up.
 *
 * @param isWhole whether the renders must come to their end, for the warnings that they print
 */
export async function tryKind(kind: KindSpec, renderer: Renderer, isWhole: boolean): Promise<readonly string[]> {
  const { charts = [], scope } = kind;
  const samples = [0, 1, 2, 3, -1].map((variant) => sampleSpec(kind.schema.spec, variant));
  const fields = new Map<string, Set<string>>();
  for (const { spec, freeTexts } of new Map(samples.map((each) => [JSON.stringify(each.spec), each])).values()) {
    if (!isWhole && (charts.length === 0 || freeTexts.size === 0)) continue;
    const renderChart: Renderer["renderChart"] = async (request) => {
      const { label, values } = request;
      for (const [word, field] of freeTexts) {
        if (values.toLowerCase().includes(word)) fields.set(label, (fields.get(label) ?? new Set()).add(field));
      }
      // Helm is slow, and its output matters only to the code that follows.
      const output = isWhole || charts.length > 1 ? await renderer.renderChart?.(request) : undefined;
      return typeof output === "object" ? output : { objects: [], digest: "" };
    };
    const options = {
      renderer: { ...renderer, renderChart },
      revision: { name: `${kind.kind}.${kind.group}`, code: kind },
      input: { name: "sample", spec, labels: {}, annotations: {}, observed: [] },
      bounds: { ...kind, namespace: scope === "Cluster" ? "" : "default" },
      source: offlineObjectSource([], {}),
      secrets: new SecretValues(),
    };
    await resolveRender(options, {}).catch((error: unknown) => error instanceof RenderFailure || Promise.reject(error));
  }
  return [...fields].map(
    ([label, names]) =>
      `${kind.kind}: the chart ${label} gets unrestricted text from ${listSome([...names], ", ", 10)}, so an instance with a line break or "{{" there is accepted and then stalls. ` +
      "Pass each such string through text() of the chart's class, or restrict it with a pattern or an enum.",
  );
}
