import { kubeconfigTable, slipway } from "./kubeconfigs.ts";

await kubeconfigTable({ slipway });
