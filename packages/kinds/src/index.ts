/// <reference path="../text-files.d.ts" preserve="true" />
export { action } from "./author/action.ts";
export {
  type ClusterContext,
  defineKind,
  type Kind,
  type LiveObject,
  type RenderContext,
  type SecretOptions,
} from "./author/define-kind.ts";
export { hook } from "./author/hook.ts";
export { kubernetesType } from "./author/kubernetes-type.ts";
export { unique } from "./author/unique.ts";
export { annotate, keepClaim } from "./author/upgrade.ts";
export { verify } from "./author/verify.ts";
export { need, readyWhen } from "./author/waiting.ts";
export type { KindDefinition } from "./definition/kind-definition.ts";
