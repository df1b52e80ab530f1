import {
  formatJson,
  formatYamlDocument,
  type KubernetesObject,
  objectAt,
  objectsAt,
  sortMembers,
  textAt,
} from "@slipway/objects";
import { crdLabel, instancesServedBy } from "../definition/instance-crd.ts";
import { exampleInstance } from "./example-instance.ts";
import { jsonSchemaOf } from "./json-schema.ts";
import { kindPage } from "./kind-page.ts";
import type { OfferedKind } from "./offered-kind.ts";

/** The folder of the CRDs. Every other folder is named after a group, and a group has a dot. */
export const crdFolder = "crds";

const crdHead = "# Written by slipway kinds schemas, for tools to read. In a cluster, the controller makes this CRD.\n";

interface TenantFile {
  readonly name: string;
  readonly text: string;
}

/** A kind's CRD, its page, and a JSON Schema for each served version, under the name that kubeconform's templates can give. */
export function tenantFiles(offered: OfferedKind, warn: (message: string) => void): TenantFile[] {
  // A cluster returns fields in another order than their author's, and both must give the same files.
  const crd = sortMembers(withoutRecords(offered.crd)) as KubernetesObject;
  const { group, kind } = instancesServedBy(crd).kind;
  const stem = `${group}/${kind.toLowerCase()}`;
  const example = exampleInstance(crd);
  for (const problem of example.problems)
    warn(`${stem}.md: its example is invalid: ${problem}. Give that field a valid value with .meta({ example: … }).`);
  const schemas = objectsAt(crd, "spec", "versions").map((version) => ({
    name: `${stem}_${textAt(version, "name")}.json`,
    text: `${formatJson(jsonSchemaOf(crd, version), true)}\n`,
  }));
  return [
    { name: `${crdFolder}/${crd.metadata.name}.yaml`, text: crdHead + formatYamlDocument(crd) },
    { name: `${stem}.md`, text: kindPage({ ...offered, crd }, example) },
    ...schemas,
  ];
}

/** A CRD without what the server, the controller and other tools have added over time, which no project can know. */
function withoutRecords(crd: KubernetesObject): KubernetesObject {
  const { group, scope } = objectAt(crd, "spec");
  const { singular: _singular, listKind: _listKind, ...names } = objectAt(crd, "spec", "names");
  const versions = objectsAt(crd, "spec", "versions").filter(({ served }) => served === true);
  const metadata = { name: crd.metadata.name ?? "", labels: { [crdLabel]: "true" } };
  return { apiVersion: crd.apiVersion, kind: crd.kind, metadata, spec: { group, scope, names, versions } };
}
