/** `CDK8S_OUTDIR`: the folder that an App writes to when its program names none. */
export function outdirFromEnvironment(): string | undefined {
  return process.env.CDK8S_OUTDIR;
}

/** `CDK8S_RECORD_CONSTRUCT_METADATA`: whether an App writes `construct-metadata.json` when its program does not say. */
export function recordsConstructMetadata(): boolean {
  return process.env.CDK8S_RECORD_CONSTRUCT_METADATA === "true";
}

/** `CDK8S_DISABLE_SORT`: if non-empty, keys keep the program's order. */
export function isSortDisabled(): boolean {
  return Boolean(process.env.CDK8S_DISABLE_SORT);
}

/** `CDK8S_LEGACY_HASH`: if non-empty, names use cdk8s's old hash. */
export function usesLegacyHash(): boolean {
  return Boolean(process.env.CDK8S_LEGACY_HASH);
}

/** `SLIPWAY_TRACE`: how many objects of an App remember the line that created them: all if it is set, N for `first-N`. */
export function requestedTraces(): number {
  const { SLIPWAY_TRACE: value = "" } = process.env;
  return value === "" ? 0 : Number(/^first-(\d+)$/.exec(value)?.[1] ?? Number.POSITIVE_INFINITY);
}
