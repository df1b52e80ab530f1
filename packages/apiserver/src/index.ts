export type { RuleFindings, SchemaRules } from "@slipway/cel";
export { findRuleProblems, findSyntaxError, readRules } from "@slipway/cel";
export { formatTime, objectAt, objectsAt, portName, textAt, textMapAt, textsAt, valueAt } from "@slipway/objects";
export type { Nanoseconds } from "@slipway/objects/go";
export { formatGoDuration, parseAddress, parseGoDuration, parseNetwork } from "@slipway/objects/go";
export type { StructuralSchema } from "@slipway/objects/schema";
export { applyDefaults, dropNulls, parseStructuralSchema, prune, validate } from "@slipway/objects/schema";
export type { AdmissionAttributes, AdmissionStep } from "./compat/admission.ts";
export { namespaceLifecycle } from "./compat/admission.ts";
export type { Authorizer } from "./compat/authorizer.ts";
export { mastersOnly } from "./compat/authorizer.ts";
export type { Cluster, ClusterOptions } from "./compat/cluster.ts";
export { startCluster } from "./compat/cluster.ts";
export type { AbortScope, UserInfo } from "./compat/moved.ts";
export { abortScope, humanDuration, pause } from "./compat/moved.ts";
export type { ObjectForm, Resource, ResourceNames, Subresource } from "./compat/resource.ts";
export type {
  CollectionDeleter,
  Counter,
  Creator,
  DeleteRequest,
  Deleter,
  Getter,
  Lister,
  ObjectChange,
  ObjectKey,
  RequestContext,
  RestStorage,
  UpdateRequest,
  Updater,
  Watcher,
  WriteRequest,
} from "./compat/rest.ts";
export type { ApiServer, ApiServerOptions } from "./compat/server.ts";
export { createApiServer, createLocalClient } from "./compat/server.ts";
export type { CustomResourceOptions, ScalePaths, StoreOptions } from "./compat/store.ts";
export { customResources, Store, scaleStorage } from "./compat/store.ts";
export type { CustomResourceRules, Strategy } from "./compat/strategy.ts";
export { customResourceStrategy, statusStrategy } from "./compat/strategy.ts";
export type { Review } from "./generic/admission/chain.ts";
export type { DeclaredAdmissionOptions } from "./generic/admission/policies/declared-admission.ts";
export { declaredAdmission } from "./generic/admission/policies/declared-admission.ts";
export type { CallWebhook, WebhookCredentials, WebhooksOptions } from "./generic/admission/webhooks/call-webhook.ts";
export { createWebhooks } from "./generic/admission/webhooks/call-webhook.ts";
export type {
  HttpsAnswer,
  HttpsClient,
  HttpsCredentials,
  HttpsRequest,
} from "./generic/admission/webhooks/https-client.ts";
export { HttpsError } from "./generic/admission/webhooks/https-client.ts";
export type { Authenticator } from "./generic/auth/authentication.ts";
export { certificateAuthenticator, firstOf, orAnonymous, tokenAuthenticator } from "./generic/auth/authentication.ts";
export type { Access, Decision, PathAccess, ResourceAccess } from "./generic/auth/authorization.ts";
export { askingAuthenticator } from "./generic/auth/delegating-authenticator.ts";
export { askingAuthorizer } from "./generic/auth/delegating-authorizer.ts";
export type { ClientTrust, FrontProxySettings } from "./generic/auth/front-proxy.ts";
export { followClientTrust, frontProxyAuthenticator, usualFrontProxyHeaders } from "./generic/auth/front-proxy.ts";
export { RoleIndex } from "./generic/auth/rbac.ts";
export type { AskingOptions } from "./generic/auth/review-cache.ts";
export type { SigningKey } from "./generic/auth/signing-key.ts";
export { createSigningKey, readSigningKey } from "./generic/auth/signing-key.ts";
export type { MirroredObjectsOptions } from "./generic/cacher/mirrored-objects.ts";
export { MirroredObjects } from "./generic/cacher/mirrored-objects.ts";
export type { NumberedChange, NumberedObjects, PollingReaderOptions } from "./generic/cacher/polling-reader.ts";
export { pollingReader } from "./generic/cacher/polling-reader.ts";
export type { NameClash, Offer } from "./generic/catalog.ts";
export { Catalog } from "./generic/catalog.ts";
export { ageOf } from "./generic/go/age.ts";
export type { ServerHost } from "./generic/host.ts";
export { systemHost } from "./generic/host.ts";
export type {
  Dialect,
  Form,
  KindNames,
  ServedKind,
  TableColumn,
  TableColumns,
} from "./generic/kinds/kind.ts";
export type {
  ApplyOptions,
  Caller,
  DeleteHow,
  DeleteResult,
  FieldManager,
  FieldRequirement,
  LabelMatcher,
  Lifecycle,
  ListRequest,
  ListResult,
  LiveObject,
  ObjectReader,
  ObjectStore,
  RestEvent,
  WatchRequest,
  WriteHow,
} from "./generic/kinds/objects.ts";
export type { FieldManagerOptions, TrackedVersion } from "./generic/managed-fields/field-manager.ts";
export { KindFieldManager } from "./generic/managed-fields/field-manager.ts";
export { singleField } from "./generic/managed-fields/field-set.ts";
export type { StoredKindOptions } from "./generic/registry/stored-kind.ts";
export type { Target, Write, Written } from "./generic/registry/write-object.ts";
export { writeObject } from "./generic/registry/write-object.ts";
export type { AuditLogOptions } from "./generic/request/audit.ts";
export { auditLog } from "./generic/request/audit.ts";
export type { HealthCheck, HealthEndpoint } from "./generic/request/health.ts";
export type { InFlightCounts, RequestKind } from "./generic/request/in-flight.ts";
export type { LogFormat, LogLineOptions } from "./generic/request/log-line.ts";
export { errorLogLine, infoLogLine, requestLogLevel, requestLogLine } from "./generic/request/log-line.ts";
export type { RequestLabels, RequestSeries, ServerGauges, ServerMetrics } from "./generic/request/metrics.ts";
export type {
  ApiRequest,
  ApiResponse,
  RequestConnection,
  RequestHandler,
  SentAnswer,
  VerifiedCertificate,
} from "./generic/request/request.ts";
export type { RequestInfo, Verb } from "./generic/request/request-info.ts";
export { requestInfo } from "./generic/request/request-info.ts";
export type { RequestLog, RequestLogEntry } from "./generic/request/request-log.ts";
export type { OpenRequests, OperationOptions } from "./generic/request/scope.ts";
export { aggregatedDialect } from "./generic/serializer/aggregated-dialect.ts";
export { customDialect } from "./generic/serializer/custom-dialect.ts";
export { internalPrefix } from "./generic/storage/keys.ts";
export { createMemoryStorage } from "./generic/storage/memory-storage.ts";
export type {
  ObjectStorage,
  StorageErrorReason,
  StorageEvent,
  StorageList,
  StorageListOptions,
  StorageWatchOptions,
  StoredValue,
} from "./generic/storage/storage.ts";
export { StorageError } from "./generic/storage/storage.ts";
export { customKinds, schemaName } from "./kubernetes/crd/custom-kinds.ts";
