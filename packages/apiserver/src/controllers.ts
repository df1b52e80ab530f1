export type { ControllerHost, LeaderElectionOptions } from "@slipway/controller";
export { hostWithTimers, runAsLeader } from "@slipway/controller";
export type { SystemControllersOptions } from "./controllers/system/system-controllers.ts";
export { startSystemControllers } from "./controllers/system/system-controllers.ts";
export type { ChartObjects, SimulatedChart } from "./simulator/charts.ts";
export type { SimulatedNodeOptions } from "./simulator/node.ts";
export { runSimulatedNode } from "./simulator/node.ts";
export type { ControllerSet, ControllersOptions } from "./start-controllers.ts";
export { startControllers } from "./start-controllers.ts";
