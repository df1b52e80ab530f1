import { openApiName } from "@slipway/objects/kubernetes";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import { writeObject } from "../../generic/registry/write-object.ts";
import { builtInDialect } from "../../generic/serializer/built-in-dialect.ts";
import { bindPod } from "./pod-subresources.ts";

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
