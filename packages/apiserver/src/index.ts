export type { StructuralSchema } from "@slipway/objects/schema";
export { applyDefaults, dropNulls, parseStructuralSchema, prune, validate } from "@slipway/objects/schema";
export { askingAuthenticator } from "./access/asking-authenticator.ts";
export { askingAuthorizer } from "./access/asking-authorizer.ts";
export type { Authenticator } from "./access/authentication.ts";
export { certificateAuthenticator, firstOf, orAnonymous, tokenAuthenticator } from "./access/authentication.ts";
export type { Access, Authorizer, Decision, PathAccess, ResourceAccess } from "./access/authorization.ts";
export { mastersOnly } from "./access/authorization.ts";
export type { ClientTrust, FrontProxySettings } from "./access/front-proxy.ts";
export { followClientTrust, frontProxyAuthenticator, usualFrontProxyHeaders } from "./access/front-proxy.ts";
export type { AskingOptions } from "./access/recent-answers.ts";
export { RoleIndex } from "./access/role-index.ts";
export type { SigningKey } from "./access/signing-key.ts";
export { createSigningKey, readSigningKey } from "./access/signing-key.ts";
export type { AdmissionStep, Review } from "./admission/chain.ts";
export { namespaceLifecycle } from "./admission/namespaces.ts";
export type { FieldManagerOptions, TrackedVersion } from "./apply/field-manager.ts";
export { KindFieldManager } from "./apply/field-manager.ts";
export { singleField } from "./apply/field-set.ts";
export { objectAt, objectsAt, textAt, textMapAt, textsAt, valueAt } from "./built-in/fields.ts";
export { portName } from "./built-in/names.ts";
export { parseAddress, parseNetwork } from "./built-in/networks.ts";
export type { NameClash, Offer } from "./catalog.ts";
export { Catalog } from "./catalog.ts";
export { findSyntaxError } from "./cel/compile.ts";
export { findRuleProblems } from "./cel/rule-problems.ts";
export type { RuleFindings, SchemaRules } from "./cel/rules.ts";
export { readRules } from "./cel/rules.ts";
export type { Cluster, ClusterOptions } from "./cluster.ts";
export { startCluster } from "./cluster.ts";
export { customKinds, schemaName } from "./custom/custom-kinds.ts";
export { aggregatedDialect } from "./dialects/aggregated.ts";
export { customDialect } from "./dialects/custom.ts";
export { ageOf } from "./go/age.ts";
export type { Nanoseconds } from "./go/duration.ts";
export { formatGoDuration, parseGoDuration } from "./go/duration.ts";
export type { ServerHost } from "./host.ts";
export { formatTime, systemHost } from "./host.ts";
export type {
  Dialect,
  Form,
  KindNames,
  ServedKind,
  Subresource,
  TableColumn,
  TableColumns,
} from "./kinds/kind.ts";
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
  ObjectKey,
  ObjectReader,
  ObjectStore,
  RestEvent,
  WatchRequest,
  WriteHow,
} from "./kinds/objects.ts";
export { createLocalClient } from "./local-client.ts";
export type { DeclaredAdmissionOptions } from "./policies/declared-admission.ts";
export { declaredAdmission } from "./policies/declared-admission.ts";
export type { MirroredObjectsOptions } from "./read/mirrored-objects.ts";
export { MirroredObjects } from "./read/mirrored-objects.ts";
export type { NumberedChange, NumberedObjects, PollingReaderOptions } from "./read/polling-reader.ts";
export { pollingReader } from "./read/polling-reader.ts";
export type { AuditLogOptions } from "./request/audit.ts";
export { auditLog } from "./request/audit.ts";
export type { HealthCheck, HealthEndpoint } from "./request/health.ts";
export type { InFlightCounts, RequestKind } from "./request/in-flight.ts";
export type { LogFormat, LogLineOptions } from "./request/log-line.ts";
export { errorLogLine, infoLogLine, requestLogLevel, requestLogLine } from "./request/log-line.ts";
export type { RequestLabels, RequestSeries, ServerGauges, ServerMetrics } from "./request/metrics.ts";
export type {
  ApiRequest,
  ApiResponse,
  RequestConnection,
  RequestHandler,
  SentAnswer,
  VerifiedCertificate,
} from "./request/request.ts";
export type { RequestInfo, Verb } from "./request/request-info.ts";
export { requestInfo } from "./request/request-info.ts";
export type { RequestLog, RequestLogEntry } from "./request/request-log.ts";
export type { OpenRequests, OperationOptions } from "./request/scope.ts";
export type { ApiServer, ApiServerOptions } from "./server.ts";
export { createApiServer } from "./server.ts";
export { internalPrefix } from "./storage/keys.ts";
export { createMemoryStorage } from "./storage/memory-storage.ts";
export type {
  ObjectStorage,
  StorageErrorReason,
  StorageEvent,
  StorageList,
  StorageListOptions,
  StorageWatchOptions,
  StoredValue,
} from "./storage/storage.ts";
export { StorageError } from "./storage/storage.ts";
export type { StoredKindOptions } from "./stored/stored-kind.ts";
export type { HttpsAnswer, HttpsClient, HttpsCredentials, HttpsRequest } from "./webhooks/https-client.ts";
export { HttpsError } from "./webhooks/https-client.ts";
export type { CallWebhook, WebhookCredentials, WebhooksOptions } from "./webhooks/webhooks.ts";
export { createWebhooks } from "./webhooks/webhooks.ts";
export type { Target, Write, Written } from "./write/write-object.ts";
export { writeObject } from "./write/write-object.ts";
