import { readFileSync, statSync } from "node:fs";
import { extname } from "node:path";
import { decodeText } from "@slipway/objects/node";
import type { Plugin, RolldownLog } from "rolldown";

/** The files that a kind module can import as text. `text-files.d.ts` declares them to the type checker. */
const textExtensions: readonly string[] =
  "cfg cnf conf css env html ini lua md properties py sh sql tmpl toml tpl txt xml yaml yml".split(" ");

export const textModuleTypes: Record<string, "text"> = Object.fromEntries(
  textExtensions.map((extension) => [`.${extension}`, "text"]),
);

/** Says what to do about an imported file whose extension is neither that of code nor that of a text. */
export function describeUnknownExtension(file: string): string | undefined {
  const extension = extname(file);
  if (/^\.(?:[cm]?[jt]sx?|json)$/.test(extension) || extension in textModuleTypes) return undefined;
  const lower = extension.toLowerCase();
  const choice =
    lower in textModuleTypes ? `${lower}, in lower case` : `one of ${Object.keys(textModuleTypes).join(" ")}`;
  return `this file is read as code because of its name. To import it as text, let the name end in ${choice}.`;
}

/** The largest text that can be imported. The sandbox holds it several times over while it loads a bundle. */
const maxTextMib = 4;

/** Decodes imported text as manifests are decoded, and with LF for line ends, so that every checkout builds the same code. */
export function textFilesPlugin(problems: RolldownLog[]): Plugin {
  return {
    name: "text-files",
    load(id) {
      if (!(extname(id) in textModuleTypes)) return null;
      try {
        if (statSync(id).size <= maxTextMib * 2 ** 20)
          return decodeText(readFileSync(id), { source: "" }).replaceAll("\r\n", "\n");
        problems.push({
          id,
          message: `an imported text may have ${maxTextMib} MiB. Put the file into an image or a volume.`,
        });
      } catch (error) {
        problems.push({ id, message: (error as Error).message.replace(/^:(?=\d)/, "line ").replace(/^: /, "") });
      }
      return "";
    },
  };
}
