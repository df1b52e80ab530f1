import { spawnSync } from "node:child_process";

/** Of `SLIPWAY_KUBECTL` or `SLIPWAY_HELM`, else of the PATH. */
export function findProgram(name: string): string | undefined {
  const candidate = process.env[`SLIPWAY_${name.toUpperCase()}`] ?? name;
  const { status } = spawnSync(candidate, ["help"], { stdio: "ignore" });
  return status === 0 ? candidate : undefined;
}
