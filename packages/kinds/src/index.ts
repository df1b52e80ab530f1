/// <reference path="../text-files.d.ts" preserve="true" />
export { action } from "./author/action.ts";
export { defineKind, type Kind } from "./author/define-kind.ts";
export { hook } from "./author/hook.ts";
export { kubernetesType } from "./author/kubernetes-type.ts";
export type { ClusterContext, LiveObject, RenderContext, SecretOptions } from "./author/render-context.ts";
export { unique } from "./author/unique.ts";
export { annotate, keepClaim } from "./author/upgrade.ts";
export { verify } from "./author/verify.ts";
export { need, readyWhen } from "./author/waiting.ts";
export type { KindDefinition } from "./definition/kind-definition.ts";
