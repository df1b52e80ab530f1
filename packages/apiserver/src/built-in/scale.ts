import { invalid, type KubernetesObject } from "@slipway/objects";
import { scaleForm } from "../dialects/scale-form.ts";
import type { Form, Lens } from "../kinds/kind.ts";
import { notNegative } from "./checks.ts";
import { numberAt, objectAt, valueAt, withValueAt } from "./fields.ts";
import { scaleTable, selectorText } from "./tables.ts";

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
