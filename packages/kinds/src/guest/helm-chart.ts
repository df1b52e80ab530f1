/** The class of an imported Helm chart, as a bundle has it. Helm runs outside the sandbox. */

import { Chart, type HelmChartClass } from "@slipway/core";
import { chartClass, parseChartUrl, plainValues, renderWithTexts } from "@slipway/core/internal";
import type { JsonObject } from "@slipway/objects";
import { callHost } from "./host.ts";
import { currentRender } from "./render-state.ts";

const maxReleaseName = 53;

export function defineHelmChart<Values>(archive: string): HelmChartClass<Values> {
  const { label } = parseChartUrl(archive);
  const digest = callHost("hashText", "sha256", archive, "hex");
  return chartClass((scope, id, props) => {
    const { name, releases, charts } = currentRender("A Helm chart");
    const { releaseName = releaseNameOf(name), namespace = Chart.of(scope).namespace } = props;
    if (!namespace) throw new Error("a Helm chart in a cluster-scoped kind needs the option namespace.");
    const identity = [digest, namespace, releaseName].join();
    if (releases.has(identity)) {
      throw new Error(`this chart has a release named "${releaseName}" already. Give each one its own releaseName.`);
    }
    releases.add(identity);
    const render = (hasTests?: true): readonly JsonObject[] =>
      renderWithTexts(plainValues(props.values, refuseActiveText), (values) => {
        const release = { releaseName, namespace, values: JSON.stringify(values), hasTests };
        return callHost("chart", digest, release) ?? callHost("askChart", digest, release, archive, label);
      });
    charts.set(`${scope.node.path}/${id}`, () => ({ releaseName, namespace, objects: render(true) }));
    return { releaseName, objects: render() };
  });
}

/** The name of an instance's Helm release. Charts put it into the names of Services, which have no dots and begin with a letter. */
function releaseNameOf(instance: string): string {
  if (instance.length <= maxReleaseName && /^[a-z][^.]*$/.test(instance)) return instance;
  const start = instance.replaceAll(".", "-").replace(/^\d/, "n$&").slice(0, 20);
  return `${start}-${callHost("hashText", "sha256", instance, "hex").slice(0, 8)}`;
}

/**
 * Throws if a text could run as a template or add fields. Escaping cannot help, because a chart may evaluate a value
 * once, twice or never. The text may be secret, so it is not quoted.
 */
function refuseActiveText(text: string, place: string): void {
  const [found] = /\{\{|[\n\r\u0085\u2028\u2029]/.exec(text) ?? [];
  if (found === undefined) return;
  const fact =
    found === "{{"
      ? '"{{", which a chart may run as a template'
      : "a line break, which can add fields to a chart's objects";
  throw new Error(
    `${place} has ${fact}. Remove it. The kind's author can pass a tenant's text with text() of the chart's class, and their own with trusted().`,
  );
}
