import { findType } from "./types.ts";

/** Kubernetes' documentation for its types and fields. */
export interface Descriptions {
  /**
   * Returns the description, or `""` if there is none.
   *
   * @param field omit it to describe the type itself
   */
  of(type: string, field?: string): string;
  /** Returns the allowed values of a field, or of its list or map items, if they are documented. */
  valuesOf(type: string, field: string): readonly string[] | undefined;
}

let loading: Promise<Descriptions> | undefined;

/** Half a megabyte of text, unpacked when it is first asked for. */
export function loadDescriptions(): Promise<Descriptions> {
  loading ??= unpack();
  return loading;
}

async function unpack(): Promise<Descriptions> {
  const { packedDescriptions } = await import("./descriptions-data.ts");
  const bytes = Uint8Array.from(atob(packedDescriptions), (char) => char.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  // The generator writes the shape that the type describes.
  const texts = JSON.parse(await new Response(stream).text()) as Readonly<
    Record<string, readonly (readonly string[])[]>
  >;
  const find = (type: string, field?: string): readonly string[] => {
    const index = field === undefined ? 0 : [...(findType(type)?.fields.keys() ?? [])].indexOf(field) + 1;
    return (index === 0 && field !== undefined ? undefined : texts[type]?.[index]) ?? [];
  };
  return {
    of: (type, field) => find(type, field)[0] ?? "",
    valuesOf(type, field) {
      const [, ...values] = find(type, field);
      return values.length === 0 ? undefined : values;
    },
  };
}
