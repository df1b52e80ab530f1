import { type JsonObject, textsAt } from "@slipway/objects";
import { type Path, schemaAt } from "../schema/field-paths.ts";
import type { KindSettings } from "./kind-settings.ts";

type Scale = NonNullable<KindSettings["scale"]>;

const fields = [
  { setting: "specReplicasPath", root: "spec", type: "integer", example: ".spec.replicas" },
  { setting: "statusReplicasPath", root: "status", type: "integer", example: ".status.replicas" },
  { setting: "labelSelectorPath", root: "status", type: "string", example: ".status.selector" },
] as const;

/** The path below `spec` of the field that scaling writes. */
export function scaledField({ specReplicasPath }: Scale): Path {
  return specReplicasPath.split(".").slice(2);
}

/** Checks the setting `scale` against the schemas of the spec and the status. */
export function findScaleProblems(scale: Scale, schemas: JsonObject): string[] {
  const instance = { properties: schemas };
  const problems = fields.flatMap(({ setting, root, type, example }) => {
    const path = scale[setting];
    if (path === undefined) return [];
    const isPlaced = path.startsWith(`.${root}.`) || (setting === "labelSelectorPath" && path.startsWith(".spec."));
    if (!isPlaced || path.includes("*")) return [`scale.${setting}: write a path such as "${example}".`];
    const field = schemaAt(instance, path.split(".").slice(1));
    return field?.type === type ? [] : [`scale.${setting}: the schemas have no ${type} at ${path}.`];
  });
  if (problems.length > 0) return problems;
  const path = ["spec", ...scaledField(scale)];
  const isAlwaysSet = path.every(
    (name, index) =>
      index === 0 ||
      schemaAt(instance, path.slice(0, index + 1))?.default !== undefined ||
      textsAt(schemaAt(instance, path.slice(0, index)), "required").includes(name),
  );
  if (isAlwaysSet) return [];
  return [
    `scale.specReplicasPath: an instance without ${scale.specReplicasPath} cannot be scaled. Give the field and its parents a default.`,
  ];
}
