export type { KindDefinition } from "./definition/kind-definition.ts";
