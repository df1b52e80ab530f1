import { invalid, type KubernetesObject, numberAt, objectAt, valueAt, withValueAt } from "@slipway/objects";
import type { Form, Lens } from "../../generic/kinds/kind.ts";
import { scaleForm } from "../../generic/serializer/scale-form.ts";
import { scaleTable, selectorText } from "../printers/tables.ts";
import { notNegative } from "../validation/checks.ts";

export const workloadScaleForm: Form = { ...scaleForm, table: scaleTable };

function toScale(object: KubernetesObject): KubernetesObject {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const given = objectAt(object, "spec", "selector");
  const selector = selectorText(object.kind === "ReplicationController" ? { matchLabels: given } : given);
  const replicas = numberAt(object, "spec", "replicas") ?? 0;
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: replicas === 0 ? {} : { replicas },
    status: {
      replicas: numberAt(object, "status", "replicas") ?? 0,
      ...(selector === "<none>" ? {} : { selector }),
    },
  };
}

/** Converts between a workload and the autoscaling/v1 Scale of its `/scale` subresource. */
export const workloadScale: Lens = {
  show: toScale,
  current: toScale,
  put(object, scale) {
    const errors = notNegative("replicas")(objectAt(scale, "spec"), "spec");
    if (errors.length > 0) throw invalid({ group: "autoscaling", kind: "Scale" }, object.metadata.name ?? "", errors);
    const { resourceVersion = "", uid = "" } = scale.metadata;
    const metadata = {
      ...object.metadata,
      ...(resourceVersion === "" ? {} : { resourceVersion }),
      ...(uid === "" ? {} : { uid }),
    };
    const replicas = valueAt(scale, "spec", "replicas") ?? 0;
    return withValueAt({ ...object, metadata }, ["spec", "replicas"], replicas) as KubernetesObject;
  },
};
