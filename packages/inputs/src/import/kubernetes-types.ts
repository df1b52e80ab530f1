import { byCodeUnit, formatApiVersion } from "@slipway/objects";
import { structOf } from "@slipway/objects/check";
import {
  type Descriptions,
  findType,
  type KubernetesType,
  kubernetesKinds,
  type TypeField,
} from "@slipway/objects/kubernetes";
import { classImports, docComment, kindClass, memberName } from "./type-text.ts";

/** TypeScript types for non-struct values, keyed by `TypeField.type`. */
const scalars: Readonly<Record<string, string>> = {
  string: "string",
  bytes: "string",
  bool: "boolean",
  int32: "number",
  int64: "number",
  float64: "number",
  Time: "string",
  MicroTime: "string",
  Quantity: "string | number",
  IntOrString: "number | string",
};

/** TypeScript for every kind of Kubernetes: a file for each group and version, by name. */
export function kubernetesTypeFiles(descriptions: Descriptions, core: string): ReadonlyMap<string, string> {
  const kinds = kubernetesKinds().filter(({ verbs }) => verbs.includes("create"));
  const files = new Map<string, string[]>();
  const imports = new Map<string, Set<string>>();
  const seen = new Set<string>();
  const left = kinds.map(({ type }) => type);
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    const type = findType(name);
    if (type === undefined || seen.has(name)) continue;
    seen.add(name);
    const own = fileOf(name);
    const used = [...fieldsOf(type).map(([, field]) => field.type), statusOf(name)?.type ?? ""].filter(
      (each) => findType(each) !== undefined,
    );
    left.push(...used);
    files.set(own, [...(files.get(own) ?? []), interfaceOf(type, own, descriptions)]);
    const others = used.map(fileOf).filter((file) => file !== own);
    imports.set(own, new Set([...(imports.get(own) ?? []), ...others]));
  }
  for (const { type, kind, group, version, plural } of kinds) {
    const hasOptionalProps = (structOf(type)?.required.length ?? 0) === 0;
    const apiVersion = formatApiVersion(group, version);
    const field = statusOf(type);
    const status = field && typeOfField(field, fileOf(type));
    const text = kindClass({ kind, apiVersion, plural, description: descriptions.of(type), hasOptionalProps, status });
    files.get(fileOf(type))?.unshift(text);
  }
  return new Map(
    Array.from(files, ([name, parts]) => {
      const others = [...(imports.get(name) ?? [])].sort(byCodeUnit);
      const head = others.map((each) => `import type * as ${aliasOf(each)} from "./${each}.js";\n`).join("");
      const isOfKinds = kinds.some(({ type }) => fileOf(type) === name);
      return [`${name}.ts`, `${isOfKinds ? classImports(core) : ""}${head}\n${parts.join("\n")}`] as const;
    }),
  );
}

/** Returns the fields that a program sets. Omits status (set by the cluster) and metadata (common to all kinds). */
function fieldsOf(type: KubernetesType): [string, TypeField][] {
  return [...type.fields].filter(([name]) => !type.isObject || (name !== "status" && name !== "metadata"));
}

function statusOf(name: string): TypeField | undefined {
  const type = findType(name);
  return type?.isObject === true ? type.fields.get("status") : undefined;
}

function interfaceOf(type: KubernetesType, own: string, descriptions: Descriptions): string {
  const required = new Set(structOf(type.name)?.required);
  const members = fieldsOf(type).map(([name, field]) => {
    const comment = docComment(descriptions.of(type.name, name), "  ");
    return `${comment}  readonly ${memberName(name)}${required.has(name) ? "" : "?"}: ${typeOfField(field, own)};\n`;
  });
  const metadata = type.isObject ? "  readonly metadata?: ApiObjectMetadata;\n" : "";
  const comment = docComment(descriptions.of(type.name), "");
  return `${comment}export interface ${nameOf(type)} {\n${metadata}${members.join("")}}\n`;
}

function typeOfField({ form, type }: TypeField, own: string): string {
  const value = typeOfValue(type, own);
  if (form === "list") return `readonly (${value})[]`;
  return form === "map" ? `{ readonly [key: string]: ${value} }` : value;
}

function typeOfValue(name: string, own: string): string {
  if (name.startsWith("[]")) return `readonly (${typeOfValue(name.slice(2), own)})[]`;
  const type = findType(name);
  if (type === undefined) return scalars[name] ?? "unknown";
  return fileOf(name) === own ? nameOf(type) : `${aliasOf(fileOf(name))}.${nameOf(type)}`;
}

/** Top-level kinds get a `Props` suffix, because their class uses the plain name. */
function nameOf({ name, isObject }: KubernetesType): string {
  return `${name.slice(name.lastIndexOf(".") + 1)}${isObject ? "Props" : ""}`;
}

/** `apps-v1` for `apps.v1.Deployment`. */
function fileOf(type: string): string {
  return type.split(".").slice(0, -1).join("-");
}

function aliasOf(file: string): string {
  return file.replaceAll("-", "_");
}
