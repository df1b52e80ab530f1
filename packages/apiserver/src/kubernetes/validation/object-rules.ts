import {
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  jsonEquals,
  type KubernetesObject,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { type KubernetesKind, withKubernetesDefaults } from "@slipway/objects/kubernetes";
import { validateMetadata } from "../../generic/registry/metadata.ts";
import type { ObjectRules } from "../../generic/registry/own-lifecycle.ts";
import { apiregistrationRules } from "./apiregistration.ts";
import { appsRules } from "./apps.ts";
import { autoscalingRules } from "./autoscaling.ts";
import { cronJobRules } from "./batch/cron-job.ts";
import { jobRules } from "./batch/job.ts";
import { certificatesRules } from "./certificates.ts";
import { type OtherVersion, otherVersions } from "./conversion.ts";
import { coordinationRules } from "./coordination.ts";
import { configMapRules } from "./core/config-map.ts";
import { endpointsRules } from "./core/endpoints.ts";
import { eventRules } from "./core/event.ts";
import { limitRangeRules } from "./core/limit-range.ts";
import { finalizerErrors, namespaceRules } from "./core/namespace.ts";
import { nodeRules } from "./core/node.ts";
import { persistentVolumeRules } from "./core/persistent-volume.ts";
import { persistentVolumeClaimRules } from "./core/persistent-volume-claim.ts";
import { podRules } from "./core/pod.ts";
import { podTemplateRules } from "./core/pod-template.ts";
import { podWarnings } from "./core/pod-warnings.ts";
import { replicationControllerRules } from "./core/replication-controller.ts";
import { resourceQuotaRules } from "./core/resource-quota.ts";
import { secretRules } from "./core/secret.ts";
import { serviceRules } from "./core/service.ts";
import { discoveryRules } from "./discovery.ts";
import { eventsRules } from "./events.ts";
import { gatedFieldFilter } from "./feature-gates.ts";
import { flowcontrolRules } from "./flowcontrol.ts";
import type { KindRules } from "./kind-rules.ts";
import { limitLists } from "./list-limits.ts";
import { networkingRules } from "./networking.ts";
import { runtimeClassRules } from "./node.ts";
import { policyRules } from "./policy.ts";
import { rbacRules } from "./rbac.ts";
import { resourceRules } from "./resource.ts";
import { schedulingRules } from "./scheduling.ts";
import { storageRules } from "./storage.ts";

const rules: Readonly<Record<string, KindRules>> = {
  ...apiregistrationRules,
  ...appsRules,
  ...autoscalingRules,
  ...certificatesRules,
  ...configMapRules,
  ...coordinationRules,
  ...cronJobRules,
  ...discoveryRules,
  ...endpointsRules,
  ...eventRules,
  ...eventsRules,
  ...flowcontrolRules,
  ...jobRules,
  ...limitRangeRules,
  ...namespaceRules,
  ...networkingRules,
  ...nodeRules,
  ...persistentVolumeClaimRules,
  ...persistentVolumeRules,
  ...podRules,
  ...podTemplateRules,
  ...policyRules,
  ...rbacRules,
  ...replicationControllerRules,
  ...resourceQuotaRules,
  ...resourceRules,
  ...runtimeClassRules,
  ...schedulingRules,
  ...secretRules,
  ...serviceRules,
  ...storageRules,
};

/**
 * Returns the hand-written rules for a type. Rules for CRDs, webhooks and admission policies need the CEL compiler, so
 * they are kept separately in `apiextensions/` and `admissionregistration.ts`.
 */
export function kindRules(type: string): KindRules {
  const other = otherVersions[type];
  return rules[type] ?? (other === undefined ? {} : rulesOf(other));
}

/** Derives the rules for a version by converting its objects to the storage version. */
function rulesOf({ storedAs, toStored, fromStored }: OtherVersion): KindRules {
  const { validate: check = nothing, validateUpdate: checkUpdate = check } = rules[storedAs] ?? {};
  return {
    accept: (object) => fromStored(toStored(object)),
    validate: (object) => check(toStored(object)),
    validateUpdate: (object, old) => checkUpdate(toStored(object), toStored(old)),
  };
}

/** Combines generated and hand-written rules for a kind's main resource. */
export function objectRules(kind: KubernetesKind, own: KindRules): ObjectRules {
  const { type, subresources, resetFields, namespaced } = kind;
  const { name = dns1123Subdomain, validate: check = nothing, validateUpdate: checkUpdate = check } = own;
  const hasStatus = subresources.some((below) => below.name === "status");
  const fill = (object: KubernetesObject): KubernetesObject => withKubernetesDefaults(object, type) as KubernetesObject;
  const dropGated = gatedFieldFilter(type);
  const finalizers: (object: KubernetesObject) => FieldError[] =
    plainMetadata.has(kind.group) || type === "core.v1.Event" ? nothing : finalizerErrors;
  return {
    name,
    unconditionalUpdate: kind.unconditionalUpdate,
    generation: kind.generation,
    countsAnnotations: own.countsAnnotations ?? false,
    prepareForCreate: (object, user) => {
      const fresh = fill(
        hasStatus && own.keepsStatus !== true
          ? (withValueAt(object, ["status"], undefined) as KubernetesObject)
          : object,
      );
      return dropGated(own.prepareForCreate?.(fresh, user) ?? fresh);
    },
    prepareForUpdate: (object, old) => {
      const kept = restored(fill(object), old, resetFields);
      return dropGated(own.prepareForUpdate?.(kept, old) ?? kept, old);
    },
    isHeld: own.isHeld ?? (() => false),
    prepareForDeletion: own.prepareForDeletion ?? ((object) => object),
    ...(own.graceOf === undefined ? {} : { graceOf: own.graceOf }),
    orphansByDefault: own.orphansByDefault ?? false,
    accept: (object, budget) => {
      limitLists(object, budget);
      const filled = fill(object);
      return own.accept?.(filled) ?? filled;
    },
    applyDefaults: (object) => object,
    expressions: undefined,
    warnings: (object, old) => [...(own.warnings ?? nothing)(object, old), ...templateWarnings(object, old)],
    validate: (object) => [...finalizers(object), ...check(object)],
    // Errors are in Kubernetes' order, and are duplicated where Kubernetes validates twice.
    validateUpdate: (object, old) => [
      ...finalizers(object),
      ...(revalidated.has(kind.kind)
        ? [...validateMetadata(object.metadata, { namespaced, name }), ...finalizers(object)]
        : []),
      ...checkUpdate(object, old),
    ],
    validateStatusUpdate: (object, old) => [
      ...finalizers(object),
      ...(own.validateStatusUpdate ?? nothing)(object, old),
    ],
  };
}

export const nothing = (): [] => [];

/** API groups that accept finalizers without a domain prefix. */
const plainMetadata: ReadonlySet<string> = new Set([
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "coordination.k8s.io",
  "node.k8s.io",
  "policy",
]);

/** Kinds whose updates also run create validation, including the metadata checks. */
const revalidated: ReadonlySet<string> = new Set([
  "ClusterRole",
  "ClusterRoleBinding",
  "ConfigMap",
  "CSINode",
  "CertificateSigningRequest",
  "EndpointSlice",
  "Endpoints",
  "FlowSchema",
  "MutatingAdmissionPolicy",
  "MutatingAdmissionPolicyBinding",
  "MutatingWebhookConfiguration",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "Role",
  "RoleBinding",
  "Secret",
  "Service",
  "ServiceAccount",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionPolicyBinding",
  "ValidatingWebhookConfiguration",
  "VolumeAttachment",
  "VolumeAttributesClass",
]);

const templatePaths = ["template", "spec.template", "spec.jobTemplate.spec.template"] as const;

/** Returns pod warnings for a workload's new or changed template. */
function templateWarnings(object: KubernetesObject, old: KubernetesObject | undefined): string[] {
  return templatePaths.flatMap((at) => {
    const template = valueAt(object, ...at.split("."));
    if (!isJsonObject(template) || jsonEquals(template, valueAt(old, ...at.split(".")) ?? null)) return [];
    return podWarnings(template, at);
  });
}

/** Resets `paths`, which the endpoint cannot change, to their values in `old`. */
export function restored(object: KubernetesObject, old: KubernetesObject, paths: readonly string[]): KubernetesObject {
  let next = object;
  for (const path of paths) {
    const steps = path.split(".");
    next = withValueAt(next, steps, valueAt(old, ...steps)) as KubernetesObject;
  }
  const { resourceVersion, managedFields } = object.metadata;
  if (!paths.includes("metadata")) return next;
  return { ...next, metadata: { ...next.metadata, resourceVersion, managedFields } };
}
