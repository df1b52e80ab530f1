export type { ControllerHost } from "./frame/controller-host.ts";
export { hostWithTimers } from "./frame/controller-host.ts";
export type { ChartObjects, SimulatedChart } from "./simulated-charts.ts";
export type { SimulatedNodeOptions } from "./simulated-node.ts";
export { runSimulatedNode } from "./simulated-node.ts";
export type { ControllerSet, ControllersOptions } from "./start-controllers.ts";
export { startControllers } from "./start-controllers.ts";
export type { SystemControllersOptions } from "./system/system-controllers.ts";
export { startSystemControllers } from "./system/system-controllers.ts";
