/** `slipway/testing`: what users' tests need. */
export {
  type Disturbance,
  type Stall,
  type StorageFaults,
  type StorageVerb,
  startTestCluster,
  type TestClock,
  type TestCluster,
  type TestClusterOptions,
  type TestRequest,
  type TestResponse,
  type WatchCut,
} from "@slipway/apiserver/testing";
export { type RenderedKind, type RenderKindOptions, renderKind } from "./kinds/render-kind.ts";
