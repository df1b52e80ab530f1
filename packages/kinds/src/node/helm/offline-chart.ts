/** The edits with which a chart renders without a network, and shows whether it reads the clock. */
import { type ChartFiles, pathInChart } from "./chart-files.ts";

const builtInDrafts = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;

/** Helm fetches whatever a `values.schema.json` refers to, even without a cluster. Those parts then accept any value. */
export function withoutOuterReferences(files: ChartFiles, onRemoved?: (path: string, url: string) => void): ChartFiles {
  return edit(files, /^values\.schema\.json$/, (text, path) =>
    // Each string is matched whole, so that none is searched for keys. Numbers keep their digits this way.
    text.replace(/("(?:[^"\\]|\\.)*")(?:\s*:\s*("(?:[^"\\]|\\.)*"))?/g, (member, name: string, value?: string) => {
      if (value === undefined) return member;
      const [key, url] = [JSON.parse(name), JSON.parse(value)];
      const isReference = /^\$(?:ref|dynamicRef|recursiveRef)$/.test(key);
      if (key === "$schema" ? builtInDrafts.test(url) : !isReference || url.startsWith("#")) return member;
      onRemoved?.(path, url);
      return `"x-removed-${key.slice(1)}": true`;
    }),
  );
}

/**
 * Without a cluster, helm claims every alpha and beta API that Kubernetes has ever had, and no flag takes one away. So a
 * template that asks for one that is not served is made to ask for a name that nothing has.
 */
export function withOnlyServedApis(files: ChartFiles, apiVersions: readonly string[]): ChartFiles {
  return editActions(files, ".APIVersions.Has", (action) =>
    action.replace(/(\.APIVersions\.Has\s+")([\w.-]+\/v\d+(?:alpha|beta)\d+)"/g, (call, start, name) =>
      apiVersions.includes(name) ? call : `${start}${name}/unserved"`,
    ),
  );
}

/** Moves `now` by 400 days, an hour, a minute and a second. Two runs in a row would otherwise print the same date. */
export function withLaterClock(files: ChartFiles): ChartFiles {
  return editActions(files, "now", (action) => replaceCalls(action, "now", '(dateModify "9601h1m1s" now)'));
}

/** Makes `.Release.Revision` 2. Without a cluster it is always 1, and no flag sets it. */
export function withNextRevision(files: ChartFiles): ChartFiles {
  return editActions(files, ".Release.Revision", (action) =>
    action.replace(/[\w.$]+/g, (word) => (word.endsWith(".Release.Revision") ? "2" : word)),
  );
}

/** The paths of the templates that call a function. */
export function templatesCalling(files: ChartFiles, name: string): string[] {
  const without = editActions(files, name, (action) => replaceCalls(action, name, ""));
  return [...files].flatMap(([path, content]) => (without.get(path)?.length === content.length ? [] : path));
}

/** A comment, a string or a character in a template's action. */
const quoted = /\/\*[\s\S]*?\*\/|"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)+'/.source;

function replaceCalls(action: string, name: string, replacement: string): string {
  if (!action.includes(name)) return action;
  return action.replace(new RegExp(`${quoted}|[\\w.$]+`, "g"), (word) => (word === name ? replacement : word));
}

/** Edits the templates that have `word`. */
function editActions(files: ChartFiles, word: string, change: (action: string) => string): ChartFiles {
  const token = new RegExp(`${quoted}|\\}\\}|$`, "g");
  return edit(files, /^templates\/(?!NOTES\.txt$)/, (text) => {
    if (!text.includes(word)) return text;
    let [result, done] = ["", 0];
    for (let start = text.indexOf("{{"); start !== -1; start = text.indexOf("{{", done)) {
      token.lastIndex = start;
      while (!["}}", ""].includes(token.exec(text)?.[0] ?? ""));
      result += text.slice(done, start) + change(text.slice(start, token.lastIndex));
      done = token.lastIndex;
    }
    return result + text.slice(done);
  });
}

/** In latin1, every byte that is not edited stays as it is. */
function edit(files: ChartFiles, paths: RegExp, change: (text: string, path: string) => string): ChartFiles {
  return new Map(
    [...files].map(([path, content]) => [
      path,
      paths.test(pathInChart(path)) ? Buffer.from(change(content.toString("latin1"), path), "latin1") : content,
    ]),
  );
}
