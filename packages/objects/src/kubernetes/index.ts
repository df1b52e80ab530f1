/**
 * Built-in kinds as data: which ones a server offers by default, and how it decodes, defaults and publishes them. All
 * data is unpacked lazily.
 */
export { withKubernetesDefaults } from "./defaults.ts";
export { type Descriptions, loadDescriptions } from "./descriptions.ts";
export {
  findKind,
  type KubernetesColumn,
  type KubernetesKind,
  type KubernetesSubresource,
  kubernetesKinds,
} from "./kinds.ts";
export { openApiName, openApiSchemas } from "./open-api.ts";
export { type Amounts, parseAmounts, podResources, sumAmounts, wholePodAmounts } from "./pod-resources.ts";
export { kubernetesSchema } from "./schema.ts";
export { findType, type KubernetesType, type TypeField } from "./types.ts";
