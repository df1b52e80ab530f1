/** Notes what the renders of a preview ask of charts, so that the plan can name the values that a new version ignores. */
import type { KindCode } from "../../definition/kind-definition.ts";
import type { ChartRequest, IgnoredChartValues } from "../../render/chart-read.ts";
import type { Renderer } from "../../render/renderer.ts";

const maxRequests = 100;

export class ChartRequests {
  /** The renderer that the preview has to use, so that its requests are noted. */
  readonly renderer: Renderer;
  /** One request for each chart and set of names, because instances mostly differ only in the values themselves. */
  readonly #requests = new Map<string, ChartRequest>();

  constructor(renderer: Renderer) {
    const renderChart: Renderer["renderChart"] = async (request) => {
      const output = (await renderer.renderChart?.(request)) ?? "";
      const names = JSON.stringify(JSON.parse(request.values), (_, value) => (typeof value === "object" ? value : 0));
      if (typeof output === "object" && this.#requests.size < maxRequests)
        this.#requests.set(
          `${request.label} ${request.archive.length} ${request.archive.slice(-16)} ${names}`,
          request,
        );
      return output;
    };
    this.renderer = renderer.renderChart === undefined ? renderer : { ...renderer, renderChart };
  }

  async findIgnored(earlier: KindCode | undefined): Promise<readonly IgnoredChartValues[]> {
    if (earlier === undefined || this.#requests.size === 0) return [];
    return (await this.renderer.findIgnoredValues?.([...this.#requests.values()], earlier)) ?? [];
  }
}
