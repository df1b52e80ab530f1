/** A bundle has only the name of a Kubernetes type. The build puts the schema in its place. */
import * as z from "zod";
import { KUBERNETES_TYPE } from "../guest/protocol.ts";
import type { Untyped } from "./render-context.ts";

/**
 * The schema of one of Kubernetes' own types, for use within a zod schema. The API server checks its fields, required
 * fields, enums and quantities.
 *
 * @typeParam Value the interface of the same name from `slipway import`
 * @param name the group, version and type, such as `core.v1.Affinity` or `meta.v1.LabelSelector`, or `Quantity`
 * @example
 * spec: z.object({
 *   tolerations: z.array(kubernetesType<Toleration>("core.v1.Toleration")).default([]),
 *   resources: kubernetesType<ResourceRequirements>("core.v1.ResourceRequirements").optional(),
 * })
 */
export function kubernetesType<Value = Untyped>(name: string): z.ZodType<Value, Value> {
  return z.any().meta({ [KUBERNETES_TYPE]: String(name) });
}
