import { formatYamlDocument, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { readCatalogNote } from "../definition/catalog-note.ts";
import { authorStatusSchema, instancesServedBy, rootSchemaOf, servedVersions } from "../definition/instance-crd.ts";
import { readSpecNames } from "../schema/served-schema.ts";
import type { Example } from "./example-instance.ts";
import { fieldsIn, fieldTable, limitsOf } from "./field-table.ts";
import { code, codeBlock, plainText, table } from "./markdown.ts";
import type { OfferedKind } from "./offered-kind.ts";

/** Paragraphs of Markdown. Those that are `false` or empty are left out. */
type Section = readonly (string | false)[];

/** A kind's page for its tenants, in Markdown. */
export function kindPage(offered: OfferedKind, example: Example): string {
  const { crd } = offered;
  const sections = [
    introduction(crd),
    exampleSection(example),
    fieldSection(crd),
    statusSection(crd),
    actionSection(offered),
  ];
  return `${sections.flat().filter(Boolean).join("\n\n")}\n`;
}

function introduction(crd: KubernetesObject): Section {
  const {
    kind: { group, version, kind },
    isNamespaced,
  } = instancesServedBy(crd);
  const others = servedVersions(crd).flatMap((each) => (each === version ? [] : code(`${group}/${each}`)));
  const schema = `${kind.toLowerCase()}_${version}.json`;
  return [
    "<!-- Written by slipway kinds schemas, which overwrites any edit. -->",
    `# ${kind}`,
    plainText(textAt(rootSchemaOf(crd), "description")),
    `An instance belongs to ${isNamespaced ? "a namespace" : "the whole cluster"}. Your editor can complete and check it with the JSON Schema [${schema}](${schema}).`,
    others.length > 0 && `The cluster also accepts ${others.join(" and ")}, with the same fields.`,
  ];
}

function exampleSection({ instance, problems }: Example): Section {
  return [
    "## Example",
    codeBlock("yaml", formatYamlDocument(instance)),
    problems.length > 0 && "The cluster refuses these made-up values, so replace them:",
    problems.map((problem) => `- ${plainText(problem)}`).join("\n"),
  ];
}

function fieldSection(crd: KubernetesObject): Section {
  const root = rootSchemaOf(crd);
  const { schema, renamed } = readSpecNames(instancesServedBy(crd).specSchema);
  const name = { type: "string", ...objectAt(root, "properties", "metadata", "properties", "name") };
  const spec = { path: "spec", schema };
  const fields = fieldsIn(spec);
  const rules = fields.length > 0 ? limitsOf(schema) : [];
  const renames = renamed.map(({ from, to }) => [code(`spec.${from}`), code(`spec.${to}`)]);
  const { protectedBy } = readCatalogNote(root) ?? {};
  return [
    "## Fields",
    fields.length > 0 && plainText(textAt(schema, "description")),
    fieldTable([{ path: "metadata.name", schema: name, isRequired: true }, ...(fields.length > 0 ? fields : [spec])]),
    rules.length > 0 && "The spec as a whole has these limits:",
    rules.map((rule) => `- ${rule}`).join("\n"),
    protectedBy !== undefined && `An instance cannot be deleted while ${code(protectedBy)} is true.`,
    renames.length > 0 && "These fields have been renamed, and their former names still work:",
    renames.length > 0 && table(["Former name", "Present name"], renames),
  ];
}

function statusSection(crd: KubernetesObject): Section {
  const fields = fieldsIn({ path: "status", schema: authorStatusSchema(crd) });
  return [
    "## Status",
    "In `status.conditions`, `Ready` says whether the instance is ready, and if not, why. `status.children` lists the objects that were made for it.",
    fields.length > 0 && fieldTable(fields),
  ];
}

function actionSection({ crd, actions: { names, isComplete } }: OfferedKind): Section {
  const { group, kind } = instancesServedBy(crd).kind;
  const instance = `${kind.toLowerCase()}.${group}/NAME`;
  const explain = `${code(`slipway explain ${instance}`)} lists the actions that your instance offers.`;
  if (names.length === 0) return ["## Actions", isComplete ? "This kind has no actions." : explain];
  const rows = names.map((name) => [name, `slipway kinds run ${instance} ${name}`, `slipway/run-${name}`].map(code));
  return [
    "## Actions",
    "To run an action once, use its command, or set its annotation on the instance to a new text, such as the date.",
    table(["Action", "Command", "Annotation"], rows),
    `An action may depend on the spec${isComplete ? "" : ", and there may be others"}. ${explain}`,
  ];
}
