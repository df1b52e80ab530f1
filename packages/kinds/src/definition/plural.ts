/** A kind's `plural`, or else the English plural of its name. */
export function pluralOf({ kind, plural }: { readonly kind: string; readonly plural?: string }): string {
  const singular = kind.toLowerCase();
  if (/[^aeiou]y$/.test(singular)) return plural ?? `${singular.slice(0, -1)}ies`;
  return plural ?? (/(?:s|x|z|ch|sh)$/.test(singular) ? `${singular}es` : `${singular}s`);
}
