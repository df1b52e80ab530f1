/** A server for any kinds. It loads none of the built-in ones. */

export type { AdmissionStep } from "./admission/chain.ts";
export { namespaceLifecycle } from "./admission/namespace-lifecycle.ts";
export { declaredAdmission } from "./admission/policies/declared-admission.ts";
export { createWebhooks, type WebhookCredentials } from "./admission/webhooks/call-webhook.ts";
export type { Authenticator } from "./auth/authentication.ts";
export { usualFrontProxyHeaders } from "./auth/front-proxy.ts";
export { RoleIndex } from "./auth/rbac.ts";
export { MirroredObjects } from "./cacher/mirrored-objects.ts";
export { Catalog } from "./catalog.ts";
export { ageOf } from "./go/age.ts";
export type { ServerHost } from "./host.ts";
export { parseJsonPath } from "./kinds/json-path.ts";
export type { Dialect, ServedKind, TableColumn, TableColumns } from "./kinds/kind.ts";
export type {
  Caller,
  DeleteHow,
  DeleteResult,
  FieldManager,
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
} from "./kinds/objects.ts";
export { KindFieldManager } from "./managed-fields/field-manager.ts";
export { singleField } from "./managed-fields/field-set.ts";
export { auditLog } from "./request/audit.ts";
export { errorLogLine, infoLogLine, type LogFormat, requestLogLevel, requestLogLine } from "./request/log-line.ts";
export type { ApiRequest, RequestHandler } from "./request/request.ts";
export { requestInfo } from "./request/request-info.ts";
export type { RequestLog } from "./request/request-log.ts";
export { aggregatedDialect } from "./serializer/aggregated-dialect.ts";
export { type ApiServer, createApiServer } from "./server.ts";
