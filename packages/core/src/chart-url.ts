/**
 * An imported chart is a data URL in the generated module, so that it goes wherever that code is compiled, packed or bundled.
 * Published bundles hold this form.
 */
const head = /data:application\/gzip;helm-chart=([\w.+-]+);base64,/g;

/** @param label the chart's name and version: `redis-23.1.1` */
export function formatChartUrl(label: string, base64: string): string {
  return `data:application/gzip;helm-chart=${label.replace(/[^\w.+-]/g, "-")};base64,${base64}`;
}

export function parseChartUrl(url: string): { readonly label: string; readonly base64: string } {
  const start = url.indexOf(",") + 1;
  const [label] = chartsIn(url.slice(0, start));
  if (label === undefined) throw new Error("the chart's archive is damaged. Run slipway import for it again.");
  return { label, base64: url.slice(start) };
}

/** The labels of the charts in some code. */
export function chartsIn(code: string): string[] {
  return [...new Set([...code.matchAll(head)].map(([, label]) => label as string))];
}
