import {
  type ApiStatusError,
  badRequest,
  conflict,
  type FieldError,
  type KubernetesObject,
  objectsAt,
  textAt,
  unclassified,
  withValueAt,
} from "@slipway/objects";
import { openApiName } from "@slipway/objects/kubernetes";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import type { Task } from "../../generic/kinds/objects.ts";
import { writeObject } from "../../generic/registry/write-object.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import { missing, unsupported } from "../validation/checks.ts";
import { withPodCondition } from "./pod-conditions.ts";

/** @see Kubernetes, BindingREST in pkg/registry/core/pod */
export async function bindPod(task: Pick<Task, "key" | "readBody" | "change">, now: () => Date): Promise<void> {
  const { name } = task.key;
  const binding = await task.readBody();
  if (binding.metadata.name !== name) throw badRequest("name in URL does not match name in Binding object");
  const node = textAt(binding, "target", "name");
  const errors: FieldError[] = [];
  const kind = textAt(binding, "target", "kind");
  if (kind !== "" && kind !== "Node") errors.push(unsupported("target.kind", kind, ["Node", "<empty>"]));
  if (node === "") errors.push(missing("target.name"));
  if (errors.length > 0) throw unclassified(errors.map(({ field }) => field).join());
  const refuse = (why: string): ApiStatusError => conflict({ group: "", resource: "pods/binding" }, name, why);
  await task.change((pod) => {
    const present = textAt(pod, "spec", "nodeName");
    if (pod.metadata.deletionTimestamp !== undefined) {
      throw refuse(`pod ${name} is being deleted, cannot be assigned to a host`);
    }
    if (present !== "") throw refuse(`pod ${name} is already assigned to node "${present}"`);
    if (objectsAt(pod, "spec", "schedulingGates").length > 0) {
      throw refuse(`pod ${name} has non-empty .spec.schedulingGates`);
    }
    const { uid = pod.metadata.uid, resourceVersion = pod.metadata.resourceVersion } = binding.metadata;
    const annotations = { ...pod.metadata.annotations, ...binding.metadata.annotations };
    const labels = { ...pod.metadata.labels, ...binding.metadata.labels };
    const placed = withValueAt(pod, ["spec", "nodeName"], node) as KubernetesObject;
    const metadata = { ...pod.metadata, uid, resourceVersion, annotations, labels };
    return withPodCondition({ ...placed, metadata }, { type: "PodScheduled", status: "True" }, now());
  });
}

/**
 * Serves the legacy endpoint `/api/v1/namespaces/NAMESPACE/bindings`. Creating a Binding there is equivalent to using
 * the pod's `binding` subresource.
 *
 * @param pods the kind whose objects are bound
 */
export function bindingKind(pods: () => ServedKind | undefined, now: () => Date): ServedKind {
  const type = "core.v1.Binding";
  return {
    group: "",
    version: "v1",
    names: { kind: "Binding", plural: "bindings", singular: "binding" },
    namespaced: true,
    dialect: builtInDialect(type),
    verbs: ["create"],
    lifecycle: {
      begin: (_caller, binding) => binding,
      change: (_caller, next) => next,
      end: () => undefined,
      isOver: () => false,
      unconditionalUpdate: true,
    },
    store: {
      read: async () => undefined,
      async create(caller, binding, how) {
        const kind = pods();
        if (kind === undefined) throw new TypeError("pods are not served");
        const { namespace = "", name = "" } = binding.metadata;
        const key = { namespace, name };
        const below = kind.subresources?.find(({ name }) => name === "binding");
        // The subresource's field manager is for Bindings, so it cannot be used on the pod.
        const subresource = below && { ...below, fieldManager: undefined };
        await bindPod(
          {
            key,
            readBody: async () => binding,
            async change(next) {
              const wanted = (pod?: Parameters<typeof next>[0]) => next(pod as NonNullable<typeof pod>);
              const write = { key, creates: "never", wanted, how } as const;
              return (await writeObject(caller, { kind, subresource, admission: [] }, write)).object;
            },
          },
          now,
        );
        return binding;
      },
    },
    openApi: { schemaName: openApiName(type), type },
  };
}
