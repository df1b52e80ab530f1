import {
  conflict,
  formatTime,
  type KubernetesObject,
  MODIFIED_SINCE_READ,
  parseLabelSelector,
  textAt,
  valueAt,
} from "@slipway/objects";
import {
  type KubernetesKind,
  type KubernetesSubresource,
  kubernetesKinds,
  openApiName,
  withKubernetesDefaults,
} from "@slipway/objects/kubernetes";
import type { ServerHost } from "../../generic/host.ts";
import type { Form, ServedKind, Subresource } from "../../generic/kinds/kind.ts";
import { FieldSetPool } from "../../generic/managed-fields/field-set-pool.ts";
import { compareElements } from "../../generic/managed-fields/path-element.ts";
import { type ObjectRules, ownLifecycle } from "../../generic/registry/own-lifecycle.ts";
import { type StoredKindOptions, storedKind } from "../../generic/registry/stored-kind.ts";
import type { Verb } from "../../generic/request/request-info.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import type { ObjectStorage } from "../../generic/storage/storage.ts";
import { tableOf } from "../printers/tables.ts";
import { admissionRules } from "../validation/admissionregistration.ts";
import { definitionRules } from "../validation/apiextensions/custom-resource-definition.ts";
import { lostDecisionErrors, withApproval } from "../validation/certificates.ts";
import { families, otherVersions } from "../validation/conversion.ts";
import { finalizerErrors, finalizersOf, specFinalizerErrors, withNameLabel } from "../validation/core/namespace.ts";
import { ephemeralContainerErrors, qualityOfService } from "../validation/core/pod.ts";
import type { KindRules } from "../validation/kind-rules.ts";
import { kindRules, nothing, objectRules, restored } from "../validation/object-rules.ts";
import { componentStatuses } from "./component-statuses.ts";
import { withFieldManagers } from "./field-managers.ts";
import { bindingKind, bindPod } from "./pod-binding.ts";
import { askNode, readConnectionOptions } from "./pod-connect.ts";
import { onlyDebuggers } from "./pod-ephemeral-containers.ts";
import { type DisruptionBudgets, evictPod } from "./pod-eviction.ts";
import { onlyResources, resizeErrors } from "./pod-resize.ts";
import { workloadScale, workloadScaleForm } from "./scale.ts";

export interface BuiltInKindsOptions {
  readonly storage: ObjectStorage;
  readonly host: ServerHost;
  /** See `OwnLifecycleOptions`. */
  readonly garbageCollection: boolean;
}

/** Returns the built-in kinds, which are decoded, defaulted, validated and printed as in kube-apiserver. */
export function builtInKinds(options: BuiltInKindsOptions): ServedKind[] {
  const shared = { ...options, fieldSets: new FieldSetPool(compareElements) };
  const budgets = budgetsOf(() => kinds);
  const kinds: ServedKind[] = kubernetesKinds()
    .filter(({ verbs }) => verbs.includes("list") && verbs.includes("create"))
    .map((kind) => withFieldManagers(builtInKind(kind, shared, budgets), kind, shared));
  const bindings = bindingKind(() => kinds.find(({ names }) => names.kind === "Pod"), options.host.now);
  return [bindings, ...componentStatuses(() => options.storage.revision()), ...kinds];
}

/** Gives evictions access to the PodDisruptionBudgets. */
function budgetsOf(kinds: () => readonly ServedKind[]): DisruptionBudgets {
  const kind = (): ServedKind | undefined => kinds().find(({ names }) => names.kind === "PodDisruptionBudget");
  return {
    async list({ caller, key: { namespace } }) {
      const listed = await kind()?.reader?.list(caller, { namespace, labels: parseLabelSelector(""), fields: [] });
      return listed?.items ?? [];
    },
    async write({ caller }, budget) {
      const { name = "", namespace = "", resourceVersion } = budget.metadata;
      const live = await kind()?.store?.read(caller, { namespace, name });
      const isSame = live?.object.metadata.resourceVersion === resourceVersion;
      const written = isSame
        ? await live?.replace(budget, { dryRun: false, fieldManager: "kube-apiserver" })
        : undefined;
      if (written === undefined)
        throw conflict({ group: "policy", resource: "poddisruptionbudgets" }, name, MODIFIED_SINCE_READ);
    },
  };
}

function builtInKind(
  kind: KubernetesKind,
  options: StoredKindOptions & { readonly fieldSets: FieldSetPool },
  budgets: DisruptionBudgets,
): ServedKind {
  const { type } = kind;
  const form = formOf(kind);
  const other = otherVersions[type];
  const own = definitionRules[type] ?? admissionRules[type] ?? kindRules(type);
  const main = objectRules(kind, own);
  const selectableFields = Object.fromEntries(kind.selectableFields.map((path) => [path, selectorValue(type, path)]));
  return {
    ...form,
    ...storedKind(form, main, {
      ...options,
      selectableFields,
      storedAs: other && { ...other, form: formOf(kindOf(other.storedAs)) },
    }),
    // The generated data lists verbs in discovery order.
    verbs: kind.verbs as readonly Verb[],
    subresources: kind.subresources.flatMap((subresource): Subresource[] => {
      const { name, verbs, resetFields } = subresource;
      const withRules = (changed: ObjectRules): Subresource => ({
        name,
        verbs: verbs as readonly Verb[],
        lifecycle: ownLifecycle(form, changed, options),
      });
      const perform = performers(options.host.now, budgets)[name];
      if (perform !== undefined) {
        const form = taskForm(subresource);
        const connects = ["attach", "exec", "portforward"].includes(name);
        const connectionOptions = connects ? readConnectionOptions(form.names.kind) : undefined;
        return [{ ...withRules(taskRules(main)), form, perform, connectionOptions }];
      }
      if (name === "status") return [withRules(statusRules(main, resetFields, own, options.host.now))];
      if (name === "scale") return [{ ...withRules(main), form: workloadScaleForm, lens: workloadScale }];
      const changed = changers[name];
      return changed === undefined ? [] : [withRules(changed(main, options.host.now))];
    }),
    family: families.get(type),
    createOnUpdate: kind.createOnUpdate,
    returnsDeleted: kind.returnsDeleted,
    storageVersion: kind.version,
    selectableFields: kind.selectableFields,
    deprecationWarning: deprecated[type],
    openApi: { schemaName: openApiName(type), type },
  };
}

const deprecated: Readonly<Record<string, string>> = {
  "core.v1.Endpoints": "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
};

function formOf(kind: KubernetesKind): Form {
  const { group, version, plural, singular, shortNames, categories, namespaced, type } = kind;
  const names = { kind: kind.kind, plural, singular, shortNames, categories };
  return { group, version, names, namespaced, dialect: builtInDialect(type), table: tableOf(kind) };
}

function kindOf(type: string): KubernetesKind {
  const found = kubernetesKinds().find((kind) => kind.type === type);
  if (found === undefined) throw new TypeError(`there is no kind of the type ${type}`);
  return found;
}

/** The request body type of a subresource that has its own kind, such as Eviction. */
function taskForm({ group, version, kind }: KubernetesSubresource): Form {
  const type = `${group.split(".", 1)[0] || "core"}.${version}.${kind}`;
  const names = { kind, plural: `${kind.toLowerCase()}s`, singular: kind.toLowerCase() };
  return { group, version, names, namespaced: true, dialect: builtInDialect(type) };
}

/** The subresources that perform an action, by name. */
const performers = (now: () => Date, budgets: DisruptionBudgets): Readonly<Record<string, Subresource["perform"]>> => ({
  attach: (task) => askNode(task, "attach"),
  binding: (task) => silently(bindPod(task, now)),
  eviction: (task) => silently(evictPod(task, budgets, now)),
  exec: (task) => askNode(task, "exec"),
  log: (task) => askNode(task, "log"),
  portforward: (task) => askNode(task, "portforward"),
});

/** Adapts an action that returns no text. */
const silently = (work: Promise<void>): Promise<undefined> => work.then(() => undefined);

/** The subresources that change a part of the object, by name. */
const changers: Readonly<Record<string, (main: ObjectRules, now: () => Date) => ObjectRules>> = {
  approval: (main, now) => ({
    ...main,
    prepareForUpdate: (request, old) => withApproval(request, old, formatTime(now())),
    validateUpdate: lostDecisionErrors,
  }),
  finalize: finalizeRules,
  ephemeralcontainers: (main) => ({
    ...main,
    prepareForUpdate: (pod, old) => onlyDebuggers(podChange(pod, old), old),
    validateUpdate: ephemeralContainerErrors,
  }),
  resize: (main) => ({
    ...main,
    prepareForUpdate: (pod, old) => onlyResources(podChange(pod, old), old),
    validateUpdate: (pod, old) => resizeErrors(pod, old, qualityOfService),
  }),
};

/** The right to debug or resize a pod does not include the right to change its metadata. */
function podChange(pod: KubernetesObject, old: KubernetesObject): KubernetesObject {
  const kept = ["labels", "annotations", "finalizers", "ownerReferences"].map((field) => `metadata.${field}`);
  return restored(withKubernetesDefaults(pod, "core.v1.Pod") as KubernetesObject, old, kept);
}

/** Writes that the server makes itself skip validation. */
function taskRules(main: ObjectRules): ObjectRules {
  return {
    ...main,
    generation: main.generation === "none" ? "none" : "kept",
    prepareForUpdate: (object) => object,
    validateUpdate: nothing,
    warnings: nothing,
  };
}

/** Returns the getter for a field selector key. With a few exceptions, the key is the field's path. */
function selectorValue(type: string, path: string): (object: KubernetesObject) => string {
  if (path === "source") return (event) => textAt(event, "source", "component") || textAt(event, "reportingComponent");
  if (path === "status.podIPs") return (pod) => textAt(pod, "status", "podIP");
  if (path === "status.successful") return (job) => String(valueAt(job, "status", "succeeded") ?? 0);
  const isFlag = path === "spec.unschedulable" || path === "spec.hostNetwork";
  const isCount = type === "core.v1.ReplicationController";
  return (object) => String(valueAt(object, ...path.split(".")) ?? (isFlag ? false : isCount ? 0 : ""));
}

function statusRules(main: ObjectRules, resetFields: readonly string[], own: KindRules, now: () => Date): ObjectRules {
  const paths = resetFields.length === 0 ? ["spec"] : resetFields;
  return {
    ...main,
    generation: main.generation === "none" ? "none" : "kept",
    prepareForUpdate: (object, old) => {
      const kept = restored(object, old, paths);
      return own.prepareForStatusUpdate?.(kept, old, formatTime(now()), object) ?? kept;
    },
    validateUpdate: main.validateStatusUpdate,
    warnings: nothing,
  };
}

/**
 * Rules for `/api/v1/namespaces/NAME/finalize`, which updates `spec.finalizers` and removes a terminating namespace
 * once none remain. The client can change anything except the status.
 */
function finalizeRules(main: ObjectRules): ObjectRules {
  return {
    ...main,
    prepareForUpdate: (object, old) => withNameLabel(restored(object, old, ["status"])),
    validateUpdate: (object) => [
      ...finalizerErrors(object),
      ...finalizersOf(object).flatMap((name, index) => specFinalizerErrors(name, `spec.finalizers[${index}]`)),
    ],
  };
}
