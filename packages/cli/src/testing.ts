/** `slipway/testing`: what users' tests need. */
export type {
  Disturbance,
  Stall,
  StorageFaults,
  StorageVerb,
  TestClock,
  TestCluster,
  TestRequest,
  TestResponse,
  WatchCut,
} from "@slipway/apiserver/testing";
export { type RenderedKind, type RenderKindOptions, renderKind } from "./kinds/render-kind.ts";
export { startTestCluster, type TestClusterOptions } from "./kinds/test-cluster.ts";
