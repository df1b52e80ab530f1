import { join } from "node:path";

/** The cluster gets the definition of HelmReleases that the packages ship. */
export const helmReleaseFile: string = join(
  import.meta.dirname,
  "../../packages/applications/crds/helm.toolkit.fluxcd.io_helmreleases.yaml",
);

/**
 * The kinds without which source-controller ends at once. They accept any field, and have the defaults that the controller
 * relies on.
 */
export const sourceDefinitions: readonly object[] = [
  sourceDefinition("Bucket", "buckets", { provider: "generic", timeout: "60s" }),
  sourceDefinition("ExternalArtifact", "externalartifacts", {}),
  sourceDefinition("GitRepository", "gitrepositories", { timeout: "60s" }),
  sourceDefinition("HelmChart", "helmcharts", { reconcileStrategy: "ChartVersion", version: "*" }),
  sourceDefinition("HelmRepository", "helmrepositories", { provider: "generic" }),
  sourceDefinition("OCIRepository", "ocirepositories", { provider: "generic", timeout: "60s" }),
];

function sourceDefinition(kind: string, plural: string, defaults: Readonly<Record<string, string>>): object {
  const group = "source.toolkit.fluxcd.io";
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const fields = Object.entries(defaults).map(([name, value]) => [name, { type: "string", default: value }]);
  const properties = {
    spec: { ...open, properties: Object.fromEntries(fields) },
    status: { ...open, default: { observedGeneration: -1 } },
  };
  const schema = { openAPIV3Schema: { type: "object", properties } };
  const versions = [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: "Namespaced", names: { kind, plural }, versions },
  };
}
