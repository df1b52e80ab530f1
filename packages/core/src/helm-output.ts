/** What one template of a chart has rendered. */
export interface TemplateOutput {
  /** As Helm names it: `shop/templates/web.yaml`. Empty if a post-renderer has dropped the name. */
  readonly template: string;
  readonly text: string;
}

/**
 * Blanks what Helm prints before the first document: versions 4.2.1 to 4.2.4 report there on the download of an OCI
 * chart, partly in free text. Every other line keeps its number.
 */
export function withoutPreamble(output: string): string {
  const end = output.search(/^(?:---|apiVersion:|kind:)/m);
  const [preamble, rest] = end === -1 ? [output, ""] : [output.slice(0, end), output.slice(end)];
  const report = /^(?:Pulled|Digest): .*/gm;
  if (!/^---\r?\n# Source: /.test(rest) && preamble.search(report) === -1) return output;
  const isOnlyText = rest === "" || (rest.startsWith("---") && !/^\s*\{/m.test(preamble));
  return preamble.replace(isOnlyText ? /.+/g : report, "") + rest;
}

export function splitByTemplate(output: string): TemplateOutput[] {
  const [unnamed = "", ...parts] = withoutPreamble(output).split(/^---\r?\n# Source: (.*)\r?\n/m);
  const outputs = unnamed.trim() === "" ? [] : [{ template: "", text: unnamed }];
  for (let index = 0; index < parts.length; index += 2)
    outputs.push({ template: parts[index] ?? "", text: parts[index + 1] ?? "" });
  return outputs;
}

/** Whether the file is in the `crds` folder of a chart or subchart, rather than among its templates. */
export function isInCrdsFolder(template: string): boolean {
  return /^[^/]+\/(?:charts\/[^/]+\/)*crds\//.test(template);
}
