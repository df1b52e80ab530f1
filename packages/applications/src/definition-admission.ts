import type { AdmissionStep, Catalog } from "@slipway/apiserver/generic";
import { formatFieldError, invalid, type KubernetesObject, textAt } from "@slipway/objects";
import { type Definition, definitionKind, readDefinition } from "./definition.ts";
import { applicationGroup } from "./derived-names.ts";
import { isApplicationKind } from "./kind.ts";
import { lintSchema } from "./lint/lint-schema.ts";
import type { ReleaseFlags } from "./release-flags.ts";
import { group as tenantGroup } from "./tenants/names.ts";
import { securityGroup } from "./tenants/security-groups.ts";

/** Warns the client if the ApplicationDefinition it writes cannot be served, and protects the groups of the platform. */
export function definitionWarnings(flags: ReleaseFlags, catalog: () => Catalog): AdmissionStep {
  return {
    async validate(caller, { kind, object, oldObject }) {
      if (object !== undefined && oldObject === undefined && kind.group === "apiextensions.k8s.io")
        refusePlatformGroup(object);
      if (caller.ignoresWarnings === true) return;
      if (object === undefined || kind.group !== definitionKind.group || kind.names.kind !== definitionKind.kind)
        return;
      const { definition, problems, warnings } = readDefinition(object, flags);
      const clashes = definition === undefined ? [] : clashesOf(definition, catalog());
      const served = catalog()
        .kindsOf(ownerOf(object.metadata.name ?? ""))
        .find(isApplicationKind)?.definition;
      for (const warning of [...warnings, ...identityChanges(served, object)]) caller.warn(warning);
      for (const { severity, message } of definition === undefined ? [] : lintSchema(definition))
        if (severity === "error") caller.warn(message);
      for (const problem of [...problems, ...clashes]) caller.warn(`not served like this: ${problem}`);
    },
  };
}

/** The kind and the prefix determine which releases are the applications of a definition. */
export function identityChanges(served: Definition | undefined, object: KubernetesObject): string[] {
  if (served === undefined) return [];
  const identity = { "spec.application.kind": served.kind, "spec.release.prefix": served.release.prefix };
  return Object.entries(identity).flatMap(([field, before]) => {
    return before === textAt(object, ...field.split("."))
      ? []
      : `${field}: the change takes effect only when no application created with "${before}" is left`;
  });
}

/** A CustomResourceDefinition is served before the platform starts, so it would take the platform's names at a restart. */
function refusePlatformGroup(crd: KubernetesObject): void {
  const value = textAt(crd, "spec", "group");
  if (![applicationGroup, tenantGroup, securityGroup.group].includes(value)) return;
  const detail = "the platform serves this group. Choose another one, or write an ApplicationDefinition";
  throw invalid({ group: "apiextensions.k8s.io", kind: crd.kind }, crd.metadata.name ?? "", [
    { type: "FieldValueInvalid", field: "spec.group", value, detail },
  ]);
}

export function ownerOf(name: string): string {
  return `ApplicationDefinition/${name}`;
}

/** Reports the definition's names that are already taken. */
export function clashesOf(
  { name, kind, plural, singular }: Definition,
  catalog: Catalog,
  predecessor: string = name,
): string[] {
  // OpenAPI publishes the status of each kind as `<Kind>Status`, which no other kind may overwrite.
  const wanted = [kind, `${kind}Status`, kind.replace(/Status$/, "")].map((each) => ({
    group: applicationGroup,
    names: { kind: each, listKind: `${kind}List`, plural, singular },
  }));
  return catalog
    .clashesOf(ownerOf(name), wanted)
    .filter(({ holder }) => holder !== ownerOf(predecessor))
    .map((clash) =>
      formatFieldError({
        type: "FieldValueDuplicate",
        field: `spec.application.${clash.field === "listKind" ? "kind" : clash.field}`,
        value: clash.name,
        detail: `${clash.holder} has it`,
      }),
    );
}
