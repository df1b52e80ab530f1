export type { ApplicationBackend, ChangeSink, ChangeSource, KindBackend } from "./backend.ts";
export { carryOver, carryOverShown } from "./carry-over.ts";
export type { DefinitionSet, DegradedDefinition } from "./compat/definition-set.ts";
export { buildDefinitionSet } from "./compat/definition-set.ts";
export type { Nanoseconds } from "./compat/duration.ts";
export { fluxDuration, formatDuration, parseDuration } from "./compat/duration.ts";
export type { LiveDefinitions, LiveDefinitionsOptions } from "./compat/live-definitions.ts";
export { serveDefinitions } from "./compat/live-definitions.ts";
export { applicationResource, applicationResources, createApplicationStorage } from "./compat/resources.ts";
export { showDefaults } from "./defaults.ts";
export type {
  ChartReference,
  Definition,
  HealthCheckExpression,
  ReadDefinition,
  ReleaseTemplate,
} from "./definition.ts";
export { definitionKind, readDefinition } from "./definition.ts";
export { definitionWarnings } from "./definition-admission.ts";
export type { DerivedName } from "./derived-names.ts";
export {
  applicationGroup,
  applicationLabels,
  applicationName,
  applicationVersion,
  derivedNames,
  formatDerivedName,
  maxNameLength,
  releaseName,
  tenantNamespace,
} from "./derived-names.ts";
export type { Finding } from "./finding.ts";
export { applicationKind } from "./kind.ts";
export type { ApplicationOptions } from "./lifecycle.ts";
export { lintDefinitions } from "./lint/lint-definitions.ts";
export type { DefinitionProblems } from "./live-definitions.ts";
export { createMemoryBackend } from "./memory-backend.ts";
export type { ReleaseFlags } from "./release-flags.ts";
export { defaultReleaseFlags } from "./release-flags.ts";
export type { MonitorReading, MonitorState } from "./releases/conditions.ts";
export { releaseKind } from "./releases/release.ts";
export type { ReleasesOptions } from "./releases/release-cache.ts";
export { Releases } from "./releases/releases.ts";
export { applicationRoles } from "./roles.ts";
export { applicationColumns } from "./table.ts";
export { tenantChart } from "./tenants/tenant-chart.ts";
export { tenantHosts } from "./tenants/tenant-hosts.ts";
export type { TenantKinds, TenantKindsOptions } from "./tenants/tenant-kinds.ts";
export { tenantKinds } from "./tenants/tenant-kinds.ts";
export { shownSpec, updatedValues } from "./values.ts";
