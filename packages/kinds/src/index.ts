export { defineKind, type Kind, type LiveObject, type RenderContext } from "./author/define-kind.ts";
export type { KindDefinition } from "./definition/kind-definition.ts";
