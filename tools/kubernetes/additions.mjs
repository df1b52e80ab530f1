// @ts-check
/** Adds what a later version of Kubernetes has to the data of an earlier one. Nothing that the earlier one has is removed or changed. */

/**
 * @typedef {object} Release
 * @property {Record<string, Record<string, Record<string, string>>>} types the packed fields, by package and type
 * @property {Record<string, Record<string, string[]>>} descriptions the text and the values of each field, by type
 * @property {Record<string, any>} kinds as `packKinds` returns them
 */

/**
 * @param {Release} base
 * @param {Release} later
 * @returns {Release}
 */
export function withAdditions(base, later) {
  const { types, descriptions, kinds } = structuredClone(base);
  for (const [group, members] of Object.entries(later.types)) {
    const known = types[group] ?? {};
    for (const [name, fields] of Object.entries(members))
      known[name] = known[name] ? withFields(known[name], fields) : fields;
    types[group] = known;
  }
  for (const [type, fields] of Object.entries(later.descriptions)) {
    const known = descriptions[type] ?? {};
    for (const [field, described] of Object.entries(fields)) {
      const [text = "", ...values] = known[field] ?? described;
      // A field that took any text must go on doing so.
      known[field] = values.length === 0 ? [text] : [text, ...new Set([...values, ...described.slice(1)])];
    }
    descriptions[type] = known;
  }
  for (const [name, kind] of Object.entries(later.kinds)) {
    /** @type {(column: unknown[]) => unknown[]} The versions number their shared texts differently. */
    const withText = (column) => (typeof column[4] === "number" ? column.with(4, later.kinds[""][column[4]]) : column);
    kinds[name] ??= { ...kind, columns: kind.columns?.map(withText), isOfNextRelease: true };
  }
  return { types, descriptions, kinds };
}

/**
 * An added field is optional and has no default or zero value, so an object without it stays as it was.
 *
 * @param {Record<string, string>} known
 * @param {Record<string, string>} fields
 */
function withFields(known, fields) {
  const added = Object.entries(fields)
    .filter(([name]) => name !== "" && known[name] === undefined)
    .map(([name, text]) => [name, text.replace(/^([\d.]+)!/, "$1*").replaceAll(/!| required| default=.*/g, "")]);
  return { ...known, ...Object.fromEntries(added) };
}
