import { createRequire } from "node:module";
import { quietly } from "../program/quietly.ts";

const require = createRequire(import.meta.url);

/**
 * Loads a Slipway package synchronously, because exit handlers cannot await. Most programs have already loaded core or
 * do not need it.
 */
export function loadCore(): typeof import("@slipway/core") {
  return loadNow("@slipway/core") as typeof import("@slipway/core");
}

/** See {@link loadCore}. */
export function loadCoreInternals(): typeof import("@slipway/core/internal") {
  return loadNow("@slipway/core/internal") as typeof import("@slipway/core/internal");
}

/** See {@link loadCore}. */
export function loadValidation(): typeof import("@slipway/apiserver/validation") {
  return loadNow("@slipway/apiserver/validation") as typeof import("@slipway/apiserver/validation");
}

/** See {@link loadCore}. */
export function loadBuiltInValidation(): typeof import("@slipway/apiserver/validation/built-in") {
  return loadNow("@slipway/apiserver/validation/built-in") as typeof import("@slipway/apiserver/validation/built-in");
}

/** See {@link loadCore}. */
export function loadYaml(): typeof import("@slipway/objects/yaml") {
  return loadNow("@slipway/objects/yaml") as typeof import("@slipway/objects/yaml");
}

/** See {@link loadCore}. */
export function loadOrder(): typeof import("@slipway/deploy/order") {
  return loadNow("@slipway/deploy/order") as typeof import("@slipway/deploy/order");
}

/** See {@link loadCore}. */
export function loadKindDefinitions(): typeof import("@slipway/kinds/definitions") {
  return loadNow("@slipway/kinds/definitions") as typeof import("@slipway/kinds/definitions");
}

/** Some Node versions warn that requiring an ES module is experimental. */
function loadNow(name: string): unknown {
  return quietly(() => require(name));
}
