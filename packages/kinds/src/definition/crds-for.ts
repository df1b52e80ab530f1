import {
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  objectsAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import { instanceCrd } from "./instance-crd.ts";
import type { KindSpec } from "./kind-definition.ts";
import { kindDefinitionCrd } from "./kind-definition-crd.ts";

/** The CRDs that a cluster validates these KindDefinitions and their instances with. A malformed one defines no kind. */
export function crdsFor(definitions: readonly JsonObject[]): KubernetesObject[] {
  return [kindDefinitionCrd, ...definitions.flatMap((definition) => crdOfKind(definition) ?? [])];
}

/** The CRD that validates the instances of a KindDefinition from a file, or `undefined` if that lacks its names or its schema. */
export function crdOfKind({ spec }: JsonObject): KubernetesObject | undefined {
  const hasNames = ["group", "version", "kind"].every((name) => textAt(spec, name) !== "");
  if (!hasNames || !isJsonObject(memberAt(spec, "schema", "spec"))) return undefined;
  return instanceCrd({
    ...(spec as KindSpec),
    columns: [],
    formerVersions: textsAt(spec, "formerVersions"),
    renamed: objectsAt(spec, "renamed").map((each) => ({ from: textAt(each, "from"), to: textAt(each, "to") })),
  });
}
