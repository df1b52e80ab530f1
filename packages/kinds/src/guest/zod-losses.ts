/** The fields of zod 4's `_zod.def` that matter here. */
interface Definition {
  readonly type?: string;
  readonly check?: string;
  readonly format?: string;
  readonly coerce?: boolean;
  readonly pattern?: RegExp;
  readonly checks?: readonly unknown[];
  readonly shape?: Readonly<Record<string, unknown>>;
  readonly options?: readonly unknown[];
  readonly getter?: () => unknown;
  readonly [member: string]: unknown;
}

const USE_CEL = 'Write the rule in CEL: .meta({ "x-kubernetes-validations": [{ rule: "…", message: "…" }] }).';
const IN_RENDER = `would be lost, because the API server cannot run it. Convert the value in render. ${USE_CEL.replace("Write the rule in", "To restrict it, use")}`;

const types: Readonly<Record<string, string>> = {
  pipe: `transform or pipe ${IN_RENDER}`,
  transform: `transform ${IN_RENDER}`,
  catch: "catch would be lost, because the API server rejects invalid values. Use default.",
  custom: `a custom schema would be lost, because the API server cannot run it. ${USE_CEL}`,
  date: "Kubernetes has no dates. Use z.iso.datetime(), which is a string.",
  bigint: "JSON has no bigint. Use z.int().",
  map: "JSON has no Map. Use z.record(z.string(), …).",
  set: 'JSON has no Set. Use z.array(…).meta({ "x-kubernetes-list-type": "set" }).',
  ...Object.fromEntries(
    ["symbol", "undefined", "void", "nan", "function", "promise", "file"].map((type) => [
      type,
      `z.${type}() cannot be stored in Kubernetes.`,
    ]),
  ),
};

function definitionOf(schema: unknown): Definition | undefined {
  return (schema as { readonly _zod?: { readonly def: Definition } } | undefined)?._zod?.def;
}

/** Finds what zod's JSON Schema export would drop silently or refuse without naming the field. */
export function findZodLosses(schema: unknown, path: string, above: readonly unknown[] = []): string[] {
  const def = definitionOf(schema);
  if (def === undefined) return [];
  if (above.includes(schema) || above.length > 200) {
    return [`${path}: a Kubernetes schema cannot be recursive. Use z.unknown() for the nested part.`];
  }
  const unsupported = types[def.type ?? ""];
  if (unsupported !== undefined) return [`${path}: ${unsupported}`];
  const own = [def, ...(def.checks ?? []).map(definitionOf)].flatMap((check) => (check && lossOf(check)) ?? []);
  const parts: (readonly [string, unknown])[] = [
    ...Object.entries(def.shape ?? {}).map(([name, field]) => [`${path}.${name}`, field] as const),
    ...[def.element, def.valueType, def.catchall].map((part) => [`${path}[*]`, part] as const),
    ...[def.innerType, def.keyType, def.left, def.right, def.getter?.(), ...(def.options ?? [])].map(
      (part) => [path, part] as const,
    ),
  ];
  const found = own.map((loss) => `${path}: ${loss}`);
  for (const [at, part] of parts) {
    found.push(...findZodLosses(part, at, [...above, schema]));
    if (found.length > 20) break; // a getter that makes a new schema on each call has no end
  }
  return [...new Set(found)];
}

function lossOf(def: Definition): string | undefined {
  if (def.coerce === true) return `coerce ${IN_RENDER}`;
  if (def.check === "overwrite") return `trim, or another change of the value, ${IN_RENDER}`;
  if (def.check === "custom") return `refine would be lost, because the API server cannot run it. ${USE_CEL}`;
  if (def.format === "url" && (def.protocol || def.hostname || def.normalize)) {
    return `the options of this URL would be lost. Use z.url() with regex. ${USE_CEL}`;
  }
  if (def.pattern instanceof RegExp && /[ims]/.test(def.pattern.flags)) {
    return `the flags of ${def.pattern} would be lost. Write the pattern without flags, such as [a-zA-Z]. ${USE_CEL.replace("Write", "Or write")}`;
  }
  return undefined;
}
