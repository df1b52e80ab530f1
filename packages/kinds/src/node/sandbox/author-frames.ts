import { decode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";

export interface AuthorFrame {
  readonly name: string;
  /** The place as `file:line:column`, with the file relative to the module's folder. */
  readonly place: string;
}

/** Returns a function that finds the frames of the author's files in a stack trace of the bundle. */
export function createFrameFinder(sourceMap: string | undefined): (stack: string) => AuthorFrame[] {
  const { sources, mappings }: { sources: string[]; mappings: string } = JSON.parse(
    sourceMap ?? '{"sources":[],"mappings":""}',
  );
  const lines = decode(mappings);
  return (stack) =>
    [...stack.matchAll(/^ +at (\S{0,200}) ?\(?bundle:(\d+):(\d+)/gm)].flatMap(([, name = "", line, column]) => {
      const segment = segmentAt(lines[Number(line) - 1] ?? [], Number(column) - 1);
      if (segment === undefined || segment.length === 1) return [];
      return [{ name, place: `${sources[segment[1]]}:${segment[2] + 1}:${segment[3] + 1}` }];
    });
}

function segmentAt(segments: readonly SourceMapSegment[], column: number): SourceMapSegment | undefined {
  let [low, high] = [0, segments.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((segments[middle] as SourceMapSegment)[0] <= column) low = middle + 1;
    else high = middle;
  }
  return segments[low - 1];
}
