/**
 * Writes what `@slipway/objects/kubernetes` knows of Kubernetes' own kinds. See README.md.
 *
 *     node tools/generate-kubernetes.mjs 1.36.3 1.37.3
 */
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { deflateRawSync, gzipSync } from "node:zlib";
import { runTypeScript } from "../scripts/run-typescript.mjs";
import { withAdditions } from "./kubernetes/additions.mjs";
import { readColumns } from "./kubernetes/columns.mjs";
import { GoSource } from "./kubernetes/go-source.mjs";
import { packInternalTypes } from "./kubernetes/internal-types.mjs";
import { packKinds } from "./kubernetes/kinds.mjs";
import { readRegistry, readSelectableFields } from "./kubernetes/registry.mjs";
import { packRoles } from "./kubernetes/roles.mjs";
import { fetchSources, readDiscovery, readExamples, readSchemas, schemaOfValue } from "./kubernetes/sources.mjs";
import { goNameOf, TypePacker } from "./kubernetes/types.mjs";

const [version, nextVersion, examplesFile] = process.argv.slice(2);
if (![version, nextVersion].every((each) => /^\d+\.\d+\.\d+$/.test(each ?? ""))) {
  console.error(
    "usage: node tools/generate-kubernetes.mjs VERSION NEXT_VERSION [EXAMPLES_FILE]\nThe versions are those of Kubernetes: 1.36.3 1.37.3",
  );
  process.exit(2);
}

function readRelease(version) {
  const folders = fetchSources(version);
  const schemas = readSchemas(folders["k8s.io/kubernetes"]);
  const source = new GoSource(folders);
  const packer = new TypePacker(source);

  /** By package, then by name. */
  const types = {};
  const descriptions = {};
  for (const [openApiName, schema] of Object.entries(schemas)) {
    const goName = goNameOf(openApiName);
    if (goName === undefined) {
      descriptions[openApiName.slice(openApiName.lastIndexOf(".") + 1)] = { "": [schema.description] };
      continue;
    }
    const [group, groupVersion, name] = goName.short.split(".");
    const fields = packer.pack(goName, schema);
    types[`${group}.${groupVersion}`] ??= {};
    types[`${group}.${groupVersion}`][name] = fields;
    const described = ["", ...Object.keys(fields).filter((field) => field !== "")];
    descriptions[goName.short] = Object.fromEntries(
      described.map((field) => {
        const own = field === "" ? schema : schema.properties[field];
        const { description = "" } = own;
        return [field, [description, ...(schemaOfValue(own).enum ?? [])]];
      }),
    );
  }

  const kinds = packKinds({
    discovery: readDiscovery(folders["k8s.io/kubernetes"]),
    registry: readRegistry(folders),
    columns: readColumns(folders, source),
    selectableFields: readSelectableFields(folders, source),
  });
  return { folders, source, types, descriptions, kinds };
}

const { folders, source, ...base } = readRelease(version);
const { types, descriptions, kinds } = withAdditions(base, readRelease(nextVersion));

write(
  "kinds-data.ts",
  `/** A kind a line, and the texts that columns share: see kinds.ts. */\n${constant("packedKinds", kinds)}`,
);
write(
  "types-data.ts",
  `/** A type a line, by package: see types.ts. */
export const packedTypes: Readonly<Record<string, string>> = {
${Object.entries(types)
  .sort(([a], [b]) => (a < b ? -1 : 1))
  .map(([name, members]) => `  "${name}": ${literal(lines(members))},`)
  .join("\n")}
};
`,
);
const inOrder = Object.entries(descriptions).map(([type, fields]) => [type, Object.values(fields)]);
const compressed = deflateRawSync(JSON.stringify(Object.fromEntries(inOrder)), { level: 9 }).toString("base64");
write(
  "descriptions-data.ts",
  `/**
 * JSON, compressed: the description of each type, then those of its fields in their order. Each is a list of the text and
 * of the values that a field may have. See descriptions.ts.
 */
export const packedDescriptions: string =
  "${compressed}";
`,
);

write(
  "internal-types.ts",
  `/** A type a line: see internal-object.ts. */
${constant("packedInternalTypes", packInternalTypes(source, base.types))}`,
  "apiserver/src/generic/go",
);
write(
  "default-roles-data.ts",
  `/** An object a line: see default-roles.ts. */
${constant("packedRoles", packRoles(folders["k8s.io/kubernetes"]))}`,
  "apiserver/src/kubernetes/rbac",
);
if (examplesFile !== undefined)
  writeFileSync(examplesFile, gzipSync(JSON.stringify(readExamples(folders["k8s.io/api"]))));

await runTypeScript("/tools/kubernetes/check-schemas.mjs", [version, nextVersion]);

/** One member a line, so that another version of Kubernetes changes the lines that it changes. */
function lines(object) {
  const members = Object.entries(object).map(([name, value]) => `${JSON.stringify(name)}:${JSON.stringify(value)}`);
  return `{\n${members.join(",\n")}\n}`;
}

function literal(text) {
  return `\`${text.replaceAll(/[\\`]|\$\{/g, "\\$&")}\``;
}

function constant(name, object) {
  return `export const ${name}: string = ${literal(lines(object))};\n`;
}

function write(file, text, folder = "objects/src/kubernetes") {
  const versions = folder.startsWith("objects/") ? `v${version} and v${nextVersion}` : `v${version}`;
  const header = `// Written by tools/generate-kubernetes.mjs from the sources and OpenAPI documents of Kubernetes ${versions},
// Copyright The Kubernetes Authors, Apache License 2.0. Do not edit.
`;
  writeFileSync(fileURLToPath(new URL(`../packages/${folder}/${file}`, import.meta.url)), header + text);
}
