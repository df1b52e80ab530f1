export type {
  ApiResource,
  ApplyOptions,
  DeleteOptions,
  FollowedKind,
  FollowedObjects,
  KindsOptions,
  KubeClient,
  ListOptions,
  ObjectChange,
  ObjectList,
  ObjectRef,
  ObjectSelection,
  Preconditions,
  PropagationPolicy,
  RequestOptions,
  UserInfo,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from "./cluster/kube-client.ts";
export { goFloat } from "./go/go-float.ts";
export { goQuote } from "./go/go-quote.ts";
export { formatTime, parseTimestamp } from "./go/rfc3339.ts";
export { extendPath, itemPath, memberPath } from "./json/field-path.ts";
export {
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textMapAt,
  textsAt,
  valueAt,
  withValueAt,
} from "./json/fields.ts";
export type { JsonArray, JsonObject, JsonValue, MutableJsonObject } from "./json/json.ts";
export {
  formatJson,
  getMember,
  isJsonArray,
  isJsonObject,
  jsonEquals,
  LongText,
  nestsDeeperThan,
  setMember,
  sortMembers,
  wireJson,
  wireText,
} from "./json/json.ts";
export type { JsonPatchOperation, JsonPatchOptions, JsonPatchProblem } from "./json/json-patch.ts";
export { applyJsonPatch, JsonPatchError, readJsonPatch } from "./json/json-patch.ts";
export type { JsonCheckOptions, JsonProblem } from "./json/json-problem.ts";
export { findJsonProblem } from "./json/json-problem.ts";
export type { JsonParseOptions, JsonReadOptions, JsonReadResult, MemberListener } from "./json/json-reader.ts";
export { JsonSyntaxError, parseJson, readJson, visitMembers } from "./json/json-reader.ts";
export { memberAt } from "./json/member-at.ts";
export type { MergePatchOptions } from "./json/merge-patch.ts";
export { mergePatch } from "./json/merge-patch.ts";
export type { Compiled, SourceLocation, Value, ValuePath } from "./manifests/compiled.ts";
export { createValue } from "./manifests/compiled.ts";
export type { Difference, DiffOptions } from "./manifests/diff.ts";
export { diffObjects, formatDifference } from "./manifests/diff.ts";
export type { Duplicate, DuplicateOptions, Producer } from "./manifests/duplicates.ts";
export { DuplicateIdentitiesError, duplicates } from "./manifests/duplicates.ts";
export { explainStages } from "./manifests/explain-stages.ts";
export type { Exported, ExportStep } from "./manifests/export.ts";
export { ExportError, exportResources } from "./manifests/export.ts";
export type { Edge, OrderOptions } from "./manifests/graph.ts";
export { DependencyCycleError, orderByEdges, orderByNeed } from "./manifests/graph.ts";
export type { Inventory, InventoryEntry } from "./manifests/inventory.ts";
export {
  apiVersionOf,
  createInventory,
  intersectInventories,
  inventoriesEqual,
  inventoryOf,
  subtractInventory,
  uniteInventories,
} from "./manifests/inventory.ts";
export { openList } from "./manifests/list.ts";
export type { Reference } from "./manifests/reference.ts";
export { formatReference, referenceOf } from "./manifests/reference.ts";
export { newResource, Resource, resources } from "./manifests/resource.ts";
export type { Stage, StageOptions } from "./manifests/stages.ts";
export { findContradictions, stages } from "./manifests/stages.ts";
export { findUses } from "./manifests/uses.ts";
export type { GroupKind, KindWeight, SortDirection, WeightRule } from "./manifests/weights.ts";
export { explainWeight, sort, Weight, weightOf } from "./manifests/weights.ts";
export { Budget, type Payer } from "./meta/budget.ts";
export type { Condition, ConditionStatus } from "./meta/condition.ts";
export {
  conditionOf,
  conditionsEqual,
  findCondition,
  hasCondition,
  removeCondition,
  setCondition,
  setConditions,
  withCondition,
} from "./meta/condition.ts";
export type { SlipwayErrorCode } from "./meta/errors.ts";
export { ApiStatusError, SlipwayError } from "./meta/errors.ts";
export type { FieldError, FieldErrorType } from "./meta/field-error.ts";
export { formatFieldError, formatFieldErrorBody } from "./meta/field-error.ts";
export type { GroupResource, GroupVersionKind } from "./meta/gvk.ts";
export { formatApiVersion, formatGroupKind, formatGroupResource, parseApiVersion } from "./meta/gvk.ts";
export type { Identity, ObjectKey, ObjectKeyParts } from "./meta/identity.ts";
export {
  formatIdentity,
  formatObjectKey,
  groupOf,
  identityOf,
  identityOfCompiled,
  objectKey,
  parseObjectKey,
} from "./meta/identity.ts";
export { kubernetesRelease } from "./meta/kubernetes-release.ts";
export { isEmptySelector, selectorMatches } from "./meta/match-labels.ts";
export {
  dns1035Label,
  dns1123Label,
  dns1123Subdomain,
  labelValue,
  MAX_ANNOTATIONS_BYTES,
  portName,
  qualifiedName,
  validateAnnotations,
  validateFinalizers,
  validateLabels,
} from "./meta/names.ts";
export type { NamespacedName } from "./meta/namespaced-name.ts";
export type { KubernetesObject, ObjectMeta, OwnerReference } from "./meta/object.ts";
export { protectedLabel } from "./meta/protected-label.ts";
export type { Quantity, QuantityFormat } from "./meta/quantity.ts";
export { addQuantities, compareQuantities, formatQuantity, parseQuantity, roundQuantityUp } from "./meta/quantity.ts";
export type { KindScope, Scope } from "./meta/scope.ts";
export { builtInScope, createScopes, definedScopes } from "./meta/scope.ts";
export type { FieldRequirement, LabelOperator, LabelRequirement, LabelSelector } from "./meta/selector.ts";
export { fieldTests, formatLabelRequirement, parseFieldSelector, parseLabelSelector } from "./meta/selector.ts";
export type { StatusReason } from "./meta/status.ts";
export {
  alreadyExists,
  badRequest,
  conflict,
  expired,
  failure,
  forbidden,
  internalError,
  invalid,
  MODIFIED_SINCE_READ,
  methodNotAllowed,
  notFound,
  requestTooLarge,
  statusCodes,
  unclassified,
  unknownResource,
} from "./meta/status.ts";
export type { Status, StatusCause, StatusDetails } from "./meta/status-object.ts";
export { lastAppliedAnnotation, MASK, maskSecretKey, maskSecretPair, maskSecrets } from "./secrets/mask.ts";
export { isSecret, normalizeSecret } from "./secrets/secret.ts";
export { BoundedCache } from "./util/bounded-cache.ts";
export { byCodeUnit } from "./util/order.ts";
export { shorten } from "./util/shorten.ts";
export { suggest } from "./util/suggest.ts";
export { tellFirst } from "./util/tell-first.ts";
export { goYaml } from "./yaml/go-yaml.ts";
export { formatYamlKey, formatYamlString } from "./yaml/yaml-string.ts";
export type { TidyYamlOptions, YamlWriteOptions } from "./yaml/yaml-writer.ts";
export {
  createTidyYamlFormatter,
  createYamlFormatter,
  formatYamlChunks,
  formatYamlDocument,
  formatYamlStream,
} from "./yaml/yaml-writer.ts";
