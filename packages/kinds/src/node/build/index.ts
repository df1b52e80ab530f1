import type { JsonObject } from "@slipway/objects";
import { type BuiltKind, buildWithConfig } from "./build-module.ts";

export { defineStandIn, type StandIn } from "../../author/stand-in.ts";
export { instanceCrd } from "../../definition/instance-crd.ts";
export { describeChild } from "../../render/forbidden-child.ts";
export { renderOffline } from "../../render/offline.ts";
export { type Cast, renderWithStandIns } from "../../render/offline-play.ts";
export { remedyForStop } from "../../render/offline-stop.ts";
export type { UncheckedCode } from "../../render/trial/unchecked-code.ts";
export type { BuiltKind } from "./build-module.ts";
export { KindError } from "./kind-error.ts";
export { loadStandIns } from "./load-stand-ins.ts";

export interface BuildOptions {
  /** The values for the module's `config` schema. */
  readonly config?: JsonObject | undefined;
  /** Leaves the config out of the definition, which then only serves to learn names and schemas. @default false */
  readonly skipsConfig?: boolean | undefined;
}

/**
 * Turns a kind module into the objects that publish it. The module runs only in the sandbox. The same files and
 * libraries give the same objects.
 *
 * @throws {KindError} `INVALID_KIND` with one problem per line.
 * @throws {SlipwayError} `READ_FAILED` if there is no such file.
 */
export async function buildKind(modulePath: string, { config, skipsConfig }: BuildOptions = {}): Promise<BuiltKind> {
  return buildWithConfig(modulePath, () => (skipsConfig === true ? "skipped" : config));
}
