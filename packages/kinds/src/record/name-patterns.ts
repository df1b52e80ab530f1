/** Patterns of names that fit every instance. `{name}` stands for the instance's name, and one `*` for any text. */

/** On any child: the claims that a revision may unmount, as patterns with commas between them. On a claim, "true" means itself. */
export const unmountAnnotation = "slipway/unmount";

/** On any child, or on a claim: the paths at which a revision may point a variable such as PGDATA, with commas between them. */
export const dataPathAnnotation = "slipway/data-path";

/** Returns the text for which `*` stands, or `undefined` if the name does not match. */
export function matchName(pattern: string, name: string, instance: string): string | undefined {
  const [start = "", end, more] = pattern.replaceAll("{name}", instance).split("*");
  if (end === undefined) return start === name ? "" : undefined;
  const rest = name.slice(start.length);
  return more === undefined && name.startsWith(start) && rest.endsWith(end)
    ? rest.slice(0, rest.length - end.length)
    : undefined;
}

export function fillName(pattern: string, star: string, instance: string): string {
  return pattern.replaceAll("{name}", instance).replace("*", star);
}
