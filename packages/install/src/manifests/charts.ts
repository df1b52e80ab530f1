import { controllerChart } from "./controller-chart.ts";
import { dashboardChart } from "./dashboard-chart.ts";
import type { PartChart } from "./part-chart.ts";
import { serverChart } from "./server-chart.ts";

export type Part = "server" | "controller" | "dashboard";

export const charts: Readonly<Record<Part, PartChart>> = {
  server: serverChart,
  controller: controllerChart,
  dashboard: dashboardChart,
};
