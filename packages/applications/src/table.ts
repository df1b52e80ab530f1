import { ageOf, type TableColumn, type TableColumns } from "@slipway/apiserver/generic";
import { getMember, isJsonArray, isJsonObject, type KubernetesObject } from "@slipway/objects";

export const column = (name: string, description: string): TableColumn => ({
  name,
  type: "string",
  format: "",
  description,
  priority: 0,
});

/** The `kubectl get` columns for kinds backed by a release. Ages are preformatted strings. */
const releaseColumns = (kind: string): TableColumns => ({
  columns: [
    column("NAME", `Name of the ${kind}`),
    column("READY", `Ready status of the ${kind}`),
    column("AGE", `Age of the ${kind}`),
    column("VERSION", `Version of the ${kind}`),
  ],
  cells: (application, now) => [
    application.metadata.name ?? "",
    readiness(application),
    ageOf(application.metadata.creationTimestamp, now),
    shownVersion(application),
  ],
});

export const applicationColumns: TableColumns = releaseColumns("Application");
export const moduleColumns: TableColumns = releaseColumns("TenantModule");

function readiness(application: KubernetesObject): string {
  const status = getMember(application, "status");
  const conditions = isJsonObject(status) ? getMember(status, "conditions") : undefined;
  const ready = isJsonArray(conditions)
    ? conditions.filter(isJsonObject).find(({ type }) => type === "Ready")
    : undefined;
  const value = ready?.status;
  return value === "True" || value === "False" ? value : "Unknown";
}

/** Charts are versioned `0.1.4+abcdef`, of which only what follows the last plus tells builds apart. */
function shownVersion(application: KubernetesObject): string {
  const status = getMember(application, "status");
  const version = isJsonObject(status) ? getMember(status, "version") : undefined;
  if (typeof version !== "string" || version === "") return "<unknown>";
  const build = version.slice(version.lastIndexOf("+") + 1);
  return build === "" ? version : build;
}
