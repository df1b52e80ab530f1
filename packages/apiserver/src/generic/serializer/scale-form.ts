import type { Form } from "../kinds/kind.ts";
import { agePrinterColumn, printerColumns } from "../kinds/printer-columns.ts";
import { builtInDialect } from "./built-in-dialect.ts";

/** autoscaling/v1 Scale: how `/scale` shows an object of any kind. */
export const scaleForm: Form = {
  group: "autoscaling",
  version: "v1",
  names: { kind: "Scale", plural: "scales", singular: "scale" },
  namespaced: true,
  dialect: builtInDialect(
    "autoscaling.v1.Scale",
    'no kind is registered for the type v1.Scale in scheme "pkg/runtime/scheme.go:111"',
  ),
  table: printerColumns([
    { name: "Desired", type: "integer", description: "Number of desired replicas", jsonPath: ".spec.replicas" },
    { name: "Available", type: "integer", description: "Number of actual replicas", jsonPath: ".status.replicas" },
    agePrinterColumn,
  ]),
};
